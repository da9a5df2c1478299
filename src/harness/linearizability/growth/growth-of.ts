/**
 * Detects keys whose value only grows, and finds the shortest proof that such a value shrank.
 *
 * @module
 */
import { type Operation, READS } from '../../history/history.ts';
import { seeing } from '../effect.ts';
import { ANY, ILLEGAL } from '../problem.ts';
import { listGrowth, textGrowth } from './content.ts';
import { type Growth, isNothing, SeenValues } from './growth.ts';
import { setGrowth } from './set.ts';

/**
 * Models counters that only count up.
 *
 * Returns null for numbers above 2^53. The general model counts them exactly.
 */
function counterGrowth(history: readonly Operation[]): Growth | null {
  const amountOf = ({ value }: Operation): number => Number(value ?? 1);
  const numberOf = (output: unknown): number => (isNothing(output) ? 0 : Number(output));
  for (const operation of history) {
    const { op, ok, output } = operation;
    const isRead = READS.has(op);
    if (ok === false) continue;
    if (!isRead && !(Number.isSafeInteger(amountOf(operation)) && amountOf(operation) > 0)) return null;
    if (ok !== true || isNothing(output)) continue;
    // "0" differs from a missing key, and "07" is not a value that a counter can have.
    if (!/^[1-9]\d*$/.test(String(output)) || !Number.isSafeInteger(Number(output))) return null;
  }
  const values = new SeenValues(
    history.filter(({ op, ok }) => ok === true && READS.has(op)).map(({ output }) => numberOf(output)),
  );
  return {
    effectOf: operation => {
      const replied = operation.ok === true && !isNothing(operation.output) ? Number(operation.output) : null;
      if (READS.has(operation.op)) return seeing(replied ?? 0, values.before(replied ?? 0));
      const amount = amountOf(operation);
      return {
        pure: false,
        needs: ANY,
        produces: ANY,
        signature: `${amount} ${replied ?? ''}`,
        step: state => (replied === null || replied === state + amount ? state + amount : ILLEGAL),
      };
    },
    seenBefore: state => values.before(state),
    seenValues: values.size,
    repliedLength: ({ op, output }) => (READS.has(op) || !isNothing(output) ? numberOf(output) : null),
  };
}

/** Supported combinations: the operations that make the value grow, and the only reads allowed with them. */
const KINDS = [
  { writes: ['append'], reads: ['get', 'read'], growth: textGrowth },
  { writes: ['rpush'], reads: ['lrange'], growth: listGrowth },
  { writes: ['incr', 'incrby'], reads: ['get', 'read'], growth: counterGrowth },
  { writes: ['sadd'], reads: ['smembers'], growth: setGrowth },
] as const;

/** Returns null if the key has any other operations, or if one value can belong to two states. */
export function growthOf(history: readonly Operation[]): Growth | null {
  const names = [...new Set(history.filter(({ ok }) => ok !== false).map(({ op }) => op))];
  for (const { writes, reads, growth } of KINDS) {
    const isWrite = (name: string): boolean => writes.some(write => write === name);
    if (!names.some(isWrite)) continue;
    return names.every(name => isWrite(name) || reads.some(read => read === name)) ? growth(history) : null;
  }
  return null;
}

/** Finds an operation whose reply proves a length, and a later read that returned a shorter value. Returns null if there are none. */
export function shrinkingOf(history: readonly Operation[]): readonly [Operation, Operation] | null {
  const growth = growthOf(history);
  if (growth === null) return null;
  const answered = history.filter(({ ok, returnNs }) => ok === true && returnNs !== null);
  const byReturn = [...answered].sort((a, b) => (a.returnNs ?? 0) - (b.returnNs ?? 0));
  const reads = answered.filter(({ op }) => READS.has(op)).sort((a, b) => a.callNs - b.callNs);
  let longest: { readonly operation: Operation; readonly length: number } | null = null;
  let next = 0;
  for (const read of reads) {
    for (; ((byReturn[next] as Operation).returnNs ?? 0) < read.callNs; next += 1) {
      const operation = byReturn[next] as Operation;
      const length = growth.repliedLength(operation);
      if (length !== null && length > (longest?.length ?? 0)) longest = { operation, length };
    }
    if (longest !== null && longest.length > (growth.repliedLength(read) ?? 0))
      return [longest.operation, read];
  }
  return null;
}
