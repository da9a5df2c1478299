/**
 * Marks each clock query with the start of the node that sends it.
 *
 * A reply repeats the `askedMs` of its query. The monotonic clock of a node begins at 0 with each start, so a late reply to an earlier start
 * would look like a recent reading of the peer's clock. Each start therefore adds a number of its own to `askedMs`.
 *
 * @module
 */
import type { ClockReading } from '../wire/messages.ts';

/** About 35 years. */
const RANGE_MS = 2 ** 40;
/** 2^52 divided by the golden ratio, and odd. Its multiples modulo 2^52 lie far apart, and do not repeat (Fibonacci hashing). */
const SPREAD = 0x9e3779b97f4a7n;

const offsetOf = (epoch: number): number => RANGE_MS + Number(BigInt.asUintN(52, BigInt(epoch) * SPREAD));

/** Returns the `askedMs` of a query that this start sends at a whole millisecond of its monotonic clock. */
export const queryStamp = (epoch: number, monotonicMs: number): number => offsetOf(epoch) + monotonicMs;

/** Returns the reading with the monotonic time of its query, or null if another start has sent that query. */
export function ownReading(epoch: number, reading: ClockReading, nowMs: number): ClockReading | null {
  const askedMs = reading.askedMs - offsetOf(epoch);
  return askedMs >= 0 && askedMs <= nowMs ? { ...reading, askedMs } : null;
}
