/**
 * CRC-32 (IEEE 802.3) of bytes, continued from `seed`.
 *
 * Large blocks go to native code. Each native call costs 100 to 150 ns, including the view that it needs. The heads and
 * small payloads of log records take less time than that in JavaScript.
 *
 * @module
 */
import { crc32 } from 'node:zlib';

/** Size above which a native call is faster, as measured. */
const SHORT_BYTES_MAX = 192;

/** `tables[k][b]` is the effect of byte `b` on the checksum if `k` bytes follow it. */
const [T0, T1, T2, T3] = makeTables();

export function checksum(bytes: Uint8Array, seed = 0): number {
  return crc32(bytes, seed);
}

/** CRC-32 of the bytes from `start` (included) to `end` (not included). */
export function checksumOfRange(bytes: Uint8Array, start: number, end: number, seed = 0): number {
  if (end - start > SHORT_BYTES_MAX) return crc32(bytes.subarray(start, end), seed);
  let sum = ~seed;
  let at = start;
  // There are no helper functions here: a new process runs this loop many times before the engine inlines them.
  for (const wholeGroups = end - 3; at < wholeGroups; at += 4) {
    sum ^=
      (bytes[at] ?? 0) |
      ((bytes[at + 1] ?? 0) << 8) |
      ((bytes[at + 2] ?? 0) << 16) |
      ((bytes[at + 3] ?? 0) << 24);
    sum =
      (T3[sum & 0xff] ?? 0) ^
      (T2[(sum >>> 8) & 0xff] ?? 0) ^
      (T1[(sum >>> 16) & 0xff] ?? 0) ^
      (T0[sum >>> 24] ?? 0);
  }
  for (; at < end; at++) sum = (sum >>> 8) ^ (T0[(sum ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  return ~sum >>> 0;
}

function makeTables(): readonly [Int32Array, Int32Array, Int32Array, Int32Array] {
  const none = new Int32Array(256).map((_, value) => {
    let sum = value;
    for (let bit = 0; bit < 8; bit++) sum = (sum & 1) === 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
    return sum;
  });
  const oneMore = (table: Int32Array): Int32Array => table.map(sum => (sum >>> 8) ^ (none[sum & 0xff] ?? 0));
  const one = oneMore(none);
  const two = oneMore(one);
  return [none, one, two, oneMore(two)];
}

/** Returns a function that derives the checksum of a block of `length` bytes with another seed, without reading the block again. */
export function reseeding(length: number): (sum: number, seed: number, otherSeed: number) => number {
  // The checksum is affine in its seed: each bit of the seed flips the same bits of the sum, whatever the block contains.
  let flips: readonly number[] | null = null;
  const measure = (): readonly number[] => {
    const zeros = new Uint8Array(length);
    const plain = crc32(zeros, 0);
    return Array.from({ length: 32 }, (_, bit) => crc32(zeros, 2 ** bit) ^ plain);
  };
  return (sum, seed, otherSeed) => {
    flips ??= measure();
    const changed = seed ^ otherSeed;
    return (
      flips.reduce((result, flip, bit) => (((changed >>> bit) & 1) === 1 ? result ^ flip : result), sum) >>> 0
    );
  };
}
