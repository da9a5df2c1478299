/**
 * Keys that select a line of a list in a window.
 *
 * @module
 */
import type { KeyPress } from '../terminal/input.ts';

const PAGE = 8;
const MOVES: Readonly<Record<string, number>> = {
  up: -1,
  k: -1,
  down: 1,
  j: 1,
  'page-up': -PAGE,
  'page-down': PAGE,
  home: Number.NEGATIVE_INFINITY,
  end: Number.POSITIVE_INFINITY,
};

/** Returns the newly selected line. Returns null if the key does not move the selection. */
export function movedBy({ name }: KeyPress, at: number, count: number): number | null {
  const by = Object.hasOwn(MOVES, name) ? MOVES[name] : undefined;
  return by === undefined ? null : Math.max(0, Math.min(count - 1, at + by));
}
