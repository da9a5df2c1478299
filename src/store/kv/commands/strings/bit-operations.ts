/**
 * BITOP and BITPOS: operations on whole strings of bits. The first bit of a byte is its highest bit.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BIT_OPERATION, reweighted, searching, withSetup } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import type { Store } from '../../store/store.ts';
import type { ReadableText } from '../../values/paged-text.ts';
import { TextMap } from '../../values/text-map.ts';
import { BITS_A_STEP, WORDS_FIRST_LEVEL } from './bits.ts';
import { TextPiece } from './text-pieces.ts';

const NOT_TAKES_ONE = error('ERR BITOP NOT must be called with a single source key.');
const NOT_A_BIT = error('ERR The bit argument must be 1 or 0.');

/** Combines `from` into `into`, word by word. `count` is the number of words. */
type Combine = (into: Int32Array, from: Int32Array, count: number) => void;

const COMBINATIONS: ReadonlyMap<string, Combine> = new Map<string, Combine>([
  [
    'AND',
    (into, from, count) => {
      for (let at = 0; at < count; at++) into[at] = (into[at] ?? 0) & (from[at] ?? 0);
    },
  ],
  [
    'OR',
    (into, from, count) => {
      for (let at = 0; at < count; at++) into[at] = (into[at] ?? 0) | (from[at] ?? 0);
    },
  ],
  [
    'XOR',
    (into, from, count) => {
      for (let at = 0; at < count; at++) into[at] = (into[at] ?? 0) ^ (from[at] ?? 0);
    },
  ],
  // NOT takes a single string, so `from` is unused.
  [
    'NOT',
    (into, _from, count) => {
      for (let at = 0; at < count; at++) into[at] = ~(into[at] ?? 0);
    },
  ],
]);

/** Number of string pieces combined in one step. */
const PIECES_IN_A_STEP = 8;
/** Allocating pieces takes much longer than combining short strings. A paused command keeps its pieces until it ends. */
let sparePieces: readonly [TextPiece, TextPiece] | null = null;

function bitop(context: Context, args: readonly string[]): Reply | PausingReply {
  const [name = '', target = '', ...keys] = args;
  const operation = name.toUpperCase();
  const combine = COMBINATIONS.get(operation);
  if (combine === undefined) return SYNTAX_ERROR;
  if (operation === 'NOT' && keys.length !== 1) return NOT_TAKES_ONE;
  const sources: string[] = [];
  // Reading a short string copies it, so read each key once.
  const known = new TextMap<string>();
  let length = 0;
  for (const key of keys) {
    const value = known.get(key) ?? context.string(key);
    if (value === WRONG) return WRONG_TYPE;
    if (value !== undefined) known.set(key, value);
    sources.push(value ?? '');
    length = Math.max(length, value?.length ?? 0);
  }
  if (operation === 'NOT') sources.push('');
  return firstStep(combineTexts(context.store, target, combine, sources, length));
}

function* combineTexts(
  store: Store,
  target: string,
  combine: Combine,
  sources: readonly string[],
  length: number,
): PausingReply {
  const result = Buffer.allocUnsafe(length);
  const [into, from] = sparePieces ?? [new TextPiece(), new TextPiece()];
  sparePieces = null;
  const [first = '', ...others] = sources;
  let taken = 0;
  for (let at = 0; at < length; at += into.length) {
    into.take(first, at, length);
    for (const other of others) {
      combine(into.words, from.take(other, at, length).words, into.wordCount);
      if (++taken % PIECES_IN_A_STEP === 0) yield;
    }
    into.bytes.copy(result, at, 0, into.length);
  }
  sparePieces = [into, from];
  // `toString` allocates a lot of memory at once, so let other commands run first.
  if (taken > PIECES_IN_A_STEP) yield;
  const before = store.getForWrite(target);
  if (length > 0) store.put(target, result.toString('latin1'));
  else store.delete(target, before);
  return length;
}

interface Range {
  readonly start: number;
  readonly end: number;
  readonly inBits: boolean;
  /** Whether the command gives an end. Without an end, the string counts as followed by zeros. */
  readonly hasEnd: boolean;
}

function parseRange(args: readonly string[]): Range | ErrorReply {
  const [startText = '0', endText, unitText = 'BYTE', ...rest] = args;
  if (rest.length > 0) return SYNTAX_ERROR;
  const start = parsePosition(startText);
  if (start === null) return NOT_AN_INTEGER;
  const unit = unitText.toUpperCase();
  if (unit !== 'BYTE' && unit !== 'BIT') return SYNTAX_ERROR;
  const end = endText === undefined ? -1 : parsePosition(endText);
  if (end === null) return NOT_AN_INTEGER;
  return { start, end, inBits: unit === 'BIT', hasEnd: endText !== undefined };
}

function bitpos(context: Context, args: readonly string[]): Reply {
  const [key = '', bitText = '', ...rest] = args;
  const bit = parsePosition(bitText);
  if (bit === null) return NOT_AN_INTEGER;
  if (bit !== 0 && bit !== 1) return NOT_A_BIT;
  const value = context.stringParts(key);
  const range = parseRange(rest);
  if ('kind' in range && context.level >= WORDS_FIRST_LEVEL) return range;
  if (value === undefined) return bit === 1 ? -1 : 0;
  if (value === WRONG) return WRONG_TYPE;
  if ('kind' in range) return range;
  const length = range.inBits ? 8 * value.length : value.length;
  const start = Math.max(0, range.start < 0 ? length + range.start : range.start);
  const end = Math.min(length - 1, Math.max(0, range.end < 0 ? length + range.end : range.end));
  if (start > end) return -1;
  const [first, last] = range.inBits ? [start, end] : [8 * start, 8 * end + 7];
  const found = positionOf(value, bit, first, last);
  context.meter.work += Math.floor(((found === -1 ? last : found) - first) / BITS_A_STEP);
  return found === -1 && bit === 0 && !range.hasEnd ? last + 1 : found;
}

const piece = new TextPiece();

/** Returns the position of the first `bit` from bit `first` to bit `last`, or −1 if there is none. */
function positionOf(value: ReadableText, bit: 0 | 1, first: number, last: number): number {
  const without = bit === 1 ? 0 : -1;
  const end = Math.floor(last / 8) + 1;
  for (let at = Math.floor(first / 8); at < end; at += piece.length) {
    const { words, wordCount } = piece.take(value, at, end);
    for (let word = 0; word < wordCount; word++) {
      if (words[word] === without) continue;
      const from = 8 * (at + 4 * word);
      for (let place = Math.max(first, from); place <= Math.min(last, from + 31); place++) {
        const byte = value.charCodeAt(Math.floor(place / 8));
        if (((byte >> (7 - (place % 8))) & 1) === bit) return place;
      }
    }
  }
  return -1;
}

export const BIT_OPERATION_COMMANDS: readonly Command[] = [
  {
    name: 'bitop',
    opcode: 400,
    arity: -4,
    cost: withSetup(60, reweighted(2, BIT_OPERATION)),
    keyFlags: 'OW update|RO access',
    events: ['set'],
    access: 'write',
    family: 'string',
    keys: { first: 2, last: -1, step: 1 },
    summary: 'Stores the AND, OR, XOR or NOT of strings',
    ...inSteps(bitop),
  },
  {
    name: 'bitpos',
    opcode: 401,
    arity: -3,
    cost: searching(null),
    access: 'read',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Returns the position of the first set or clear bit',
    execute: bitpos,
  },
];
