/**
 * Decides the fate of one write from the reports of the nodes.
 *
 * - **Committed:** a node has executed the write's batch.
 * - **Replaced:** the cluster has committed an entry of a later term than every copy, and no new copy can appear.
 *
 * One overwritten entry proves nothing. For example, n1 forwards a write to the old leader n0, which appends it as entry 7. The new
 * leader n2 overwrites entry 7. But n1 has resent the write to n2, and a slow link still holds that message.
 *
 * @module
 */
import type { BatchIdentity, ShortReply } from '../../../store/node/apply/executed-batches.js';
import type { BatchEvidence, BatchQuery, BatchReport } from '../../../store/node/status/batch-report.js';
import type { EntryPosition } from '../../../store/raft/types/decision.js';
import {
  type Doubt,
  NIL_TEXT,
  type WriteFate,
  type WriteOutcome,
  type WriteResult,
  writeResult,
} from '../../common/actions/write-fate.js';
import { isSame } from './write-copies.js';

export type NodeEvidence = Omit<BatchReport, 'batches'> & BatchEvidence;

/** The replies to one query of all members. */
export interface Round {
  /** The query that the nodes have answered. */
  readonly query: BatchQuery;
  readonly reports: ReadonlyMap<number, NodeEvidence>;
  readonly members: readonly number[];
  /** Whether a majority of the voters has replied. */
  readonly hasMajority: boolean;
  /** Whether the origin has a thread, also a paused one. */
  readonly isOriginAlive: boolean;
  /** Whether a link holds a message in which the origin forwards the batch. */
  readonly isInFlight: boolean;
}

const isAtOrAfter = (one: EntryPosition, other: EntryPosition): boolean =>
  one.term > other.term || (one.term === other.term && one.index >= other.index);

const REPLY_TEXTS = { ok: 'OK', nil: NIL_TEXT, error: '(error)' } as const;

const resultOf = (reply: ShortReply): WriteResult =>
  writeResult(typeof reply === 'number' ? `(integer) ${reply}` : REPLY_TEXTS[reply], reply === 'error');

export class WriteEvidence {
  readonly #id: string;
  readonly #origin: number;
  readonly #isReplyShared: boolean;
  /** Null until the origin has named it. */
  #batch: BatchIdentity | null = null;
  #outcome: WriteOutcome = { kind: 'unknown', doubt: 'origin-silent' };
  /** The entries in which the write was seen, oldest first. */
  #copies: EntryPosition[] = [];
  /** The copies in the last report of each node. */
  readonly #held = new Map<number, readonly EntryPosition[]>();
  #silent: readonly number[] = [];
  /** The committed entries up to this one have not executed the write. */
  #checked: EntryPosition;
  /** Whether the previous round has shown that the write can reach no further leader. */
  #hasStopped = false;
  /** The end of the newest leader's log after that round. No copy can lie behind it. */
  #horizon: EntryPosition | null = null;

  /**
   * @param commit an index that was committed before the write was sent
   * @param isReplyShared whether all replicas compute the same reply. For example, only the origin counts the receivers of PUBLISH
   */
  constructor(id: string, origin: number, commit: number, isReplyShared: boolean) {
    this.#isReplyShared = isReplyShared;
    this.#id = id;
    this.#origin = origin;
    this.#checked = { index: commit, term: 0 };
  }

  get query(): BatchQuery | null {
    return this.#batch === null ? null : { ...this.#batch, index: this.#copies.at(-1)?.index ?? 0 };
  }

  get fate(): WriteFate {
    const held = [...this.#held].sort(([one], [other]) => one - other);
    const copies = this.#copies.map(entry => ({
      entry,
      storedBy: held.flatMap(([node, entries]) => (entries.some(own => isSame(own, entry)) ? [node] : [])),
    }));
    return { id: this.#id, origin: this.#origin, outcome: this.#outcome, copies, silent: this.#silent };
  }

  sentIn(batch: BatchIdentity): void {
    this.#batch = batch;
    this.#outcome = { kind: 'unknown', doubt: 'resending' };
  }

  executedIn(entry: EntryPosition, result: WriteResult | undefined): void {
    this.#outcome = { kind: 'committed', entry, ...(result !== undefined && { result }) };
  }

  learn(round: Round): void {
    if (this.#outcome.kind === 'committed') return;
    this.#takeCopies(round);
    const reports = [...round.reports.values()];
    const execution = reports.find(report => report.execution !== null)?.execution;
    if (execution?.isComplete === true)
      this.executedIn(
        execution.entry,
        execution.reply === undefined || !this.#isReplyShared ? undefined : resultOf(execution.reply),
      );
    else if (execution != null) this.#outcome = { kind: 'unknown', doubt: 'deferred' };
    else if (this.#outcome.kind === 'unknown' && this.#outcome.doubt !== 'deferred')
      this.#outcome = this.#judge(round);
  }

  #takeCopies({ query, reports, members }: Round): void {
    this.#silent = members.filter(node => !reports.has(node));
    for (const node of this.#held.keys()) if (!members.includes(node)) this.#held.delete(node);
    for (const [node, { copies, appliedTerm }] of reports) {
      this.#held.set(node, copies);
      // Forget a copy whose entry was committed. The replicas may have skipped that entry, but it must not count as replaced.
      const committed = { index: query.index, term: appliedTerm ?? 0 };
      this.#copies = this.#copies.filter(copy => !isSame(copy, committed));
      this.#copies.push(...copies.filter(copy => !this.#copies.some(known => isSame(known, copy))));
    }
    this.#copies.sort((one, other) => one.term - other.term || one.index - other.index);
  }

  /** Judges a round in which no node reports that it has executed the write. */
  #judge(round: Round): WriteOutcome {
    const reports = [...round.reports.values()];
    for (const { recordedFrom, applied } of reports) {
      const continues = recordedFrom <= this.#checked.index + 1 && applied.index >= this.#checked.index;
      if (continues) this.#checked = applied;
    }
    const sending = this.#sendingDoubt(round);
    if (sending === null && this.#hasStopped) this.#horizon ??= endOfNewestLeader(round);
    this.#hasStopped = sending === null;
    const doubt = this.#doubt(reports, sending);
    if (doubt !== null) return { kind: 'unknown', doubt };
    const term = reports.find(({ appliedTerm }) => appliedTerm !== null)?.appliedTerm;
    return { kind: 'replaced', by: term == null ? null : { index: round.query.index, term } };
  }

  /** Returns null if the write can reach no leader that does not have it yet. */
  #sendingDoubt({ reports, isOriginAlive, isInFlight }: Round): Doubt | null {
    if (this.#horizon !== null) return null;
    const origin = reports.get(this.#origin);
    if (origin?.isSending === true) return 'resending';
    if (origin === undefined && isOriginAlive) return 'origin-silent';
    return isInFlight ? 'in-flight' : null;
  }

  /** Returns null if the write was replaced. */
  #doubt(reports: readonly NodeEvidence[], sending: Doubt | null): Doubt | null {
    const checked = this.#checked;
    if (reports.some(({ applied }) => applied.index > checked.index)) return 'forgotten';
    // A copy is certainly lost only if a committed entry of a later term exists. Terms never decrease along a log, so the copy can never be
    // committed after that entry.
    if (this.#copies.some(({ term }) => term >= checked.term)) return 'uncommitted';
    if (sending !== null) return sending;
    if (this.#horizon === null || !isAtOrAfter(checked, this.#horizon)) return 'unconfirmed';
    return this.#copies.length === 0 ? 'in-no-log' : null;
  }
}

/**
 * Returns the end of the newest leader's log, or null if that end is not certain. A majority must have replied: a leader of a still later
 * term would have the vote of one of these nodes, which would then report that term.
 */
function endOfNewestLeader({ reports, hasMajority }: Round): EntryPosition | null {
  const all = [...reports.values()];
  const term = Math.max(...all.map(report => report.term));
  const index = all.find(report => report.term === term && report.leadsUpTo !== null)?.leadsUpTo;
  return hasMajority && index != null ? { index, term } : null;
}
