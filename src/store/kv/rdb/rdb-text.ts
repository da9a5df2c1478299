/**
 * Encodes numbers and texts as Redis does in dumps (`rdb.c` of Redis 7.0). Bytes are characters of a latin1 text.
 *
 * @module
 */

import { littleEndian } from '../bytes/listpack.ts';
import { type Integer, parseInteger } from '../numbers/integer.ts';
import { compressInSteps, compressLzf } from './lzf.ts';

export const ENCODED = 0xc0;
export const INT8 = 0;
export const INT16 = 1;
export const INT32 = 2;
export const LZF = 3;
export const LENGTH_32 = 0x80;
export const LENGTH_64 = 0x81;

const LONGEST_INTEGER = 11;
const SHORTEST_COMPRESSED = 21;

/** Encodes a number from 0 to 2^64 − 1. */
export function rdbLength(value: Integer): string {
  if (value < 64) return String.fromCharCode(Number(value));
  if (value < 16_384) return String.fromCharCode(0x40 | (Number(value) >> 8), Number(value) & 0xff);
  if (value <= 0xffff_ffff) return String.fromCharCode(LENGTH_32) + bigEndian(Number(value));
  const bits = BigInt(value);
  return (
    String.fromCharCode(LENGTH_64) + bigEndian(Number(bits >> 32n)) + bigEndian(Number(bits & 0xffff_ffffn))
  );
}

export function rdbText(text: string): string {
  const { length } = text;
  if (length <= LONGEST_INTEGER) {
    const value = parseInteger(text);
    const integer = value === null ? null : rdbInteger(Number(value));
    if (integer !== null) return integer;
  }
  if (length >= SHORTEST_COMPRESSED) {
    const compressed = compressLzf(Buffer.from(text, 'latin1'));
    if (compressed !== null) return compressedHead(compressed, text) + compressed.toString('latin1');
  }
  return rdbLength(length) + text;
}

/** Like `rdbText`, for very long texts. Yields the parts of the result; `undefined` is a pause. */
export function* rdbLongText(text: string): Generator<string | undefined, void> {
  const compressed = yield* compressInSteps(Buffer.from(text, 'latin1'));
  if (compressed === null) {
    yield rdbLength(text.length);
    yield text;
  } else {
    yield compressedHead(compressed, text);
    yield compressed.toString('latin1');
  }
}

const compressedHead = (compressed: Buffer, text: string): string =>
  String.fromCharCode(ENCODED | LZF) + rdbLength(compressed.length) + rdbLength(text.length);

/** Returns null if the number needs more than 32 bits. */
function rdbInteger(value: number): string | null {
  if (value >= -128 && value <= 127) return String.fromCharCode(ENCODED | INT8, value & 0xff);
  if (value >= -32_768 && value <= 32_767) {
    return String.fromCharCode(ENCODED | INT16) + littleEndian(value & 0xffff, 2);
  }
  if (value < -2_147_483_648 || value > 2_147_483_647) return null;
  return String.fromCharCode(ENCODED | INT32) + littleEndian(value >>> 0, 4);
}

const bigEndian = (word: number): string =>
  String.fromCharCode(word >>> 24, (word >>> 16) & 0xff, (word >>> 8) & 0xff, word & 0xff);
