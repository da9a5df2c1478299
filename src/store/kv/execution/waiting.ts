/**
 * Timeouts and empty replies of blocking commands such as BLPOP. The command itself never waits. The state machine executes it
 * again when elements have arrived (`waiters/`).
 *
 * @module
 */

import { parseDecimal } from '../numbers/decimal.ts';
import { type ErrorReply, error, type Reply } from '../replies/reply.ts';

const NOT_A_TIMEOUT = error('ERR timeout is not a float or out of range');
const TIMEOUT_TOO_LARGE = error('ERR timeout is out of range');
const TIMEOUT_NEGATIVE = error('ERR timeout is negative');
/** Redis stores the timeout as a 64-bit number of milliseconds. */
const MAX_TIMEOUT_MS = 2 ** 63;

/** Parses a timeout in seconds, which may have a fraction. Returns milliseconds. */
export function parseTimeout(text: string): number | ErrorReply {
  const seconds = parseDecimal(text);
  if (seconds === null) return NOT_A_TIMEOUT;
  const ms = seconds.infinite
    ? infinity(text)
    : (Number(seconds.units) / Number(`1e${seconds.scale}`)) * 1000;
  if (ms >= MAX_TIMEOUT_MS) return TIMEOUT_TOO_LARGE;
  return ms < 0 ? TIMEOUT_NEGATIVE : Math.ceil(ms);
}

const infinity = (text: string): number =>
  text.startsWith('-') ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;

export const isNothing = (reply: Reply): boolean =>
  reply === null || (typeof reply === 'object' && 'kind' in reply && reply.kind === 'null-array');
