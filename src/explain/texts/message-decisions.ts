/**
 * Finds the decisions that the nodes have reported about a message. A node reports only its newest decisions, and a trace has none.
 *
 * @module
 */
import { isSilentRefusal } from '../../cluster/common/reasons/reason-text.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { Refusal, Rejection } from '../../store/node/trace/decision-log.ts';
import type { DecisionOf } from '../../store/raft/types/decision.ts';
import { numberOf, type SeenMessage } from '../view/messages.ts';
import { requestOf } from './exchange.ts';

export interface MessageDecisions {
  /** Why the sender of a reply has refused, or why the receiver of a request for a vote is silent. */
  readonly reason?: DecisionOf<'vote-refused' | 'leader-outdated' | 'append-rejected', number> | undefined;
  /** What the leader has done about a rejection. */
  readonly effect?: DecisionOf<'stepped-back', number> | undefined;
}

/** A voter reports only its newest refusal of each candidate, so only the newest request has a reason. */
function refusalOf(
  request: SeenMessage,
  all: readonly SeenMessage[],
  status: ClusterStatus,
): Refusal | undefined {
  const { kind, from, to, sequence, fate } = request;
  const isRepeated = all.some(one => one.kind === kind && one.from === from && one.sequence > sequence);
  if (isRepeated || fate !== 'delivered') return undefined;
  return status.nodes[to]?.raft?.refusals?.find(
    ({ candidate, term, isPreVote }) =>
      candidate === from && term === numberOf(request, 'term') && isPreVote === (kind === 'PreVote'),
  );
}

/** Returns undefined if the decisions differ, because any of them may belong to the message. */
const agreed = <One extends Rejection>([first, ...others]: readonly One[]): One | undefined =>
  others.every(other => JSON.stringify(other) === JSON.stringify(first)) ? first : undefined;

function aboutAppendReply(
  reply: SeenMessage,
  all: readonly SeenMessage[],
  status: ClusterStatus,
): MessageDecisions {
  const { from, to, fields } = reply;
  const decisionsOf = (node: number): readonly Rejection[] => {
    const raft = status.nodes[node]?.raft;
    return raft != null && raft.term === fields.term ? (raft.rejections ?? []) : [];
  };
  const isAlike = (other: SeenMessage): boolean =>
    other.from === from &&
    other.kind === reply.kind &&
    ['term', 'index', 'reject'].every(name => other.fields[name] === fields[name]);
  // Of several equal replies, the first has moved the leader.
  const arrived = all.filter(other => isAlike(other) && other.fate === 'delivered');
  const isFirst =
    arrived.toSorted((one, other) => one.settledAtMs - other.settledAtMs)[0]?.sequence === reply.sequence;
  const [own, leaders] = [decisionsOf(from), isFirst ? decisionsOf(to) : []];
  if (fields.index === 0) {
    // In its own term, a leader can get index 0 from a follower with an empty log.
    if (requestOf(reply, all)?.fields.term === fields.term) return {};
    return { reason: own.filter(one => one.kind === 'leader-outdated').find(({ leader }) => leader === to) };
  }
  if (fields.reject !== true) return {};
  const rejections = own.filter(one => one.kind === 'append-rejected');
  const steps = leaders.filter(one => one.kind === 'stepped-back');
  return {
    reason: agreed(rejections.filter(({ previous }) => previous.index === fields.index)),
    effect: agreed(steps.filter(({ follower, rejected }) => follower === from && rejected === fields.index)),
  };
}

/** @param all the messages between the same two nodes */
export function decisionsAbout(
  message: SeenMessage,
  all: readonly SeenMessage[],
  status: ClusterStatus,
): MessageDecisions {
  const { kind, fields } = message;
  if (kind === 'AppendEntriesReply') return aboutAppendReply(message, all, status);
  const isRequest = kind === 'PreVote' || kind === 'RequestVote';
  const isNo = (kind === 'PreVoteReply' || kind === 'RequestVoteReply') && fields.reject === true;
  const request = isRequest ? message : isNo ? requestOf(message, all) : undefined;
  const reason = request === undefined ? undefined : refusalOf(request, all, status);
  return reason !== undefined && isSilentRefusal(reason.reason) === isRequest ? { reason } : {};
}
