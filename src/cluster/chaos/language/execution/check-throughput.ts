/**
 * Checks the number of the workload's calls that the store acknowledges per second.
 *
 * @module
 */
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ThroughputCondition } from '../condition.ts';
import { compare } from '../operator.ts';
import type { ExecutionContext } from './execution-context.ts';
import { type Observation, undecided } from './observation.ts';

const WINDOW_MS = 1_000;
const MAX_SHOWN = 10;

/** Divides the next `ms` into windows of about a second. Ends with the first window in which the condition holds, or fails, as `until` says. */
export async function checkThroughput(
  { operator, operand }: ThroughputCondition,
  context: ExecutionContext,
  ms = WINDOW_MS,
  until: 'holds' | 'fails' = 'fails',
): Promise<Observation> {
  const workload = context.hasWorkload ? await context.workload() : null;
  if (workload?.isRunning !== true) return undecided('no workload is running');
  if (workload.acknowledged === undefined)
    throw new ControlError('unsupported', 'the workloads of --node do not measure their throughput');
  const wanted = typeof operand === 'number' ? operand : context.valueOf(operand.name);
  const windows = Math.max(1, Math.round(ms / WINDOW_MS));
  const rates: number[] = [];
  let holds = until === 'fails';
  while (rates.length < windows && holds === (until === 'fails')) {
    const [before, fromMs] = [workload.acknowledged(), context.now()];
    await context.sleep(ms / windows);
    const rate = Math.round((10_000 * (workload.acknowledged() - before)) / (context.now() - fromMs)) / 10;
    rates.push(rate);
    holds = compare(rate, operator, wanted);
  }
  const shown = `${rates.length > MAX_SHOWN ? '…, ' : ''}${rates.slice(-MAX_SHOWN).join(', ')}`;
  return { holds, seen: `${shown} acknowledged calls per second` };
}
