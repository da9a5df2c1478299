/**
 * Arguments of the commands that set the TTL of hash fields: `FIELDS`, the number of fields, the fields, and the expiry time. Error texts are those
 * of Redis 8.8.
 *
 * @module
 */
import type { Context } from '../../execution/command.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { invalidExpireTime, NOT_AN_INTEGER } from '../../replies/error-replies.ts';
import { type ErrorReply, error } from '../../replies/reply.ts';
import type { TimeUnit } from '../deadline.ts';

/** Latest expiry time in milliseconds since 1970: Redis stores it in 46 bits. */
const LATEST_MS = 2 ** 46 - 1;
const MAX_FIELDS = 2 ** 31 - 1;
const NEGATIVE_TIME = error('ERR invalid expire time, must be >= 0');
const FIELDS_MISSING = error('ERR Mandatory argument FIELDS is missing or not at the right position');
const NO_COUNT = error('ERR Number of fields must be a positive integer');
const WRONG_COUNT = error('ERR The `numfields` parameter must match the number of arguments');

export const TOO_FEW_WORDS = error('ERR wrong number of arguments');
export const FIELDS_TWICE = error('ERR FIELDS keyword specified multiple times');
export const NO_FIELDS = error('ERR missing FIELDS argument');
export const unknownWord = (word: string): ErrorReply => error(`ERR unknown argument: ${word}`);

/** Returns the deadline in log time (ms), which may have passed. */
export function parseFieldDeadline(
  commandName: string,
  text: string,
  { millisecondsPerUnit, absolute }: TimeUnit,
  context: Context,
): number | ErrorReply {
  const amount = parsePosition(text);
  if (amount === null) return NOT_AN_INTEGER;
  if (amount < 0) return NEGATIVE_TIME;
  const milliseconds = amount * millisecondsPerUnit;
  const { nowMs, aheadMs } = context;
  if (milliseconds > LATEST_MS - (absolute ? 0 : nowMs - aheadMs)) return invalidExpireTime(commandName);
  return absolute ? context.deadlineAtUnix(milliseconds) : nowMs + milliseconds;
}

/** Returns null if the text is not a valid number of fields. */
export function parseFieldCount(text: string): number | null {
  const count = parsePosition(text);
  return count === null || count < 1 || count > MAX_FIELDS ? null : count;
}

/** Returns the fields of `key FIELDS count field …`. No other arguments are allowed. */
export function parseFieldsOnly(args: readonly string[]): readonly string[] | ErrorReply {
  const [, word = '', countText = '', ...fields] = args;
  if (word.toUpperCase() !== 'FIELDS') return FIELDS_MISSING;
  const count = parsePosition(countText);
  if (count === null || count < 1) return NO_COUNT;
  return count === fields.length ? fields : WRONG_COUNT;
}
