/**
 * Explains one message: its purpose, its fate and the reason, and the reply.
 *
 * @module
 */

import { clockTime, grouped, milliseconds, probability } from '../../base/display/format.ts';
import { mismatchText, refusalText } from '../../cluster/common/reasons/reason-text.ts';
import { longestDelayMs } from '../../contract/link-faults.ts';
import type { ClusterStatus, LinkStatus } from '../../contract/status/status.ts';
import type { LinkMessages } from '../view/link-messages.ts';
import { isLost, numberOf, type SeenMessage } from '../view/messages.ts';
import { isForeign } from '../view/status-facts.ts';
import { isAnswered, replyTo, requestOf } from './exchange.ts';
import { programAnswers, programMessage } from './explain-program.ts';
import type { Explanation } from './explanation.ts';
import { decisionsAbout } from './message-decisions.ts';
import { checksQuorum, votingOf } from './voting.ts';

/** Whether only the kind and the term of the message are known. For example, messages between etcd members have a format of their own. */
const isUnread = ({ fields }: SeenMessage): boolean => Object.keys(fields).length === 0;

function appendPurpose(message: SeenMessage): string {
  const { from, to } = message;
  const entries = numberOf(message, 'entries');
  const previous = numberOf(message, 'prevLogIndex');
  const before = `entry ${previous} of term ${numberOf(message, 'prevLogTerm')}`;
  const leader = `n${from}, the leader of term ${numberOf(message, 'term')},`;
  const commit = `reports that the log is committed up to entry ${numberOf(message, 'commit')}`;
  if (entries === 0) return `${leader} ${commit}. The reply tells the leader whether n${to} has ${before}.`;
  const range = entries === 1 ? `${previous + 1}` : `${previous + 1} to ${previous + entries}`;
  const check =
    previous === 0
      ? 'The log begins with it.'
      : `n${to} accepts this only if its log has ${before} before it. Then all earlier entries are equal, too.`;
  return `${leader} sends ${entries === 1 ? 'entry' : 'entries'} ${range} of its log. ${check} The message also ${commit}.`;
}

function appendReply(message: SeenMessage, all: readonly SeenMessage[], status: ClusterStatus): string {
  const { from, to, fields } = message;
  const index = numberOf(message, 'index');
  const { reason, effect } = decisionsAbout(message, all, status);
  const then = effect === undefined ? '' : ` n${to} goes back in its log to entry ${effect.nextIndex}.`;
  if (reason?.kind === 'leader-outdated')
    return `n${from} rejects the message, because it is in the newer term ${reason.term}. n${to} steps down as soon as it learns of that term.`;
  if (reason?.kind === 'append-rejected')
    return `n${from} rejects the entries, because ${mismatchText(reason)}.${then}`;
  if (index === 0) return `n${from} replies in term ${numberOf(message, 'term')}, and confirms no entry.`;
  if (fields.reject === true) return `n${from} rejects what follows entry ${index}.${then}`;
  return `n${from} confirms to the leader n${to} that its log agrees up to entry ${index} and is on disk. When a majority has an entry of the leader's term, this entry and all earlier ones are committed.`;
}

function votePurpose(message: SeenMessage, status: ClusterStatus): string {
  const { from, to, kind, fields } = message;
  const term = numberOf(message, 'term');
  const end = `its log ends at entry ${numberOf(message, 'lastLogIndex')} of term ${numberOf(message, 'lastLogTerm')}`;
  const rule = `n${to} agrees only if its own log is not more up to date. The log whose last entry has the newer term is more up to date; with equal terms, the longer log.`;
  const ignored = checksQuorum(status) ? ' A node that receives heartbeats does not reply.' : '';
  const forced = fields.forced === true ? ' The leader has requested this election.' : ignored;
  return kind === 'PreVote'
    ? `n${from} asks whether n${to} would vote for it in term ${term}: ${end}. The question does not change any state, so a node that cannot win does not disturb the others. ${rule}${forced}`
    : `n${from} asks n${to} for its vote in term ${term}: ${end}. Each node votes for one candidate per term. ${rule}${forced}`;
}

function voteReply(message: SeenMessage, all: readonly SeenMessage[], status: ClusterStatus): string {
  const request = requestOf(message, all);
  const { from, to, kind, fields } = message;
  const isAsked = kind === 'PreVoteReply';
  if (fields.reject === true) {
    const term = request === undefined ? '' : ` in term ${numberOf(request, 'term')}`;
    const { reason } = decisionsAbout(message, all, status);
    const why = reason?.kind === 'vote-refused' ? `: ${refusalText(reason.reason, [from], to)}` : '';
    return `n${from} ${isAsked ? 'would not vote' : 'does not vote'} for n${to}${term}${why}.`;
  }
  const term = numberOf(message, 'term');
  return isAsked
    ? `n${from} would vote for n${to} in term ${term}. With a majority of such replies, n${to} becomes a candidate.`
    : `n${from} votes for n${to} in term ${term}; the vote is on disk. With ${votingOf(status).quorum} votes, including its own, n${to} becomes the leader.`;
}

function purpose(message: SeenMessage, all: readonly SeenMessage[], status: ClusterStatus): string {
  const { from, to, kind } = message;
  if (isUnread(message))
    return `${kind} from n${from} to n${to}: this program shows only whether it arrived, not its content.`;
  switch (kind) {
    case 'AppendEntries':
      return appendPurpose(message);
    case 'AppendEntriesReply':
      return appendReply(message, all, status);
    case 'RequestVote':
    case 'PreVote':
      return votePurpose(message, status);
    case 'RequestVoteReply':
    case 'PreVoteReply':
      return voteReply(message, all, status);
    case 'Heartbeat':
      return `n${from} reports that it still leads in term ${numberOf(message, 'term')}, and that the log is committed up to entry ${numberOf(message, 'commit')}, as far as n${to} is known to have it. The heartbeat restarts the election timer of n${to}. In the paper, a heartbeat is an AppendEntries without entries.`;
    case 'HeartbeatReply':
      if (!checksQuorum(status))
        return `n${from} still follows n${to}. A leader needs such replies from a majority before it answers a read.`;
      return `n${from} still follows n${to}. A leader that gets no such replies from a majority for an election timeout steps down. It also needs them before it answers a read, unless reads use a lease.`;
    case 'InstallSnapshot':
      return `n${to} needs entries that n${from} no longer has. It receives a snapshot of the state at entry ${numberOf(message, 'snapshotIndex')} instead.`;
    case 'SnapshotChunk':
      return `Part of a snapshot: bytes from ${grouped(numberOf(message, 'offset'))}, of ${grouped(numberOf(message, 'totalBytes'))}.`;
    case 'SnapshotChunkReply':
      return `n${from} has the snapshot up to byte ${grouped(numberOf(message, 'offset'))}.`;
    case 'Propose':
      return `n${from} forwards writes of its clients to n${to}, which it considers the leader. If the commit is late, n${from} sends the writes again, or asks for the commit index without any write.`;
    case 'ProposeRefused':
      return `n${from} rejected the writes that n${to} forwarded, or never received them. n${to} will send them again.`;
    case 'ProposeQuery':
      return `n${from} asks whether a large forwarded write has arrived. n${to} replies only if it has not.`;
    case 'ReadIndex':
      return `A client of n${from} wants to read. n${from} asks which entry it must have applied, so that the reply is not outdated.`;
    case 'ReadIndexReply':
      return `n${to} may answer the read once it has applied entry ${numberOf(message, 'index')}.`;
    case 'TimeoutNow':
      return `n${from} transfers its leadership: n${to} starts an election at once, without waiting for its timer.`;
    case 'TransferLeader':
      return `n${from} asks n${to} to transfer its leadership.`;
    case 'StateHash':
      return `The hash of the state at entry ${numberOf(message, 'index')}. The leader compares the hashes to detect a replica with different data.`;
    case 'CommitHint':
      return `n${from} tells n${to} that the last change of the members is committed, so that both count the same voters in this election.`;
    case 'ClockQuery':
      return `n${from} asks for the clock time of n${to}. A leader does so every second, and sends the log time, which decides when keys expire. Log time follows the clocks of a majority, so a single wrong clock has no effect. A node that resends a message also asks, to learn whether the link loses messages.`;
    case 'ClockReading':
      return `n${from} sends its clock time to n${to}.`;
    case 'Publish':
      return `The gateway of n${from} tells n${to} that it still has subscribers, or asks a question. The messages of PUBLISH travel in the log.`;
    case 'PublishReply':
      return `The gateway of n${from} answers a question of n${to}, such as a read that n${to} cannot execute.`;
    default:
      return 'This program does not know this kind of message.';
  }
}

/** Explains why a message was lost. Only the current setting of the link is known. */
function lossReason({ fate, from, to, kind }: SeenMessage, link: LinkStatus | undefined): string {
  switch (fate) {
    case 'drop': {
      const drop = link?.faults.drop ?? 0;
      if (drop === 1) return `It was lost on the link from n${from} to n${to}, which is cut.`;
      return drop === 0
        ? 'It was lost on the link, which no longer loses messages.'
        : `It was lost on the link, which loses each message with probability ${probability(drop)}.`;
    }
    case 'filter':
      return `It was dropped: the link filters ${kind}.`;
    case 'overflow':
      return 'It was lost: the link held too many messages and dropped the newest.';
    case 'node-down':
      return `It was lost: n${to} was down.`;
    case 'mailbox-full':
      return `It was lost: the inbox of n${to} was full.`;
    case 'delivered':
    case 'held':
      return '';
  }
}

const delays = (link: LinkStatus | undefined): boolean =>
  link !== undefined && longestDelayMs(link.faults) + link.faults.reorder > 0;

const HARMLESS_COPIES =
  ' That does no harm: a vote counts only once, and a node does not write entries again that it already has.';

function fate(message: SeenMessage, status: ClusterStatus): string {
  const { from, to, atMs, settledAtMs, copies } = message;
  const link = status.links[from * status.nodes.length + to];
  if (isLost(message)) return lossReason(message, link);
  if (message.fate === 'held') {
    if (link?.faults.clogged === true)
      return 'It is held back: the link is clogged, and delivers it when the fault is removed.';
    if (status.speed === 0) return 'It is on its way, but time is stopped.';
    return delays(link) ? 'It is on its way: the link delays it.' : 'It is on its way.';
  }
  const isSlowed = (status.speed ?? 1) < 1;
  const why =
    delays(link) && !isSlowed ? "after it was sent, because of the link's faults" : 'after it was sent';
  const waited = settledAtMs - atMs >= 1 ? `, ${milliseconds(settledAtMs - atMs)} ms ${why}` : '';
  return copies > 1
    ? `It was delivered ${copies} times${waited}: the link duplicates messages.${isForeign(status) ? '' : HARMLESS_COPIES}`
    : `It was delivered${waited}.`;
}

/** Explains why there is no reply, as far as the reason is known. */
function silence(message: SeenMessage, all: readonly SeenMessage[], status: ClusterStatus): string {
  const { to, fields } = message;
  const receiver = status.nodes[to];
  if (receiver?.state !== 'up') return `There is no reply: n${to} is ${receiver?.state ?? 'gone'}.`;
  if (fields.quiet === true) return 'It needs no reply, because enough other nodes have replied recently.';
  const { reason } = decisionsAbout(message, all, status);
  return reason?.kind === 'vote-refused'
    ? `There is no reply: n${to} ignores candidates, because ${refusalText(reason.reason, [to], message.from)}.`
    : 'There is no reply yet.';
}

function answer(message: SeenMessage, all: readonly SeenMessage[], status: ClusterStatus): string {
  if (!isAnswered(message) || isUnread(message)) return '';
  if (message.fate === 'held') return 'There is no reply yet.';
  if (message.fate !== 'delivered') return 'There is no reply.';
  const reply = replyTo(message, all);
  if (reply === undefined) return silence(message, all, status);
  const afterMs = milliseconds(Math.max(0, reply.atMs - message.settledAtMs));
  const words = `Reply ${afterMs} ms later: ${purpose(reply, all, status)}`;
  return reply.fate === 'delivered'
    ? words
    : `${words} But the reply has not arrived. ${fate(reply, status)}`;
}

export function explainMessage(
  message: SeenMessage,
  { messages, epochMs }: LinkMessages,
  status: ClusterStatus,
): Explanation {
  const { kind, from, to, atMs } = message;
  if (isForeign(status)) {
    const known = [fate(message, status), programAnswers(message, messages, milliseconds)];
    return {
      title: `${kind}, ${clockTime(epochMs + atMs)}`,
      lines: [...known.filter(line => line !== ''), ...programMessage(message)],
    };
  }
  const lines = [
    purpose(message, messages, status),
    fate(message, status),
    answer(message, messages, status),
  ];
  return {
    title: `${kind} from n${from} to n${to}, ${clockTime(epochMs + atMs)}`,
    lines: lines.filter(line => line !== ''),
  };
}
