/**
 * The replicated log of one node: the stable part behind a `LogReader`, the unstable tail, and three indexes with applied <= applying <=
 * committed.
 *
 * @module
 */
import { assert } from '../types/assert.ts';
import type { Entry } from '../types/entry.ts';
import type { Snapshot } from '../types/snapshot.ts';
import { entriesBytes, prefixWithin } from './entry-size.ts';
import type { LogReader } from './log-reader.ts';

const SCAN_BYTES = 1 << 20;
const NO_ENTRIES: readonly Entry[] = [];

/** Last position at which two logs may still agree (see `RaftLog.findConflict`). */
interface LogPosition {
  readonly index: number;
  readonly term: number;
}

interface RaftLogOptions {
  /** Maximum size of the entries that were handed out for application and are not yet applied, in bytes. */
  readonly maxApplyingBytes: number;
  /** Allows entries to be applied before they are stable on this node (synchronous mode only). */
  readonly applyUnstable: boolean;
}

export class RaftLog {
  readonly unstable: Unstable;
  committed: number;
  /** Index of the last entry that was handed out for application. */
  applying: number;
  applied: number;
  readonly #stable: LogReader;
  readonly #options: RaftLogOptions;
  #applyingBytes = 0;
  #applyingPaused = false;

  constructor(stable: LogReader, options: RaftLogOptions) {
    this.#stable = stable;
    this.#options = options;
    this.unstable = new Unstable(stable.lastIndex() + 1);
    this.committed = stable.firstIndex() - 1;
    this.applying = this.committed;
    this.applied = this.committed;
  }

  get firstIndex(): number {
    const { snapshot } = this.unstable;
    return snapshot === null ? this.#stable.firstIndex() : snapshot.index + 1;
  }

  /** The unstable entries follow the stable log, or a snapshot that is not stable yet, without a gap. */
  get lastIndex(): number {
    return this.unstable.end - 1;
  }

  get lastTerm(): number {
    const term = this.term(this.lastIndex);
    assert(term !== undefined, 'the term of the last entry is always known');
    return term;
  }

  /** Checks the indexes, and the entries from the last applied one on. Earlier entries never change. */
  verify(): void {
    const { applied, applying, committed, lastIndex, unstable } = this;
    assert(applied <= applying && applying <= committed, 'applied <= applying <= committed');
    assert(committed <= lastIndex, 'the log has each committed entry');
    assert(this.firstIndex - 1 <= committed, 'only committed entries are compacted');
    unstable.verify();
    if (unstable.snapshot === null)
      assert(unstable.offset <= this.#stable.lastIndex() + 1, 'the unstable entries follow the stable ones');
    let previous = 0;
    for (let index = Math.max(applied, this.firstIndex - 1); index <= lastIndex; index++) {
      const term = this.term(index);
      assert(term !== undefined, 'the log has no hole');
      assert(term >= previous, 'the terms of the log never decrease');
      previous = term;
    }
  }

  /** Term of the entry at `index`. Undefined if the entry was compacted or is beyond the end of the log. */
  term(index: number): number | undefined {
    const term = this.unstable.term(index);
    if (term !== undefined) return term;
    if (index >= this.unstable.offset || index < this.firstIndex - 1) return undefined;
    return this.#stable.term(index);
  }

  matches(index: number, term: number): boolean {
    return this.term(index) === term;
  }

  /** Returns whether a log that ends in (`term`, `index`) is at least as up to date as this log (paper 5.4.1). */
  isUpToDate(index: number, term: number): boolean {
    const lastTerm = this.lastTerm;
    return term > lastTerm || (term === lastTerm && index >= this.lastIndex);
  }

  /**
   * Returns the entries in `[from, to)`, limited to the longest prefix of at most `maxBytes`, but at least one entry.
   * @throws RaftError `log-compacted`
   */
  entries(from: number, to: number, maxBytes: number): readonly Entry[] {
    if (from >= to) return NO_ENTRIES;
    const { offset } = this.unstable;
    if (from >= offset) return limited(this.unstable.slice(from, to), maxBytes);
    const stableEnd = Math.min(to, offset);
    const stable = this.#stable.entries(from, stableEnd, maxBytes);
    if (to <= offset || stable.length < stableEnd - from) return stable;
    const left = maxBytes - entriesBytes(stable);
    if (left <= 0) return stable;
    const tail = limited(this.unstable.slice(offset, to), left);
    if (tail.length === 1 && entriesBytes(tail) > left) return stable;
    return stable.concat(tail);
  }

  /** Returns the unstable snapshot if there is one, otherwise the snapshot of the storage. Null while it is being created. */
  snapshot(): Snapshot | null {
    return this.unstable.snapshot ?? this.#stable.snapshot();
  }

  /** Appends the entries of a leader, which directly follow the last index. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    assert(first.index > this.committed, 'append would replace committed entries');
    this.unstable.truncateAndAppend(entries);
  }

  /**
   * Appends the entries that a follower received (paper, Figure 2, AppendEntries 2 to 5).
   * @returns false if the log has no entry `prevIndex` with term `prevTerm`; nothing was changed then
   */
  tryAppend(prevIndex: number, prevTerm: number, entries: readonly Entry[], leaderCommit: number): boolean {
    if (!this.matches(prevIndex, prevTerm)) return false;
    // Truncate only at a real conflict. For example, a message with entry 5 is delayed, and a later one delivers entries 5 to 7. When the
    // first message arrives, entries 6 and 7 must stay: the follower has acknowledged them, and the leader may have committed them.
    let known = 0;
    for (const entry of entries) {
      if (!this.matches(entry.index, entry.term)) break;
      known += 1;
    }
    if (known < entries.length) this.append(known === 0 ? entries : entries.slice(known));
    this.commitTo(Math.min(leaderCommit, prevIndex + entries.length));
    return true;
  }

  /**
   * Finds the last position that this log may share with a log that has `term` at `index`. This is the largest index <= `index` whose term
   * is <= `term`, or whose term is no longer known (then the result has term 0). Returns (0, 0) if there is none.
   */
  findConflict(index: number, term: number): LogPosition {
    for (let at = index; at > 0; at -= 1) {
      const own = this.term(at);
      if (own === undefined) return { index: at, term: 0 };
      if (own <= term) return { index: at, term: own };
    }
    return { index: 0, term: 0 };
  }

  commitTo(index: number): void {
    if (index <= this.committed) return;
    assert(index <= this.lastIndex, 'commit index is beyond the last entry: the log was lost or damaged');
    this.committed = index;
  }

  /**
   * Call this at a start. Commits every membership change in the log but the last. That is safe, because a leader appends a change only
   * after it has applied the previous one.
   *
   * A torn write can keep these entries and lose the commit index behind them. For example, the voters change from {1,2,3} to {1,2,3,4} and
   * then to {1,2,3,4,5}. A node that has applied neither change would take {1,2} for a majority, while {3,4,5} elect another leader.
   */
  commitSupersededChanges(): void {
    this.commitTo(this.changesBetween(this.committed, this.lastIndex).at(-2) ?? 0);
  }

  /**
   * Returns the indexes of the membership changes after `after`, up to and including `last`. Skips compacted entries, whose changes have
   * taken effect. `applied` moves only after a whole batch of entries, so a snapshot within that batch can compact entries beyond `applied`.
   */
  changesBetween(after: number, last: number): readonly number[] {
    const indexes: number[] = [];
    for (let from = Math.max(after + 1, this.firstIndex); from <= last;) {
      const entries = this.entries(from, last + 1, SCAN_BYTES);
      for (const { type, index } of entries) if (type !== 'normal') indexes.push(index);
      from += entries.length;
    }
    return indexes;
  }

  /**
   * Commits up to `index` if that entry has the leader's current term. Entries of earlier terms are never committed by counting replicas
   * (paper 5.4.2 and Figure 8).
   *
   * For example, the leader of term 4 copies entry 2 of term 2 to a majority, and crashes. A node whose entry 2 is of term 3 can still win
   * the next election, because its last term is higher, and then overwrites that entry everywhere. Once a majority also has an entry of
   * term 4, that node can no longer win.
   */
  commitByQuorum(index: number, term: number): boolean {
    if (index <= this.committed || !this.matches(index, term)) return false;
    this.commitTo(index);
    return true;
  }

  restore(snapshot: Snapshot): void {
    assert(snapshot.index >= this.committed, 'a snapshot would replace committed entries');
    this.committed = snapshot.index;
    this.unstable.restore(snapshot);
  }

  /** Highest index that may be applied. In asynchronous mode, only entries that are stable on this node may be applied. */
  #appliable(): number {
    if (this.#options.applyUnstable) return this.committed;
    return Math.min(this.committed, this.unstable.offset - 1);
  }

  get hasCommittedToApply(): boolean {
    return !this.#applyingPaused && this.unstable.snapshot === null && this.applying < this.#appliable();
  }

  committedToApply(): readonly Entry[] {
    if (!this.hasCommittedToApply) return NO_ENTRIES;
    const maxBytes = this.#options.maxApplyingBytes - this.#applyingBytes;
    return this.entries(this.applying + 1, this.#appliable() + 1, maxBytes);
  }

  /** Records that `entries` (from `committedToApply`) were handed out. */
  acceptApplying(entries: readonly Entry[]): void {
    this.applying += entries.length;
    this.#applyingBytes += entriesBytes(entries);
    this.#applyingPaused =
      this.#applyingBytes >= this.#options.maxApplyingBytes || this.applying < this.#appliable();
  }

  /** Records that all entries up to `index` are applied. Releases `bytes` of the entries that were handed out. */
  appliedTo(index: number, bytes: number): void {
    assert(index <= this.committed, 'applied more than is committed');
    assert(index >= this.applied, 'applied index goes back');
    this.applied = index;
    this.applying = Math.max(this.applying, index);
    this.#applyingBytes = Math.max(0, this.#applyingBytes - bytes);
    this.#applyingPaused = this.#applyingBytes >= this.#options.maxApplyingBytes;
  }
}

function limited(entries: readonly Entry[], maxBytes: number): readonly Entry[] {
  if (maxBytes === Number.POSITIVE_INFINITY) return entries;
  const count = prefixWithin(entries, maxBytes);
  return count === entries.length ? entries : entries.slice(0, count);
}

/**
 * The part of the log that the storage has not confirmed yet: entries from `offset` on, and perhaps a snapshot before them. Entries that
 * were handed to a Ready are *in progress*: they are not handed out again, but are not stable either.
 */
export class Unstable {
  /** Snapshot that was received and is not yet confirmed by the storage. */
  snapshot: Snapshot | null = null;
  /** Whether the snapshot was handed to a Ready. */
  snapshotInProgress = false;
  /** Index of the first unstable entry. If there is none, the index that the next entry will get. */
  offset: number;
  /** Index after the last entry handed to a Ready; `offset <= inProgress <= end`. */
  inProgress: number;
  /** Index after the last unstable entry. This is a field and no getter, because every step of a turn reads it. */
  end: number;
  #entries: Entry[] = [];

  constructor(offset: number) {
    this.offset = offset;
    this.inProgress = offset;
    this.end = offset;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  verify(): void {
    const { offset, inProgress, end, snapshot } = this;
    assert(offset <= inProgress && inProgress <= end, 'offset <= inProgress <= end');
    assert(end === offset + this.#entries.length, 'end follows the last unstable entry');
    assert(
      this.#entries.every(({ index }, at) => index === offset + at),
      'each unstable entry is at its index',
    );
    assert(
      snapshot === null ? !this.snapshotInProgress : snapshot.index < offset,
      'an unstable snapshot lies before the entries',
    );
  }

  /** Term of the entry or snapshot at `index`. Undefined if it is not in the unstable part. */
  term(index: number): number | undefined {
    if (index >= this.offset) return this.#entries[index - this.offset]?.term;
    return this.snapshot?.index === index ? this.snapshot.term : undefined;
  }

  /** Returns the entries in `[from, to)`, which must lie within `[offset, end]`. */
  slice(from: number, to: number): readonly Entry[] {
    assert(from >= this.offset, 'unstable slice starts before the offset');
    assert(to <= this.end, 'unstable slice ends after the end');
    return this.#entries.slice(from - this.offset, to - this.offset);
  }

  /** Returns the entries that were not handed to a Ready yet. */
  next(): readonly Entry[] {
    return this.inProgress === this.end ? NO_ENTRIES : this.slice(this.inProgress, this.end);
  }

  /** Returns the snapshot if it was not handed to a Ready yet, otherwise null. */
  nextSnapshot(): Snapshot | null {
    return this.snapshotInProgress ? null : this.snapshot;
  }

  acceptInProgress(): void {
    this.inProgress = this.end;
    if (this.snapshot !== null) this.snapshotInProgress = true;
  }

  /** Appends `entries` and replaces everything from the index of the first one on. */
  truncateAndAppend(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    const from = first.index;
    assert(from <= this.end, 'gap in the unstable log');
    if (from <= this.offset) {
      this.offset = from;
      this.inProgress = from;
      this.#entries = entries.slice();
      this.end = from + entries.length;
      return;
    }
    // The storage may be writing the removed entries at this moment, so their replacements must be handed out again.
    this.#entries.length = from - this.offset;
    this.inProgress = Math.min(this.inProgress, from);
    for (const entry of entries) this.#entries.push(entry);
    this.end = from + entries.length;
  }

  /**
   * Records that the storage has the entry `index` with `term`. The call is ignored if that entry was replaced since (same index, other
   * term) or is no longer in the unstable part.
   *
   * For example, the disk is writing entry 7 of term 2 when a new leader replaces it with entry 7 of term 3. The end of the first write
   * says nothing about the new entry.
   */
  stableTo(index: number, term: number): void {
    if (index < this.offset || this.term(index) !== term) return;
    const count = index + 1 - this.offset;
    if (count === this.#entries.length) this.#entries = [];
    else this.#entries.splice(0, count);
    this.offset = index + 1;
    this.inProgress = Math.max(this.inProgress, this.offset);
  }

  stableSnapshotTo(index: number): void {
    if (this.snapshot?.index !== index) return;
    this.snapshot = null;
    this.snapshotInProgress = false;
  }

  /** Replaces the log with `snapshot`. */
  restore(snapshot: Snapshot): void {
    this.offset = snapshot.index + 1;
    this.inProgress = this.offset;
    this.end = this.offset;
    this.#entries = [];
    this.snapshot = snapshot;
    this.snapshotInProgress = false;
  }
}
