/**
 * Commands on single bits of a string. The first bit of a byte is its highest bit.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, PATCH, searching } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { FIRST_LEVEL, NO_OP_LEVEL } from '../../level.ts';
import { parsePosition } from '../../numbers/integer.ts';
import {
  BIT_OFFSET_INVALID,
  BIT_VALUE_INVALID,
  beyondValueLimit,
  NOT_AN_INTEGER,
  SYNTAX_ERROR,
  WRONG_TYPE,
} from '../../replies/error-replies.ts';
import type { Reply } from '../../replies/reply.ts';
import type { ReadableText } from '../../values/paged-text.ts';
import { TextPiece } from './text-pieces.ts';

/** Level from which invalid arguments are reported even if the key is missing, as in Redis 8. */
export const WORDS_FIRST_LEVEL = 3;
/** Number of bits that a command counts or searches in the time of one step. */
export const BITS_A_STEP = 8 * 256;
/** Maximum length of a string in Redis. */
const LARGEST_STRING = 512 * 1024 * 1024;

function parseBitOffset(text: string, valueLimit: number): number | null {
  const offset = parsePosition(text);
  return offset === null || offset < 0 || offset >= 8 * valueLimit ? null : offset;
}

function maskOf(offset: number): number {
  return 0x80 >> (offset % 8);
}

function setbit(context: Context, args: readonly string[]): Reply {
  const [key = '', offsetText = '', bit = ''] = args;
  const offset = parseBitOffset(offsetText, LARGEST_STRING);
  if (offset === null) return BIT_OFFSET_INVALID;
  if (offset >= 8 * context.valueLimit) return beyondValueLimit(BIT_OFFSET_INVALID, offset / 8);
  if (bit !== '0' && bit !== '1') return BIT_VALUE_INVALID;
  const entry = context.store.getForWrite(key);
  const value = entry?.value ?? '';
  if (typeof value !== 'string') return WRONG_TYPE;
  const at = Math.floor(offset / 8);
  const before =
    entry !== undefined && at < value.length ? context.store.partsOf(entry, value).charCodeAt(at) : 0;
  const mask = maskOf(offset);
  const after = bit === '1' ? before | mask : before & ~mask;
  const isNoOp = context.level >= NO_OP_LEVEL && at < value.length && after === before;
  if (!isNoOp) context.store.patchValue(key, entry, value, [{ at, bytes: String.fromCharCode(after) }]);
  return (before & mask) === 0 ? 0 : 1;
}

function getbit(context: Context, args: readonly string[]): Reply {
  const offset = parseBitOffset(args[1] ?? '', LARGEST_STRING);
  if (offset === null) return BIT_OFFSET_INVALID;
  const value = context.stringParts(args[0] ?? '');
  if (value === WRONG) return WRONG_TYPE;
  const at = Math.floor(offset / 8);
  if (value === undefined || at >= value.length) return 0;
  return (value.charCodeAt(at) & maskOf(offset)) === 0 ? 0 : 1;
}

/** Returns the number of set bits in a 32-bit word. */
function ones(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

const piece = new TextPiece();

/** Returns the number of set bits from bit `start` to bit `end`, both included. */
function countBits(value: ReadableText, start: number, end: number): number {
  const firstByte = Math.floor(start / 8);
  const lastByte = Math.floor(end / 8);
  // Count the bits of whole bytes, minus the bits before the first and after the last bit of the range.
  let count =
    -ones(value.charCodeAt(firstByte) & ~(0xff >> (start % 8))) -
    ones(value.charCodeAt(lastByte) & (0x7f >> (end % 8)));
  for (let at = firstByte; at <= lastByte; at += piece.length) {
    const { words, wordCount } = piece.take(value, at, lastByte + 1);
    for (let word = 0; word < wordCount; word++) count += ones(words[word] ?? 0);
  }
  return count;
}

function bitcount(context: Context, args: readonly string[]): Reply {
  const value = context.stringParts(args[0] ?? '');
  const ranged = args.length > 1;
  const isMalformed = args.length === 2 || args.length > 4;
  // Redis 7 checks the key before the other arguments. At the first level, the key is checked first only if the number of arguments is wrong.
  const isKeyFirst = context.level < WORDS_FIRST_LEVEL && (isMalformed || context.level > FIRST_LEVEL);
  if (isKeyFirst && value === undefined) return 0;
  if (isKeyFirst && value === WRONG) return WRONG_TYPE;
  if (isMalformed) return SYNTAX_ERROR;
  const start = ranged ? parsePosition(args[1] ?? '') : 0;
  const end = ranged ? parsePosition(args[2] ?? '') : -1;
  if (start === null || end === null) return NOT_AN_INTEGER;
  const isEmpty = start < 0 && end < 0 && start > end;
  if (isEmpty && isKeyFirst) return 0;
  const unit = (args[3] ?? 'BYTE').toUpperCase();
  if (unit !== 'BYTE' && unit !== 'BIT') return SYNTAX_ERROR;
  if (value === WRONG) return WRONG_TYPE;
  if (value === undefined || value.length === 0 || isEmpty) return 0;
  const length = unit === 'BIT' ? 8 * value.length : value.length;
  const from = start < 0 ? Math.max(0, length + start) : start;
  const to = end < 0 ? Math.max(0, length + end) : Math.min(end, length - 1);
  if (from > to) return 0;
  const [first, last] = unit === 'BIT' ? [from, to] : [8 * from, 8 * to + 7];
  context.meter.work += Math.floor((last - first) / BITS_A_STEP);
  return countBits(value, first, last);
}

export const BIT_COMMANDS: readonly Command[] = [
  {
    name: 'setbit',
    opcode: 48,
    arity: 4,
    cost: PATCH,
    access: 'write',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Sets one bit of a string',
    difference: 'Strings are limited to `max_value_bytes`.',
    execute: setbit,
  },
  {
    name: 'getbit',
    opcode: 49,
    arity: 3,
    cost: BY_ARGUMENTS,
    access: 'read',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Returns one bit of a string',
    execute: getbit,
  },
  {
    name: 'bitcount',
    opcode: 50,
    arity: -2,
    cost: searching(null),
    access: 'read',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Counts the set bits of a string',
    execute: bitcount,
  },
];
