/**
 * Common parts of both kinds of transactions: the writer of each value, and the rules that need no cycle.
 *
 * @module
 */
import { isOk } from '../call.ts';
import { faultOf, type RuleViolation } from '../check-result.ts';
import type { DependencyGraph } from './graph.ts';
import { externalOf, type MicroOperation, type Transaction } from './transaction.ts';

/** Facts derived from a history. */
export interface Evidence {
  readonly graph: DependencyGraph;
  /** Faults at every consistency level. */
  readonly always: readonly (RuleViolation | null)[];
  /** Faults such as reads of aborted or intermediate writes. They are forbidden from `read-committed` on. */
  readonly g1: readonly (RuleViolation | null)[];
  readonly internal: RuleViolation | null;
  readonly lostUpdate: RuleViolation | null;
}

export interface Write {
  readonly writer: Transaction;
  readonly step: MicroOperation;
  /** Whether the same transaction wrote the key again later. */
  readonly isIntermediate: boolean;
}

/** Writes by key and value. Each value is written only once. */
export class Writes {
  readonly #byKey = new Map<string, Map<string, Write>>();

  constructor(transactions: readonly Transaction[]) {
    for (const writer of transactions) {
      const { writes } = externalOf(writer);
      for (const step of writer.steps) {
        if (step.f === 'r' || step.value === null) continue;
        this.of(step.key).set(step.value, { writer, step, isIntermediate: writes.get(step.key) !== step });
      }
    }
  }

  of(key: string): Map<string, Write> {
    const known = this.#byKey.get(key);
    if (known !== undefined) return known;
    const made = new Map<string, Write>();
    this.#byKey.set(key, made);
    return made;
  }

  get keys(): Iterable<string> {
    return this.#byKey.keys();
  }
}

/** A value that a transaction has read. */
export interface Observation {
  readonly reader: Transaction;
  readonly key: string;
  readonly value: string;
  /** Whether this is the last element of a list. It has replaced the elements before it. */
  readonly isLast: boolean;
}

/** Reports values that were read but never written, were aborted (G1a), or were later replaced by the same transaction (G1b). */
export function readFaults(
  observations: readonly Observation[],
  writes: Writes,
): {
  readonly invented: RuleViolation | null;
  readonly aborted: RuleViolation | null;
  readonly intermediate: RuleViolation | null;
} {
  const seen = observations.map(observation => ({
    ...observation,
    write: writes.of(observation.key).get(observation.value),
  }));
  const describe = ({ reader, key, value, write }: (typeof seen)[number], what: string) => ({
    text: `${value} was read under key ${key}, ${what}`,
    calls: write === undefined ? [reader.call] : [write.writer.call, reader.call],
  });
  return {
    invented: faultOf(
      'invented',
      seen.filter(({ write }) => write === undefined),
      one => describe(one, 'but no transaction wrote it'),
    ),
    aborted: faultOf(
      'G1a',
      seen.filter(({ write }) => write?.writer.call.outcome === 'failed'),
      one => describe(one, 'but the transaction that wrote it was aborted (aborted read)'),
    ),
    intermediate: faultOf(
      'G1b',
      seen.filter(({ write, reader, isLast }) => isLast && write?.isIntermediate && write.writer !== reader),
      one => describe(one, 'but the transaction that wrote it changed it again (intermediate read)'),
    ),
  };
}

/** Finds acknowledged transactions that read the same version of a key and both wrote the next one. */
export function lostUpdateIn(transactions: readonly Transaction[]): RuleViolation | null {
  const updates = new Map<string, Transaction>();
  const lost: (readonly [string, Transaction, Transaction])[] = [];
  for (const transaction of transactions.filter(({ call }) => isOk(call))) {
    const { reads, writes } = externalOf(transaction);
    for (const [key, read] of reads) {
      if (!writes.has(key)) continue;
      // An empty list and a missing list are the same version.
      const version = `${key} ${read.value === '[]' ? 'null' : read.value}`;
      const other = updates.get(version);
      if (other === undefined) updates.set(version, transaction);
      else lost.push([key, other, transaction]);
    }
  }
  return faultOf('lost-update', lost, ([key, first, second]) => ({
    text: `two transactions read the same version of key ${key} and both changed it: one change did not see the other`,
    calls: [first.call, second.call],
  }));
}
