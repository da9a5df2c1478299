/**
 * Finds the periods in which the store acknowledged no call.
 *
 * @module
 */
import { countUpTo } from '../samples.ts';

/** A period on the clock of the history, such as one without an acknowledgement. */
export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Minimum length of a gap that a report lists. */
export const GAP_MS = 100;

export const lengthOf = (gap: Gap): number => gap.toMs - gap.fromMs;

export interface Gaps {
  readonly longestGap: Gap;
  /** All gaps of at least `GAP_MS`, in order. */
  readonly gaps: readonly Gap[];
}

/**
 * @param acknowledgedMs sorted times
 * @param idle periods in which the clients were stopped on purpose. Sorted, without overlaps.
 */
export function gapsIn(window: Gap, acknowledgedMs: Float64Array, idle: readonly Gap[] = []): Gaps {
  let longestGap = { fromMs: window.fromMs, toMs: window.fromMs };
  const gaps: Gap[] = [];
  let { fromMs } = window;
  for (let next = countUpTo(acknowledgedMs, fromMs); fromMs < window.toMs; next++) {
    const toMs = Math.min(acknowledgedMs[next] ?? window.toMs, window.toMs);
    const mayCount = toMs - fromMs >= Math.min(GAP_MS, lengthOf(longestGap));
    for (const gap of mayCount ? withoutIdle({ fromMs, toMs }, idle) : []) {
      if (lengthOf(gap) > lengthOf(longestGap)) longestGap = gap;
      if (lengthOf(gap) >= GAP_MS) gaps.push(gap);
    }
    fromMs = toMs;
  }
  return { longestGap, gaps };
}

/** Returns the parts of the gap in which clients were calling. */
function withoutIdle(gap: Gap, idle: readonly Gap[]): readonly Gap[] {
  const parts: Gap[] = [];
  let { fromMs } = gap;
  for (const pause of idle) {
    if (pause.toMs <= fromMs || pause.fromMs >= gap.toMs) continue;
    if (pause.fromMs > fromMs) parts.push({ fromMs, toMs: pause.fromMs });
    fromMs = pause.toMs;
  }
  if (fromMs < gap.toMs) parts.push({ fromMs, toMs: gap.toMs });
  return parts;
}
