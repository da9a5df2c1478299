/**
 * Detects a store that rejected every command of a program for lack of a valid login, a permission or a free connection.
 *
 * @module
 */

import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import type { RecordedReply } from '../../../src/contract/calls/recorded-reply.ts';

export interface Refusal {
  readonly cause: 'access' | 'connections';
  /** The error reply. */
  readonly error: string;
}

const ACCESS_ERRORS: ReadonlySet<string> = new Set(['NOAUTH', 'WRONGPASS', 'NOPERM']);
/** Redis has no error code for this, so all clients recognise it by these words. */
const NO_CONNECTION = 'ERR max number of clients';

function refusalOf(reply: RecordedReply | null): Refusal | null {
  if (reply?.type !== 'error') return null;
  if (ACCESS_ERRORS.has(reply.code)) return { cause: 'access', error: reply.value };
  return reply.value.startsWith(NO_CONNECTION) ? { cause: 'connections', error: reply.value } : null;
}

/** Returns the first error reply if all commands were rejected. Returns null if a command was executed, or if nothing was rejected. */
export function refusalIn(events: readonly RecordedEvent[]): Refusal | null {
  // The server can refuse a connection before the program has sent a command on it.
  const early = new Map<number, Refusal>();
  for (const event of events) {
    if (event.kind === 'closed' && event.refusal?.startsWith(NO_CONNECTION) === true)
      early.set(event.connection, { cause: 'connections', error: event.refusal });
  }
  const refusals = events.flatMap(event => {
    const refused = early.get(event.connection);
    if (refused !== undefined) return [refused];
    if (event.kind !== 'call') return [];
    const refusal = refusalOf(event.reply);
    // These commands succeed without a password, so they do not show that the program has access.
    return refusal === null && /^(client|hello|quit|reset)$/i.test(event.args[0] ?? '') ? [] : [refusal];
  });
  const [first = null] = refusals;
  return refusals.every(refusal => refusal !== null) ? first : null;
}
