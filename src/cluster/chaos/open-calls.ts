/**
 * Fetches the reply to a call that `start` has left open.
 *
 * @module
 */
import type { CommandResult } from '../control/handle.ts';
import type { CallOutcome, StartedCall } from './language/commands/calls.ts';
import type { Execute } from './local-files.ts';
import { replyRequest } from './owner-requests.ts';

/** The connection to an attached cluster may break while the call stays open. */
const MAX_QUICK_FAILURES = 3;
const QUICK_MS = 1_000;

export interface LateReply extends CallOutcome {
  /** Null: the line has no `as`. */
  readonly client: string | null;
}

export const replyHeading = ({ client }: Pick<LateReply, 'client'>): string =>
  client === null ? 'reply' : `reply of ${client}`;

/**
 * Returns null if the line has started no call. The promise never rejects.
 *
 * @param execute runs a line for the owner of the call
 */
export function lateReplyTo(result: CommandResult, execute: Execute): Promise<LateReply> | null {
  const { started } = ((result.kind === 'done' ? result.data : null) ?? {}) as Partial<StartedCall>;
  if (started === undefined) return null;
  const { client } = started;
  if ('reply' in started) return Promise.resolve({ client, ...started.reply });
  return fetchReply(started.call, execute).then(reply => ({ client, ...reply }));
}

async function fetchReply(call: number, execute: Execute): Promise<CallOutcome> {
  for (let failures = 0; failures < MAX_QUICK_FAILURES;) {
    const askedAtMs = performance.now();
    const result = await execute(replyRequest(call)).catch(() => null);
    if (result?.kind === 'done') return result.data as CallOutcome;
    failures = performance.now() - askedAtMs < QUICK_MS ? failures + 1 : 0;
  }
  return { outcome: 'unknown', text: 'outcome unknown: the cluster has not reported the reply' };
}
