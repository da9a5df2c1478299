/**
 * The condition on the number of the workload's calls that the store acknowledges per second.
 *
 * @module
 */
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { compare, type Operator } from '../operator.ts';
import type { ConditionRow, Until } from './condition-row.ts';
import { type Observation, type Reading, undecided, unknown } from './observation.ts';
import { numberOf, type Operand, printOperand, readMirrored, readOperand, readOperator } from './operand.ts';

export interface ThroughputCondition {
  readonly kind: 'throughput';
  readonly operator: Operator;
  /** Acknowledged calls of the workload per second. */
  readonly operand: Operand;
}

export const THROUGHPUT_WINDOW_MS = 1_000;
const MAX_SHOWN = 10;
const RATE = /^(\d{1,15}(?:\.\d+)?)(?:(?:ops?|calls)?\/s)?$/;

function readRate(reader: ArgumentReader): Operand {
  if (reader.peekText()?.startsWith('$')) return readOperand(reader);
  const expected = 'a number of calls per second';
  const { text, start } = reader.quantity(expected, rate => RATE.test(rate));
  return Number(RATE.exec(text)?.[1] ?? reader.fail(start, expected, text || '""'));
}

/** Counts the calls of the next `ms`. */
export async function measureThroughput(
  context: ExecutionContext,
  ms = THROUGHPUT_WINDOW_MS,
): Promise<Reading> {
  const workload = context.hasWorkload ? await context.workload() : null;
  if (workload?.isRunning !== true) return unknown('no workload is running');
  if (workload.acknowledged === undefined)
    throw new ControlError('unsupported', 'the workloads of --node do not measure their throughput');
  const [before, fromMs] = [workload.acknowledged(), context.now()];
  await context.sleep(ms);
  const value = Math.round((10_000 * (workload.acknowledged() - before)) / (context.now() - fromMs)) / 10;
  return { value, isKnown: true, seen: `${value} acknowledged calls per second` };
}

/** Divides the next `ms` into windows of about a second. Ends with the first window in which the condition holds, or fails, as `until` says. */
async function checkThroughput(
  { operator, operand }: ThroughputCondition,
  context: ExecutionContext,
  ms: number,
  until: Until,
): Promise<Observation> {
  const wanted = numberOf(operand, context);
  const windows = Math.max(1, Math.round(ms / THROUGHPUT_WINDOW_MS));
  const rates: number[] = [];
  let holds = until === 'fails';
  while (rates.length < windows && holds === (until === 'fails')) {
    const { value, isKnown, seen } = await measureThroughput(context, ms / windows);
    if (!isKnown) return undecided(seen);
    rates.push(value);
    holds = compare(value, operator, wanted);
  }
  const shown = `${rates.length > MAX_SHOWN ? '…, ' : ''}${rates.slice(-MAX_SHOWN).join(', ')}`;
  return { holds, seen: `${shown} acknowledged calls per second` };
}

export const THROUGHPUT: ConditionRow<ThroughputCondition> = {
  kinds: ['throughput'],
  forms: ['throughput OPERATOR N'],
  manual: {
    '`throughput > 50`':
      'The store acknowledges this many calls of the running workload in the next second. `for` and `within` judge each second on its own.',
  },
  reads: 'session',
  parse(reader) {
    const mirrored = readMirrored(reader, ['throughput']);
    if (!reader.keyword('throughput')) return null;
    return {
      kind: 'throughput',
      ...(mirrored ?? { operator: readOperator(reader), operand: readRate(reader) }),
    };
  },
  print: ({ operator, operand }) => `throughput ${operator} ${printOperand(operand)}`,
  check: (condition, context) => checkThroughput(condition, context, THROUGHPUT_WINDOW_MS, 'fails'),
  checkPeriod: checkThroughput,
};
