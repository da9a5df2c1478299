/**
 * Chooses the key of each call, with a uniform or Zipf distribution. After a number of writes, a key is replaced by a new one. This keeps the history
 * of each key short enough to check.
 *
 * @module
 */
import type { LoadRandom } from '../../base/load-random.ts';

export type KeyDistribution = 'uniform' | 'zipf';

export interface KeySpaceOptions {
  readonly prefix: string;
  /** Number of keys in use at the same time. */
  readonly keys: number;
  readonly distribution: KeyDistribution;
  /** Number of writes after which a key is replaced. */
  readonly writesPerKey: number;
  /** Number of writes to each key so far, shared by all threads: `keys` 32-bit integers. */
  readonly writes: SharedArrayBuffer;
}

/** Zipf exponent, as in YCSB. */
const ZIPF_EXPONENT = 0.99;

export class KeySpace {
  readonly #options: KeySpaceOptions;
  readonly #writes: Int32Array;
  /** Cumulative distribution: the share of calls that go to this key or an earlier one. */
  readonly #cumulative: Float64Array;

  constructor(options: KeySpaceOptions) {
    this.#options = options;
    this.#writes = new Int32Array(options.writes);
    this.#cumulative = cumulativeShares(options.keys, options.distribution);
  }

  static memory(keys: number): SharedArrayBuffer {
    return new SharedArrayBuffer(4 * keys);
  }

  forRead(random: LoadRandom): string {
    const index = this.#draw(random);
    return this.#name(index, Atomics.load(this.#writes, index));
  }

  forWrite(random: LoadRandom): string {
    const index = this.#draw(random);
    return this.#name(index, Atomics.add(this.#writes, index, 1));
  }

  /** Replaces a key early. Has no effect if the key is not in use. */
  retire(key: string): void {
    const { keys, writesPerKey } = this.#options;
    for (let index = 0; index < keys; index++) {
      const writes = Atomics.load(this.#writes, index);
      if (this.#name(index, writes) === key)
        Atomics.add(this.#writes, index, writesPerKey - (writes % writesPerKey));
    }
  }

  /** Returns all keys that were ever written. For each index, the newest key comes last. */
  used(): readonly string[] {
    return this.#names(writes => Math.ceil(writes / this.#options.writesPerKey));
  }

  /**
   * Returns the keys of `used` and the next key of each index. Reads can go to that next key before its first write, and some reads create the key.
   */
  touched(): readonly string[] {
    return this.#names(writes => Math.floor(writes / this.#options.writesPerKey) + 1);
  }

  #names(generationsOf: (writes: number) => number): readonly string[] {
    const { keys, writesPerKey } = this.#options;
    return Array.from({ length: keys }, (_, index) => {
      const generations = generationsOf(Atomics.load(this.#writes, index));
      return Array.from({ length: generations }, (__, generation) =>
        this.#name(index, generation * writesPerKey),
      );
    }).flat();
  }

  #name(index: number, writes: number): string {
    return `${this.#options.prefix}${index}.${Math.floor(writes / this.#options.writesPerKey)}`;
  }

  #draw(random: LoadRandom): number {
    if (this.#options.distribution === 'uniform') return random.below(this.#options.keys);
    const point = random.next();
    let low = 0;
    let high = this.#cumulative.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#cumulative[middle] ?? 1) > point) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

function cumulativeShares(keys: number, distribution: KeyDistribution): Float64Array {
  const weights = Array.from({ length: keys }, (_, rank) =>
    distribution === 'zipf' ? 1 / (rank + 1) ** ZIPF_EXPONENT : 1,
  );
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const shares = new Float64Array(keys);
  let sum = 0;
  for (const [rank, weight] of weights.entries()) {
    sum += weight / total;
    shares[rank] = sum;
  }
  return shares;
}
