/**
 * Draws the size of a cluster, its load, and the lines that a user types.
 *
 * @module
 */
import { Random } from '../../../src/base/random.ts';
import { markOf } from './truth.ts';

/** A line of the command language, or a wait in milliseconds. */
export type Move = string | number;

export interface DrawnRun {
  readonly seed: number;
  readonly nodes: number;
  /** Number of clients that write all the time. */
  readonly writers: number;
  readonly snapshotEntries: number;
  /** Empty in a run without a fault. */
  readonly moves: readonly Move[];
}

const SIZES = [3, 5, 10];
const WRITERS = [0, 1, 4];

class Drawing {
  readonly #random: Random;
  readonly #nodes: number;
  #marks = 0;

  constructor(random: Random, nodes: number) {
    this.#random = random;
    this.#nodes = nodes;
  }

  oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }

  get #node(): number {
    return this.#random.below(this.#nodes);
  }

  /** Writes that wait for no reply. The wait gives each an entry of its own. */
  #writes(count: number, via: number | string): readonly Move[] {
    return Array.from({ length: count }, () => {
      const number = ++this.#marks;
      return [`as c${number} via ${via} start set k${number} ${markOf(number)}`, 5];
    }).flat();
  }

  /** The leader gets a tail that no other node has, and the majority goes on without it. */
  #tail(end: 'kill' | 'isolate'): readonly Move[] {
    const old = this.#node;
    const other = (old + 1) % this.#nodes;
    return [
      `transfer ${old}`,
      400,
      `filter ${old} * AppendEntries`,
      ...this.#writes(this.oneOf([1, 3, 12, 40]), old),
      100,
      `${end} ${old}`,
      1_500,
      ...this.#writes(this.oneOf([1, 4, 40]), other),
      300,
      ...(this.#random.chance(0.5) ? ['transfer follower', 400] : []),
    ];
  }

  #absence(): readonly Move[] {
    const fault = this.oneOf([
      'kill follower',
      'pause follower',
      'isolate follower',
      'kill leader',
      'pause leader',
      'partition minority',
    ]);
    return [fault, 1_200, ...this.#writes(this.oneOf([2, 8, 40]), 'leader'), 300];
  }

  #badLinks(): readonly Move[] {
    const fault = this.oneOf([
      'loss * * 0.3',
      'loss * * 0.6',
      'delay * * 20ms',
      'duplicate * * 0.5',
      'reorder * * 0.5',
    ]);
    const removal = fault.replace(/\S+$/, fault.startsWith('delay') ? '0ms' : '0');
    return [
      fault,
      ...this.#writes(6, this.#node),
      this.oneOf(['kill leader', 'transfer follower']),
      1_200,
      removal,
      400,
    ];
  }

  #members(): readonly Move[] {
    return [
      ...this.#writes(30, 'leader'),
      this.oneOf(['add', 'add', 'remove follower', 'remove leader']),
      1_500,
    ];
  }

  episode(): readonly Move[] {
    const moves = this.oneOf([
      () => this.#tail('isolate'),
      () => this.#tail('kill'),
      () => this.#absence(),
      () => this.#badLinks(),
      () => this.#members(),
    ])();
    const repair = this.oneOf([
      ['heal', 'resume all', 'revive all'],
      ['resume all', 'revive all', 300, 'heal'],
    ]);
    return [...moves, ...repair, 1_500];
  }
}

/** Each three seeds have all sizes, and each nine have all loads with each size. */
export function drawRun(seed: number, episodes: number): DrawnRun {
  const nodes = SIZES[seed % SIZES.length] ?? 3;
  const drawing = new Drawing(new Random(seed), nodes);
  return {
    seed,
    nodes,
    writers: WRITERS[(seed + Math.floor(seed / SIZES.length)) % WRITERS.length] ?? 0,
    snapshotEntries: drawing.oneOf([10, 100_000]),
    moves: Array.from({ length: episodes }, () => drawing.episode()).flat(),
  };
}
