/**
 * The record of one write. It decides from the reply and the nodes' reports which entry has executed the write, and with which result.
 * The fate and the steps of the write are views of this record.
 *
 * - **Committed:** a node has executed the write's batch.
 * - **Replaced:** the cluster has committed an entry of a later term than every copy, and no new copy can appear.
 *
 * One overwritten entry proves nothing. For example, n1 forwards a write to the old leader n0, which appends it as entry 7. The new
 * leader n2 overwrites entry 7. But n1 has resent the write to n2, and a slow link still holds that message.
 *
 * @module
 */
import { WRITE_COMMANDS } from '../../../base/command-names.ts';
import type { BatchIdentity, Execution, ShortReply } from '../../../store/node/apply/executed-batches.ts';
import type { BatchEvidence, BatchQuery, BatchReport } from '../../../store/node/status/batch-report.ts';
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import type { KvResult } from '../../common/actions/action.ts';
import type { WriteProgress } from '../../common/actions/followed.ts';
import {
  type Doubt,
  NIL_TEXT,
  type WriteFate,
  type WriteOutcome,
  type WriteResult,
  writeResult,
} from '../../common/actions/write-fate.ts';
import type { Moment } from './story.ts';
import { IN_NO_LOG, isSame, progressAt, withEntries, withoutCopy } from './write-copies.ts';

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

/** What the record knows at one moment of the steps. */
export interface ObservedWrite {
  /** The reports in this moment list only the entries that can execute the write. */
  readonly moment: Moment;
  /** `appliedBy` names the nodes that have applied the entry, also if the entry has deferred commands. */
  readonly progress: WriteProgress;
  /** Whether the entry has deferred commands, and the write may be one of them. */
  readonly mayBeDeferred: boolean;
  /** Whether the entry holds the later batch in which the origin has resent the deferred write. */
  readonly isResent: boolean;
}

export class WriteRecord {
  /** If so, all replicas compute the same reply. In contrast, only the origin counts the receivers of PUBLISH. */
  readonly writesKeys: boolean;
  /** The lowest index that the write's entry can have. */
  readonly fromIndex: number;
  readonly #origin: number;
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
  readonly #skipped: EntryPosition[] = [];
  /** The entry that has deferred commands of the write's batch. */
  #deferredIn: EntryPosition | null = null;
  #progress = IN_NO_LOG;

  /** @param commit an index that was committed before the write was sent */
  constructor(origin: number, [command = '']: readonly string[], commit: number) {
    const name = command.toLowerCase();
    this.writesKeys = WRITE_COMMANDS.includes(name) || name === 'exec';
    this.fromIndex = commit + 1;
    this.#origin = origin;
    this.#checked = { index: commit, term: 0 };
  }

  get query(): BatchQuery | null {
    return this.#batch === null ? null : { ...this.#batch, index: this.#copies.at(-1)?.index ?? 0 };
  }

  /** The committed entries that have not executed the write's batch, for example behind a long script. */
  get skipped(): readonly EntryPosition[] {
    return this.#skipped;
  }

  get isExecuted(): boolean {
    return this.#outcome.kind === 'committed';
  }

  get fate(): Omit<WriteFate, 'id'> {
    const held = [...this.#held].sort(([one], [other]) => one - other);
    const copies = this.#copies.map(entry => ({
      entry,
      storedBy: held.flatMap(([node, entries]) => (entries.some(own => isSame(own, entry)) ? [node] : [])),
    }));
    return { origin: this.#origin, outcome: this.#outcome, copies, silent: this.#silent };
  }

  sentIn(batch: BatchIdentity): void {
    this.#batch = batch;
    if (this.#awaitsExecution) this.#outcome = { kind: 'unknown', doubt: 'resending' };
  }

  takeReply({ index, term, text, ok }: KvResult): void {
    if (index === null || term === null) return;
    this.#outcome = { kind: 'committed', entry: { index, term }, result: writeResult(text, !ok) };
  }

  takeRound(round: Round): void {
    if (this.isExecuted) return;
    this.#takeCopies(round);
    for (const { execution } of round.reports.values()) this.#takeExecution(execution);
    if (this.#awaitsExecution) this.#outcome = this.#judge(round);
  }

  /** The progress never runs ahead of the moment, even if the reply or a round has proved more. */
  takeMoment(observed: Moment): ObservedWrite {
    for (const { execution, skipped } of observed.nodes.values()) {
      this.#takeExecution(execution);
      this.#skipped.push(...this.#unskipped(skipped));
    }
    const resent = this.#resentEntryAt(observed);
    const moment = withEntries(observed, ({ entries, commit, lastEntry }) => {
      if (resent === null) return this.#unskipped(entries);
      // The nodes search only for the first batch. A log that ends in the entry's term is a prefix of the log of that term's leader.
      const matchedIndex = lastEntry.term === resent.term ? lastEntry.index : commit;
      return matchedIndex >= resent.index ? [resent] : [];
    });
    const known = this.#skipped.reduce(withoutCopy, this.#progress);
    const progress = progressAt(moment, resent === null || isSame(resent, known.entry) ? known : IN_NO_LOG);
    this.#progress = progress;
    const isProved = this.#outcome.kind === 'committed' && isSame(this.#outcome.entry, progress.entry);
    return {
      moment,
      progress,
      mayBeDeferred: this.#deferredIn !== null && !isProved,
      isResent: resent !== null,
    };
  }

  get #awaitsExecution(): boolean {
    return this.#outcome.kind === 'unknown' && this.#deferredIn === null;
  }

  #unskipped(entries: readonly EntryPosition[]): readonly EntryPosition[] {
    return entries.filter(entry => !this.#skipped.some(one => isSame(one, entry)));
  }

  /** Returns the later entry that has executed a deferred write, once a report shows its commit. */
  #resentEntryAt({ nodes }: Moment): EntryPosition | null {
    if (this.#outcome.kind !== 'committed' || this.#deferredIn === null) return null;
    const { entry } = this.#outcome;
    if (isSame(entry, this.#deferredIn)) return null;
    const isReported = [...nodes.values()].some(({ commit }) => commit >= entry.index);
    return isReported || isSame(entry, this.#progress.entry) ? entry : null;
  }

  #takeExecution(execution: Execution | null): void {
    if (execution === null) return;
    const { entry, isComplete, reply } = execution;
    if (!isComplete) this.#deferredIn = entry;
    if (this.isExecuted) return;
    this.#outcome = isComplete
      ? {
          kind: 'committed',
          entry,
          ...(reply !== undefined && this.writesKeys && { result: resultOf(reply) }),
        }
      : { kind: 'unknown', doubt: 'deferred' };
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
