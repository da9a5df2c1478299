/**
 * Judges the keys of the load. The checker says only that a key is not linearizable. This module names the guarantee that the key shows to be broken.
 *
 * @module
 */
import type { Violation } from '../check.ts';
import { type Operation, READS } from '../history/history.ts';
import type { Steps } from '../steps.ts';
import type { Findings } from './findings.ts';
import { acknowledgedBefore, type LostWrite, missingIn, WRITES } from './missing-writes.ts';

interface KeyHistory {
  readonly writes: Operation[];
  final: Operation | null;
}

export const MAX_LOST = 1_000;
/** A proof ends with its wrong reply. It has more reads only if the checker had no time to reduce it. */
const LAST_READS = 4;
/** These writes store a text that no other call has. */
const UNIQUE_WRITES: ReadonlySet<string> = new Set(['put', 'cas', 'rpush', 'sadd', 'zadd', 'enqueue']);

/** No later write hides the effect of these. */
const LASTING_WRITES: ReadonlySet<string> = new Set(['incr', 'rpush', 'sadd', 'zadd', 'enqueue']);

/** A final read shows only the last of these writes. */
const OVERWRITES: ReadonlySet<string> = new Set(['put', 'cas', 'open', 'transfer']);

export class KeyHistories {
  readonly #keys = new Map<string, KeyHistory>();
  readonly #violations: ReadonlyMap<string, Violation>;

  constructor(violations: readonly Violation[]) {
    this.#violations = new Map(violations.map(each => [each.key, each]));
  }

  take(operation: Operation, isFinal: boolean): void {
    const { op, key, ok } = operation;
    const history = this.#keys.getOrInsertComputed(key, () => ({ writes: [], final: null }));
    if (WRITES.has(op)) history.writes.push(operation);
    if (isFinal && READS.has(op) && ok === true) history.final = operation;
  }

  /** Returns at most 1000 lost writes. */
  *judge(findings: Findings): Steps<{ readonly lost: readonly LostWrite[]; readonly checkedWrites: number }> {
    const allLost: LostWrite[] = [];
    let checkedWrites = 0;
    for (const [key, history] of this.#keys) {
      const violation = this.#violations.get(key);
      if (violation !== undefined) nameViolation(violation, history, findings);
      const { writes, final } = history;
      if (writes.some(({ ok }) => ok === true)) findings.confirm('refusals');
      if (final === null) continue;
      findings.count(
        'refusals',
        writes.filter(({ op, ok }) => ok === false && LASTING_WRITES.has(op)).length,
      );
      const missing = missingIn(final, writes);
      const acknowledged = acknowledgedBefore(final, writes);
      checkedWrites += OVERWRITES.has(acknowledged[0]?.op ?? '')
        ? Math.max(1, missing.length)
        : acknowledged.length;
      allLost.push(...missing.slice(0, MAX_LOST - allLost.length));
      const [lost] = missing;
      if (lost !== undefined)
        findings.accuse('durability', `An acknowledged write is lost: ${lost.text}.`, [
          lost.operation ?? final,
          final,
        ]);
      yield;
    }
    findings.count('durability', checkedWrites);
    return { lost: allLost, checkedWrites };
  }
}

/** Names the guarantee from the reads of the checker's proof, and from the final read. */
function nameViolation(violation: Violation, { writes, final }: KeyHistory, findings: Findings): void {
  const reads = violation.operations
    .filter(({ op, ok }) => READS.has(op) && ok === true)
    .sort((a, b) => (a.returnNs ?? 0) - (b.returnNs ?? 0))
    .slice(-LAST_READS)
    .concat(final ?? []);
  if (hasForbiddenValue(writes, reads, findings)) return;
  if (writes.some(({ op }) => op === 'transfer')) {
    findings.add('isolation', violation);
    return;
  }
  // Calls that meet in one nanosecond have no order.
  const replyTimes = new Set(writes.map(({ returnNs }) => returnNs));
  // A store may hide a job that it holds for a blocked client.
  for (const read of reads.filter(({ op, callNs }) => op !== 'queued' && !replyTimes.has(callNs))) {
    const [missed] = missingIn(read, writes);
    if (missed === undefined) continue;
    const proof = missed.operation === null ? violation.operations : [missed.operation];
    findings.accuse('no-stale-reads', 'A read missed a write that was acknowledged before it began.', [
      ...proof,
      read,
    ]);
    return;
  }
}

/** Looks for the value of a refused write, and for a value that a list has twice. */
function hasForbiddenValue(
  writes: readonly Operation[],
  reads: readonly Operation[],
  findings: Findings,
): boolean {
  const unique = writes.filter(({ op }) => UNIQUE_WRITES.has(op));
  const sources = new Map<unknown, Operation>(unique.map(write => [[write.value].flat().at(-1), write]));
  for (const read of reads) {
    const seen = [read.output].flat().flatMap(value => sources.get(value) ?? []);
    if (accusesSeenWrites(read, seen, findings)) return true;
  }
  return false;
}

/** Accuses the store if a read has seen a refused write, or one write twice. Returns whether it has. */
export function accusesSeenWrites(read: Operation, seen: readonly Operation[], findings: Findings): boolean {
  const refused = seen.find(({ ok }) => ok === false);
  const repeated = seen.find((write, at) => seen.indexOf(write) < at);
  if (refused !== undefined) findings.accuse('refusals', 'A refused write took effect.', [refused, read]);
  if (repeated !== undefined) findings.accuse('at-most-once', 'A write took effect twice.', [repeated, read]);
  return refused !== undefined || repeated !== undefined;
}
