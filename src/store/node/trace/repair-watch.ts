/**
 * Notices that a leader repairs the log of this node, and reports each step.
 *
 * A repair begins when the log contradicts that of the leader, when a snapshot arrives, or when the node has fallen behind. It ends when
 * the node has all that the leader has committed. A lost or late message of ordinary replication begins none, and neither do entries that the
 * leader has deferred.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { Decision, DecisionOf, EntryPosition } from '../../raft/types/decision.ts';
import type { AppendEntries, Heartbeat, InstallSnapshot } from '../../raft/types/message.ts';
import { nodeOf } from '../peer-id.ts';
import type { SnapshotChunk } from '../wire/messages.ts';
import type { LogStatus } from './log-status.ts';

/** A node that still hears its leader has fallen behind if it lacks so many committed entries, and has got none for so many heartbeats. */
const BEHIND = { entries: 4, heartbeats: 2 };
/** After a deletion or a snapshot, only this many further entries get an event of their own. */
const BACKLOG_ENTRIES = 10;

/** The end of a log, which the node has removed. */
export interface Deletion {
  readonly first: EntryPosition;
  readonly last: EntryPosition;
  /** Set if a snapshot has replaced entries that the node did not know to be committed. The node cannot tell whether the snapshot has them. */
  readonly isBySnapshot?: true;
}

export type RepairReport = {
  readonly leader: number;
} /** The leader sends the entries after `previous`. `isEarlier`: the node has rejected later ones. */ & (
  | { readonly kind: 'offered'; readonly previous: EntryPosition; readonly isEarlier: boolean }
  | DecisionOf<'append-rejected', number>
  /** The node has `own` where the leader has an entry of `leadersTerm`. */
  | { readonly kind: 'conflict'; readonly own: EntryPosition; readonly leadersTerm: number }
  | ({ readonly kind: 'deleted' } & Deletion)
  /** Reported for the first chunk, and for the one that completes half of the snapshot. */
  | { readonly kind: 'snapshot-part'; readonly receivedBytes: number; readonly totalBytes: number }
  /** The log has grown by `entries`, and ends at `index`. */
  | { readonly kind: 'caught-up'; readonly entries: number; readonly index: number }
);

export type RepairEvent =
  | ({ readonly code: 'entries-deleted' } & Deletion)
  /** The node had fallen behind. Its log has grown by `entries`, and ends at `index`. */
  | { readonly code: 'caught-up'; readonly entries: number; readonly index: number };

interface Parts {
  readonly raft: Raft;
  readonly environment: { event(event: RepairEvent): void };
  readonly log: () => LogStatus;
  /** @param before the log that the report is about, if the core has changed the log since */
  readonly report: (report: RepairReport, before?: LogStatus) => void;
  readonly clock: { readonly tick: number };
  readonly options: { readonly electionTicks: number; readonly heartbeatTicks: number };
}

interface Repair {
  /** The last entry that the node has kept. */
  kept: number;
  /** The position of the last reported offer. A repeated or later offer is no news. */
  offered: { readonly leader: number; readonly index: number } | null;
  hasEvent: boolean;
}

export class RepairWatch {
  readonly #parts: Parts;
  #repair: Repair | null = null;
  /** The newest AppendEntries, and the end of the log just before it. */
  readonly #offer = { leader: 0, index: 0, term: 0, commit: 0, lastIndex: 0, isInTurn: false };
  /** The log just before the newest message, if that message may remove entries. */
  #before: LogStatus | undefined;
  /** The entries that the newest snapshot removes, if the core accepts it. */
  #doubtful: Deletion | null = null;
  /** The end of the log after the previous turn, and since when it is there. */
  #lastIndex: number;
  #grownTick = 0;
  /** Until this tick, the node counts as just back: after a start, a pause, or a time without this leader. */
  #isBackUntil = -1;
  /** Whether the newest AppendEntries was reported. */
  #isOfferNew = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#lastIndex = parts.raft.lastIndex;
  }

  /** Silence is no sign of an absence, because a node sleeps through the heartbeats that need no reply. */
  wasAway(): void {
    const { clock, options } = this.#parts;
    this.#isBackUntil = clock.tick + options.electionTicks;
  }

  /** Call this before the core gets the message. */
  hear(message: AppendEntries | Heartbeat): void {
    const { raft, clock } = this.#parts;
    if (message.term < raft.term) return;
    if (message.from !== raft.leader) this.wasAway();
    if (message.type === 'Heartbeat') return;
    const offer = this.#offer;
    offer.leader = nodeOf(message.from);
    offer.index = message.prevLogIndex;
    offer.term = message.prevLogTerm;
    offer.commit = message.commit;
    offer.lastIndex = raft.lastIndex;
    offer.isInTurn = true;
    this.#isOfferNew = false;
    const mayConflict = message.prevLogIndex < raft.lastIndex && raft.lastTerm !== message.term;
    this.#before = mayConflict ? this.#parts.log() : undefined;
    // The nodes of a new cluster start one after the other, so an empty log is no sign of an absence.
    const hasMissed =
      clock.tick <= this.#isBackUntil && this.#lastIndex > 0 && offer.commit > this.#lastIndex;
    if (hasMissed || this.#repair !== null) this.#reportOffer();
  }

  /** Call this before the core gets the snapshot. */
  hearSnapshot({ snapshot }: InstallSnapshot): void {
    const { raft, log } = this.#parts;
    const { commitIndex, lastIndex, lastTerm } = raft;
    const first = { index: commitIndex + 1, term: raft.termAt(commitIndex + 1) ?? 0 };
    // One leader has written all entries of a term, so the snapshot continues a log that ends in its term.
    const isContinued = lastIndex === commitIndex || lastTerm === snapshot.term;
    this.#doubtful = isContinued
      ? null
      : { first, last: { index: lastIndex, term: lastTerm }, isBySnapshot: true };
    this.#before = log();
  }

  decided(decision: Decision<number>): void {
    const { clock, options, report, raft } = this.#parts;
    if (decision.kind === 'append-rejected') {
      const isBehind =
        this.#offer.commit - this.#lastIndex >= BEHIND.entries &&
        clock.tick - this.#grownTick >= BEHIND.heartbeats * options.heartbeatTicks;
      if (this.#repair === null && (isBehind || decision.ownTerm !== null)) this.#reportOffer();
      if (this.#isOfferNew) report(decision);
    } else if (decision.kind === 'truncated') {
      const { leader, own: first, replacement } = decision;
      const last = { index: this.#offer.lastIndex, term: this.#before?.lastTerm ?? raft.term };
      if (this.#repair === null) this.#reportOffer();
      this.#replaced(first.index - 1);
      report({ kind: 'conflict', leader, own: first, leadersTerm: replacement.term }, this.#before);
      this.#deleted(leader, { first, last });
    } else if (decision.kind === 'snapshot-accepted') {
      if (this.#doubtful !== null) this.#deleted(decision.leader, this.#doubtful);
      this.#offer.leader = decision.leader;
      this.#replaced(decision.index);
    }
  }

  /** Call this when a chunk has added the bytes up to `receivedBytes`, and more are to come. */
  chunkStored({ from, offset, totalBytes }: SnapshotChunk, receivedBytes: number): void {
    if (offset === 0 || (offset < totalBytes / 2 && receivedBytes >= totalBytes / 2))
      this.#parts.report({
        kind: 'snapshot-part',
        leader: nodeOf(from),
        receivedBytes,
        totalBytes,
      });
  }

  /** Call this at the end of each turn. */
  endTurn(): void {
    const { raft, clock, environment, report } = this.#parts;
    const { lastIndex: index } = raft;
    if (index !== this.#lastIndex) this.#grownTick = clock.tick;
    this.#lastIndex = index;
    if (this.#offer.isInTurn) this.#isBackUntil = -1;
    this.#offer.isInTurn = false;
    if (raft.role === 'leader') this.#repair = null;
    if (this.#repair === null || raft.commitIndex < this.#offer.commit) return;
    const entries = index - this.#repair.kept;
    if (entries === 0 && !this.#repair.hasEvent) return;
    report({ kind: 'caught-up', leader: this.#offer.leader, entries, index });
    if (!this.#repair.hasEvent || entries >= BACKLOG_ENTRIES)
      environment.event({ code: 'caught-up', entries, index });
    this.#repair = null;
  }

  #deleted(leader: number, deletion: Deletion): void {
    this.#parts.report({ kind: 'deleted', leader, ...deletion }, this.#before);
    this.#parts.environment.event({ code: 'entries-deleted', ...deletion });
  }

  #replaced(kept: number): void {
    this.#repair = { offered: this.#repair?.offered ?? null, kept, hasEvent: true };
  }

  #reportOffer(): void {
    const { leader, index, term, lastIndex } = this.#offer;
    this.#repair ??= { kept: this.#lastIndex, offered: null, hasEvent: false };
    const { offered, kept } = this.#repair;
    const isEarlier = offered?.leader === leader;
    // A node that was paused finds entries in its inbox, and takes them without a comparison.
    this.#isOfferNew = isEarlier ? index < offered.index : offered !== null || lastIndex === kept;
    if (!this.#isOfferNew) return;
    this.#repair.offered = { leader, index };
    this.#parts.report({ kind: 'offered', leader, previous: { index, term }, isEarlier }, this.#before);
  }
}
