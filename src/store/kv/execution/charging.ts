/**
 * Charges the cost of a command, which its row describes. `costs.ts` has the costs that rows use.
 *
 * @module
 */
import { BOUNDED_LEVEL, PORTABLE_MATH_LEVEL } from '../level.ts';
import { limitError } from '../replies/limit-errors.ts';
import type { ErrorReply } from '../replies/reply.ts';
import type { Value } from '../values/value-types.ts';
import type { Context } from './command.ts';
import { type Command, type Estimate, keysOf } from './command.ts';

/** Number of keys or elements that a command only passes in one unit of work. */
export const KEYS_A_UNIT = 4;
/** Number of bytes that a command copies in one unit of work. */
export const BYTES_A_UNIT = 256;
/** Memory of a typical element, and the number of its bytes that a script creates in one step. */
const ELEMENT_BYTES = 96;
const ELEMENT_BYTES_A_STEP = 4;
/** One command may do this work, and one unit more for every few bytes of the data. That is enough to read all data several times. */
const SPARE_COMMAND_WORK = 16_000_000;
const DATA_BYTES_A_UNIT = 8;

const TOO_MUCH_WORK = limitError(
  'ERR the command would read the same data too many times, name fewer keys',
  'time',
);

const isSized = (context: Context, { cost }: Command): boolean =>
  cost.sizedBelowLevel !== undefined &&
  (context.isBounded ? Math.max(context.level, BOUNDED_LEVEL) : context.level) < cost.sizedBelowLevel;

/** Returns the work that is known before a command runs. */
export function estimatedWork(context: Context, command: Command, args: readonly string[]): number {
  const { estimate } = command.cost;
  if (estimate === null || !context.isBounded || isSized(context, command)) return 0;
  return Math.ceil(estimate(context, args, command));
}

/** Returns the error of a command that alone would take too long, or null. */
export const workRefusal = (context: Context, work: number): ErrorReply | null =>
  work > SPARE_COMMAND_WORK && work > SPARE_COMMAND_WORK + context.dataBytes / DATA_BYTES_A_UNIT
    ? TOO_MUCH_WORK
    : null;

/** Counts the work of a command that is about to run. Returns an error instead if the command alone would take too long. */
export function chargeWork(context: Context, command: Command, args: readonly string[]): ErrorReply | null {
  const work = estimatedWork(context, command, args);
  const refusal = workRefusal(context, work);
  if (refusal === null) context.meter.work += work;
  return refusal;
}

/** Returns the steps that a script pays before it calls a command. It also pays for the bytes of the arguments, of the reply and of the added data. */
export function callSteps(context: Context, command: Command, args: readonly string[]): number {
  if (!isSized(context, command)) return args.length + estimatedWork(context, command, args);
  if (command.keys === null) return Math.ceil(context.store.size / KEYS_A_UNIT);
  return args.length + sizeOfKeys(context, args, command);
}

/** Returns the factor for the steps that a script pays for the arguments and the work of a command. */
export function weightOf({ isAtomic, level }: Context, { cost }: Command): number {
  if (level >= PORTABLE_MATH_LEVEL && cost.revisedWeight !== undefined) return cost.revisedWeight;
  return isAtomic ? (cost.weight ?? 1) : 1;
}

/**
 * Returns the steps that a script pays for the data that a call has added. Creating a key or an element takes much longer than copying its bytes, and
 * each one makes later lookups and garbage collections slower. So the first bytes for each argument cost more.
 */
export function growthSteps({ isAtomic }: Context, addedBytes: number, argumentCount: number): number {
  const firstBytes = isAtomic ? Math.min(addedBytes, ELEMENT_BYTES * argumentCount) : 0;
  return Math.floor(addedBytes / BYTES_A_UNIT) + Math.floor(firstBytes / ELEMENT_BYTES_A_STEP);
}

export const valueAt = ({ store }: Context, key = ''): Value | undefined => store.peek(key)?.value;

/** Work to pass all elements of the keys once. */
export const sizeOfKeys: Estimate = (context, args, command) => {
  let work = 0;
  for (const key of keysOf(command, args)) {
    const value = valueAt(context, key);
    if (value === undefined) continue;
    if (typeof value === 'string') work += value.length >>> 6;
    else
      work +=
        Math.ceil(value.size / KEYS_A_UNIT) +
        (context.isBounded ? Math.floor(value.byteSize / BYTES_A_UNIT) : 0);
  }
  return work;
};
