/**
 * Measures two stores under the same loads in turn (B A B A … B) in one run.
 *
 * The comparison uses CPU time per operation, which a busy machine disturbs less, and wall time per operation.
 *
 * @module
 */
import { leaderPort } from '../cluster-leader.js';
import type { BenchFlags, LoadKind } from '../flags.js';
import { say } from '../results.js';
import { DEFAULT_LOAD, measureJobs, measureLoad, type Run } from '../run-load.js';
import { type Served, type ServeOptions, serve } from '../serve.js';
import type { Plot } from './plots.js';
import { judge, type Verdict } from './regression.js';
import { showSpread, spreadOf } from './spread.js';

const PAIRS = 4;
const MEASURE_MS = 800;
const WARM_UP_MS = 300;
/** Duration of a load on both stores at once before the measurement starts. Each thread compiles its code in this time. */
const COMPILE_MS = 2_000;
/** A run of BullMQ has a fixed number of jobs, which take about the wanted time. */
const JOBS_PER_MS = 3;

export type ComparedLoad = LoadKind | 'bullmq';

export interface Comparison {
  readonly load: string;
  /** Comparison of the CPU time per operation. */
  readonly cpu: Verdict;
  /** Comparison of the wall time per operation. */
  readonly time: Verdict;
  readonly ours: readonly Run[];
  readonly other: readonly Run[];
}

type Runner = (load: ComparedLoad, durationMs: number) => Promise<Run>;

/** Starts both stores and compares them. The first measurement is that of `other`. */
export async function compareInTurn(
  ours: ServeOptions,
  other: ServeOptions,
  loads: readonly ComparedLoad[],
  flags: BenchFlags,
): Promise<readonly Comparison[]> {
  const servedOurs = await serve(ours);
  try {
    const servedOther = await serve(other);
    try {
      return await alternate(runner(servedOurs, flags), runner(servedOther, flags), loads, flags);
    } finally {
      await servedOther.stop();
    }
  } finally {
    await servedOurs.stop();
  }
}

const runner =
  (served: Served, { connections }: BenchFlags): Runner =>
  async (kind, durationMs) => {
    const port = await leaderPort(served.ports);
    if (kind === 'bullmq')
      return measureJobs([served.pid], { port, jobs: Math.ceil(durationMs * JOBS_PER_MS) });
    const [command, pipeline] = kind;
    const load = { ...DEFAULT_LOAD, ports: [port], command, pipeline, connections, durationMs };
    return measureLoad([served.pid], { ...load, warmupMs: WARM_UP_MS });
  };

async function alternate(
  runOurs: Runner,
  runOther: Runner,
  loads: readonly ComparedLoad[],
  flags: BenchFlags,
): Promise<readonly Comparison[]> {
  const pairs = flags.roundsGiven ? flags.rounds : PAIRS;
  const durationMs = flags.secondsGiven ? flags.durationMs : MEASURE_MS;
  const rows: Comparison[] = [];
  for (const load of loads) {
    await Promise.all([runOurs(load, COMPILE_MS), runOther(load, COMPILE_MS)]);
    const ours: Run[] = [];
    const other: Run[] = [await runOther(load, durationMs)];
    for (let pair = 0; pair < pairs; pair++) {
      ours.push(await runOurs(load, durationMs));
      other.push(await runOther(load, durationMs));
    }
    const name = load === 'bullmq' ? 'BullMQ jobs' : `${load[0]} pipeline ${load[1]}`;
    const row = compare(name, ours, other, flags.lossAllowed);
    rows.push(row);
    say(showComparison(row));
  }
  return rows;
}

function compare(load: string, ours: readonly Run[], other: readonly Run[], lossAllowed: number): Comparison {
  const judged = (figure: (load: Run) => number): Verdict =>
    judge({ ours: ours.map(figure), other: other.map(figure) }, lossAllowed);
  return {
    load,
    cpu: judged(({ cpuMicroseconds }) => cpuMicroseconds),
    time: judged(({ perSecond }) => 1 / Math.max(perSecond, Number.MIN_VALUE)),
    ours,
    other,
  };
}

/** @param names name of our store and name of the other store */
export const plotsOf = (rows: readonly Comparison[], names: readonly [string, string]): readonly Plot[] =>
  rows.map(({ load, ours, other }) => ({
    title: load,
    unit: 'CPU µs/operation',
    bars: [
      { name: names[0], values: ours.map(({ cpuMicroseconds }) => cpuMicroseconds) },
      { name: names[1], values: other.map(({ cpuMicroseconds }) => cpuMicroseconds) },
    ],
  }));

export function showComparison({ load, cpu, time, ours, other }: Comparison): string {
  const micros = (loads: readonly Run[]): string =>
    spreadOf(loads.map(({ cpuMicroseconds }) => cpuMicroseconds)).median.toFixed(1);
  const one = (name: string, { ratio, interval, noise, verdict }: Verdict): string => {
    const sure =
      interval === null ? '' : `with 95 % certainty ${interval.map(end => end.toFixed(2)).join('–')}, `;
    return `${name} ${showSpread(ratio, 2)} × (${sure}the same one differs by ${(noise * 100).toFixed(0)} %: ${WORDS[verdict]})`;
  };
  return `${load}: ${one('CPU', cpu)}, ${micros(ours)} against ${micros(other)} µs/op; ${one('time', time)}`;
}

const WORDS: Readonly<Record<Verdict['verdict'], string>> = {
  fine: 'fine',
  slower: 'slower',
  'too-noisy': 'too noisy to judge',
};
