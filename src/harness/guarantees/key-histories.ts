/**
 * Judges the keys of the load. The checker says only that a key is not linearizable. This module names the guarantee that the key shows to be broken.
 *
 * @module
 */
import type { Violation } from '../check.js';
import { type Operation, READS } from '../history/history.js';
import type { Findings } from './findings.js';
import { acknowledgedBefore, type LostWrite, missingIn, WRITES } from './missing-writes.js';

interface KeyHistory {
  readonly writes: Operation[];
  /** Kept only for a key with a violation. */
  readonly reads: Operation[];
  final: Operation | null;
}

const MAX_LOST = 1_000;
/** Each read of such a key is compared with all its writes. Further keys count only against linearizability. */
const MAX_EXAMINED_KEYS = 50;
/** These writes store a text that no other call has. */
const UNIQUE_WRITES: ReadonlySet<string> = new Set(['put', 'cas', 'rpush', 'sadd', 'zadd', 'enqueue']);

/** No later write hides the effect of these. */
const LASTING_WRITES: ReadonlySet<string> = new Set(['incr', 'rpush', 'sadd', 'zadd', 'enqueue']);

export class KeyHistories {
  readonly #keys = new Map<string, KeyHistory>();
  readonly #violations: ReadonlyMap<string, Violation>;

  constructor(violations: readonly Violation[]) {
    const examined = violations.toSorted((a, b) => (a.key < b.key ? -1 : 1));
    const step = Math.ceil(examined.length / MAX_EXAMINED_KEYS);
    this.#violations = new Map(examined.filter((_, at) => at % step === 0).map(each => [each.key, each]));
  }

  take(operation: Operation, isFinal: boolean): void {
    const { op, key, ok } = operation;
    const history = this.#keys.get(key) ?? { writes: [], reads: [], final: null };
    this.#keys.set(key, history);
    if (WRITES.has(op)) history.writes.push(operation);
    if (!READS.has(op) || ok !== true) return;
    if (isFinal) history.final = operation;
    if (this.#violations.has(key)) history.reads.push(operation);
  }

  /** Returns at most 1000 lost writes. */
  lostWrites(): readonly LostWrite[] {
    return [...this.#keys.values()]
      .flatMap(({ writes, final }) => (final === null ? [] : missingIn(final, writes)))
      .slice(0, MAX_LOST);
  }

  judge(findings: Findings): void {
    for (const [key, history] of this.#keys) {
      const violation = this.#violations.get(key);
      if (violation !== undefined) nameViolation(violation, history, findings);
      const { writes, final } = history;
      if (writes.some(({ ok }) => ok === true)) findings.confirm('refusals');
      if (final === null) continue;
      findings.count('durability', acknowledgedBefore(final, writes).length);
      findings.count(
        'refusals',
        writes.filter(({ op, ok }) => ok === false && LASTING_WRITES.has(op)).length,
      );
      const [lost] = missingIn(final, writes);
      if (lost !== undefined)
        findings.accuse('durability', `An acknowledged write is lost: ${lost.text}.`, [
          lost.operation ?? final,
          final,
        ]);
    }
  }
}

function nameViolation(violation: Violation, history: KeyHistory, findings: Findings): void {
  if (hasForbiddenValue(history, findings)) return;
  const { writes, reads } = history;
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
function hasForbiddenValue({ writes, reads }: KeyHistory, findings: Findings): boolean {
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
