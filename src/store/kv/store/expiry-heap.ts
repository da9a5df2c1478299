/**
 * Entries ordered by deadline, in a binary heap. Each entry stores its position in the heap, so any entry can be removed without a search.
 *
 * @module
 */
import { assert, violated } from '../assert.ts';
import { type EntryLog, NO_REF } from './entry-log.ts';
import { IntList } from './int-list.ts';

const CAPACITY_MIN = 16;

export class ExpiryHeap {
  readonly #log: EntryLog;
  readonly #refs = new IntList();
  /** Deadlines by heap position, in log time (ms). */
  #deadlines = new Float64Array(0);

  constructor(log: EntryLog) {
    this.#log = log;
  }

  get size(): number {
    return this.#refs.length;
  }

  get memoryBytes(): number {
    return this.#refs.memoryBytes + this.#deadlines.byteLength;
  }

  verify(): void {
    for (let place = 0; place < this.size; place++) {
      const ref = this.#refs.get(place);
      assert(this.#log.heapPlaceOf(ref) === place, 'an entry knows its place in the heap');
      const isBeforeParent = place > 0 && this.#isBefore(ref, this.deadlineAt(place), (place - 1) >> 1);
      assert(!isBeforeParent, 'no entry of the heap expires before its parent');
    }
  }

  /** Returns the entry that expires first, or `NO_REF`. */
  first(): number {
    return this.size === 0 ? NO_REF : this.#refs.get(0);
  }

  deadlineAt(place: number): number {
    return this.#deadlines[place] ?? violated('a deadline has a place in the heap');
  }

  /** Returns all entries, in no particular order. */
  refs(): number[] {
    return Array.from({ length: this.size }, (_, place) => this.#refs.get(place));
  }

  add(ref: number, deadlineMs: number): void {
    const place = this.size;
    if (place === this.#deadlines.length) this.#resize(Math.max(CAPACITY_MIN, 2 * place));
    this.#refs.push(ref);
    this.#rise(ref, deadlineMs, place);
  }

  removeAt(place: number): void {
    const ref = this.#refs.get(place);
    this.#log.setHeapPlace(ref, -1);
    const deadlineMs = this.deadlineAt(this.size - 1);
    const last = this.#refs.pop();
    if (last !== ref) this.#settle(last, deadlineMs, place);
    if (this.#deadlines.length > CAPACITY_MIN && this.size * 4 < this.#deadlines.length)
      this.#resize(this.#deadlines.length >> 1);
  }

  /** Changes the deadline of the entry at `place`. */
  changeAt(place: number, deadlineMs: number): void {
    this.#settle(this.#refs.get(place), deadlineMs, place);
  }

  /** Sets the new reference of the entry at `place`, after the entry moved in the log. */
  move(place: number, ref: number): void {
    this.#refs.set(place, ref);
  }

  /** Orders entries by deadline, and entries with equal deadlines by key, so that they expire in the same order on every replica. */
  #isBefore(ref: number, deadlineMs: number, place: number): boolean {
    const other = this.deadlineAt(place);
    return deadlineMs < other || (deadlineMs === other && this.#log.isKeyBefore(ref, this.#refs.get(place)));
  }

  #settle(ref: number, deadlineMs: number, from: number): void {
    const place = this.#rise(ref, deadlineMs, from);
    if (place === from) this.#sink(ref, deadlineMs, place);
  }

  /** Moves an entry up to its position. Returns that position. */
  #rise(ref: number, deadlineMs: number, from: number): number {
    let place = from;
    while (place > 0) {
      const parent = (place - 1) >> 1;
      if (!this.#isBefore(ref, deadlineMs, parent)) break;
      this.#put(this.#refs.get(parent), this.deadlineAt(parent), place);
      place = parent;
    }
    this.#put(ref, deadlineMs, place);
    return place;
  }

  /** Moves the gap at `from` down to a leaf, then moves the entry up from there. The entry was the last one in the heap, so it seldom rises far. */
  #sink(ref: number, deadlineMs: number, from: number): void {
    let place = from;
    for (;;) {
      const child = this.#earlierChild(place);
      if (child >= this.size) break;
      this.#put(this.#refs.get(child), this.deadlineAt(child), place);
      place = child;
    }
    this.#rise(ref, deadlineMs, place);
  }

  #earlierChild(place: number): number {
    const left = 2 * place + 1;
    const right = left + 1;
    if (right >= this.size) return left;
    return this.#isBefore(this.#refs.get(right), this.deadlineAt(right), left) ? right : left;
  }

  #put(ref: number, deadlineMs: number, place: number): void {
    this.#refs.set(place, ref);
    this.#deadlines[place] = deadlineMs;
    this.#log.setHeapPlace(ref, place);
  }

  #resize(capacity: number): void {
    const resized = new Float64Array(capacity);
    resized.set(this.#deadlines.subarray(0, Math.min(capacity, this.#deadlines.length)));
    this.#deadlines = resized;
  }
}
