/**
 * Decides when the client of a script gives up waiting for a reply.
 *
 * @module
 */

import { messageOf } from '../../../base/text/errors.ts';
import { commandNamed } from '../../../store/kv/commands/all-commands.ts';
import { hasRightArity } from '../../../store/kv/execution/command.ts';
import type { ConnectionAnswer, ConnectionRequest } from '../../common/actions/action.ts';
import { unanswered } from '../../common/actions/unanswered.ts';
import { LONGEST_TIMER_MS } from '../../common/time/real-time.ts';

/** A node answers within its request timeout, so a client waits a little longer than that. */
const MARGIN_MS = 3_000;

/** Waits for `work`, but at most for `limitMs`. @throws an error that names `what` */
type Within = <Result>(limitMs: number, what: string, work: Promise<Result>) => Promise<Result>;

const withinRealTime: Within = (limitMs, what, work) =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`waited ${limitMs} ms for ${what}`)), limitMs);
    void work.then(resolve, reject).finally(() => clearTimeout(timer));
  });

/** The longest time of the command language. A longer timeout of a blocking command counts as none. */
const LONGEST_BLOCK_MS = 24 * 3_600_000;

/** Returns null for a command that does not block, and 0 for one without a timeout. */
export function blockingMs([name = '', ...args]: readonly string[]): number | null {
  const command = commandNamed(name);
  const timeoutMs =
    command !== undefined && hasRightArity(command, args.length) ? command.waiting?.timeoutMs(args) : null;
  if (typeof timeoutMs !== 'number') return null;
  return timeoutMs > LONGEST_BLOCK_MS ? 0 : timeoutMs;
}

interface SentRequest {
  readonly node: number;
  readonly request: ConnectionRequest;
  readonly answer: Promise<ConnectionAnswer>;
}

/** Never rejects: if the node ends or the client gives up, the outcome of the call is unknown. */
export async function answerInTime(
  { node, request, answer }: SentRequest,
  rpcTimeoutMs: number,
  within = withinRealTime,
): Promise<ConnectionAnswer> {
  const startedAtMs = performance.now();
  try {
    if (request.kind !== 'call' || request.mode === 'open') return await answer;
    const limitMs = Math.min(LONGEST_TIMER_MS, rpcTimeoutMs + MARGIN_MS + (blockingMs(request.args) ?? 0));
    return await within(limitMs, `the reply of node ${node}`, answer);
  } catch (error) {
    return { node, result: unanswered(messageOf(error), startedAtMs), isUsable: false };
  }
}
