/**
 * Random values for the command generators. The seed determines all of them.
 *
 * @module
 */
import type { Words } from '../replica.ts';

/** Returns a generator of random integers from 0 to `bound - 1` (mulberry32). */
export function seededDraw(seed: number): (bound: number) => number {
  let state = seed | 0;
  return bound => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) % bound;
  };
}

/** Few keys, so that commands find the data of earlier ones. */
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const VALUES = ['1', '-7', '42', 'abc', '', '10.5', 'xyz', '9223372036854775800'];
const POSITIONS = ['0', '1', '2', '5', '-1', '-2', '-5', '100'];

export class Random {
  readonly draw: (bound: number) => number;

  constructor(seed: number) {
    this.draw = seededDraw(seed);
  }

  pick<T>(from: readonly T[]): T {
    const chosen = from[this.draw(from.length)];
    if (chosen === undefined) throw new Error('nothing to pick from');
    return chosen;
  }

  /** Returns the words in one of `count` cases, otherwise none. Used for options. */
  sometimes(count: number, ...words: string[]): Words {
    return this.draw(count) === 0 ? words : [];
  }

  /** Returns 1 to `most` results of `make`. */
  several(most: number, make: () => string | Words): Words {
    return Array.from({ length: 1 + this.draw(most) }, make).flat();
  }

  key(): string {
    return this.pick(KEYS);
  }

  value(): string {
    return this.pick(VALUES);
  }

  /** Times that are far apart and rarely repeated. Time passes in a real server between commands, but not in a replica. */
  seconds(): string {
    return String(1000 * (1 + this.draw(100_000)));
  }

  position(): string {
    return this.pick(POSITIONS);
  }
}

/** A template for random commands. */
export type Template = (random: Random) => Words;
