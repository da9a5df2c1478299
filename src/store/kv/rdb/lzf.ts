/**
 * LZF, the compression of long texts in Redis dumps.
 *
 * ```
 * 000lllll                    l+1 literal bytes follow
 * lllooooo oooooooo           copy l+2 bytes (l below 7) from o+1 bytes back
 * 111ooooo llllllll oooooooo  copy l+9 bytes from o+1 bytes back
 * ```
 *
 * The search for repetitions follows the `lzf_c.c` of Redis 7.0, so that the compressed bytes are identical.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import type { Pausing } from '../pausing.ts';

const SLOTS = 2 ** 16;
const MAX_LITERALS = 32;
const FARTHEST = 2 ** 13;
const LONGEST = 264;
const SHORT = 7;

/** Position at which three bytes with this hash were last seen. Positions continue from call to call, so that the table need not be cleared. */
const lastSeen = new Float64Array(SLOTS).fill(-1);
let base = 0;

/** Returns null if compression would save less than four bytes. */
export function compressLzf(input: Uint8Array): Buffer | null {
  const start = base;
  base += input.length;
  return new Compression(input, lastSeen, start).goOn() ?? null;
}

/** Number of bytes compressed in one step. */
let STEP_BYTES = 32 * 1024;

shrinkable(size => {
  STEP_BYTES = size(STEP_BYTES, 16);
});

/** Like `compressLzf`, in steps, for very long inputs. */
export function* compressInSteps(input: Uint8Array): Pausing<Buffer | null> {
  yield;
  // Use a separate table, because other compressions may run in the pauses.
  const compression = new Compression(input, new Float64Array(SLOTS).fill(-1), 0);
  for (let until = STEP_BYTES; ; until += STEP_BYTES) {
    const output = compression.goOn(until);
    if (output !== undefined) return output;
    yield;
  }
}

class Compression {
  readonly #input: Uint8Array;
  readonly #output: Buffer;
  readonly #seen: Float64Array;
  readonly #start: number;
  #at = 0;
  /** Position after the byte that will hold the number of literals. */
  #end = 1;
  #literals = 0;

  /** @param start position of the first byte in `seen` */
  constructor(input: Uint8Array, seen: Float64Array, start: number) {
    this.#input = input;
    this.#seen = seen;
    this.#start = start;
    this.#output = Buffer.alloc(input.length);
  }

  /** Compresses up to about `until`. Returns undefined if there is more input, or null if the result would not be shorter. */
  goOn(until = Number.POSITIVE_INFINITY): Buffer | null | undefined {
    const input = this.#input;
    const output = this.#output;
    const seenAt = this.#seen;
    const start = this.#start;
    const { length } = input;
    const room = length - 4;
    if (room <= 0) return null;
    let at = this.#at;
    let end = this.#end;
    let literals = this.#literals;
    const closeLiterals = (): void => {
      output[end - literals - 1] = literals - 1;
      if (literals === 0) end--;
    };
    const addLiteral = (byte: number): void => {
      output[end++] = byte;
      literals++;
      if (literals < MAX_LITERALS) return;
      closeLiterals();
      literals = 0;
      end++;
    };
    while (at < length - 2) {
      if (at >= until) {
        this.#at = at;
        this.#end = end;
        this.#literals = literals;
        return undefined;
      }
      const slot = slotOf(input, at);
      const seen = (seenAt[slot] ?? -1) - start;
      seenAt[slot] = start + at;
      const distance = at - seen - 1;
      const isRepeated = seen > 0 && distance < FARTHEST && startsAlike(input, seen, at);
      if (!isRepeated) {
        if (end >= room) return null;
        addLiteral(input[at++] ?? 0);
        continue;
      }
      if (end - (literals === 0 ? 1 : 0) + 4 >= room) return null;
      closeLiterals();
      const same = sameBytes(input, seen, at);
      const code = same - 2;
      if (code < SHORT) output[end++] = (distance >> 8) + (code << 5);
      else {
        output[end++] = (distance >> 8) + (SHORT << 5);
        output[end++] = code - SHORT;
      }
      output[end++] = distance & 0xff;
      literals = 0;
      end++;
      at += same;
      if (at >= length - 2) break;
      seenAt[slotOf(input, at - 2)] = start + at - 2;
      seenAt[slotOf(input, at - 1)] = start + at - 1;
    }
    if (end + 3 > room) return null;
    while (at < length) addLiteral(input[at++] ?? 0);
    closeLiterals();
    return output.subarray(0, end);
  }
}

/** Returns the number of equal bytes from `a` and `b` on, which is at least three. */
function sameBytes(input: Uint8Array, a: number, b: number): number {
  const max = Math.min(input.length - b - 2, LONGEST);
  let same = 3;
  // The original compares the first bytes in groups of sixteen, regardless of the limit.
  const unlimited = max > 16 ? 19 : 0;
  while ((same < unlimited || same < max) && input[a + same] === input[b + same]) same++;
  return same;
}

/** Maximum growth: three compressed bytes expand to at most 264 bytes. */
const MAX_GROWTH = 88;

/** Returns undefined if the input does not expand to exactly `length` bytes. */
export function expandLzf(input: Uint8Array, length: number): Buffer | undefined {
  // Check this first: otherwise a few bytes could make every node allocate half a gigabyte.
  if (length > MAX_GROWTH * input.length) return undefined;
  const output = Buffer.alloc(length);
  let end = 0;
  for (let at = 0; at < input.length;) {
    const control = input[at++] ?? 0;
    if (control < MAX_LITERALS) {
      const count = control + 1;
      if (at + count > input.length || end + count > length) return undefined;
      output.set(input.subarray(at, at + count), end);
      at += count;
      end += count;
      continue;
    }
    let count = (control >> 5) + 2;
    if (count === SHORT + 2) count += input[at++] ?? 0;
    let from = end - ((control & 0x1f) << 8) - (input[at++] ?? 0) - 1;
    if (at > input.length || from < 0 || end + count > length) return undefined;
    // Copy byte by byte, because the source may overlap the bytes that are being written.
    for (let left = count; left > 0; left--) output[end++] = output[from++] ?? 0;
  }
  return end === length ? output : undefined;
}

function slotOf(input: Uint8Array, at: number): number {
  const word = ((input[at] ?? 0) << 16) | ((input[at + 1] ?? 0) << 8) | (input[at + 2] ?? 0);
  return ((word >> 8) - word * 5) & (SLOTS - 1);
}

const startsAlike = (input: Uint8Array, a: number, b: number): boolean =>
  input[a] === input[b] && input[a + 1] === input[b + 1] && input[a + 2] === input[b + 2];
