/**
 * Reduces a history that is not linearizable to the smallest part that still is not.
 *
 * Only operations whose removal cannot make a linearizable history invalid are left out: later operations (every prefix of a linearizable history is
 * linearizable), reads and rejected swaps, writes whose values no remaining operation found, and values that were overwritten before any other
 * operation read them.
 *
 * @module
 */
import { type Operation, READS } from '../history/history.ts';
import { compileKey } from './compile.ts';
import { type SearchLimits, search } from './search.ts';

/** Limits of a single search. The reduction makes many small searches. If one reaches a limit, the tried part does not count as a proof. */
export const LIMITS: SearchLimits = { maxSteps: 300_000, maxMemo: 300_000 };

/**
 * @param isTimeUp checked between searches; after a timeout, the proof is what is left
 * @param known operations of the history that are known to prove the violation
 */
export function smallestProof(
  history: readonly Operation[],
  isTimeUp: () => boolean,
  known: readonly Operation[] | null,
): readonly Operation[] {
  const prefix =
    known ??
    shortestBadPrefix(
      history.filter(operation => operation.ok !== false),
      isTimeUp,
    );
  return reduce(sinceOverwritten(prefix, isTimeUp), isTimeUp);
}

const isBad = (operations: readonly Operation[], isTimeUp: () => boolean): boolean =>
  search(compileKey(operations).problem, LIMITS, isTimeUp).verdict === 'not-linearizable';

/** Returns the history as it was known at a time. Operations that returned later have an unknown outcome. */
function prefixUntil(history: readonly Operation[], untilNs: number): Operation[] {
  return history
    .filter(operation => operation.callNs <= untilNs)
    .map(operation =>
      operation.returnNs !== null && operation.returnNs > untilNs
        ? { ...operation, ok: 'unknown' as const, returnNs: null }
        : operation,
    );
}

function shortestBadPrefix(history: readonly Operation[], isTimeUp: () => boolean): readonly Operation[] {
  const returns = history.flatMap(operation => (operation.returnNs === null ? [] : [operation.returnNs]));
  returns.sort((a, b) => a - b);
  let low = 0;
  let high = returns.length;
  let shortest = history;
  while (low < high && !isTimeUp()) {
    const middle = (low + high) >> 1;
    const prefix = prefixUntil(history, returns[middle] ?? 0);
    if (isBad(prefix, isTimeUp)) {
      shortest = prefix;
      high = middle;
    } else low = middle + 1;
  }
  return shortest;
}

const BLIND_WRITES = new Set(['put', 'set', 'write']);
const EXACT = new Set([...BLIND_WRITES, ...READS, 'cas']);

const isRefusedSwap = ({ op, output }: Operation): boolean =>
  op === 'cas' && (output === false || output === 0);

/** Returns the operations of `chosen` that can be left out safely: reads, rejected swaps, and writes whose values no other operation found. */
function leavable(chosen: readonly Operation[], all: readonly Operation[]): ReadonlySet<Operation> {
  const answers = new Set(chosen.filter(operation => READS.has(operation.op) || isRefusedSwap(operation)));
  if (!all.every(({ op }) => EXACT.has(op))) return answers;
  const rest = all.filter(operation => !answers.has(operation));
  // A rejected swap proves that the register held another value. The write of that value must stay.
  if (rest.some(isRefusedSwap)) return answers;
  return new Set([
    ...answers,
    ...unseen(
      chosen.filter(operation => !answers.has(operation)),
      rest,
    ),
  ]);
}

const endOf = ({ returnNs }: Operation): number => returnNs ?? Number.POSITIVE_INFINITY;

const writtenOrMet = ({ value }: Operation, place: 0 | 1): string =>
  String(Array.isArray(value) ? value[place] : value);

/** Returns the values that the operation found, as far as its output proves them. */
const metBy = (operation: Operation): readonly string[] => {
  if (operation.op === 'cas') return [writtenOrMet(operation, 0)];
  return READS.has(operation.op) ? [String(operation.output)] : [];
};

/** Groups writes and swaps by the value that they write. Each group keeps the given order. */
function byWrittenValue(writes: readonly Operation[]): ReadonlyMap<string, readonly Operation[]> {
  const groups = new Map<string, Operation[]>();
  for (const write of writes) {
    const value = writtenOrMet(write, 1);
    const group = groups.get(value);
    if (group === undefined) groups.set(value, [write]);
    else group.push(write);
  }
  return groups;
}

/** Returns the writes and swaps of `chosen` whose values no remaining operation found. */
function unseen(chosen: readonly Operation[], all: readonly Operation[]): ReadonlySet<Operation> {
  const left = new Set(chosen);
  const writers = byWrittenValue(chosen);
  const met = new Set(all.filter(operation => !left.has(operation)).flatMap(metBy));
  // Keep the writer of each value that a remaining operation has read. If that writer is a compare-and-set, it has read a value too, whose
  // writer must stay as well. The loop also visits the values that it adds to the set.
  for (const value of met) {
    for (const writer of writers.get(value) ?? []) {
      left.delete(writer);
      for (const found of metBy(writer)) met.add(found);
    }
  }
  return left;
}

/**
 * Cuts the history at a write that overwrote everything before it: all other operations except plain writes ended before this write or began after
 * it.
 *
 * Uses the last such write after which the history is still not linearizable.
 */
function sinceOverwritten(operations: readonly Operation[], isTimeUp: () => boolean): readonly Operation[] {
  if (!operations.every(({ op }) => EXACT.has(op))) return operations;
  const isBlind = ({ op }: Operation): boolean => BLIND_WRITES.has(op);
  const writes = operations.filter(operation => isBlind(operation) && operation.returnNs !== null);
  for (const write of writes.sort((a, b) => b.callNs - a.callNs)) {
    if (isTimeUp()) break;
    const isBetween = (other: Operation): boolean =>
      endOf(other) < write.callNs || other.callNs > endOf(write);
    if (!operations.every(other => isBlind(other) || isBetween(other))) continue;
    const since = operations.filter(other => endOf(other) >= write.callNs);
    const kept = withSources(since, operations, isTimeUp);
    if (kept.length < operations.length && isBad(kept, isTimeUp)) return kept;
  }
  return operations;
}

/** Adds the writes that explain where the values of reads came from. Readers of a proof need them. */
function withSources(
  chosen: readonly Operation[],
  all: readonly Operation[],
  isTimeUp: () => boolean,
): readonly Operation[] {
  const kept = new Set(chosen);
  const writes = all.filter(operation => !READS.has(operation.op) && !isRefusedSwap(operation));
  const writers = byWrittenValue(writes.sort((a, b) => b.callNs - a.callNs));
  for (const operation of kept) {
    if (isTimeUp()) return all;
    for (const value of metBy(operation)) {
      const sources = (writers.get(value) ?? []).filter(
        write => write !== operation && write.callNs <= endOf(operation),
      );
      // Prefer a plain write as the source. Two compare-and-sets could each name the other, and leave the value's origin unexplained.
      const blind = sources.filter(({ op }) => BLIND_WRITES.has(op));
      const [latest] = blind.length > 0 ? blind : sources;
      if (latest !== undefined && !blind.some(source => kept.has(source))) kept.add(latest);
    }
  }
  return [...kept];
}

/** Tries to leave out halves, quarters and so on, down to single operations, as long as the rest is still not linearizable. */
function reduce(operations: readonly Operation[], isTimeUp: () => boolean): readonly Operation[] {
  let kept = operations;
  let chunk = Math.ceil(kept.length / 2);
  for (;;) {
    let changed = false;
    for (let at = 0; at < kept.length && !isTimeUp();) {
      const left = leavable(kept.slice(at, at + chunk), kept);
      const without = left.size === 0 ? kept : kept.filter(operation => !left.has(operation));
      if (without.length < kept.length && isBad(without, isTimeUp)) {
        kept = without;
        changed = true;
      } else at += chunk;
    }
    if (isTimeUp() || (chunk === 1 && !changed)) break;
    chunk = Math.ceil(Math.min(chunk, kept.length) / 2);
  }
  return [...kept].sort((a, b) => a.callNs - b.callNs);
}
