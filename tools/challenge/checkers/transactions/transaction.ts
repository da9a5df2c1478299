/**
 * Transactions in the format of the judges: reads, writes and appends of keys.
 *
 * @module
 */
import type { Json } from '../../protocol/message.ts';
import { canonical, isOk, type NodeCall } from '../call.ts';

export interface MicroOperation {
  readonly f: 'r' | 'w' | 'append';
  /** Keys and values are canonical texts, so that they can be compared. */
  readonly key: string;
  /** For a read, the value returned. Null if there was no value, or no reply. */
  readonly value: string | null;
  /** Elements of a list that was read. */
  readonly list: readonly string[];
}

export interface Transaction {
  /** Position in the list of all transactions. */
  readonly id: number;
  readonly call: NodeCall;
  readonly steps: readonly MicroOperation[];
}

function stepOf(json: Json): MicroOperation {
  const [f, key, value] = json as readonly [string, Json, Json];
  const list = f === 'r' && Array.isArray(value) ? value.map(item => canonical(item as Json)) : [];
  const kind = f === 'r' || f === 'append' ? f : 'w';
  return { f: kind, key: canonical(key), value: value === null ? null : canonical(value), list };
}

/** Converts calls to transactions. If the outcome is `ok`, the reads contain the returned values. */
export function transactionsOf(calls: readonly NodeCall[]): readonly Transaction[] {
  return calls
    .filter(({ f }) => f === 'txn')
    .map((call, id) => ({
      id,
      call,
      steps: ((isOk(call) ? call.output : call.value) as readonly Json[]).map(stepOf),
    }));
}

export interface ExternalAccess {
  /** First read of each key that the transaction had not written before. */
  readonly reads: ReadonlyMap<string, MicroOperation>;
  /** Last write of each key. */
  readonly writes: ReadonlyMap<string, MicroOperation>;
}

/** Returns the accesses that other transactions can observe. */
export function externalOf({ steps }: Transaction): ExternalAccess {
  const reads = new Map<string, MicroOperation>();
  const writes = new Map<string, MicroOperation>();
  for (const step of steps) {
    if (step.f !== 'r') writes.set(step.key, step);
    else if (!writes.has(step.key) && !reads.has(step.key)) reads.set(step.key, step);
  }
  return { reads, writes };
}
