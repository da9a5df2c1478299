/**
 * INCREX, as in Redis 8.8: increments a number within bounds and sets its TTL in the same command, for example for a rate limiter.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { OPTIONAL_DECIMAL_SUM } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { INCREX_EVENTS } from '../../key-event-names.ts';
import { addDecimals, type Decimal, formatDecimal, parseDecimal } from '../../numbers/decimal.ts';
import { type Integer, MIN_INT64, parseInteger } from '../../numbers/integer.ts';
import { addAt } from '../../numbers/long-double.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import { NO_DEADLINE } from '../../store/entry.ts';
import { parseFutureDeadline, UNIT_OF_OPTION } from '../deadline.ts';

const INFINITE_INCREMENT = error('ERR BYFLOAT increment cannot be Infinity');
const INFINITE_VALUE = error('ERR value cannot be Infinity');
const BOUNDS_CROSS = error("ERR LBOUND can't be greater than UBOUND");
const ENX_ALONE = error('ERR ENX flag requires an expiration');
const APPLIED_OVERFLOW = error('ERR applied increment would overflow');
const MAX_INT64 = -MIN_INT64 - 1n;

/** Operations on integers or on decimal numbers, so that both use the same algorithm. */
interface Numbers<T> {
  /** Description of a valid number for error texts: `an integer or out of range`. */
  readonly expected: string;
  readonly notOne: ErrorReply;
  readonly one: T;
  readonly zero: T;
  /** Lowest and highest possible value; null if there is no limit. */
  readonly lowest: T | null;
  readonly highest: T | null;
  parse(text: string): T | null;
  /** Returns null if the sum is out of range. */
  sum(context: Context, a: T, b: T): T | null;
  negative(value: T): T;
  isLess(a: T, b: T): boolean;
  text(value: T): string;
  reply(value: T): Reply;
}

const short = (value: bigint): Integer => {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
};

const INTEGERS: Numbers<bigint> = {
  expected: 'an integer or out of range',
  notOne: NOT_AN_INTEGER,
  one: 1n,
  zero: 0n,
  lowest: MIN_INT64,
  highest: MAX_INT64,
  parse: text => {
    const value = parseInteger(text);
    return value === null ? null : BigInt(value);
  },
  sum: (_, a, b) => (a + b < MIN_INT64 || a + b > MAX_INT64 ? null : a + b),
  negative: value => -value,
  isLess: (a, b) => a < b,
  text: String,
  reply: short,
};

const DECIMALS: Numbers<Decimal> = {
  expected: 'a valid float',
  notOne: NOT_A_FLOAT,
  one: { units: 1n, scale: 0, infinite: false },
  zero: { units: 0n, scale: 0, infinite: false },
  lowest: null,
  highest: null,
  parse: text => parseDecimal(text),
  sum: ({ level }, a, b) => addAt(level, a, b),
  negative: value => ({ ...value, units: -value.units }),
  isLess: (a, b) => (addDecimals(a, { ...b, units: -b.units })?.units ?? 0n) < 0n,
  text: formatDecimal,
  reply: value => ({ kind: 'decimal', text: formatDecimal(value) }),
};

const FLAGS: ReadonlySet<string> = new Set(['SATURATE', 'PERSIST', 'ENX']);
const EXPIRIES: ReadonlySet<string> = new Set([...UNIT_OF_OPTION.keys(), 'PERSIST']);
const INCREMENTS: ReadonlySet<string> = new Set(['BYINT', 'BYFLOAT']);
const BOUNDS: ReadonlySet<string> = new Set(['LBOUND', 'UBOUND']);

/**
 * Returns the options with their values. Each option may occur once, and options that exclude each other cannot be combined. As in Redis, an invalid
 * increment is reported before any error after it.
 */
function parseOptions(args: readonly string[]): ReadonlyMap<string, string> | ErrorReply {
  const options = new Map<string, string>();
  for (let at = 1; at < args.length; at++) {
    const option = (args[at] ?? '').toUpperCase();
    const excluded = [EXPIRIES, INCREMENTS].find(group => group.has(option)) ?? new Set([option]);
    if ([...options.keys()].some(given => excluded.has(given))) return SYNTAX_ERROR;
    if (FLAGS.has(option)) options.set(option, '');
    else if ((!BOUNDS.has(option) && excluded.size === 1) || at + 1 === args.length) return SYNTAX_ERROR;
    else {
      const operand = args[++at] ?? '';
      const wrong = INCREMENTS.has(option) ? incrementError(option, operand) : null;
      if (wrong !== null) return wrong;
      options.set(option, operand);
    }
  }
  return options.has('ENX') && options.has('PERSIST') ? SYNTAX_ERROR : options;
}

function incrementError(option: string, text: string): ErrorReply | null {
  const numbers = option === 'BYFLOAT' ? DECIMALS : INTEGERS;
  const increment = numbers.parse(text);
  if (increment === null) return error(`ERR Increment is not ${numbers.expected}`);
  return isInfinite(increment) ? INFINITE_INCREMENT : null;
}

/** Returns the given bound, or the limit of the number type. Returns null if there is neither. */
function boundOf<T>(
  options: ReadonlyMap<string, string>,
  option: 'LBOUND' | 'UBOUND',
  numbers: Numbers<T>,
): T | null | ErrorReply {
  const text = options.get(option);
  if (text === undefined) return option === 'LBOUND' ? numbers.lowest : numbers.highest;
  const value = numbers.parse(text);
  if (value === null) return error(`ERR ${option} is not ${numbers.expected}`);
  if (!isInfinite(value)) return value;
  return text.startsWith('-') === (option === 'LBOUND') ? null : BOUNDS_CROSS;
}

const isInfinite = (value: unknown): boolean => typeof value === 'object' && (value as Decimal).infinite;
const isError = (value: unknown): value is ErrorReply =>
  typeof value === 'object' && value !== null && 'kind' in value;

function increx(context: Context, args: readonly string[]): Reply {
  const options = parseOptions(args);
  if (isError(options)) return options;
  return options.has('BYFLOAT')
    ? addWithin(context, args[0] ?? '', options, DECIMALS)
    : addWithin(context, args[0] ?? '', options, INTEGERS);
}

function addWithin<T>(
  context: Context,
  key: string,
  options: ReadonlyMap<string, string>,
  numbers: Numbers<T>,
): Reply {
  const incrementText = options.get('BYFLOAT') ?? options.get('BYINT');
  const increment = (incrementText === undefined ? null : numbers.parse(incrementText)) ?? numbers.one;
  const lower = boundOf(options, 'LBOUND', numbers);
  if (isError(lower) && lower !== BOUNDS_CROSS) return lower;
  const upper = boundOf(options, 'UBOUND', numbers);
  if (isError(upper)) return upper;
  if (isError(lower) || (lower !== null && upper !== null && numbers.isLess(upper, lower)))
    return BOUNDS_CROSS;
  const deadlineMs = deadlineOf(context, options);
  if (isError(deadlineMs)) return deadlineMs;

  const { store } = context;
  const entry = store.getForWrite(key);
  if (entry !== undefined && typeof entry.value !== 'string') return WRONG_TYPE;
  const before = entry === undefined ? numbers.zero : numbers.parse(entry.value as string);
  if (before === null) return numbers.notOne;
  if (isInfinite(before)) return INFINITE_VALUE;

  const sum = numbers.sum(context, before, increment);
  const isNegative = numbers.isLess(increment, numbers.zero);
  const isBelow = sum === null ? isNegative : lower !== null && numbers.isLess(sum, lower);
  const isAbove = sum === null ? !isNegative : upper !== null && numbers.isLess(upper, sum);
  const isWithin = !isBelow && !isAbove;
  if (!isWithin && !options.has('SATURATE')) return [numbers.reply(before), numbers.reply(numbers.zero)];
  const after = isWithin ? sum : isBelow ? lower : upper;
  if (after === null) return APPLIED_OVERFLOW;
  const applied = numbers.sum(context, after, numbers.negative(before));
  if (applied === null) return APPLIED_OVERFLOW;

  const present = entry?.deadlineMs ?? NO_DEADLINE;
  const isKept = deadlineMs === null || (options.has('ENX') && present !== NO_DEADLINE);
  const next = isKept ? present : deadlineMs;
  if (next !== NO_DEADLINE && next <= context.nowMs) {
    if (entry !== undefined) store.remove(entry);
  } else {
    store.put(key, numbers.text(after), next);
    if (next !== present) store.notify(key, next === NO_DEADLINE ? 'persist' : 'expire');
  }
  return [numbers.reply(after), numbers.reply(applied)];
}

/** Returns the new deadline in log time, or null if the key keeps its TTL. */
function deadlineOf(context: Context, options: ReadonlyMap<string, string>): number | null | ErrorReply {
  if (options.has('PERSIST')) return NO_DEADLINE;
  for (const [option, unit] of UNIT_OF_OPTION) {
    const time = options.get(option);
    if (time !== undefined) return parseFutureDeadline('increx', time, unit, context);
  }
  return options.has('ENX') ? ENX_ALONE : null;
}

function incrementOf(args: readonly string[]): number {
  const at = args.findIndex((word, place) => place > 0 && INCREMENTS.has(word.toUpperCase()));
  return at === -1 ? 1 : Number(args[at + 1]);
}

export const INCREX_COMMANDS: readonly Command[] = [
  {
    name: 'increx',
    opcode: 700,
    arity: -2,
    cost: OPTIONAL_DECIMAL_SUM,
    access: 'write',
    family: 'string',
    keys: ONE_KEY,
    events: INCREX_EVENTS,
    increment: incrementOf,
    summary: 'Adds to a number within bounds, and sets its TTL',
    execute: increx,
  },
];
