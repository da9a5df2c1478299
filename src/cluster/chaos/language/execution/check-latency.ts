/**
 * Checks a percentile of the latency of the workload's calls.
 *
 * @module
 */
import { plainCount } from '../../../../base/text/count.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { LatencyCondition } from '../condition.ts';
import { compare } from '../operator.ts';
import type { ExecutionContext } from './execution-context.ts';
import { type Observation, undecided } from './observation.ts';

/** `within` judges the calls of each such period on their own. */
const WINDOW_MS = 1_000;

/** @param windowMs judges the calls that end in this time from now on; default: all calls so far */
export async function checkLatency(
  { percent, operator, ms }: LatencyCondition,
  context: ExecutionContext,
  windowMs?: number,
): Promise<Observation> {
  if (!context.hasWorkload) return undecided('no workload was started');
  const workload = await context.workload();
  if (workload.latency === undefined)
    throw new ControlError(
      'unsupported',
      'the workloads of the lab and of --node do not measure their latency',
    );
  const found = await workload.latency(
    percent,
    windowMs === undefined ? null : () => context.sleep(windowMs),
  );
  if (found.calls === 0) return undecided('the workload has made no call in this time');
  const value = Number.isFinite(found.ms) ? `${found.ms} ms` : 'a failed call';
  const failed = found.failed === 0 ? '' : `, of which ${found.failed} failed`;
  const seen = `p${percent} is ${value}, among ${plainCount(found.calls, 'call')}${failed}`;
  return { holds: compare(found.ms, operator, ms), seen };
}

/** Divides the time into equal windows, and ends with the first one in which the condition holds. */
export async function awaitLatency(
  condition: LatencyCondition,
  context: ExecutionContext,
  withinMs: number,
): Promise<Observation> {
  const endMs = context.now() + withinMs;
  const windows = Math.ceil(withinMs / WINDOW_MS);
  const windowMs = withinMs / windows;
  for (let left = windows - 1; ; left--) {
    const observation = await checkLatency(condition, context, Math.min(windowMs, endMs - context.now()));
    if (observation.holds || left === 0 || endMs - context.now() < windowMs / 2) return observation;
  }
}
