/**
 * Turns the calls of clients into lines such as `client → n0  get balance  … waiting for a majority`, for the terminal and the page.
 *
 * @module
 */
import { type CallReply, type ClientCall, inOrderOfReply } from '../../contract/status/client-call.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { reachedBy, votingOf } from './voting.ts';

export type CallState = 'waiting' | CallReply['outcome'];

export interface ClientLine {
  readonly id: number;
  /** `client`, or the name after `as`. */
  readonly client: string;
  /** Such as `n0`, or `cluster` if the node is not known. */
  readonly target: string;
  readonly command: string;
  readonly state: CallState;
  /** The reply, or what the client waits for. */
  readonly text: string;
}

/** An unknown outcome is no failure, so it has a mark of its own. */
const CALL_MARKS: Readonly<Record<CallState, string>> = {
  waiting: '…',
  done: '✓',
  refused: '✗',
  unknown: '?',
};

/**
 * Returns at most `max` lines, in the order in which the calls were sent. If there are more calls, it prefers the call with the latest
 * news, then the newest reply, then the open calls.
 *
 * @param afterId leaves out the calls up to this one
 */
export function clientLines(status: ClusterStatus, max: number, afterId = 0): readonly ClientLine[] {
  const calls = (status.calls ?? []).filter(({ id }) => id > afterId);
  const ended = inOrderOfReply(calls).toReversed();
  const open = calls.filter(({ reply }) => reply === null).reverse();
  const justSent = open.slice(0, 1).filter(({ sentAtMs }) => sentAtMs >= (ended[0]?.reply?.atMs ?? 0));
  const shown = [...new Set([...justSent, ...ended.slice(0, 1), ...open, ...ended])].slice(0, max);
  return calls.filter(call => shown.includes(call)).map(call => lineOf(call, status));
}

export const sentText = ({ client, target, command }: ClientLine): string =>
  `${client} → ${target}  ${command}`;

export const markedReply = ({ state, text }: ClientLine): string => `${CALL_MARKS[state]} ${text}`;

/** Describes the start or the reply of a call for a list of events. */
export function callEventText(call: ClientCall): string {
  const line = lineOf(call, null);
  return call.reply === null
    ? sentText(line)
    : `${line.client} ← ${line.target}  ${line.command}  ${markedReply(line)}`;
}

function lineOf({ id, client, node, command, reply }: ClientCall, status: ClusterStatus | null): ClientLine {
  return {
    id,
    client: client ?? 'client',
    target: node === null ? 'cluster' : `n${node}`,
    command,
    state: reply?.outcome ?? 'waiting',
    text: reply === null ? `waiting for ${obstacleOf(node, status) ?? 'the reply'}` : replyText(reply),
  };
}

function replyText({ outcome, text }: CallReply): string {
  if (outcome === 'done') return text;
  const cause = text.replace(/^\(error\) /, '');
  return outcome === 'unknown' ? `outcome unknown: ${cause}` : cause;
}

/** Returns what the node lacks for a reply; null: the status shows nothing. */
function obstacleOf(node: number | null, status: ClusterStatus | null): string | null {
  if (node === null || status === null) return null;
  const { state, raft } = status.nodes[node] ?? {};
  if (state === 'paused') return `n${node}, which is paused`;
  if (state !== 'up' || raft == null) return null;
  // A follower forwards the command, so it needs only its leader.
  const leader = raft.role === 'leader' ? node : status.leader;
  const isLed = leader !== null && (leader === node || reachedBy(status, node).includes(leader));
  if (reachedBy(status, isLed ? leader : node).length < votingOf(status).quorum) return 'a majority';
  return isLed ? null : 'a leader';
}
