/**
 * Extracts parts of a sorted set as a new set, in steps.
 *
 * @module
 */
import { CHANGED_IN_A_STEP } from '../../pausing.ts';
import { SortedSetValue } from '../../values/sorted-set-value.ts';

/** Ranks from `start` (included) to `end` (not included). */
export interface Ranks {
  readonly start: number;
  readonly end: number;
}

/**
 * Returns a new set with the members of the given ranks. If most members are kept, the result is a copy that shares unchanged data with `source`.
 *
 * @param kept ranges in ascending order that do not overlap
 */
export function* keepRanks(
  source: SortedSetValue,
  kept: readonly Ranks[],
): Generator<undefined, SortedSetValue> {
  const size = kept.reduce((sum, { start, end }) => sum + Math.max(0, end - start), 0);
  if (2 * size < source.size) {
    const part = new SortedSetValue();
    for (const ranks of kept) yield* visitInSteps(source, ranks, (member, score) => part.set(member, score));
    return part;
  }
  const part = source.copy();
  let start = 0;
  for (const { start: end, end: next } of [...kept, { start: source.size, end: 0 }]) {
    yield* visitInSteps(source, { start, end }, member => part.delete(member));
    start = next;
  }
  return part;
}

export function* visitInSteps(
  set: SortedSetValue,
  { start, end }: Ranks,
  visit: (member: string, score: number) => void,
): Generator<undefined, void> {
  for (let from = start; from < end; from += CHANGED_IN_A_STEP) {
    set.visit(from, Math.min(end, from + CHANGED_IN_A_STEP), visit);
    if (from + CHANGED_IN_A_STEP < end) yield;
  }
}
