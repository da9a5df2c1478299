/**
 * Hashes with which replicas compare their state. They are not meant for hash tables, and not secure against an attacker.
 *
 * The hash of a text is the polynomial `sum of c[i] * R^(n-1-i)` modulo 2^32, so the hash of a concatenation follows from the hashes of its parts.
 * For APPEND and list pushes, only the added data is hashed.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { BLOCK_BYTES, hashBlocks, room } from './vector-hash.ts';

const R1 = 0x01000193;
const R2 = Math.imul(R1, R1);
const R3 = Math.imul(R2, R1);
const R4 = Math.imul(R3, R1);
const R5 = Math.imul(R4, R1);
const R6 = Math.imul(R5, R1);
const R7 = Math.imul(R6, R1);
const R8 = Math.imul(R7, R1);

/** Length from which data is copied, piece by piece, into the memory of the vector instructions. Shorter data is hashed in place. */
let LONG = 256;

shrinkable(size => {
  LONG = size(LONG, 40);
});

/** Multiplier of the polynomial; odd, so it has an inverse modulo 2^32. */
export const RADIX = R1;
export const RADIX_INVERSE = inverseOf(R1);

/** Newton's iteration: each round doubles the number of correct low bits. */
function inverseOf(odd: number): number {
  let inverse = odd;
  for (let round = 0; round < 5; round++) {
    inverse = Math.imul(inverse, 2 - Math.imul(odd, inverse));
  }
  return inverse | 0;
}

/** Continues `hash` with `text`: `hashText(b, hashText(a)) === hashText(a + b)`. */
export function hashText(text: string, hash = 0): number {
  const length = text.length;
  if (length >= LONG) return hashLongText(text, hash);
  const wholeGroups = length & ~3;
  let h = hash;
  let at = 0;
  // Hash four characters at a time: this needs one multiplication on the critical path instead of four.
  for (; at < wholeGroups; at += 4) {
    h =
      (Math.imul(h, R4) +
        Math.imul(text.charCodeAt(at), R3) +
        Math.imul(text.charCodeAt(at + 1), R2) +
        Math.imul(text.charCodeAt(at + 2), R1) +
        text.charCodeAt(at + 3)) |
      0;
  }
  for (; at < length; at++) h = (Math.imul(h, R1) + text.charCodeAt(at)) | 0;
  return h;
}

function hashLongText(text: string, hash: number): number {
  let h = hash;
  for (let at = 0; at < text.length; at += room.length) {
    h = hashRoom(room.write(text.slice(at, at + room.length), 'latin1'), h);
  }
  return h;
}

function hashRoom(length: number, hash: number): number {
  const blocks = hashBlocks === null ? 0 : length - (length % BLOCK_BYTES);
  const h = hashBlocks === null || blocks === 0 ? hash : hashBlocks(blocks, hash);
  return hashInPlace(room, blocks, length, h);
}

/** Like `hashText`, for the bytes from `start` (included) to `end` (not included). */
export function hashBytes(bytes: Uint8Array, start: number, end: number, hash = 0): number {
  if (end - start < LONG || hashBlocks === null) return hashInPlace(bytes, start, end, hash);
  let h = hash;
  for (let at = start; at < end; at += room.length) {
    const next = Math.min(end, at + room.length);
    room.set(bytes.subarray(at, next));
    h = hashRoom(next - at, h);
  }
  return h;
}

function hashInPlace(bytes: Uint8Array, start: number, end: number, hash: number): number {
  let h = hash;
  let at = start;
  for (const wide = end - 7; at < wide; at += 8) {
    h =
      (Math.imul(h, R8) +
        Math.imul(bytes[at] ?? 0, R7) +
        Math.imul(bytes[at + 1] ?? 0, R6) +
        Math.imul(bytes[at + 2] ?? 0, R5) +
        Math.imul(bytes[at + 3] ?? 0, R4) +
        Math.imul(bytes[at + 4] ?? 0, R3) +
        Math.imul(bytes[at + 5] ?? 0, R2) +
        Math.imul(bytes[at + 6] ?? 0, R1) +
        (bytes[at + 7] ?? 0)) |
      0;
  }
  for (const wholeGroups = end - 3; at < wholeGroups; at += 4) {
    h =
      (Math.imul(h, R4) +
        Math.imul(bytes[at] ?? 0, R3) +
        Math.imul(bytes[at + 1] ?? 0, R2) +
        Math.imul(bytes[at + 2] ?? 0, R1) +
        (bytes[at + 3] ?? 0)) |
      0;
  }
  for (; at < end; at++) h = (Math.imul(h, R1) + (bytes[at] ?? 0)) | 0;
  return h;
}

/** Mixes `value` into `hash` (the body and finaliser of MurmurHash3, 32 bits). */
export function mix(hash: number, value: number): number {
  let k = Math.imul(value, 0xcc9e2d51);
  k = (k << 15) | (k >>> 17);
  let h = hash ^ Math.imul(k, 0x1b873593);
  h = (h << 13) | (h >>> 19);
  h = (Math.imul(h, 5) + 0xe6546b64) | 0;
  h ^= h >>> 16;
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  return h;
}

/** Mixes a safe integer or finite double of any size. */
export function mixNumber(hash: number, value: number): number {
  return mix(mix(hash, value | 0), (value / 0x1_0000_0000) | 0);
}

/** Formats a hash as 16 hexadecimal digits. */
export function formatHash(high: number, low: number): string {
  return hex(high) + hex(low);
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
