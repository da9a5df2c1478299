/**
 * Ids of stream entries: milliseconds and a sequence number, both unsigned 64-bit integers.
 *
 * An id is stored as 16 bytes, highest byte first, as in Redis. So the order of these texts is the order of the ids.
 *
 * @module
 */
import type { Integer } from '../../numbers/integer.ts';

export type StreamId = string & { readonly __brand: 'StreamId' };

const WORD = 0x1_0000_0000;
const MAX_UINT64 = 2n ** 64n - 1n;
/** Accepts what `strtoull` accepts: leading blanks, a plus sign and leading zeros. */
const NUMBER = /^[ \t\n\v\f\r]*\+?0*(\d{1,20})$/;

export const FIRST_ID = streamId(0, 0);
export const LAST_ID = streamId(MAX_UINT64, MAX_UINT64);
export const MAX_SEQUENCE: Integer = MAX_UINT64;

/** Both arguments must be from 0 to 2^64 − 1. */
export function streamId(ms: Integer, sequence: Integer): StreamId {
  const isSmall = typeof ms === 'number' && typeof sequence === 'number';
  return (isSmall ? sixteenBytes(ms, sequence) : eightBytes(ms) + eightBytes(sequence)) as StreamId;
}

/** @param text text of 16 characters */
export function asStreamId(text: string): StreamId {
  return text as StreamId;
}

export const msOf = (id: StreamId): Integer => numberAt(id, 0);
export const sequenceOf = (id: StreamId): Integer => numberAt(id, 8);

export function formatId(id: StreamId): string {
  return `${msOf(id)}-${sequenceOf(id)}`;
}

/** Returns the id after `id`, or null if there is none. */
export function nextId(id: StreamId): StreamId | null {
  const sequence = sequenceOf(id);
  if (sequence !== MAX_UINT64) return streamId(msOf(id), plusOne(sequence));
  const ms = msOf(id);
  return ms === MAX_UINT64 ? null : streamId(plusOne(ms), 0);
}

/** Returns the id before `id`, or null if there is none. */
export function previousId(id: StreamId): StreamId | null {
  const sequence = sequenceOf(id);
  if (sequence !== 0) return streamId(msOf(id), normalized(BigInt(sequence) - 1n));
  const ms = msOf(id);
  return ms === 0 ? null : streamId(normalized(BigInt(ms) - 1n), MAX_UINT64);
}

/** Parses an unsigned 64-bit integer. Returns null if the text is not one. */
export function parseUint64(text: string): Integer | null {
  const digits = NUMBER.exec(text)?.[1];
  if (digits === undefined) return null;
  const value = BigInt(digits);
  return value > MAX_UINT64 ? null : normalized(value);
}

/** Returns `a − b` as a signed 64-bit integer. Redis stores the id of an entry as such a difference from the first id of its node. */
export function difference(a: Integer, b: Integer): Integer {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return normalized(BigInt.asIntN(64, BigInt(a) - BigInt(b)));
}

/** Inverse of `difference`. */
export function sumOf(a: Integer, b: Integer): Integer {
  if (typeof a === 'number' && typeof b === 'number' && a + b >= 0 && Number.isSafeInteger(a + b))
    return a + b;
  return normalized(BigInt.asUintN(64, BigInt(a) + BigInt(b)));
}

function plusOne(value: Integer): Integer {
  return typeof value === 'number' && value < Number.MAX_SAFE_INTEGER
    ? value + 1
    : normalized(BigInt(value) + 1n);
}

function normalized(value: bigint): Integer {
  const small = Number(value);
  return Number.isSafeInteger(small) ? small : value;
}

function eightBytes(value: Integer): string {
  if (typeof value === 'number') return fourBytes(Math.floor(value / WORD)) + fourBytes(value % WORD);
  return fourBytes(Number(value >> 32n)) + fourBytes(Number(value & 0xffff_ffffn));
}

/** Builds the text with a single call: a concatenation of two texts would be copied at its first comparison. */
function sixteenBytes(ms: number, sequence: number): string {
  const a = Math.floor(ms / WORD);
  const b = ms % WORD;
  const c = Math.floor(sequence / WORD);
  const d = sequence % WORD;
  // biome-ignore format: a word a line
  return String.fromCharCode(
    a >>> 24, (a >>> 16) & 0xff, (a >>> 8) & 0xff, a & 0xff,
    b >>> 24, (b >>> 16) & 0xff, (b >>> 8) & 0xff, b & 0xff,
    c >>> 24, (c >>> 16) & 0xff, (c >>> 8) & 0xff, c & 0xff,
    d >>> 24, (d >>> 16) & 0xff, (d >>> 8) & 0xff, d & 0xff,
  );
}

function fourBytes(word: number): string {
  return String.fromCharCode(word >>> 24, (word >>> 16) & 0xff, (word >>> 8) & 0xff, word & 0xff);
}

function numberAt(id: StreamId, at: number): Integer {
  const high = wordAt(id, at);
  const low = wordAt(id, at + 4);
  return high < 0x20_0000 ? high * WORD + low : (BigInt(high) << 32n) + BigInt(low);
}

const wordAt = (id: StreamId, at: number): number =>
  ((id.charCodeAt(at) << 24) |
    (id.charCodeAt(at + 1) << 16) |
    (id.charCodeAt(at + 2) << 8) |
    id.charCodeAt(at + 3)) >>>
  0;
