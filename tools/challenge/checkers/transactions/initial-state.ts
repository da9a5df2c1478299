/**
 * Determines the initial value of keys. By the protocol this is null, but the maps of some languages return 0 or an empty text.
 *
 * Elle treats any value that was never written as the initial state (`rw_register.clj`, `wr-graph`). Here each key has at most one such
 * value. It counts as initial if it was read before the first write had ended, or if other keys also begin with it, because slow nodes may
 * return it later. Any other value that was never written is invented.
 *
 * @module
 */
import { isOk } from '../call.ts';
import { Writes } from './evidence.ts';
import type { Transaction } from './transaction.ts';

interface Key {
  /** Time at which the first acknowledged write ended. */
  firstWriteNs: number;
  /** Values that were never written, with the start time of the first read that returned them. */
  readonly strangers: Map<string, number>;
  /** Whether a read returned null. */
  isNullSeen: boolean;
}

/** Returns the same transactions, with null in place of the initial values. */
export function withInitialState(transactions: readonly Transaction[]): readonly Transaction[] {
  const keys = keysOf(transactions);
  const early = [...keys.values()].flatMap(({ strangers, firstWriteNs, isNullSeen }) =>
    isNullSeen ? [] : [...strangers].filter(([, askedNs]) => askedNs < firstWriteNs).map(([value]) => value),
  );
  const usual = new Set(early);
  const initial = new Map<string, string>();
  for (const [key, { strangers, firstWriteNs, isNullSeen }] of keys) {
    if (isNullSeen) continue;
    const [first] = [...strangers]
      .filter(([value, askedNs]) => askedNs < firstWriteNs || usual.has(value))
      .sort(([, a], [, b]) => a - b);
    if (first !== undefined) initial.set(key, first[0]);
  }
  if (initial.size === 0) return transactions;
  return transactions.map(transaction => ({
    ...transaction,
    steps: transaction.steps.map(step =>
      step.f === 'r' && step.value !== null && initial.get(step.key) === step.value
        ? { ...step, value: null }
        : step,
    ),
  }));
}

function keysOf(transactions: readonly Transaction[]): ReadonlyMap<string, Key> {
  const writes = new Writes(transactions);
  const keys = new Map<string, Key>();
  for (const { call, steps } of transactions.filter(one => isOk(one.call))) {
    for (const { f, key, value } of steps) {
      const known = keys.get(key) ?? {
        firstWriteNs: Number.POSITIVE_INFINITY,
        strangers: new Map<string, number>(),
        isNullSeen: false,
      };
      keys.set(key, known);
      if (f !== 'r') known.firstWriteNs = Math.min(known.firstWriteNs, call.returnNs);
      else if (value === null) known.isNullSeen = true;
      else if (!writes.of(key).has(value)) {
        known.strangers.set(value, Math.min(known.strangers.get(value) ?? Infinity, call.callNs));
      }
    }
  }
  return keys;
}
