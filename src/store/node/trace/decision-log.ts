/**
 * Keeps the newest decisions of the Raft core, with the numbers of nodes instead of raft ids.
 *
 * @module
 */
import type {
  Decision,
  DecisionListener,
  DecisionOf,
  ElectionStep,
  RefusalReason,
  StepDownReason,
} from '../../raft/types/decision.ts';
import { nodeOf } from '../peer-id.ts';
import type { Reporter } from './reporter.ts';

const MAX_DECISIONS = 128;
/** Each status has the rejections. The explanation of an older one gives no reason. */
const MAX_REJECTIONS = 12;

/** A decision that names nodes by their numbers. */
export type NodeDecision = Decision<number>;
export type Refusal = DecisionOf<'vote-refused', number>;
export type Rejection = DecisionOf<'leader-outdated' | 'append-rejected' | 'stepped-back', number>;

/** Identifies a decision of one node. `epoch` counts the starts of the node, and `number` its decisions since the start. */
export interface DecisionMark {
  readonly epoch: number;
  readonly number: number;
}

function refusalWithNodes(reason: RefusalReason): RefusalReason<number> {
  if ('votedFor' in reason) return { ...reason, votedFor: nodeOf(reason.votedFor) };
  return 'leader' in reason ? { ...reason, leader: nodeOf(reason.leader) } : reason;
}

function withNodes(decision: Decision): NodeDecision {
  switch (decision.kind) {
    case 'vote-refused':
      return {
        ...decision,
        candidate: nodeOf(decision.candidate),
        reason: refusalWithNodes(decision.reason),
      };
    case 'elected':
      return { ...decision, votes: decision.votes.map(nodeOf) };
    case 'stepped-down': {
      const { reason } = decision;
      return 'from' in reason ? { ...decision, reason: { ...reason, from: nodeOf(reason.from) } } : decision;
    }
    case 'withdrew':
      return { ...decision, from: nodeOf(decision.from) };
    case 'committed':
      return { ...decision, acknowledgedBy: decision.acknowledgedBy.map(nodeOf) };
    case 'stepped-back':
    case 'snapshot-sent':
      return { ...decision, follower: nodeOf(decision.follower) };
    case 'snapshot-accepted':
    case 'leader-outdated':
    case 'append-rejected':
    case 'truncated':
      return { ...decision, leader: nodeOf(decision.leader) };
    case 'pre-vote-won':
    case 'defeated':
    case 'commit-withheld':
    case 'read-deferred':
    case 'read-confirmed':
      return decision;
  }
}

export class DecisionLog implements DecisionListener {
  watchesRequests = false;
  #lastStepDown: DecisionOf<'stepped-down', number> | null = null;
  readonly #epoch: number;
  readonly #reporter: Reporter;
  readonly #newest: NodeDecision[] = [];
  #count = 0;
  #countAtLastRead = 0;
  /** The term of the refusals and the rejections. */
  #term: number;
  readonly #refusals = new Map<number, Refusal>();
  #rejections: readonly Rejection[] = [];

  constructor(epoch: number, term: number, reporter: Reporter) {
    this.#term = term;
    this.#epoch = epoch;
    this.#reporter = reporter;
  }

  stepped(step: ElectionStep): void {
    if (step.kind === 'became') this.#enter(step.term);
    // An outdated refusal must not explain the next request of its candidate.
    if (step.kind === 'granted') this.#refusals.delete(nodeOf(step.candidate));
    for (const [candidate, { reason }] of step.kind === 'became' ? this.#refusals : [])
      if (reason.why === 'hears-leader') this.#refusals.delete(candidate);
    this.#reporter.stepped(step);
  }

  decided(given: Decision): void {
    const decision = withNodes(given);
    this.#reporter.decided(decision);
    this.#count += 1;
    if (this.#newest.push(decision) > MAX_DECISIONS) this.#newest.shift();
    if (this.#count - this.#countAtLastRead >= MAX_DECISIONS) this.watchesRequests = false;
    switch (decision.kind) {
      case 'vote-refused':
        this.#refusals.set(decision.candidate, decision);
        break;
      case 'stepped-down':
        this.#lastStepDown = decision;
        break;
      case 'leader-outdated':
      case 'append-rejected':
      case 'stepped-back':
        this.#rejections = [...this.#rejections.slice(1 - MAX_REJECTIONS), decision];
        break;
      default:
    }
  }

  #enter(term: number): void {
    if (term === this.#term) return;
    this.#term = term;
    this.#refusals.clear();
    this.#rejections = [];
  }

  /** The mark of the newest decision. */
  get mark(): DecisionMark {
    return { epoch: this.#epoch, number: this.#count };
  }

  /**
   * Returns the kept decisions after the marked one, oldest first. A mark from an earlier start precedes all of them.
   *
   * From now on, the log also keeps the decisions about each write and read, until it is full of decisions that nobody has read.
   */
  read({ epoch, number }: DecisionMark): readonly NodeDecision[] {
    this.watchesRequests = true;
    this.#countAtLastRead = this.#count;
    const count = epoch === this.#epoch ? this.#count - number : this.#count;
    return this.#newest.slice(Math.max(0, this.#newest.length - count));
  }

  /** Returns the term with the reason why this node has given up its leadership of that term. */
  stepDownIn(term: number): { readonly term: number; readonly reason?: StepDownReason<number> } {
    return this.#lastStepDown?.term === term ? { term, reason: this.#lastStepDown.reason } : { term };
  }

  /** Returns the decisions of the current term that explain a reply, or its absence. */
  reasons(): { readonly refusals: readonly Refusal[]; readonly rejections: readonly Rejection[] } {
    return { refusals: [...this.#refusals.values()], rejections: this.#rejections };
  }
}
