/**
 * A list of 32-bit integers that grows and shrinks at its end. It consists of segments, so growing and shrinking never copy the whole list.
 *
 * @module
 */
import { violated } from '../assert.ts';

const SEGMENT_SHIFT = 14;
const SEGMENT = 1 << SEGMENT_SHIFT;
const FIRST_CAPACITY = 16;
const INSIDE = 'a position is inside the list';

export class IntList {
  #length = 0;
  /** All segments hold `SEGMENT` numbers. The first one may be smaller while it is the only one. */
  readonly #segments: Int32Array[] = [];

  get length(): number {
    return this.#length;
  }

  get memoryBytes(): number {
    const last = this.#segments.at(-1)?.byteLength ?? 0;
    return Math.max(0, this.#segments.length - 1) * SEGMENT * 4 + last;
  }

  /** `at` must be less than the length. */
  get(at: number): number {
    return this.#segmentOf(at)[at & (SEGMENT - 1)] ?? violated(INSIDE);
  }

  /** `at` must be less than the length. */
  set(at: number, value: number): void {
    this.#segmentOf(at)[at & (SEGMENT - 1)] = value;
  }

  push(value: number): void {
    const at = this.#length;
    const segment = this.#segments[at >>> SEGMENT_SHIFT];
    if (segment === undefined || (at & (SEGMENT - 1)) >= segment.length) this.#grow(at >>> SEGMENT_SHIFT);
    this.#length++;
    this.set(at, value);
  }

  /** Removes and returns the last number. The list must not be empty. */
  pop(): number {
    const last = this.get(this.#length - 1);
    this.#length--;
    const used = (this.#length + SEGMENT - 1) >>> SEGMENT_SHIFT;
    // Keep one spare segment, so that a list whose length varies around a segment border does not allocate each time.
    if (this.#segments.length > used + 1) this.#segments.pop();
    return last;
  }

  clear(): void {
    this.#length = 0;
    this.#segments.length = 0;
  }

  #segmentOf(at: number): Int32Array {
    return (at < this.#length ? this.#segments[at >>> SEGMENT_SHIFT] : undefined) ?? violated(INSIDE);
  }

  #grow(segment: number): void {
    const before = this.#segments[segment];
    const capacity = segment > 0 ? SEGMENT : Math.max(FIRST_CAPACITY, 2 * (before?.length ?? 0));
    const grown = new Int32Array(capacity);
    if (before !== undefined) grown.set(before);
    this.#segments[segment] = grown;
  }
}
