/**
 * The condition on a percentile of the latency of the workload's calls.
 *
 * @module
 */
import { plainCount } from '../../../../base/text/count.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import { type ArgumentReader, printDuration } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { compare, type Operator } from '../operator.ts';
import type { ConditionRow } from './condition-row.ts';
import { type Observation, type Reading, undecided, unknown } from './observation.ts';
import { numberOf, type Operand, printOperand, readMirrored, readOperand } from './operand.ts';

export interface LatencyCondition {
  readonly kind: 'latency';
  readonly percent: number;
  readonly operator: Operator;
  readonly ms: Operand;
}

/** `within` judges the calls of each such period on their own. */
const WINDOW_MS = 1_000;

export function readPercent(reader: ArgumentReader): number {
  const expected = 'a percentile from p1 to p100, such as p50 or p99.9';
  const { text, start } = reader.next(expected);
  const percent = Number(/^p(\d+(?:\.\d+)?)$/i.exec(text)?.[1]);
  if (!(percent >= 1 && percent <= 100)) reader.fail(start, expected, text || '""');
  return percent;
}

/** A failed call takes infinitely long. @param windowMs covers the calls that end in this time from now on; default: all calls so far */
export async function measureLatency(
  percent: number,
  context: ExecutionContext,
  windowMs?: number,
): Promise<Reading> {
  if (!context.hasWorkload) return unknown('no workload was started');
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
  if (found.calls === 0) return unknown('the workload has made no call in this time');
  const value = Number.isFinite(found.ms) ? `${found.ms} ms` : 'a failed call';
  const failed = found.failed === 0 ? '' : `, of which ${found.failed} failed`;
  const seen = `p${percent} is ${value}, among ${plainCount(found.calls, 'call')}${failed}`;
  return { value: found.ms, isKnown: true, seen };
}

async function checkLatency(
  { percent, operator, ms }: LatencyCondition,
  context: ExecutionContext,
  windowMs?: number,
): Promise<Observation> {
  const wanted = numberOf(ms, context);
  const { value, isKnown, seen } = await measureLatency(percent, context, windowMs);
  if (!isKnown) return undecided(seen);
  const ofName = typeof ms === 'number' ? '' : `; $${ms.name} is ${wanted} ms`;
  return { holds: compare(value, operator, wanted), seen: seen + ofName };
}

/** Divides the time into equal windows, and ends with the first one in which the condition holds. */
async function awaitLatency(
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

export const LATENCY: ConditionRow<LatencyCondition> = {
  kinds: ['latency'],
  forms: ['latency PERCENTILE OPERATOR DURATION'],
  parameters: { PERCENTILE: ['p50', 'p99'] },
  manual: {
    '`latency p99 < 50ms`, `> $before`':
      "This percentile of the workload's calls passes the comparison. See [Check the latency](#check-the-latency).",
  },
  reads: 'session',
  parse(reader) {
    const mayBeMirrored = /^\$\S+ [<>]/.test(`${reader.peekText()} ${reader.peekText(1)}`);
    const mirrored = mayBeMirrored ? readMirrored(reader, ['latency']) : null;
    if (!reader.keyword('latency')) return null;
    const percent = readPercent(reader);
    if (mirrored !== null)
      return { kind: 'latency', percent, operator: mirrored.operator, ms: mirrored.operand };
    const operator = reader.choice(['<', '<=', '>', '>='], 'one of < <= > >=');
    const ms = reader.peekText()?.startsWith('$')
      ? readOperand(reader)
      : reader.durationMs({ positive: true });
    return { kind: 'latency', percent, operator, ms };
  },
  print: ({ percent, operator, ms }) =>
    `latency p${percent} ${operator} ${typeof ms === 'number' ? printDuration(ms) : printOperand(ms)}`,
  check: (condition, context) => checkLatency(condition, context),
  checkPeriod: (condition, context, ms, until) =>
    (until === 'holds' ? awaitLatency : checkLatency)(condition, context, ms),
};
