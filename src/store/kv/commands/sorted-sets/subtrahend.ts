/**
 * The members that a difference of sets or sorted sets leaves out.
 *
 * @module
 */
import { type Pausing, STEP_ELEMENTS } from '../../pausing.ts';
import type { SetValue } from '../../values/set-value.ts';
import type { SortedSetValue } from '../../values/sorted-set-value.ts';
import { TextMap } from '../../values/text-map.ts';
import { visitInSteps } from './keep-ranks.ts';

export type Members = SortedSetValue | SetValue;

/** Visits the members in their order. Each member of a set has the score 1. */
export function* visitAll(source: Members, visit: (member: string, score: number) => void): Pausing<void> {
  if (source.type === 'zset') {
    yield* visitInSteps(source, { start: 0, end: source.size }, visit);
    return;
  }
  let seen = 0;
  for (const member of source.values()) {
    visit(member, 1);
    if (++seen % STEP_ELEMENTS === 0) yield;
  }
}

export function scoreIn(source: Members, member: string): number | undefined {
  if (source.type === 'zset') return source.scoreOf(member);
  return source.has(member) ? 1 : undefined;
}

/**
 * Returns a test of whether one of `others` has a member. Sets that are smaller than the number of `lookUps` are united first. Otherwise the time would
 * be the product of the look-ups and the number of sets.
 */
export function* subtrahendOf(
  others: readonly Members[],
  lookUps: number,
): Pausing<(member: string) => boolean> {
  const united = new TextMap<true>();
  const large: Members[] = [];
  for (const other of others) {
    if (other.size >= lookUps || others.length <= 2) large.push(other);
    else yield* visitAll(other, member => united.add(member, true));
  }
  return member =>
    (united.size > 0 && united.has(member)) || large.some(other => scoreIn(other, member) !== undefined);
}
