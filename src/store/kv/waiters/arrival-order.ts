/**
 * A set of waits, sorted by their arrival.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { Wait } from './wait.ts';

export class ArrivalOrder {
  readonly #waits: Wait[] = [];

  get first(): Wait | undefined {
    return this.#waits[0];
  }

  get size(): number {
    return this.#waits.length;
  }

  has(wait: Wait): boolean {
    return this.#waits[this.#indexFrom(wait.ordinal)] === wait;
  }

  /** Returns the first wait with a greater ordinal. */
  after(ordinal: number): Wait | undefined {
    return this.#waits[this.#indexFrom(ordinal + 1)];
  }

  add(wait: Wait): void {
    this.#waits.splice(this.#indexFrom(wait.ordinal), 0, wait);
  }

  delete(wait: Wait): void {
    const [deleted] = this.#waits.splice(this.#indexFrom(wait.ordinal), 1);
    assert(deleted === wait, 'a deleted wait was in the set');
  }

  /** Returns the index of the first wait with this ordinal or a greater one. */
  #indexFrom(ordinal: number): number {
    let low = 0;
    let high = this.#waits.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#waits[middle]?.ordinal ?? ordinal) < ordinal) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
