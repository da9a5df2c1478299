/**
 * Finds a program that stores nothing. The weak consistency levels allow any single read to be old, so their rules alone would pass it.
 *
 * @module
 */
import { isOk, type NodeCall } from '../call.ts';
import { faultOf, type RuleViolation } from '../check-result.ts';
import { externalOf, type Transaction } from './transaction.ts';

/** Number of reads that must all miss an earlier write at the same node. */
const MIN_READS = 20;

export function neverRead(transactions: readonly Transaction[]): RuleViolation | null {
  const written = new Set<string>();
  const firstWrites = new Map<string, NodeCall>();
  for (const { call, steps } of transactions) {
    for (const { key, value } of steps.filter(({ f }) => f !== 'r')) {
      written.add(`${key} ${value}`);
      if (isOk(call) && !firstWrites.has(`${call.node} ${key}`)) firstWrites.set(`${call.node} ${key}`, call);
    }
  }
  const reads = transactions
    .filter(({ call }) => isOk(call))
    .flatMap(one => [...externalOf(one).reads.values()].map(step => ({ ...step, call: one.call })));
  if (reads.some(({ key, value, list }) => list.length > 0 || written.has(`${key} ${value}`))) return null;
  const missed = reads.flatMap(({ key, call }) => {
    const write = firstWrites.get(`${call.node} ${key}`);
    return write !== undefined && write.returnNs < call.callNs ? [{ key, write, call }] : [];
  });
  return faultOf('never-read', missed.length < MIN_READS ? [] : missed, ({ key, write, call }) => ({
    text: `no transaction ever read a write of another one, not even at the same node, as here with key ${key}`,
    calls: [write, call],
  }));
}
