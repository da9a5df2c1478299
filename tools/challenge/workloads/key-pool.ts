/**
 * Keys in use. Only a few keys are used at a time, and each is replaced with a new one after a number of writes. This keeps histories easy
 * to judge.
 *
 * @module
 */
import type { LoadRandom } from '../../../src/base/load-random.ts';

export class KeyPool {
  readonly #active: number[];
  readonly #first: number;
  readonly #writesPerKey: number;
  readonly #writes = new Map<number, number>();
  #next: number;

  /** @param first first key that is new to the nodes */
  constructor(keys: number, writesPerKey: number, first: number) {
    this.#active = Array.from({ length: keys }, (_, key) => first + key);
    this.#first = first;
    this.#next = first + keys;
    this.#writesPerKey = writesPerKey;
  }

  get active(): readonly number[] {
    return this.#active;
  }

  /** Number of writes to all keys so far. */
  get writes(): number {
    return [...this.#writes.values()].reduce((sum, count) => sum + count, 0);
  }

  /** Picks a key. Each key in the first half is picked three times as often as one in the second half. */
  pick(random: LoadRandom): number {
    const share = random.next() < 0.5 ? 0.5 : 1;
    return this.#active[Math.floor(random.next() * this.#active.length * share)] ?? this.#first;
  }

  /** Returns a value that was not written to the key before. */
  write(key: number): number {
    const value = (this.#writes.get(key) ?? 0) + 1;
    this.#writes.set(key, value);
    if (value === this.#writesPerKey) {
      this.#active.splice(this.#active.indexOf(key), 1, this.#next);
      this.#next += 1;
    }
    return value;
  }

  /** Returns the keys that were added last, including those that are no longer in use. */
  latest(count: number): readonly number[] {
    const used = Math.min(count, this.#next - this.#first);
    return Array.from({ length: used }, (_, index) => this.#next - 1 - index);
  }
}
