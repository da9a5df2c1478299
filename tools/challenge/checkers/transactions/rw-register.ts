/**
 * Dependencies of transactions that read and write registers.
 *
 * A value does not show which value it replaced. As in Elle's `rw_register.clj`, this is known if a transaction reads a key and then writes
 * it, and every value follows the initial one. If the level includes the order of time, a value that was known before another was written
 * also comes before it.
 *
 * @module
 */
import { isOk } from '../call.ts';
import { faultOf, type RuleViolation } from '../check-result.ts';
import { type Evidence, lostUpdateIn, readFaults, type Write, Writes } from './evidence.ts';
import { DependencyGraph } from './graph.ts';
import { externalOf, type Transaction } from './transaction.ts';

interface Version {
  readonly value: string | null;
  readonly writer: Transaction | null;
  readonly readers: Transaction[];
}

export function evidenceOfRegisters(transactions: readonly Transaction[], hasClockOrder: boolean): Evidence {
  const graph = new DependencyGraph(transactions.length);
  const committed = transactions.filter(({ call }) => isOk(call));
  const writes = new Writes(transactions);
  const versions = versionsOf(committed, writes);
  for (const [key, known] of versions) {
    for (const version of known.values()) {
      for (const reader of version.readers) {
        if (version.writer === null) continue;
        const why = `{to} read ${version.value} under key ${key}, which {from} had written`;
        graph.add({ from: version.writer.id, to: reader.id, relation: 'wr', why });
      }
      for (const next of followers(key, version, known, hasClockOrder))
        addFollower(graph, key, version, next);
    }
  }
  const observations = committed.flatMap(reader =>
    reader.steps.flatMap(({ f, key, value }) =>
      f === 'r' && value !== null ? [{ reader, key, value, isLast: true }] : [],
    ),
  );
  const { invented, aborted, intermediate } = readFaults(observations, writes);
  return {
    graph,
    always: [invented],
    g1: [aborted, intermediate],
    internal: internalFault(committed),
    lostUpdate: lostUpdateIn(transactions),
  };
}

type Versions = ReadonlyMap<string | null, Version>;

/** Returns every visible value and its readers. A write with an unknown outcome counts if a transaction has read its value. */
function versionsOf(committed: readonly Transaction[], writes: Writes): ReadonlyMap<string, Versions> {
  const byKey = new Map<string, Map<string | null, Version>>();
  for (const key of writes.keys) {
    const versions = new Map<string | null, Version>([[null, { value: null, writer: null, readers: [] }]]);
    for (const [value, { writer, isIntermediate }] of writes.of(key) as ReadonlyMap<string, Write>) {
      if (!isIntermediate && writer.call.outcome !== 'failed')
        versions.set(value, { value, writer, readers: [] });
    }
    byKey.set(key, versions);
  }
  for (const reader of committed) {
    for (const [key, { value }] of externalOf(reader).reads) byKey.get(key)?.get(value)?.readers.push(reader);
  }
  for (const versions of byKey.values()) {
    for (const [value, { writer, readers }] of versions) {
      if (writer !== null && !isOk(writer.call) && readers.length === 0) versions.delete(value);
    }
  }
  return byKey;
}

/** Returns the versions that certainly came after this one. */
function followers(
  key: string,
  version: Version,
  versions: Versions,
  hasClockOrder: boolean,
): readonly Version[] {
  const others = [...versions.values()].filter(other => other.writer !== null && other !== version);
  if (version.value === null) return others;
  const replaced = others.filter(({ writer }) => {
    const read = writer === null || !isOk(writer.call) ? undefined : externalOf(writer).reads.get(key);
    return read !== undefined && read.value === version.value;
  });
  if (!hasClockOrder) return replaced;
  const answers = [version.writer, ...version.readers].filter(one => one !== null && isOk(one.call));
  const knownNs = Math.min(...answers.map(one => one?.call.returnNs ?? Number.POSITIVE_INFINITY));
  const after = others.filter(({ writer }) => writer !== null && writer.call.callNs > knownNs);
  // Edges to the nearest versions imply the others.
  const nearestNs = Math.min(
    ...after.map(({ writer }) => (writer && isOk(writer.call) ? writer.call.returnNs : Infinity)),
  );
  return [
    ...new Set([...replaced, ...after.filter(({ writer }) => (writer?.call.callNs ?? 0) <= nearestNs)]),
  ];
}

function addFollower(graph: DependencyGraph, key: string, version: Version, next: Version): void {
  if (next.writer === null) return;
  const to = next.writer.id;
  if (version.writer !== null) {
    const why = `{from} wrote ${version.value} to key ${key}, and {to} replaced it by ${next.value}`;
    graph.add({ from: version.writer.id, to, relation: 'ww', why });
  }
  for (const reader of version.readers) {
    const why = `{from} read ${version.value} under key ${key}, before {to} wrote ${next.value}`;
    graph.add({ from: reader.id, to, relation: 'rw', why });
  }
}

/** Checks that a transaction sees its own earlier reads and writes of a key. */
function internalFault(committed: readonly Transaction[]): RuleViolation | null {
  const cases = committed.flatMap(transaction => {
    const expected = new Map<string, string | null>();
    for (const { f, key, value } of transaction.steps) {
      const known = expected.get(key);
      if (f === 'r' && known !== undefined && known !== value) return [{ transaction, key, known, value }];
      expected.set(key, value);
    }
    return [];
  });
  return faultOf('internal', cases, ({ transaction, key, known, value }) => ({
    text: `a transaction read ${value} under key ${key}, although it had read or written ${known} there before`,
    calls: [transaction.call],
  }));
}
