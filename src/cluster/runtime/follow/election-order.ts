/**
 * Sorts the facts about elections by time. Several candidates act at once, so the kind of a fact does not tell its time. The position of
 * the message that has caused the fact does, because the router sees all messages in one order.
 *
 * @module
 */
import type { Fact } from '../../common/reasons/fact.ts';
import type { Moment, Passage } from './story.ts';

/** Sorts a fact first if the message that has caused it belongs to an earlier step. Equals the result of a failed `findIndex`. */
const EARLIER = -1;

type Message = Passage['message'];
type Reports = Pick<Moment, 'nodes' | 'quorum'>;

const isReply = ({ type }: Message): boolean => type === 'PreVoteReply' || type === 'RequestVoteReply';

/** Returns the position of the message that has made the node a candidate: the deciding pre-vote, or the order of a leader. */
function campaignPosition(node: number, passages: readonly Passage[], before: Reports): number {
  const report = before.nodes.get(node);
  const supporters = new Set([node, ...(report?.role === 'pre-candidate' ? report.votes : [])]);
  for (const [position, { from, to, message, fate }] of passages.entries()) {
    if (from === node && message.type === 'RequestVote') return position;
    if (to !== node || fate !== 'arrived') continue;
    if (message.type === 'PreVoteReply' && !message.reject) supporters.add(from);
    if (message.type === 'TimeoutNow' || supporters.size >= before.quorum) return position;
  }
  return EARLIER;
}

function positionOf(fact: Fact, passages: readonly Passage[], before: Reports): number {
  const arrival = (
    sender: number,
    receivers: readonly number[],
    fits: (message: Message) => boolean,
  ): number =>
    passages.findIndex(
      ({ from, to, message, fate }) =>
        fate === 'arrived' && from === sender && receivers.includes(to) && fits(message),
    );
  const lastReply = (receivers: readonly number[]): number =>
    passages.findLastIndex(
      ({ to, message, fate }) => fate === 'arrived' && receivers.includes(to) && isReply(message),
    );
  switch (fact.kind) {
    case 'timed-out':
      return passages.findIndex(
        ({ from, message }) => fact.nodes.includes(from) && message.type === 'PreVote',
      );
    case 'pre-vote-granted':
      return arrival(fact.candidate, fact.nodes, ({ type }) => type === 'PreVote');
    case 'pre-vote-won':
      return Math.min(...fact.nodes.map(node => campaignPosition(node, passages, before)));
    case 'campaigns':
      return campaignPosition(fact.node, passages, before);
    case 'vote-granted':
      return arrival(fact.candidate, fact.nodes, ({ type }) => type === 'RequestVote');
    case 'vote-refused':
      return arrival(
        fact.candidate,
        fact.nodes,
        ({ type }) => type === (fact.isPreVote ? 'PreVote' : 'RequestVote'),
      );
    case 'votes-counted':
    case 'gave-up':
      return lastReply([fact.node]);
    case 'defeated':
      return lastReply(fact.nodes);
    case 'elected':
      return Math.max(
        ...fact.votes.map(voter => arrival(voter, fact.nodes, ({ type }) => type === 'RequestVoteReply')),
      );
    case 'withdrew':
      return arrival(fact.from, fact.nodes, ({ type, term }) => type !== 'PreVote' && term === fact.term);
    case 'stepped-down': {
      const { reason } = fact;
      if (reason.why !== 'newer-term') return EARLIER;
      return arrival(reason.from, fact.nodes, ({ type, term }) => type !== 'PreVote' && term === reason.term);
    }
    case 'follows':
      return arrival(fact.leader, fact.nodes, ({ type }) => type === 'AppendEntries' || type === 'Heartbeat');
    default:
      return passages.length;
  }
}

/**
 * Facts with the same cause keep their order. So do the facts about a write or a read, which follow those about elections.
 *
 * @param passages the messages since the previous step
 * @param before the reports at the previous step
 */
export const inOrderOfTime = (
  facts: readonly Fact[],
  passages: readonly Passage[],
  before: Reports,
): Fact[] =>
  facts
    .map(fact => ({ fact, position: positionOf(fact, passages, before) }))
    .sort((one, other) => one.position - other.position)
    .map(({ fact }) => fact);
