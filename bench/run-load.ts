/**
 * Runs the load generator, and measures the store meanwhile.
 *
 * @module
 */

import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { ClosedLoop, type LoadOptions, type LoadResult } from './loads/closed-loop.ts';
import type { JobsOptions, JobsResult } from './loads/queue-jobs.ts';
import { EtcdLoad } from './peers/etcd-load.ts';
import { usageOf } from './process-usage.ts';

const LOAD_PROGRAM = fileURLToPath(new URL('./load.ts', import.meta.url));
const JOBS_PROGRAM = fileURLToPath(new URL('./loads/queue-jobs.ts', import.meta.url));
const START_WITHIN_MS = 20_000;
const JOBS_WITHIN_MS = 600_000;

export interface MeasuredLoad extends LoadResult {
  /** CPU time of the store's processes per operation, without that of the load generator. */
  readonly cpuMicroseconds: number;
}

export const runLoadHere = (options: LoadOptions): Promise<LoadResult> =>
  (options.protocol === 'grpc' ? new EtcdLoad(options) : new ClosedLoop(options)).run();

/** @param pids process IDs of the store */
export const measureLoad = (pids: readonly number[], options: LoadOptions): Promise<MeasuredLoad> =>
  withCpuTime(pids, () => runLoad(options));

/** Runs the load generator in this process, where its code stays compiled. A run can then be very short. */
export const measureLoadHere = (pids: readonly number[], options: LoadOptions): Promise<MeasuredLoad> =>
  withCpuTime(pids, () => runLoadHere(options));

async function withCpuTime(pids: readonly number[], load: () => Promise<LoadResult>): Promise<MeasuredLoad> {
  const before = usageOf(pids);
  const result = await load();
  const used = usageOf(pids).cpuSeconds - before.cpuSeconds;
  return { ...result, cpuMicroseconds: (used * 1e6) / Math.max(1, result.allOperations) };
}

/** The figures that every kind of load has. */
export type Run = Pick<MeasuredLoad, 'perSecond' | 'cpuMicroseconds'>;

export interface QueueRun extends Run {
  readonly operations: number;
}

/** Runs jobs through a queue. @param pids process IDs of the store */
export async function measureJobs(pids: readonly number[], options: JobsOptions): Promise<Run> {
  const before = usageOf(pids).cpuSeconds;
  const { perSecond } = (await runProgram(JOBS_PROGRAM, options, JOBS_WITHIN_MS)) as JobsResult;
  return { perSecond, cpuMicroseconds: ((usageOf(pids).cpuSeconds - before) * 1e6) / options.jobs };
}

async function runLoad(options: LoadOptions): Promise<LoadResult> {
  const timeoutMs = options.warmupMs + options.durationMs + START_WITHIN_MS;
  return (await runProgram(LOAD_PROGRAM, options, timeoutMs)) as LoadResult;
}

/** Runs a program that accepts its options as JSON and prints its result as JSON. */
export function runProgram(program: string, options: unknown, timeout: number): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [program, JSON.stringify(options)], {
      stdio: ['ignore', 'pipe', 'inherit'],
      timeout,
      killSignal: 'SIGKILL',
    });
    let output = '';
    child.stdout.on('data', chunk => {
      output += String(chunk);
    });
    child.on('error', reject);
    child.on('close', code => {
      if (code === 0) resolve(JSON.parse(output));
      else reject(new Error(`the load generator ended with ${code}`));
    });
  });
}

/**
 * Duration of one part of the warm-up. A store that compiles its code at run time must be measured after that. All other stores receive the
 * same warm-up.
 */
const WARM_PIECE_MS = 2_000;
const WARM_PIECES_MAX = 16;
/**
 * The warm-up ends after this many consecutive parts without a noticeable improvement. A single part can be slow because another program
 * used the cores.
 */
const WARM_PIECES_STEADY = 4;
const STILL_GROWING = 1.03;

/** Runs the load until the store no longer becomes faster, for at least 10 and at most 32 seconds. */
export async function warmUp(options: LoadOptions): Promise<void> {
  const piece = { ...options, durationMs: WARM_PIECE_MS, warmupMs: 0 };
  let best = 0;
  let steady = 0;
  for (let pieces = 0; pieces < WARM_PIECES_MAX && steady < WARM_PIECES_STEADY; pieces++) {
    const { perSecond } = await runLoad(piece);
    steady = perSecond < best * STILL_GROWING ? steady + 1 : 0;
    best = Math.max(best, perSecond);
  }
}

const FILL_WITHIN_MS = 900_000;
const FILL_CONNECTIONS = 16;
const FILL_PIPELINE = 64;

/**
 * Sets every key of the load once.
 *
 * @returns duration in seconds
 */
export async function runFill(
  port: number,
  keys: number,
  valueBytes: number = DEFAULT_LOAD.valueBytes,
): Promise<number> {
  const startedAt = performance.now();
  const { errors, firstError } = await runLoad({
    ...DEFAULT_LOAD,
    ports: [port],
    command: 'fill',
    connections: FILL_CONNECTIONS,
    pipeline: FILL_PIPELINE,
    keys,
    valueBytes,
    warmupMs: 0,
    durationMs: FILL_WITHIN_MS,
  });
  if (errors > 0) throw new Error(`filling the store: ${errors} errors, the first: ${firstError}`);
  return (performance.now() - startedAt) / 1000;
}

export const DEFAULT_LOAD = {
  host: '127.0.0.1',
  connections: 64,
  valueBytes: 64,
  keys: 10_000,
  warmupMs: 500,
} as const;
