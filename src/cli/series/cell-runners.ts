/**
 * Runs the cells of a series: each on a new real cluster, or in virtual time in a pool of threads.
 *
 * @module
 */

import { copyFileSync, mkdtempDisposableSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { threadEntry } from '../../base/system/entries.ts';
import { writeOutputFile } from '../../base/text/output-file.ts';
import type { Threads } from '../../cluster/common/threads/threads.ts';
import { ClusterThreads } from '../../cluster/library/cluster-threads.ts';
import { openLoadThreads } from '../../harness/load/load.ts';
import { type RunResult, type RunTask, runCell, type SeriesLoad } from '../../harness/series/cell-run.ts';
import type { SeriesRunner } from '../../harness/series/series.ts';
import { openThreadPool } from '../../harness/thread-pool.ts';
import { makeDirectory } from '../../store/storage/disk/make-directory.ts';
import { type OwnTarget, startCellCluster } from '../test-target.ts';
import { type SeriesThreads, type WarmUp, type WarmUpPlan, warmUp } from './warm-up.ts';

export interface RunnerFolders {
  /** Folder in which the history of a failed run is kept. Null: no history is kept. */
  readonly report: string | null;
  /** Folder in which each real cluster gets a data directory of its own until it stops. Null: the data stays in memory. */
  readonly data: string | null;
}

export interface OpenRunner extends SeriesRunner {
  close(): Promise<void>;
}

type RunOnce = (task: RunTask, signal: AbortSignal) => Promise<RunResult>;

/** Gives each run a temporary file for its history. */
const withHistory =
  (load: SeriesLoad, { report }: RunnerFolders, runOnce: RunOnce): SeriesRunner['run'] =>
  async ({ cell, cellNumber, round, seed }, signal) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-series-'));
    const historyPath = join(folder.path, 'history.jsonl');
    writeOutputFile(historyPath, '');
    const result = await runOnce({ settings: cell.settings, load, seed, historyPath }, signal);
    if (result.verdict !== 'FAIL' || report === null || signal.aborted) return result;
    const history = join(report, `history-cell-${cellNumber}-run-${round}.jsonl`);
    copyFileSync(historyPath, history);
    return { ...result, history };
  };

export interface RealRunner extends OpenRunner {
  /** Call this before the first run. */
  warmUp(plan: Omit<WarmUpPlan, 'load'>, signal: AbortSignal): Promise<WarmUp>;
}

/** Runs one cell at a time, because two clusters would take processor time from each other. All runs use the same threads. */
export function realRunner(load: SeriesLoad, folders: RunnerFolders, how: Threads = 'many'): RealRunner {
  const { data } = folders;
  if (data !== null) makeDirectory(data);
  const nodeThreads = new ClusterThreads();
  const threads: SeriesThreads = {
    clients: openLoadThreads(),
    async withCluster({ settings, seed, signal }, use) {
      const dataDirectory = data === null ? null : mkdtempSync(join(data, 'cell-'));
      let target: OwnTarget | undefined;
      try {
        const options = { seed, signal, threads: how, ...(dataDirectory === null ? {} : { dataDirectory }) };
        target = await startCellCluster(settings, options, nodeThreads);
        return await use(target.cluster);
      } finally {
        await target?.close();
        if (dataDirectory !== null) rmSync(dataDirectory, { recursive: true, force: true });
      }
    },
  };
  const runOnce: RunOnce = (task, signal) =>
    threads.withCluster({ ...task, signal }, cluster => runCell(cluster, task, signal, threads.clients));
  return {
    parallel: 1,
    warmUp: (plan, signal) => warmUp(threads, { ...plan, load }, signal),
    run: withHistory(load, folders, runOnce),
    async close() {
      await Promise.all([nodeThreads.close(), threads.clients.destroy()]);
    },
  };
}

/** More threads would mostly add memory, and each must compile the code again. */
const MAX_THREADS = 8;

/** @param runs number of all runs of the series */
export function simulatedRunner(load: SeriesLoad, folders: RunnerFolders, runs: number): OpenRunner {
  const threads = Math.min(availableParallelism(), MAX_THREADS, runs);
  const pool = openThreadPool<RunTask, RunResult>({
    filename: threadEntry('series').href,
    name: 'runSimulatedCell',
    minThreads: 0,
    maxThreads: threads,
    idleTimeout: 60_000,
    // Runs create many short-lived objects. A larger young generation means less work for the garbage collector.
    resourceLimits: { maxYoungGenerationSizeMb: 64 },
  });
  // An error in a thread also rejects its task, where it is handled.
  pool.on('error', () => undefined);
  return {
    parallel: threads,
    run: withHistory(load, folders, (task, signal) => pool.run(task, { signal })),
    close: () => pool.destroy(),
  };
}
