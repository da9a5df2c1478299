/**
 * Reports what a picture of the cluster shows about a node: its role, its votes, its members, and where its log begins.
 *
 * Only elections, repairs of the log, snapshots and changes of the members cause reports. A write or a read causes none.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { Decision, DecisionOf, ElectionStep } from '../../raft/types/decision.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { ConfState } from '../../raft/types/snapshot.ts';
import { nodeOf } from '../peer-id.ts';
import type { RepairReport, RepairWatch } from './repair-watch.ts';

const REPORTED = [
  'vote-refused',
  'defeated',
  'withdrew',
  'stepped-down',
  'snapshot-sent',
  'snapshot-accepted',
] as const;

export interface Members {
  /** During joint consensus, the voters of both configurations. */
  readonly voters: readonly number[];
  readonly learners: readonly number[];
}

export type RaftReport =
  /** The first report after each start. The node is a follower, and its log begins after the entry `compacted`. */
  | { readonly kind: 'started'; readonly term: number; readonly compacted: number }
  | ElectionStep<number>
  | RepairReport
  | DecisionOf<(typeof REPORTED)[number], number>
  /** The node has deleted the entries up to `index`, because its snapshot covers them. */
  | { readonly kind: 'compacted'; readonly index: number }
  | ({ readonly kind: 'members' } & Members);

const isReported = (decision: Decision<number>): decision is Decision<number> & RaftReport =>
  (REPORTED as readonly string[]).includes(decision.kind);

const nodesOf = (ids: readonly RaftId[]): readonly number[] => [...new Set(ids.map(nodeOf))];

export class Reporter {
  readonly #raft: Raft;
  readonly #report: (report: RaftReport) => void;
  readonly #repairs: RepairWatch;
  #firstIndex: number;
  #configuration: ConfState | null = null;
  /** The report of a new leader waits until its log has the first entry of the term. */
  #elected: RaftReport | null = null;

  constructor(raft: Raft, repairs: RepairWatch, report: (report: RaftReport) => void) {
    this.#raft = raft;
    this.#repairs = repairs;
    this.#report = report;
    this.#firstIndex = raft.firstIndex;
    report({ kind: 'started', term: raft.term, compacted: raft.firstIndex - 1 });
    this.noticeChanges();
  }

  stepped(step: ElectionStep): void {
    if (step.kind === 'counted') this.#report({ ...step, votes: nodesOf(step.votes) });
    else if (step.kind === 'granted') this.#report({ ...step, candidate: nodeOf(step.candidate) });
    else {
      const became = { ...step, leader: step.leader === null ? null : nodeOf(step.leader) };
      if (step.role === 'leader') this.#elected = became;
      else this.#report(became);
    }
  }

  decided(decision: Decision<number>): void {
    if (decision.kind === 'snapshot-accepted') this.#firstIndex = decision.index + 1;
    if (decision.kind === 'elected' && this.#elected !== null) this.#report(this.#elected);
    this.#repairs.decided(decision);
    if (isReported(decision)) this.#report(decision);
  }

  /** Call this at the end of each turn. */
  noticeChanges(): void {
    this.#repairs.endTurn();
    const { firstIndex, configuration } = this.#raft;
    if (firstIndex !== this.#firstIndex) {
      this.#firstIndex = firstIndex;
      this.#report({ kind: 'compacted', index: firstIndex - 1 });
    }
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    const { voters, outgoing, learners } = configuration;
    this.#report({ kind: 'members', voters: nodesOf([...voters, ...outgoing]), learners: nodesOf(learners) });
  }
}
