/**
 * Decides whether a test has seen too few replies for a verdict.
 *
 * @module
 */
import { plainCount } from '../../base/text/count.ts';
import type { FaultPeriod } from '../../contract/faults/fault-period.ts';
import { READS } from '../history/history.ts';
import { lengthOf } from './gaps.ts';
import type { Measurements, OperationCounts } from './measure.ts';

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

/** A store without faults acknowledges at least this share of the calls, unless it is overloaded or refuses the test. */
const MIN_SHARE = 0.1;
/** A fault also explains the failures of this time after its end, and those of the calls that were open at its start. */
const RECOVERY_MS = 2_000;

/** Returns a doubt if almost no call was acknowledged, neither in the whole run nor between its faults. */
export function doubtAboutShare(
  { ok, operations, errors, windows, windowMs }: Measurements,
  faults: readonly FaultPeriod[],
): string | null {
  // The store has answered a transaction that lost a race.
  if (ok >= MIN_SHARE * (operations - (errors.conflict ?? 0))) return null;
  const calm = windows.filter((_, at) =>
    faults.every(
      ({ fromMs, toMs }) =>
        (at + 1) * windowMs <= fromMs - RECOVERY_MS || at * windowMs >= toMs + RECOVERY_MS,
    ),
  );
  const calls = calm.reduce((sum, window) => sum + window.ok + window.failed + window.unknown, 0);
  const acknowledged = calm.reduce((sum, window) => sum + window.ok, 0);
  if (calls < MIN_ANSWERS || acknowledged >= MIN_SHARE * calls) return null;
  return `only ${ok} of ${operations} calls were acknowledged, and no fault explains that`;
}

/** Timeouts have used up a test if its clients have spent this share of their time in them. */
const MAX_WAITING_SHARE = 1 / 3;

/** Returns advice that continues a doubt, if timeouts explain it. Otherwise returns an empty text. */
export function timeoutAdvice(
  measurements: Measurements,
  { clients, timeoutMs }: { readonly clients: number; readonly timeoutMs: number },
): string {
  const timeouts = measurements.errors.timeout ?? 0;
  const tookLong = timeouts * timeoutMs > MAX_WAITING_SHARE * clients * lengthOf(measurements);
  if (!tookLong && 2 * timeouts <= measurements.operations) return '';
  return `; ${plainCount(timeouts, 'call')} timed out, so raise --timeout on a slow machine, and --seconds`;
}

export const NO_WRITE = 'no write was acknowledged, so the test proves nothing about writes';

/** Reads alone cannot show a lost write or a stale value. Returns that doubt if every write has failed, otherwise null. */
export function doubtAboutWrites(counts: readonly OperationCounts[]): string | null {
  const writes = counts.filter(({ op }) => !READS.has(op));
  if (writes.length === 0 || writes.some(({ ok }) => ok > 0)) return null;
  return NO_WRITE;
}
