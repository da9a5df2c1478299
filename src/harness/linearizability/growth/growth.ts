/**
 * Describes a key whose value only grows.
 *
 * Every value that a read returned is then a prefix or subset of the longest one. So a state is only the position on the path to the longest value.
 * The search never takes a step past a value that a pending read still has to return.
 *
 * @module
 */
import type { Operation } from '../../history/history.ts';
import type { Effect } from '../effect.ts';

export interface Growth {
  effectOf(operation: Operation): Effect;
  /** Returns how many of the values returned by reads are shorter than this state. The state can never equal them again. */
  seenBefore(state: number): number;
  readonly seenValues: number;
  /** Returns the minimum length of the value at the time of the reply, or null if the output does not prove one. */
  repliedLength(operation: Operation): number | null;
}

/** Returns whether a read found no value. */
export const isNothing = (output: unknown): boolean =>
  output === undefined || output === null || (Array.isArray(output) && output.length === 0);

/** The positions on the path that reads have returned, sorted and without duplicates. */
export class SeenValues {
  readonly #at: readonly number[];

  constructor(at: readonly number[]) {
    this.#at = [...new Set(at)].sort((a, b) => a - b);
  }

  get size(): number {
    return this.#at.length;
  }

  before(state: number): number {
    let low = 0;
    let high = this.#at.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#at[middle] as number) < state) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
