/**
 * Creates a separate random generator for each part of a run, all from the seed of the run. So the numbers that one part draws do not affect the
 * other parts.
 *
 * @module
 */
import { deriveSeed, Random } from '../base/random.ts';

export { Random } from '../base/random.ts';

const PARTS = ['plan', 'network', 'disk', 'turns', 'clients', 'faults', 'nodes', 'types'] as const;

export type RandomPart = (typeof PARTS)[number];

export const randomFor = (seed: number, part: RandomPart, instance = 0): Random =>
  new Random(deriveSeed(deriveSeed(seed, PARTS.indexOf(part)), instance));

/** Returns a number between `low` and `high`, with equal probability for each order of magnitude. */
export function logUniform(random: Random, low: number, high: number): number {
  return low * (high / low) ** random.unit();
}

/** Returns an exponentially distributed number with the given mean: most are small, a few very large. */
export const exponential = (random: Random, mean: number): number => -mean * Math.log(1 - random.unit());

export function pick<T>(random: Random, items: readonly T[]): T {
  const item = items[random.below(items.length)];
  if (item === undefined) throw new RangeError('nothing to pick from');
  return item;
}

/** Returns `count` of the items in random order. */
export function sample<T>(random: Random, items: readonly T[], count: number): T[] {
  const rest = [...items];
  const chosen: T[] = [];
  while (chosen.length < count && rest.length > 0) {
    chosen.push(...rest.splice(random.below(rest.length), 1));
  }
  return chosen;
}
