/**
 * Marks each clock query with the start of the node that sends it.
 *
 * A reply repeats the `askedMs` of its query. The monotonic clock of a node begins at 0 with each start, so a late reply to an earlier start
 * would look like a recent reading of the peer's clock. Each start therefore adds a number of its own to `askedMs`.
 *
 * @module
 */
import type { ClockReading } from '../wire/messages.js';

/** About 35 years. */
const RANGE_MS = 2 ** 40;
const RANGES = 4095;

/** Older versions add nothing, so the first range stays theirs. */
const offsetOf = (epoch: number): number => (1 + (epoch % RANGES)) * RANGE_MS;

/** Returns the `askedMs` of a query that this start sends at a whole millisecond of its monotonic clock. */
export const queryStamp = (epoch: number, monotonicMs: number): number => offsetOf(epoch) + monotonicMs;

/** Returns the reading with the monotonic time of its query, or null if another start has sent that query. */
export function ownReading(epoch: number, reading: ClockReading): ClockReading | null {
  const askedMs = reading.askedMs - offsetOf(epoch);
  return askedMs >= 0 && askedMs < RANGE_MS ? { ...reading, askedMs } : null;
}
