/** Test data: a cluster with the user's own node program, and the messages between its nodes. */
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { SeenMessage } from '../../src/explain/view/messages.ts';
import { statusOf } from './fixtures.ts';

export function programStatus(): ClusterStatus {
  const status = statusOf({ nodes: 3 });
  const nodes = status.nodes.map(node => ({ ...node, raft: null, lines: ['listening \u001b[31m', 'ready'] }));
  return { ...status, program: './echo.py', leader: null, term: 0, commit: 0, nodes };
}

function seen(
  sequence: number,
  [src, dest]: readonly [string, string],
  body: { readonly type: string },
): SeenMessage {
  const from = Number(src.slice(1));
  const to = Number(dest.slice(1));
  const fields = { id: sequence, src, dest, body: JSON.stringify(body) };
  const times = { atMs: sequence, settledAtMs: sequence };
  return { sequence, from, to, kind: body.type, fate: 'delivered', copies: 1, fields, ...times };
}

export const ask = seen(1, ['n0', 'n1'], { type: 'ask', msg_id: 7, value: [1] } as { readonly type: string });
export const answer = seen(2, ['n1', 'n0'], { type: 'ask_ok', in_reply_to: 7 } as { readonly type: string });
export const messages = { link: { from: 0, to: 1 }, messages: [ask, answer], epochMs: 0, problem: '' };
