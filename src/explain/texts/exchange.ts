/**
 * Matches replies to their requests among the messages seen on a link.
 *
 * @module
 */
import { numberOf, type SeenMessage } from '../view/messages.ts';

interface Answer {
  readonly kind: string;
  /** Field that the reply repeats from the request. */
  readonly echo?: string;
}

const ANSWERS: Readonly<Record<string, Answer>> = {
  AppendEntries: { kind: 'AppendEntriesReply' },
  Heartbeat: { kind: 'HeartbeatReply', echo: 'readSequence' },
  RequestVote: { kind: 'RequestVoteReply' },
  PreVote: { kind: 'PreVoteReply' },
  ReadIndex: { kind: 'ReadIndexReply', echo: 'context' },
  SnapshotChunk: { kind: 'SnapshotChunkReply', echo: 'transfer' },
  ClockQuery: { kind: 'ClockReading', echo: 'askedMs' },
  Publish: { kind: 'PublishReply', echo: 'number' },
};

export const isAnswered = ({ kind }: SeenMessage): boolean => kind in ANSWERS;

function answers(reply: SeenMessage, request: SeenMessage): boolean {
  const isLater = reply.sequence > request.sequence && reply.atMs >= request.settledAtMs;
  const isBack = reply.from === request.to && reply.to === request.from;
  if (!isLater || !isBack || request.fate !== 'delivered') return false;
  // A node answers both kinds of message from a leader of an older term in the same way.
  if (reply.kind === 'AppendEntriesReply' && reply.fields.term !== request.fields.term) {
    const isOlder = numberOf(request, 'term') < numberOf(reply, 'term') && numberOf(reply, 'index') === 0;
    return isOlder && (request.kind === 'AppendEntries' || request.kind === 'Heartbeat');
  }
  const answer = ANSWERS[request.kind];
  if (answer?.kind !== reply.kind) return false;
  if (answer.echo !== undefined) return reply.fields[answer.echo] === request.fields[answer.echo];
  const isRefusal = reply.fields.reject === true;
  // A rejected vote carries the term of the voter.
  if (request.kind !== 'AppendEntries') return isRefusal || reply.fields.term === request.fields.term;
  const previous = numberOf(request, 'prevLogIndex');
  const index = numberOf(reply, 'index');
  return isRefusal ? index === previous : index >= previous + numberOf(request, 'entries');
}

/** Returns the request to a reply: the last earlier message that matches. Earlier matches have their own reply, or none. */
export function requestOf(reply: SeenMessage, all: readonly SeenMessage[]): SeenMessage | undefined {
  return all.findLast(request => answers(reply, request));
}

/** Returns the reply to a request. Entries may also be acknowledged by the reply to a later request. */
export function replyTo(request: SeenMessage, all: readonly SeenMessage[]): SeenMessage | undefined {
  const own = all.find(reply => requestOf(reply, all)?.sequence === request.sequence);
  if (own !== undefined || request.kind !== 'AppendEntries') return own;
  return all.find(reply => reply.fields.reject !== true && answers(reply, request));
}
