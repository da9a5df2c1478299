/**
 * Values stored as JavaScript objects, by number: collections, and strings that are long or were appended to.
 *
 * @module
 */
import { violated } from '../assert.ts';
import { PagedText } from '../values/paged-text.ts';
import type { Value } from '../values/value-types.ts';

export class Objects {
  #values: (Value | PagedText | null)[] = [];
  #free: number[] = [];

  get size(): number {
    return this.#values.length - this.#free.length;
  }

  /** Adds a value and returns its number. */
  add(value: Value): number {
    const number = this.#free.pop() ?? this.#values.length;
    this.#values[number] = value;
    return number;
  }

  get(number: number): Value {
    const value = this.#values[number] ?? violated('the object of an entry exists');
    return value instanceof PagedText ? value.text : value;
  }

  /** Returns the pages of a string that was changed in place, or null for any other value. */
  pagesOf(number: number): PagedText | null {
    const value = this.#values[number];
    return value instanceof PagedText ? value : null;
  }

  set(number: number, value: Value | PagedText): void {
    this.#values[number] = value;
  }

  remove(number: number): void {
    this.#values[number] = null;
    this.#free.push(number);
    if (this.#free.length < this.#values.length) return;
    this.#values = [];
    this.#free = [];
  }
}
