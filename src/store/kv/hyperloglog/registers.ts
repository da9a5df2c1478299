/**
 * A HyperLogLog in the string format of Redis 7.0, because clients read, copy and write such strings.
 *
 * ```
 * "HYLL", u8 encoding, 3 × 0, u64 cached count (highest bit set: outdated)
 * dense    16384 registers of 6 bits, the lowest first
 * sparse   00llllll: l+1 registers of 0 · 01llllll llllllll: the same · 1vvvvvll: l+1 registers of v+1
 * ```
 *
 * @module
 */

import { type Cursor, setSparse } from './sparse.ts';

const MULTIPLIER = 0xc6a4a7935bd1e995n;
const MASK = 2n ** 64n - 1n;
const SHIFT = 47n;

const times = (a: bigint, b: bigint): bigint => (a * b) & MASK;

/**
 * MurmurHash2 for 64 bits, with which Redis distributes elements over the registers.
 *
 * @param text bytes as latin1 characters
 */
function murmurHash64(text: string, seed: bigint): bigint {
  const { length } = text;
  const whole = length - (length % 8);
  let hash = seed ^ times(BigInt(length), MULTIPLIER);
  for (let at = 0; at < whole; at += 8) {
    let word = times(wordAt(text, at, 8), MULTIPLIER);
    word = times(word ^ (word >> SHIFT), MULTIPLIER);
    hash = times(hash ^ word, MULTIPLIER);
  }
  if (whole < length) hash = times(hash ^ wordAt(text, whole, length - whole), MULTIPLIER);
  hash = times(hash ^ (hash >> SHIFT), MULTIPLIER);
  return hash ^ (hash >> SHIFT);
}

/** Reads a little-endian integer. */
function wordAt(text: string, at: number, bytes: number): bigint {
  let low = 0;
  let high = 0;
  for (let i = Math.min(bytes, 4) - 1; i >= 0; i--) low = low * 256 + text.charCodeAt(at + i);
  for (let i = bytes - 1; i >= 4; i--) high = high * 256 + text.charCodeAt(at + i);
  return (BigInt(high) << 32n) + BigInt(low);
}

export const REGISTERS = 16_384;
const INDEX_BITS = 14n;
/** Number of hash bits that do not select the register. */
export const HASH_BITS = 50;
const SEED = 0xadc83b19n;

const HEAD_BYTES = 16;
const DENSE_BYTES = HEAD_BYTES + (REGISTERS * 6) / 8;
const ENCODING_AT = 4;
const STALE_AT = 15;
const STALE = 0x80;
const DENSE = 0;
const SPARSE = 1;

/** A HyperLogLog without elements. */
export const EMPTY = `HYLL${String.fromCharCode(SPARSE)}${'\0'.repeat(11)}\x7f\xff`;

export function isHyperLogLog(value: string): boolean {
  if (!value.startsWith('HYLL') || value.length < HEAD_BYTES) return false;
  const encoding = value.charCodeAt(ENCODING_AT);
  return encoding === SPARSE || (encoding === DENSE && value.length === DENSE_BYTES);
}

export const isDense = (value: string): boolean => value.charCodeAt(ENCODING_AT) === DENSE;

/** Returns the cached count, or null if it is outdated. */
export function keptCount(value: string): number | null {
  if (value.charCodeAt(STALE_AT) >= STALE) return null;
  let count = 0;
  for (let at = STALE_AT; at >= STALE_AT - 7; at--) count = count * 256 + value.charCodeAt(at);
  return count;
}

/** Raises `registers`, one byte each, to those of `value`. Returns false if the string is damaged. */
export function mergeRegisters(registers: Uint8Array, value: string): boolean {
  if (isDense(value)) {
    const bytes = Buffer.from(value, 'latin1');
    // Three bytes hold four registers.
    for (let index = 0, at = HEAD_BYTES; index < REGISTERS; at += 3) {
      const word = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16);
      for (let shift = 0; shift < 24; shift += 6) raiseTo(registers, index++, (word >> shift) & 63);
    }
    return true;
  }
  let index = 0;
  for (let at = HEAD_BYTES; at < value.length; at++) {
    const byte = value.charCodeAt(at);
    if (byte >= 0x80) {
      const end = index + (byte & 3) + 1;
      if (end > REGISTERS) return false;
      while (index < end) raiseTo(registers, index++, ((byte >> 2) & 31) + 1);
    } else if (byte < 0x40) index += byte + 1;
    else index += (((byte & 0x3f) << 8) | value.charCodeAt(++at)) + 1;
  }
  return index === REGISTERS;
}

function raiseTo(registers: Uint8Array, index: number, rank: number): void {
  if (rank > (registers[index] ?? 0)) registers[index] = rank;
}

/** Returns the register that an element changes, and the value that it gives the register. */
export function placeOf(element: string): { readonly index: number; readonly rank: number } {
  const hash = murmurHash64(element, SEED);
  const index = Number(hash & BigInt(REGISTERS - 1));
  let rest = (hash >> INDEX_BITS) | (1n << BigInt(HASH_BITS));
  let rank = 1;
  while ((rest & 1n) === 0n) {
    rank++;
    rest >>= 1n;
  }
  return { index, rank };
}

/** Raises a register to `rank`. Returns the same string if the register is already as high, or null if the string is damaged. */
export function raise(value: string, index: number, rank: number, cursor?: Cursor): string | null {
  if (!isDense(value)) {
    const raised = setSparse(value, index, rank, cursor);
    if (raised !== 'too large') return raised;
    const dense = toDense(value);
    return dense === null ? null : raise(dense, index, rank);
  }
  if (denseAt(value, index) >= rank) return value;
  const bit = index * 6;
  const at = HEAD_BYTES + (bit >> 3);
  const shift = bit & 7;
  const word = (value.charCodeAt(at) | ((value.charCodeAt(at + 1) || 0) << 8)) & ~(63 << shift);
  const raised = word | (rank << shift);
  const tail = at + 1 < value.length ? String.fromCharCode(raised >> 8) : '';
  return value.slice(0, at) + String.fromCharCode(raised & 0xff) + tail + value.slice(at + 2);
}

/** Converts to the dense encoding and keeps the header. Returns null if the string is damaged. */
function toDense(value: string): string | null {
  if (isDense(value)) return value;
  const registers = new Uint8Array(REGISTERS);
  return mergeRegisters(registers, value) ? denseOf(value, registers) : null;
}

/** Returns the header of `value` with these registers in the dense encoding. */
export function denseOf(value: string, registers: Uint8Array): string {
  const bytes = Buffer.alloc(DENSE_BYTES);
  bytes.write(value.slice(0, HEAD_BYTES), 'latin1');
  bytes[ENCODING_AT] = DENSE;
  for (let index = 0, at = HEAD_BYTES; index < REGISTERS; at += 3) {
    let word = 0;
    for (let shift = 0; shift < 24; shift += 6) word |= (registers[index++] ?? 0) << shift;
    bytes[at] = word;
    bytes[at + 1] = word >> 8;
    bytes[at + 2] = word >> 16;
  }
  return bytes.toString('latin1');
}

/** Marks the cached count as outdated after a change. */
export function withoutCount(value: string): string {
  const last = value.charCodeAt(STALE_AT) | STALE;
  return value.slice(0, STALE_AT) + String.fromCharCode(last) + value.slice(STALE_AT + 1);
}

function denseAt(value: string, index: number): number {
  const bit = index * 6;
  const at = HEAD_BYTES + (bit >> 3);
  return ((value.charCodeAt(at) | ((value.charCodeAt(at + 1) || 0) << 8)) >> (bit & 7)) & 63;
}
