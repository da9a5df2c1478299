/**
 * Checks a history file on all processors. Every thread reads the whole file but keeps only its share of the keys. So no operation travels between
 * threads, and memory is bounded by the shares in progress.
 *
 * @module
 */

import { availableParallelism } from 'node:os';
import type { Piscina } from 'piscina';
import { threadEntry } from '../base/system/entries.ts';
import type { CheckResult, Verdict } from './check.ts';
import { type CheckProgress, SharedProgress } from './check-progress.ts';
import {
  type CheckLimits,
  checkShard,
  type ShardResult,
  type ShardTask,
  undecidedShare,
} from './check-shard.ts';
import { HistoryError } from './history/history.ts';
import { readOperations } from './history/history-file.ts';
import { type HistorySource, openHistory } from './history/history-source.ts';
import { Judge, type Judgement, unfinishedJudgement } from './judge.ts';
import { ModelError } from './linearizability/effect.ts';
import { runStepsUntil, type Steps } from './steps.ts';
import { openThreadPool } from './thread-pool.ts';

export interface CheckFileOptions extends Partial<CheckLimits> {
  readonly threads?: number;
  /** Checks without other threads and without time limits, so that the verdict depends only on the history. For virtual time. */
  readonly isInThisThread?: boolean;
  /** Value of every key at the start. Default: the keys are absent. */
  readonly initial?: string | undefined;
  /** The time that a proof calls 0. */
  readonly zeroNs?: number;
  /** Reports progress several times per second. */
  readonly onProgress?: (progress: CheckProgress) => void;
  /** Called once, as soon as the history is known not to be linearizable. The explanation of the violation takes longer. */
  readonly onViolation?: (progress: CheckProgress, isAllRead: boolean) => void;
  /** Cancels the check. The remaining keys are reported as undecided. */
  readonly signal?: AbortSignal;
}

/** Smaller files are first checked in this thread, because starting another thread costs more than it saves. */
const IN_PROCESS_BYTES = 2 * 1024 * 1024;
/** Limits for the check in this thread. If they are not enough, worker threads continue, because those can be interrupted. */
const IN_PROCESS_LIMITS: CheckLimits = {
  maxSteps: 400_000,
  maxMemo: 400_000,
  firstLookMs: 300,
  searchMs: 0,
  explainMs: 1_000,
};
/** Limits that depend on no clock. The steps take some seconds. */
const COUNTED_LIMITS: CheckLimits = {
  maxSteps: 20_000_000,
  maxMemo: 4_000_000,
  searchMs: Number.POSITIVE_INFINITY,
  explainMs: Number.POSITIVE_INFINITY,
};
/** Size of the text that all threads together process at once. The parsed operations need about four times as much memory. */
const SHARE_BYTES_AT_ONCE = 128 * 1024 * 1024;
const PROGRESS_INTERVAL_MS = 50;
/** Time that the threads have to stop after a cancellation. Then they are terminated. */
const CANCEL_GRACE_MS = 500;
/** Limits for files: the time limits the number of steps, and `maxMemo` limits the memory of all threads together. */
const FILE_LIMITS: CheckLimits = {
  maxSteps: Number.MAX_SAFE_INTEGER,
  maxMemo: 16_000_000,
  searchMs: 10_000,
  explainMs: 3_000,
};
const MAX_REMEMBERED_PER_THREAD = 8_000_000;

/** @throws HistoryError naming the invalid line, ModelError, or TextError if the file cannot be read */
export async function checkHistoryFile(path: string, options: CheckFileOptions = {}): Promise<CheckResult> {
  const source = await openHistory(path, options.signal);
  try {
    return await checkSource(source, options);
  } finally {
    source.close();
  }
}

/** Also gives the verdict on each guarantee. `guarantees` is empty unless a test has written the history. @throws like `checkHistoryFile` */
export async function judgeHistoryFile(path: string, options: CheckFileOptions = {}): Promise<Judgement> {
  const source = await openHistory(path, options.signal);
  try {
    const check = await checkSource(source, options);
    if (check.hasProbes !== true) return { check, lost: [], guarantees: [] };
    // The signal does not stop the judge, because only the judge notices a cut history, whose violations prove nothing.
    return await judgeChecked(source.path, check);
  } finally {
    source.close();
  }
}

/** @param check the checker's result for this file */
export async function judgeChecked(
  path: string,
  check: CheckResult,
  signal?: AbortSignal,
): Promise<Judgement> {
  return (await runStepsUntil(judging(path, check), signal)) ?? unfinishedJudgement(check);
}

function* judging(path: string, check: CheckResult): Steps<Judgement> {
  const judge = new Judge(check);
  yield* readOperations(path, (operation, isFinal) => judge.take(operation, isFinal));
  return yield* judge.judgement();
}

async function checkSource(source: HistorySource, options: CheckFileOptions): Promise<CheckResult> {
  const { path, bytes } = source;
  if (options.isInThisThread === true) return checkAtOnce(path, options, COUNTED_LIMITS);
  if (bytes < IN_PROCESS_BYTES && options.threads === undefined) {
    const quick = checkAtOnce(path, options, IN_PROCESS_LIMITS);
    if (quick.verdict !== 'undecided') return quick;
  }
  const threads = Math.max(1, options.threads ?? availableParallelism());
  const limits: CheckLimits = {
    maxSteps: options.maxSteps ?? FILE_LIMITS.maxSteps,
    maxMemo: options.maxMemo ?? Math.min(MAX_REMEMBERED_PER_THREAD, FILE_LIMITS.maxMemo / threads),
    searchMs: options.searchMs ?? FILE_LIMITS.searchMs,
    explainMs: options.explainMs ?? FILE_LIMITS.explainMs,
  };
  const progress = new SharedProgress();
  // Large files are checked in several rounds. In each round, every thread processes one share.
  const rounds = Math.max(1, Math.ceil(bytes / SHARE_BYTES_AT_ONCE));
  const shards = threads * rounds;
  const tasks = Array.from(
    { length: shards },
    (_, shard): ShardTask => ({
      path,
      shard,
      shards,
      limits,
      progress: progress.memory,
      initial: options.initial,
      zeroNs: options.zeroNs,
    }),
  );
  return merge(await runShards(tasks, threads, progress, options));
}

function checkAtOnce(
  path: string,
  { onViolation, initial, zeroNs }: CheckFileOptions,
  limits: CheckLimits,
): CheckResult {
  const progress = new SharedProgress();
  const task = { path, shard: 0, shards: 1, limits, progress: progress.memory, initial, zeroNs };
  let isReported = false;
  const reportProgress = (): void => {
    if (!isReported) onViolation?.(progress.read(), true);
    isReported = true;
  };
  return merge([checkShard(task, reportProgress)]);
}

async function runShards(
  tasks: readonly ShardTask[],
  threads: number,
  progress: SharedProgress,
  { onProgress, onViolation, signal }: CheckFileOptions,
): Promise<readonly ShardResult[]> {
  const pool = openThreadPool<ShardTask, ShardResult>({
    filename: threadEntry('check').href,
    maxThreads: Math.min(threads, tasks.length),
    minThreads: 1,
  });
  const killing = new AbortController();
  let killTimer: NodeJS.Timeout | null = null;
  const cancel = (): void => {
    progress.cancel();
    killTimer ??= setTimeout(() => killing.abort(), CANCEL_GRACE_MS);
  };
  if (signal?.aborted === true) cancel();
  signal?.addEventListener('abort', cancel, { once: true });
  let isReported = false;
  const look = (): void => {
    const now = progress.read();
    onProgress?.(now);
    if (progress.violated && !isReported) onViolation?.(now, now.shares === tasks.length);
    isReported = progress.violated;
  };
  const timer = setInterval(look, PROGRESS_INTERVAL_MS);
  try {
    const results = await Promise.all(tasks.map(task => runShard(pool, task, killing.signal)));
    look();
    return results;
  } finally {
    clearInterval(timer);
    if (killTimer !== null) clearTimeout(killTimer);
    signal?.removeEventListener('abort', cancel);
    await pool.destroy();
  }
}

async function runShard(
  pool: Piscina<ShardTask, ShardResult>,
  task: ShardTask,
  signal: AbortSignal,
): Promise<ShardResult> {
  try {
    return await pool.run(task, { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
    return { kind: 'checked', result: undecidedShare(task.shard) };
  }
}

function merge(shards: readonly ShardResult[]): CheckResult {
  const unusable = shards.filter(shard => shard.kind === 'unusable').sort((a, b) => a.line - b.line)[0];
  if (unusable !== undefined) {
    const { line, reason } = unusable;
    throw line > 0 ? new HistoryError(line, reason) : new ModelError(reason);
  }
  const results = shards.flatMap(shard => (shard.kind === 'checked' ? [shard.result] : []));
  const sum = (of: (result: CheckResult) => number): number =>
    results.reduce((total, result) => total + of(result), 0);
  const violations = results.flatMap(result => result.violations);
  const undecidedKeys = results.flatMap(result => result.undecidedKeys);
  const verdict: Verdict =
    violations.length > 0 ? 'not-linearizable' : undecidedKeys.length > 0 ? 'undecided' : 'linearizable';
  return {
    verdict,
    operations: sum(result => result.operations),
    keys: sum(result => result.keys),
    steps: sum(result => result.steps),
    violations,
    undecidedKeys,
    ...(results.some(result => result.hasProbes) && { hasProbes: true }),
  };
}
