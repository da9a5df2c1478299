/**
 * Expiry arguments such as EX, PX, EXAT and PXAT. Relative times are added to log time. Unix times are converted with the difference that the log has
 * recorded.
 *
 * @module
 */
import type { Context } from '../execution/command.ts';
import { parsePosition } from '../numbers/integer.ts';
import { invalidExpireTime, NOT_AN_INTEGER } from '../replies/error-replies.ts';
import type { ErrorReply } from '../replies/reply.ts';

export interface TimeUnit {
  readonly millisecondsPerUnit: number;
  /** Whether the time is a Unix time instead of a duration. */
  readonly absolute: boolean;
}

export const SECONDS: TimeUnit = { millisecondsPerUnit: 1000, absolute: false };
export const MILLISECONDS: TimeUnit = { millisecondsPerUnit: 1, absolute: false };
export const UNIX_SECONDS: TimeUnit = { millisecondsPerUnit: 1000, absolute: true };
export const UNIX_MILLISECONDS: TimeUnit = { millisecondsPerUnit: 1, absolute: true };

/** Expiry options of SET and GETEX. */
export const UNIT_OF_OPTION: ReadonlyMap<string, TimeUnit> = new Map([
  ['EX', SECONDS],
  ['PX', MILLISECONDS],
  ['EXAT', UNIX_SECONDS],
  ['PXAT', UNIX_MILLISECONDS],
]);

const MAX_INT64 = 2 ** 63;

/** Returns the deadline in log time (ms), which may have passed. `commandName` is used in the error text. */
export function parseDeadline(
  commandName: string,
  text: string,
  unit: TimeUnit,
  context: Context,
): number | ErrorReply {
  const amount = parsePosition(text);
  if (amount === null) return NOT_AN_INTEGER;
  const milliseconds = amount * unit.millisecondsPerUnit;
  const deadlineMs = unit.absolute ? context.deadlineAtUnix(milliseconds) : context.nowMs + milliseconds;
  if (Math.abs(milliseconds) >= MAX_INT64 || deadlineMs >= MAX_INT64) {
    return invalidExpireTime(commandName);
  }
  return deadlineMs;
}

/** Like `parseDeadline`, for commands that reject zero and negative times. */
export function parseFutureDeadline(
  commandName: string,
  text: string,
  unit: TimeUnit,
  context: Context,
): number | ErrorReply {
  const amount = parsePosition(text);
  if (amount !== null && amount <= 0) return invalidExpireTime(commandName);
  return parseDeadline(commandName, text, unit, context);
}
