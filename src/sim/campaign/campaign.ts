/**
 * Runs many seeds on many threads.
 *
 * The result does not depend on the number of threads. Seeds are started in order, and after a violation, the seeds that were started earlier still
 * finish. So the lowest failing seed is always reported.
 *
 * @module
 */

import type { Piscina } from 'piscina';
import { threadEntry } from '../../base/system/entries.ts';
import { openThreadPool } from '../../harness/thread-pool.ts';
import { drawPlan, type PlanOptions } from '../plan/draw-plan.ts';
import { FAULT_NAMES } from '../plan/plan.ts';
import type { SeedReport, SeedTask } from './seed-report.ts';
import { type Summary, Tally } from './tally.ts';

/** Timeout for runs that never end. A normal run takes a few seconds. */
const SEED_TIMEOUT_MS = 300_000;

export interface CampaignOptions {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly plan: PlanOptions;
  readonly mutant: string | null;
  readonly threads: number;
  /** Whether to continue after a violation (default: stop). */
  readonly keepGoing?: boolean;
  /** Called after every finished run. */
  readonly onReport?: (report: SeedReport, finished: number) => void;
  /** Return true to end the campaign early. */
  readonly cancelled?: () => boolean;
}

export interface CampaignResult {
  readonly summary: Summary;
  /** The runs with a violation, sorted by seed. */
  readonly failures: readonly SeedReport[];
  readonly elapsedMs: number;
}

/**
 * Runs the campaign. A violation is part of the result. If a worker thread dies, this is a bug of the simulator, and the returned promise rejects.
 */
export const runCampaign = (options: CampaignOptions): Promise<CampaignResult> =>
  withThreads(options.threads, play => runWith(play, options));

type Play = (task: SeedTask) => Promise<SeedReport>;

/** Gives `work` a function that runs a seed on one of these threads. */
export async function withThreads<Result>(
  threads: number,
  work: (play: Play) => Promise<Result>,
): Promise<Result> {
  const pool = openPool(threads);
  try {
    return await work(task => playInTime(pool, task));
  } finally {
    await pool.destroy();
  }
}

function openPool(threads: number): Piscina {
  const pool = openThreadPool({
    filename: threadEntry('simulate').href,
    name: 'runSeed',
    minThreads: threads,
    maxThreads: threads,
    // Runs create many short-lived objects. A larger young generation means less work for the garbage collector.
    resourceLimits: { maxYoungGenerationSizeMb: 64 },
  });
  // An error in a worker also rejects its task, where it is handled.
  pool.on('error', () => undefined);
  return pool;
}

/** Runs one seed. If the run does not end in time, it is reported as a failure, because the simulation probably has an endless loop. */
async function playInTime(pool: Piscina, task: SeedTask): Promise<SeedReport> {
  const signal = AbortSignal.timeout(SEED_TIMEOUT_MS);
  try {
    return (await pool.run(task, { signal })) as SeedReport;
  } catch (error) {
    if (!signal.aborted) throw error;
    return endlessRun(task);
  }
}

const endlessRun = ({ seed, options }: SeedTask): SeedReport => ({
  seed,
  nodes: drawPlan(seed, options).nodes,
  violation: {
    kind: 'endless',
    atMs: 0,
    message: `the run did not end within ${SEED_TIMEOUT_MS / 1000} s of real time`,
  },
  vacuous: null,
  simulatedMs: 0,
  events: 0,
  checks: 0,
  operations: 0,
  traceHash: '',
  coverage: {},
  lastEvents: [],
  elapsedMs: SEED_TIMEOUT_MS,
});

async function runWith(play: Play, options: CampaignOptions): Promise<CampaignResult> {
  const startedMs = performance.now();
  const tally = new Tally();
  const failures: SeedReport[] = [];
  const endSeed = options.firstSeed + options.seeds;
  let next = options.firstSeed;
  const mayBegin = (): boolean =>
    next < endSeed && (options.keepGoing === true || failures.length === 0) && options.cancelled?.() !== true;
  const lane = async (): Promise<void> => {
    while (mayBegin()) {
      const task: SeedTask = { seed: next, options: options.plan, mutant: options.mutant };
      next += 1;
      const report = await play(task);
      tally.add(report);
      if (report.violation !== null) failures.push(report);
      options.onReport?.(report, tally.runs);
    }
  };
  await Promise.all(Array.from({ length: options.threads }, lane));
  return {
    summary: tally.summary(FAULT_NAMES.filter(name => options.plan.faults?.includes(name) ?? true)),
    failures: failures.sort((a, b) => a.seed - b.seed),
    elapsedMs: performance.now() - startedMs,
  };
}
