/**
 * Checks the replies to clients while the run continues. After every reply, it checks whether some order of the operations still explains all replies
 * for that key.
 *
 * Invariant: the history of a judged key contains every call that may have changed the key. Whoever sends another kind of write must call
 * `stopJudging` first.
 *
 * @module
 */
import {
  checkLinearizable,
  ModelError,
  type Operation,
  type Violation,
} from '../../../../src/harness/check.ts';
import type { Invocation } from '../../../../src/sim/planned-load.ts';
import { type Blame, blameOf } from './blame.ts';
import type { KeySet } from './command-effect.ts';

/** Limits for one check. If a key is too hard to check, it stays undecided for now, and the next reply may make the check easier. */
const LIMITS = { maxSteps: 50_000, maxMemo: 50_000, explainMs: 1_000 };

export interface LiveVerdict {
  /** Number of ended calls that were judged. */
  readonly operations: number;
  /** The first violation found. Null if all replies so far can be explained. */
  readonly violation: Violation | null;
  readonly unjudged: KeySet;
  /** Number of reads that were not judged, apart from those of unjudged keys. */
  readonly skippedReads: number;
}

/** Why the checker cannot follow a command. */
export type Obstacle = 'command' | 'text' | 'number' | 'connection' | 'client-fault' | 'other-writers';

/** The moment at which the checker stopped judging some keys, or skipped one read. */
export interface Exclusion {
  readonly atMs: number;
  /** Null for a read, which changes no key. */
  readonly keys: KeySet | null;
  /** The name of the command that it cannot follow. */
  readonly command: string;
  readonly obstacle: Obstacle;
}

export class LiveChecker {
  readonly exclusions: Exclusion[] = [];
  readonly #nowMs: () => number;
  readonly #open = new Set<Invocation>();
  readonly #byKey = new Map<string, Operation[]>();
  #unjudged: KeySet = [];
  #operations = 0;
  #skippedReads = 0;
  #violation: Violation | null = null;
  #blame: Blame | null = null;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get verdict(): LiveVerdict {
    return {
      operations: this.#operations,
      violation: this.#violation,
      unjudged: this.#unjudged,
      skippedReads: this.#skippedReads,
    };
  }

  /** Says which client was misled. Null if all replies so far are linearizable. */
  get blame(): Blame | null {
    return this.#blame;
  }

  /** Records the start of a call, and returns the function that records its end. */
  begin(call: Invocation): (end: Pick<Operation, 'ok' | 'returnNs' | 'output'>) => void {
    this.#open.add(call);
    return end => {
      this.#open.delete(call);
      this.#record({ ...call, ...end });
    };
  }

  #record(operation: Operation): void {
    const { key, ok } = operation;
    if (!this.#isJudged(key)) return;
    this.#operations += 1;
    const history = this.#byKey.getOrInsert(key, []);
    // A rejected call certainly had no effect.
    if (ok !== false) history.push(operation);
    if (ok === true && this.#violation === null) this.#check(operation, history);
  }

  stopJudging(keys: KeySet, command: string, obstacle: Obstacle = 'command'): void {
    const before = this.#unjudged;
    if (before === 'all') return;
    const fresh = keys === 'all' ? keys : [...new Set(keys)].filter(key => !before.includes(key));
    if (fresh.length === 0) return;
    this.#unjudged = fresh === 'all' ? fresh : [...before, ...fresh];
    this.exclusions.push({ atMs: this.#nowMs(), keys: fresh, command, obstacle });
  }

  /** Notes a read that is no part of the history. A read of unjudged keys is no news. */
  skipRead(keys: readonly string[], command: string, obstacle: Obstacle = 'command'): void {
    if (this.#unjudged === 'all' || (keys.length > 0 && !keys.some(key => this.#isJudged(key)))) return;
    this.#skippedReads += 1;
    this.exclusions.push({ atMs: this.#nowMs(), keys: null, command, obstacle });
  }

  #isJudged(key: string): boolean {
    return this.#unjudged !== 'all' && !this.#unjudged.includes(key);
  }

  #check({ key, op }: Operation, ended: readonly Operation[]): void {
    const own = Array.from(this.#open, call => ({ ...call, ok: 'unknown' as const, returnNs: null }));
    const history = [...ended, ...own.filter(call => call.key === key)];
    try {
      this.#violation = checkLinearizable(history, LIMITS).violations[0] ?? null;
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      this.stopJudging([key], op);
    }
    if (this.#violation !== null) this.#blame = blameOf(this.#violation.operations, history);
  }
}
