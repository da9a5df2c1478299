/**
 * Explains nodes and messages of an external program. Only the author of the program knows the purpose of its messages,
 * but their fate is known.
 *
 * @module
 */

import { duration } from '../../base/display/format.ts';
import { type NodeStatus, STATE_LINE } from '../../contract/status/status.ts';
import type { SeenMessage } from '../view/messages.ts';

const SHOWN_LINES = 8;

export function programState(node: NodeStatus, nowMs: number): string {
  const since = duration(nowMs - node.sinceMs);
  const name = `n${node.node}`;
  switch (node.state) {
    case 'up':
      return `${name} has been running for ${since}; if it is a lin-kv program, Redis clients can connect to ${node.host}:${node.port}.`;
    case 'starting':
      return `${name} is starting: it has not replied to init yet.`;
    case 'paused':
      return `${name} has been paused for ${since}: its process is stopped, and its memory is kept. Press p to resume it.`;
    case 'down':
    case 'faulty':
      return `${name} has been down for ${since}${node.lastError === null ? '' : `: ${node.lastError}`}. Press r to start a new process. It has only the files of the old one.`;
    case 'removed':
      return `${name} does not exist.`;
  }
}

/** Explains how a program can show its Raft state. Empty if the program already does so. */
const consensusHint = ({ raft, state, inferred }: NodeStatus): readonly string[] =>
  raft !== null || state !== 'up'
    ? []
    : [
        ...(inferred === undefined
          ? []
          : [`Inferred from its messages: ${inferred.role} in term ${inferred.term}.`]),
        `To show the role, term and log of a Raft implementation, write lines like this to standard error: ${STATE_LINE}`,
      ];

/** Returns the last lines of the node's standard error. */
export const lastLines = (node: NodeStatus): readonly string[] => {
  const { lines = [] } = node;
  return lines.length === 0
    ? ['It has written nothing to standard error.', ...consensusHint(node)]
    : [
        'The end of its standard error:',
        ...lines.slice(-SHOWN_LINES).map(line => `  ${line}`),
        ...consensusHint(node),
      ];
};

interface Body {
  readonly msg_id?: unknown;
  readonly in_reply_to?: unknown;
}

/** Returns null if the text is cut off or is not a JSON object. */
function bodyOf({ fields }: SeenMessage): Body | null {
  try {
    const body = JSON.parse(String(fields.body)) as unknown;
    return typeof body === 'object' && body !== null ? body : null;
  } catch {
    return null;
  }
}

/** Returns the sender, the receiver and the content of a message. */
export function programMessage(message: SeenMessage): readonly string[] {
  const { fields } = message;
  const body = bodyOf(message);
  const lines =
    body === null
      ? [String(fields.body)]
      : Object.entries(body).map(([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`);
  return [`${fields.src} to ${fields.dest}:`, ...lines];
}

/** Describes the request to which this message replies, or the reply to it, if that message was seen. */
export function programAnswers(
  message: SeenMessage,
  all: readonly SeenMessage[],
  toMs: (ms: number) => string,
): string {
  const body = bodyOf(message);
  const { src, dest } = message.fields;
  const isBack = (other: SeenMessage): boolean => other.fields.src === dest && other.fields.dest === src;
  const asked = all.find(
    other => isBack(other) && body?.in_reply_to !== undefined && bodyOf(other)?.msg_id === body.in_reply_to,
  );
  if (asked !== undefined) return `Reply to ${asked.kind}, sent ${toMs(message.atMs - asked.atMs)} ms later.`;
  const answer = all.find(
    other => isBack(other) && body?.msg_id !== undefined && bodyOf(other)?.in_reply_to === body.msg_id,
  );
  return answer === undefined ? '' : `Reply: ${answer.kind} after ${toMs(answer.atMs - message.atMs)} ms.`;
}
