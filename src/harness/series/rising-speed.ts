/**
 * Notices that a cluster became faster while it was measured, for example because V8 was still optimizing its code.
 *
 * @module
 */
import { type Gap, lengthOf } from '../load/gaps.ts';
import type { MeasuredCall } from './outages.ts';

/** The last third of the time must have this many times the calls of the first. */
const RISE = 1.3;
/** With fewer calls in the last third, a few lost messages could cause such a rise. */
const MIN_CALLS = 200;

export function isSpeedRising(
  calls: readonly Pick<MeasuredCall, 'outcome' | 'returnMs'>[],
  period: Gap,
): boolean {
  const thirdOf = (atMs: number): number => Math.floor((3 * (atMs - period.fromMs)) / lengthOf(period));
  const acknowledgedIn = (third: number): number =>
    calls.filter(({ outcome, returnMs }) => outcome === 'ok' && thirdOf(returnMs) === third).length;
  const [first, middle, last] = [acknowledgedIn(0), acknowledgedIn(1), acknowledgedIn(2)];
  return last >= MIN_CALLS && last >= RISE * first && first < middle && middle < last;
}
