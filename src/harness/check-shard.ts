/**
 * Checks one share of a history: the keys whose hash belongs to this share. Runs in a worker thread.
 *
 * @module
 */
import { isUtf8 } from 'node:buffer';
import { type CheckResult, checkLinearizable } from './check.ts';
import { SharedProgress } from './check-progress.ts';
import { HistoryError, isProbeCall, type Operation, parseOperation } from './history/history.ts';
import { HistoryClock } from './history/history-clock.ts';
import { readLineBytes, readLines } from './history/history-file.ts';
import { withInitialValue } from './history/initial-value.ts';
import { LineScanner } from './history/line-scanner.ts';
import { TextPool } from './history/text-pool.ts';
import { withAnswerRead } from './linearizability/answers.ts';
import { ModelError } from './linearizability/effect.ts';
import { effectOf } from './linearizability/effects.ts';
import { Interner } from './linearizability/interner.ts';
import type { SearchLimits } from './linearizability/search.ts';

export interface ShardTask {
  readonly path: string;
  readonly shard: number;
  readonly shards: number;
  readonly limits: CheckLimits;
  readonly progress: SharedArrayBuffer;
  /** Value of every key at the start. Default: the keys are absent. */
  readonly initial?: string | undefined;
  readonly zeroNs?: number | undefined;
}

/** Limits for the check of one share. */
export interface CheckLimits extends SearchLimits {
  /** Time limit for the first attempt at all keys. Default: no limit. */
  readonly firstLookMs?: number;
  /** Time limit for the keys that the first attempt did not decide. */
  readonly searchMs: number;
  /** Time limit for reducing violations to a small, readable proof. */
  readonly explainMs: number;
}

/** Errors are returned as data, because thrown errors lose their `code` between threads. `line` is 0 if the error does not belong to a line. */
export type ShardResult =
  | { readonly kind: 'checked'; readonly result: CheckResult }
  | { readonly kind: 'unusable'; readonly line: number; readonly reason: string };

function readShard({ path, shard, shards }: ShardTask, progress: SharedProgress): Operation[] {
  const isOwn = (keyHash: number): boolean => keyHash % shards === shard;
  const clock = new HistoryClock();
  const scanner = new LineScanner(isOwn, clock);
  const operations: Operation[] = [];
  readLineBytes(path, {
    onLine: (bytes, start, end, line) => {
      const scanned = scanner.scan(bytes, start, end);
      if (scanned === 'foreign') return;
      if (scanned !== 'other-form') {
        operations.push(scanned);
        return;
      }
      if (!isUtf8(bytes.subarray(start, end))) throw new HistoryError(line, 'expected UTF-8 text');
      const text = bytes.toString('utf8', start, end);
      if (text.trim() === '') return;
      const operation = parseOperation(text, line, clock);
      if (isOwn(TextPool.hashOf(operation.key))) operations.push(operation);
    },
    onChunk: () => progress.cancelled,
  });
  return operations;
}

/** Returns the result for a share that was cancelled before its keys were known. */
export const undecidedShare = (shard: number): CheckResult => ({
  verdict: 'undecided',
  operations: 0,
  keys: 0,
  steps: 0,
  violations: [],
  undecidedKeys: [`(all of share ${shard})`],
});

/** Finds the first line that no model accepts. Operations do not store their line number, so the file is read again after an error. */
function firstUnusable(path: string, error: ModelError): ShardResult {
  let found: ShardResult = { kind: 'unusable', line: 0, reason: error.message };
  const clock = new HistoryClock();
  readLines(path, {
    onLine: (text, line) => {
      if (found.kind === 'unusable' && found.line > 0) return;
      if (text.trim() === '') return;
      try {
        const operation = parseOperation(text, line, clock);
        if (!isProbeCall(operation.op)) effectOf(withAnswerRead(operation), new Interner());
      } catch (cause) {
        if (!(cause instanceof ModelError) && !(cause instanceof HistoryError)) throw cause;
        found = {
          kind: 'unusable',
          line,
          reason: cause instanceof HistoryError ? cause.reason : cause.message,
        };
      }
    },
  });
  return found;
}

/** @param onViolation called immediately on a violation; only possible if the caller is in the same thread */
export function checkShard(task: ShardTask, onViolation?: () => void): ShardResult {
  const progress = new SharedProgress(task.progress);
  try {
    const operations = readShard(task, progress);
    if (progress.cancelled) return { kind: 'checked', result: undecidedShare(task.shard) };
    const history = task.initial === undefined ? operations : withInitialValue(operations, task.initial);
    const result = checkLinearizable(history, {
      ...task.limits,
      ...(task.zeroNs !== undefined && { zeroNs: task.zeroNs }),
      cancelled: () => progress.cancelled,
      hasVerdict: () => progress.violated,
      onViolation: () => {
        progress.violate();
        onViolation?.();
      },
      onKeys: keys => progress.found(keys, operations.length),
      onDecided: () => progress.decide(),
    });
    const initialWrites = history.length - operations.length;
    return { kind: 'checked', result: { ...result, operations: result.operations - initialWrites } };
  } catch (error) {
    if (error instanceof HistoryError) return { kind: 'unusable', line: error.line, reason: error.reason };
    if (error instanceof ModelError) return firstUnusable(task.path, error);
    throw error;
  }
}
