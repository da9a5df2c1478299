/** Ends a load by its replies, not by the clock. A fixed time gives too few replies for a verdict on a busy machine. */
import { isOk } from '../../../tools/challenge/checkers/call.ts';
import type { WorkloadOptions } from '../../../tools/challenge/workloads/run-workload.ts';

const MIN_ACKNOWLEDGED = 100;
const MIN_OF_A_KIND = 10;

/** @param after the load lasts at least until this has settled */
export function untilEnoughCalls(
  after: Promise<unknown> = Promise.resolve(),
): Pick<WorkloadOptions, 'durationMs' | 'signal' | 'onCall'> {
  const enough = new AbortController();
  const acknowledged = new Map<string, number>();
  const end = (): void => enough.abort();
  return {
    durationMs: 60_000,
    signal: enough.signal,
    onCall(call) {
      acknowledged.set(call.f, (acknowledged.get(call.f) ?? 0) + (isOk(call) ? 1 : 0));
      const counts = [...acknowledged.values()];
      const all = counts.reduce((sum, count) => sum + count, 0);
      if (all >= MIN_ACKNOWLEDGED && Math.min(...counts) >= MIN_OF_A_KIND) void after.then(end, end);
    },
  };
}
