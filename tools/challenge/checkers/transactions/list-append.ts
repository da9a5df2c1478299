/**
 * Dependencies of transactions that append to lists. A list that was read shows the order of all its writes.
 *
 * The method is that of Elle (Kingsbury & Alvaro, VLDB 2020, section 4.3).
 *
 * @module
 */
import { isOk, type NodeCall } from '../call.ts';
import { faultOf, type RuleViolation } from '../check-result.ts';
import { type Evidence, lostUpdateIn, type Observation, readFaults, Writes } from './evidence.ts';
import { DependencyGraph } from './graph.ts';
import { externalOf, type Transaction } from './transaction.ts';

interface ListRead {
  readonly reader: Transaction;
  readonly list: readonly string[];
}

export function evidenceOfAppends(transactions: readonly Transaction[]): Evidence {
  const graph = new DependencyGraph(transactions.length);
  const committed = transactions.filter(({ call }) => isOk(call));
  const writes = new Writes(transactions);
  const longest = longestReads(committed);
  for (const [key, { list }] of longest) addWrites(graph, key, list, writes);
  for (const reader of committed) {
    for (const [key, { list }] of externalOf(reader).reads) {
      addRead(graph, key, { reader, list }, longest.get(key)?.list ?? [], writes);
    }
  }
  const { invented, aborted, intermediate } = readFaults(observationsOf(committed), writes);
  return {
    graph,
    always: [invented, repeated(committed)],
    g1: [aborted, intermediate, incompatible(committed, longest)],
    internal: internalFault(committed),
    lostUpdate: lostUpdateIn(transactions),
  };
}

const listReads = (transactions: readonly Transaction[]): readonly (ListRead & { readonly key: string })[] =>
  transactions.flatMap(reader =>
    reader.steps.filter(({ f }) => f === 'r').map(({ key, list }) => ({ reader, key, list })),
  );

function longestReads(committed: readonly Transaction[]): ReadonlyMap<string, ListRead> {
  const longest = new Map<string, ListRead>();
  for (const read of listReads(committed)) {
    const known = longest.get(read.key);
    if (known === undefined || known.list.length < read.list.length) longest.set(read.key, read);
  }
  return longest;
}

const observationsOf = (committed: readonly Transaction[]): readonly Observation[] =>
  listReads(committed).flatMap(({ reader, key, list }) =>
    list.map((value, index) => ({ reader, key, value, isLast: index === list.length - 1 })),
  );

/** Adds an edge from the writer of each element to the writer of the next one. */
function addWrites(graph: DependencyGraph, key: string, list: readonly string[], writes: Writes): void {
  let before: { readonly id: number; readonly value: string } | null = null;
  for (const value of list) {
    const id = writes.of(key).get(value)?.writer.id;
    if (id === undefined) continue;
    if (before !== null) {
      const why = `{from} appended ${before.value} to key ${key}, and {to} appended ${value} after it`;
      graph.add({ from: before.id, to: id, relation: 'ww', why });
    }
    before = { id, value };
  }
}

function addRead(
  graph: DependencyGraph,
  key: string,
  { reader, list }: ListRead,
  longest: readonly string[],
  writes: Writes,
): void {
  const last = list[list.length - 1];
  const writer = last === undefined ? undefined : writes.of(key).get(last)?.writer;
  if (writer !== undefined) {
    const why = `{to} saw ${last} under key ${key}, which {from} had appended`;
    graph.add({ from: writer.id, to: reader.id, relation: 'wr', why });
  }
  const missed = (value: string, to: number): void => {
    const why = `{from} read key ${key} without ${value}, which {to} appended`;
    graph.add({ from: reader.id, to, relation: 'rw', why });
  };
  // If the order differs from the longest list, this list does not show which element came next.
  if (list.some((value, index) => longest[index] !== value)) return;
  const next = longest[list.length];
  if (next !== undefined) {
    const id = writes.of(key).get(next)?.writer.id;
    if (id !== undefined) missed(next, id);
    return;
  }
  // Acknowledged elements that are in no list can only come after the longest list.
  const reported = new Set(longest);
  for (const [value, { writer: other }] of writes.of(key)) {
    if (!reported.has(value) && isOk(other.call)) missed(value, other.id);
  }
}

function repeated(committed: readonly Transaction[]): RuleViolation | null {
  const cases = listReads(committed).filter(({ list }) => new Set(list).size < list.length);
  return faultOf('duplicate-elements', cases, ({ reader, key }) => ({
    text: `an element appears twice in the list of key ${key}, although it was appended once`,
    calls: [reader.call],
  }));
}

/** Every list that was read must be the beginning of the longest one. */
function incompatible(
  committed: readonly Transaction[],
  longest: ReadonlyMap<string, ListRead>,
): RuleViolation | null {
  const cases = listReads(committed).filter(({ key, list }) => {
    const order = longest.get(key)?.list ?? [];
    return list.some((value, index) => order[index] !== value);
  });
  return faultOf('incompatible-order', cases, ({ reader, key }) => {
    const other: NodeCall | undefined = longest.get(key)?.reader.call;
    return {
      text: `two reads of key ${key} disagree about the order of its elements`,
      calls: other === undefined ? [reader.call] : [reader.call, other],
    };
  });
}

/** Checks that a transaction sees its own earlier reads and writes of a key. */
function internalFault(committed: readonly Transaction[]): RuleViolation | null {
  const cases = committed.flatMap(transaction => {
    /** The known end of each list. `isWhole` means that the whole list is known. */
    const expected = new Map<string, { readonly list: readonly string[]; readonly isWhole: boolean }>();
    for (const { f, key, value, list } of transaction.steps) {
      const known = expected.get(key);
      if (f !== 'r') {
        expected.set(key, {
          list: [...(known?.list ?? []), value ?? 'null'],
          isWhole: known?.isWhole === true,
        });
        continue;
      }
      if (known !== undefined) {
        const end = known.isWhole ? list : list.slice(Math.max(0, list.length - known.list.length));
        if (end.join() !== known.list.join()) return [{ transaction, key }];
      }
      expected.set(key, { list, isWhole: true });
    }
    return [];
  });
  return faultOf('internal', cases, ({ transaction, key }) => ({
    text: `a transaction read a value of key ${key} that contradicts its own earlier read or append`,
    calls: [transaction.call],
  }));
}
