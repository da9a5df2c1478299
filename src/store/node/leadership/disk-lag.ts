/**
 * Leader: notices that its own disk keeps trailing the majority. A node applies only entries that it has stored, so the leader's clients
 * then wait for this disk although their writes are committed.
 *
 * At most once per heartbeat interval, the leader times one entry from its append to its commit, and to the end of its own sync. It compares
 * the two times and has no fixed limit, so leadership moves only towards faster disks.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { RoundTrips } from '../clock/round-trips.ts';
import { type Environment, pacedMsOf } from '../environment.ts';

/** A shorter lag is not worth an election, and a busy processor can cause it. */
const MIN_LAG_MS = 20;
/** An entry may wait for a running sync before its own. Among equal disks, one can therefore seem twice as slow as the others. */
const SLOWER_RATIO = 3;
/** The disk must trail for this long, for this many entries, and for this share of the timed entries. */
const PERSISTENCE = { ms: 3000, entries: 3, share: 0.8 };

interface TimedEntry {
  readonly index: number;
  readonly appendedMs: number;
  committedMs: number | null;
}

interface Streak {
  readonly sinceMs: number;
  timed: number;
  late: number;
}

interface Parts {
  readonly raft: Raft;
  readonly environment: Environment;
  readonly roundTrips: RoundTrips;
}

export class DiskLag {
  readonly #parts: Parts;
  #term = 0;
  /** The next entry after this index is timed. */
  #afterIndex = Number.POSITIVE_INFINITY;
  #entry: TimedEntry | null = null;
  #streak: Streak | null = null;
  #lagMs: number | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Leader: called once per heartbeat interval. */
  beat(): void {
    const { term, lastIndex } = this.#parts.raft;
    if (term !== this.#term) {
      this.#term = term;
      this.#entry = null;
      this.#streak = null;
      this.#lagMs = null;
    }
    if (this.#entry === null) this.#afterIndex = lastIndex;
  }

  /** Returns the time by which the disk keeps trailing, once for each streak. Otherwise returns null. */
  takeLagMs(): number | null {
    const lagMs = this.#lagMs;
    this.#lagMs = null;
    return lagMs;
  }

  /** Call this in each turn, before the new entries leave. */
  work(): void {
    const { raft, environment } = this.#parts;
    if (raft.role !== 'leader') return;
    const entry = this.#entry;
    if (entry === null) {
      if (raft.lastIndex > this.#afterIndex) this.#timeNewestEntry();
      return;
    }
    if (raft.storedIndex >= entry.index) this.#stored(entry, pacedMsOf(environment));
    else if (raft.commitIndex >= entry.index) entry.committedMs ??= pacedMsOf(environment);
  }

  #timeNewestEntry(): void {
    const { raft, environment } = this.#parts;
    this.#afterIndex = Number.POSITIVE_INFINITY;
    this.#entry = { index: raft.lastIndex, appendedMs: pacedMsOf(environment), committedMs: null };
    // Send the timed entry to all followers at once. A commit without this node needs a follower that the leader normally defers
    // (`thrift.ts`), and that delay would be mistaken for a slow disk of the follower.
    if (this.#streak !== null) raft.endThrift();
  }

  #stored({ appendedMs, committedMs }: TimedEntry, nowMs: number): void {
    this.#entry = null;
    const ownMs = nowMs - appendedMs;
    const lagMs = nowMs - (committedMs ?? nowMs);
    const isLate =
      lagMs >= MIN_LAG_MS && ownMs > SLOWER_RATIO * (ownMs - lagMs - this.#parts.roundTrips.toMajorityMs);
    const streak = this.#streak ?? { sinceMs: appendedMs, timed: 0, late: 0 };
    streak.timed += 1;
    if (isLate) streak.late += 1;
    const isPersistent =
      isLate && streak.late >= PERSISTENCE.entries && nowMs - streak.sinceMs >= PERSISTENCE.ms;
    if (isPersistent) this.#lagMs = lagMs;
    this.#streak = isPersistent || streak.late < PERSISTENCE.share * streak.timed ? null : streak;
  }
}
