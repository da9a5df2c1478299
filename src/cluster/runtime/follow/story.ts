/**
 * A story knows which messages belong to a write, a read, an election or a repair, and which facts each step adds.
 *
 * @module
 */
import type { Observation, ObservationQuery } from '../../../store/node/status/observation.ts';
import type { RaftReport } from '../../../store/node/trace/reporter.ts';
import type { NodeMessage } from '../../../store/node/wire/messages.ts';
import type { Decision } from '../../../store/raft/types/decision.ts';
import type { Milestone, WriteProgress } from '../../common/actions/followed.ts';
import type {
  Answer,
  Decided,
  Fact,
  FollowedMessage,
  MessagePurpose,
  Stall,
} from '../../common/reasons/fact.ts';

/** A message that the router has seen, or still holds. */
export interface Passage {
  readonly from: number;
  readonly to: number;
  readonly message: NodeMessage;
  readonly fate: FollowedMessage['fate'];
}

/** The state of the cluster at one moment. */
export interface Moment {
  /** The newest report of each node. A node that is down or paused keeps its last report. */
  readonly nodes: ReadonlyMap<number, Observation>;
  readonly running: readonly number[];
  /** The nodes that receive messages, but can store no entry. */
  readonly stalls: ReadonlyMap<number, Stall>;
  /** The leader that a majority follows and can reach; null: there is none. */
  readonly leader: number | null;
  /** The running nodes that this leader can reach, including itself. */
  readonly reached: readonly number[];
  readonly quorum: number;
  readonly voters: readonly number[];
  /** What the nodes have decided since the previous moment. */
  readonly decisions: readonly Decided[];
  readonly answer: Answer | null;
}

/** The story's messages since the previous step. */
export interface Traffic {
  readonly arrived: readonly FollowedMessage[];
  readonly lost: readonly FollowedMessage[];
  /** The messages that were sent since the previous step and are still in flight. */
  readonly sent: readonly FollowedMessage[];
}

export interface Story {
  queryFor(node: number): ObservationQuery;
  /** Takes a new moment, and all messages that the router has seen so far, in their order. */
  learn(moment: Moment, passages: readonly Passage[]): void;
  hear?(node: number, report: RaftReport): void;
  /** Returns null if the message does not belong to the story. */
  purposeOf(passage: Passage): MessagePurpose | null;
  /** Whether the message tells its receiver something that the receiver did not know at the previous step. */
  isNews(message: FollowedMessage): boolean;
  /** Whether the message may belong to the story, although only new reports of the nodes can decide that. */
  mayConcern(passage: Passage): boolean;
  /** Chooses the messages that arrive in the next step. */
  nextOf<Message extends FollowedMessage>(inFlight: readonly Message[]): readonly Message[];
  /** Ends a step. Returns the facts that say what has changed since the previous step; none if nothing has changed. */
  tell(traffic: Traffic): readonly Fact[];
  readonly milestones: readonly Milestone[];
  readonly write: WriteProgress | null;
  /** Why the write waits, or what has committed it. */
  readonly standing?: readonly Fact[];
  readonly isComplete: boolean;
  /** Why nothing more happens until the user ends a fault. Empty if time alone may bring the next event. */
  readonly obstacles: readonly Fact[];
}

export const withPurpose = <Message extends FollowedMessage>(
  messages: readonly Message[],
  ...purposes: readonly MessagePurpose[]
): readonly Message[] => messages.filter(({ purpose }) => purposes.includes(purpose));

export const sendersOf = (messages: readonly FollowedMessage[]): readonly number[] =>
  messages.map(({ from }) => from);

export const receiversOf = (messages: readonly FollowedMessage[]): readonly number[] =>
  messages.map(({ to }) => to);

/** Returns the first group that has messages. */
export const firstGroup = <Message>(...groups: readonly (readonly Message[])[]): readonly Message[] =>
  groups.find(group => group.length > 0) ?? [];

export const decided = <Kind extends Decision['kind']>(
  { decisions }: Moment,
  kind: Kind,
): readonly Decided<Kind>[] => decisions.filter(decision => decision.kind === kind) as Decided<Kind>[];

/** Returns the decisions by which the receivers of these messages have rejected their senders. */
export function rejectionsOf(
  moment: Moment,
  arrived: readonly FollowedMessage[],
): readonly Decided<'append-rejected' | 'leader-outdated'>[] {
  return [...decided(moment, 'leader-outdated'), ...decided(moment, 'append-rejected')].flatMap(decision => {
    const nodes = decision.nodes.filter(node =>
      arrived.some(({ from, to }) => from === decision.leader && to === node),
    );
    return nodes.length === 0 ? [] : [{ ...decision, nodes }];
  });
}

function leaderlessFacts(node: number, { nodes, running, leader }: Moment): readonly Fact[] {
  const knowsNone = running.includes(node) && nodes.get(node)?.leader === null;
  return knowsNone ? [{ kind: 'knows-no-leader', node, leader }] : [];
}

export const heldFacts = (node: number, subject: 'write' | 'read', moment: Moment): readonly Fact[] => [
  { kind: 'held', node, subject },
  ...leaderlessFacts(node, moment),
];

/** Returns no fact if the client still waits. */
export function answerFacts(node: number, moment: Moment, mayTakeEffect: boolean): readonly Fact[] {
  const { answer } = moment;
  if (answer === null) return [];
  const hasStopped = !moment.running.includes(node);
  const answered: Fact = { kind: 'answered', node, answer, mayTakeEffect, hasStopped };
  return answer.outcome === 'refused' ? [answered, ...leaderlessFacts(node, moment)] : [answered];
}

/** Returns the node that has won the newest election. It may be down, and a majority may not know of it yet. */
export function newestLeader({
  nodes,
}: Moment): { readonly node: number; readonly report: Observation } | null {
  const leaders = [...nodes].flatMap(([node, report]) =>
    report.role === 'leader' ? [{ node, report }] : [],
  );
  return leaders.sort((one, other) => other.report.term - one.report.term)[0] ?? null;
}
