/**
 * Decides whether a test has seen too few replies for a verdict.
 *
 * @module
 */
import { READS } from '../history/history.js';
import type { OperationCounts } from './measure.js';

/** With fewer replies, a wrong store can look like a correct one. */
export const MIN_ANSWERS = 50;

/** A small number of calls is enough if most of them got a reply. */
export const areTooFew = (answered: number, calls: number, min = MIN_ANSWERS): boolean =>
  answered < min && 2 * answered < calls;

/** Returns why so many acknowledged calls prove nothing, or null if they are enough. */
export function doubtAbout(acknowledged: number, calls: number): string | null {
  if (acknowledged === 0) return 'no call was acknowledged, so the test proves nothing';
  if (!areTooFew(acknowledged, calls)) return null;
  return `only ${acknowledged} of ${calls} calls were acknowledged, too few to judge the store`;
}

export const NO_WRITE = 'no write was acknowledged, so the test proves nothing about writes';

/** Reads alone cannot show a lost write or a stale value. Returns that doubt if every write has failed, otherwise null. */
export function doubtAboutWrites(counts: readonly OperationCounts[]): string | null {
  const writes = counts.filter(({ op }) => !READS.has(op));
  if (writes.length === 0 || writes.some(({ ok }) => ok > 0)) return null;
  return NO_WRITE;
}
