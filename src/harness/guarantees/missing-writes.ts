/**
 * Finds acknowledged writes that a read lacks. The checker finds such a loss as well. This module needs only linear time, and explains the loss in
 * simple words.
 *
 * @module
 */
import { clientText, type Operation } from '../history/history.ts';
import { compareIds } from '../linearizability/stream/entries.ts';

export interface LostWrite {
  readonly key: string;
  /** The acknowledged write, and what the final read returned instead. */
  readonly text: string;
  readonly operation: Operation | null;
}

export const WRITES: ReadonlySet<string> = new Set([
  'put',
  'cas',
  'incr',
  'rpush',
  'sadd',
  'zadd',
  'zpopmin',
  'enqueue',
  'dequeue',
  'xadd',
  'xdel',
  'xtrim',
  'open',
  'transfer',
]);

/** Returns the writes that a read of a whole key lacks, although they were acknowledged before it began. */
export function missingIn(final: Operation, writes: readonly Operation[]): readonly LostWrite[] {
  const { key } = final;
  const acknowledged = acknowledgedBefore(final, writes);
  const [first] = acknowledged;
  if (first === undefined) return [];
  switch (first.op) {
    case 'put':
    case 'cas':
      return lostRegisters(key, writes, acknowledged, final);
    case 'incr':
      return lostIncrements(key, acknowledged, final);
    case 'rpush':
    case 'sadd':
      return lostElements(key, acknowledged, final);
    case 'zadd':
    case 'zpopmin':
    case 'enqueue':
    case 'dequeue':
      return lostMembers(key, writes, acknowledged, final);
    case 'xadd':
    case 'xdel':
    case 'xtrim':
      return lostEntries(key, writes, acknowledged, final);
    default:
      return lostMoney(key, acknowledged, final);
  }
}

export const acknowledgedBefore = (read: Operation, writes: readonly Operation[]): readonly Operation[] =>
  writes.filter(
    ({ ok, output, returnNs }) => ok === true && output !== false && (returnNs ?? 0) <= read.callNs,
  );

const writtenBy = ({ value }: Operation): string => String(Array.isArray(value) ? value[1] : value);

const lost = (operation: Operation, found: string): LostWrite => ({
  key: operation.key,
  text: `${clientText(operation)}: ${operation.op} ${JSON.stringify(operation.value)} was acknowledged; ${found}`,
  operation,
});

/** The final value must come from a write that was not followed by another acknowledged write. */
function lostRegisters(
  key: string,
  writes: readonly Operation[],
  acknowledged: readonly Operation[],
  final: Operation,
): readonly LostWrite[] {
  const found = `the last read of ${key} answered ${JSON.stringify(final.output)}`;
  if (final.output === null) return acknowledged.map(operation => lost(operation, found));
  const source = writes.find(write => write.ok !== false && writtenBy(write) === final.output);
  if (source === undefined) return acknowledged.slice(-1).map(operation => lost(operation, found));
  const { returnNs } = source;
  if (returnNs === null) return [];
  return acknowledged.filter(({ callNs }) => callNs > returnNs).map(operation => lost(operation, found));
}

function lostIncrements(
  key: string,
  acknowledged: readonly Operation[],
  final: Operation,
): readonly LostWrite[] {
  const sum = acknowledged.reduce((total, { value }) => total + Number(value), 0);
  const found = Number(final.output ?? 0);
  if (found >= sum) return [];
  return [{ key, text: `increments by ${sum} were acknowledged; the counter is ${found}`, operation: null }];
}

function lostElements(
  key: string,
  acknowledged: readonly Operation[],
  final: Operation,
): readonly LostWrite[] {
  const found = new Set(Array.isArray(final.output) ? final.output.map(String) : []);
  return acknowledged
    .filter(({ value }) => Array.isArray(value) && !value.every(item => found.has(String(item))))
    .map(operation => lost(operation, `it is not among the ${found.size} elements of ${key}`));
}

const isPop = (op: string): boolean => op === 'zpopmin' || op === 'dequeue';

/** Finds members or jobs that no client received. Each call with an unknown outcome may have removed one member. */
function lostMembers(
  key: string,
  writes: readonly Operation[],
  acknowledged: readonly Operation[],
  final: Operation,
): readonly LostWrite[] {
  const taken = writes.filter(({ op, ok }) => isPop(op) && ok === true);
  const accounted = new Set([final, ...taken].flatMap(({ output }) => (Array.isArray(output) ? output : [])));
  const missing = acknowledged.filter(
    ({ op, value }) =>
      !isPop(op) && Array.isArray(value) && !value.every(item => accounted.has(String(item))),
  );
  const unknown = writes.filter(({ op, ok }) => isPop(op) && ok === 'unknown');
  if (missing.length <= unknown.length) return [];
  return missing.map(operation => lost(operation, `it is not in ${key}, and no client received it`));
}

/** Finds stream entries that are missing although no client deleted them. Entries older than the first remaining one may have been trimmed. */
function lostEntries(
  key: string,
  writes: readonly Operation[],
  acknowledged: readonly Operation[],
  final: Operation,
): readonly LostWrite[] {
  if (final.op !== 'xrange') return [];
  const found = Array.isArray(final.output) ? final.output.map(String) : [];
  const called = writes.filter(({ ok }) => ok !== false);
  const isTrimmed = called.some(({ op }) => op === 'xtrim');
  const accounted = new Set([...found, ...called.flatMap(({ op, value }) => (op === 'xdel' ? value : []))]);
  const oldest = found[0]?.split('=', 1)[0];
  return acknowledged
    .filter(({ op, value, output }) => {
      if (op !== 'xadd' || accounted.has(`${output}=${value}`)) return false;
      return !isTrimmed || (oldest !== undefined && compareIds(String(output), oldest) > 0);
    })
    .map(operation => lost(operation, `it is not among the ${found.length} entries of ${key}`));
}

const amountOf = (word: unknown): number => Number(String(word).split('=')[1] ?? 0);

function lostMoney(key: string, acknowledged: readonly Operation[], final: Operation): readonly LostWrite[] {
  const opening = acknowledged.find(({ op }) => op === 'open');
  if (opening === undefined || !Array.isArray(opening.value)) return [];
  const total = (words: readonly unknown[]): number =>
    words.reduce((sum: number, word) => sum + amountOf(word), 0);
  const before = total(opening.value);
  const after = total(Array.isArray(final.output) ? final.output : []);
  if (before === after) return [];
  return [{ key, text: `the bank opened with ${before} and ends with ${after}`, operation: opening }];
}
