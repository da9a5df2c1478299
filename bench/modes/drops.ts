/**
 * Measures how much of their speed clients keep when links lose messages: four clients at five nodes in memory, at the leader and at the
 * followers, for writes and for linearizable reads. The cells run like those of `raftkv concurrent-test static --vary …`.
 *
 * @module
 */

import { realRunner } from '../../src/cli/series/cell-runners.ts';
import { warmUpText } from '../../src/cli/series/warm-up.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import type { RunResult, SeriesLoad } from '../../src/harness/series/cell-run.ts';
import { cellName, cellsOf } from '../../src/harness/series/cells.ts';
import { type ClientPlace, parseParameters } from '../../src/harness/series/parameters.ts';
import { verdictSentence } from '../../src/harness/series/presentation.ts';
import {
  type CellResult,
  runSeries,
  type SeriesRunner,
  seriesVerdict,
} from '../../src/harness/series/series.ts';
import {
  DEFAULT_FAULT_INTERVAL_MS,
  DEFAULT_TIMEOUT_MS,
  DEFAULT_VALUE_BYTES,
  SERIES,
} from '../../src/harness/test-kinds.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';

/** Least share of their throughput without loss that clients at the followers must keep. */
const LEAST_SHARES: ReadonlyMap<number, number> = new Map([
  [0.1, 0.33],
  [0.2, 0.2],
  [0.4, 0.04],
]);
const LOSSES = [0, ...LEAST_SHARES.keys()];
/** The 99th percentile latency at the followers may be this many times that at the leader. */
const MAX_LATENCY_RATIO = 5;

const WARM_UP_LIMIT_MS = 120_000;

const LOADS = [
  { name: 'writes', workload: 'put', readShare: 0 },
  { name: 'reads', workload: 'get', readShare: 1 },
] as const;

interface Measured {
  readonly name: string;
  readonly cells: readonly CellResult[];
}

async function measure(
  { name, workload, readShare }: (typeof LOADS)[number],
  flags: BenchFlags,
): Promise<Measured> {
  const parameters = parseParameters([`loss=${LOSSES.join(',')}`, 'clients_at=followers,leader']);
  const defaults = { nodes: 5, clients: 4, readShare, valueBytes: DEFAULT_VALUE_BYTES, config: LOCAL_CONFIG };
  const load: SeriesLoad = {
    experiment: 'static',
    durationMs: flags.secondsGiven || flags.quick ? flags.durationMs : 1000 * SERIES.staticSeconds,
    warmUpMs: 500,
    maxCalls: null,
    workloads: [workload],
    rate: null,
    timeoutMs: DEFAULT_TIMEOUT_MS,
    distribution: 'uniform',
    faultIntervalMs: DEFAULT_FAULT_INTERVAL_MS,
    kill: null,
  };
  const usualRepeats = flags.quick ? 1 : SERIES.repeats;
  const repeats = flags.roundsGiven ? flags.rounds : usualRepeats;
  const real = realRunner(load, { report: null, data: null });
  const runner: SeriesRunner = {
    parallel: real.parallel,
    run: async (turn, signal) => {
      const run = await real.run(turn, signal);
      say(
        `${name}, ${cellName(turn.cell.values)}: ${thousands(run.throughput)}/s, p99 ${run.p99Ms?.toFixed(1)} ms`,
      );
      return run;
    },
  };
  const plan = { parameters, cells: cellsOf(parameters, {}, defaults), load, repeats, seed: 1 };
  const { signal } = new AbortController();
  const cells = plan.cells.map(({ settings }) => settings);
  const warmed = await real.warmUp({ cells, limitMs: WARM_UP_LIMIT_MS }, signal);
  say(`${name}, warm-up: ${warmUpText(warmed)}`);
  const result = await runSeries(plan, runner, signal);
  await real.close();
  if (warmed.kind !== 'warm') throw new Error(`${name}: the nodes did not become warm`);
  if (seriesVerdict(result) !== 'PASS') throw new Error(`${name}: ${verdictSentence(result)}`);
  return { name, cells: result.cells };
}

const runsOf = ({ cells }: Measured, loss: number, place: ClientPlace): readonly RunResult[] =>
  cells.find(({ settings }) => settings.loss === loss && settings.clientsAt === place)?.runs ?? [];

/** Compares two cells round by round. */
const ratioOf = (runs: readonly RunResult[], others: readonly RunResult[], figure: 'throughput' | 'p99Ms') =>
  spreadOf(runs.map((run, round) => (run[figure] ?? Number.NaN) / (others[round]?.[figure] ?? Number.NaN)));

const shareOf = (measured: Measured, loss: number) =>
  ratioOf(runsOf(measured, loss, 'followers'), runsOf(measured, 0, 'followers'), 'throughput');

function addTargets(measured: Measured, targets: Targets): void {
  for (const [loss, floor] of LEAST_SHARES) {
    const what = `${measured.name} at followers, ${100 * loss} % loss`;
    const atFollowers = runsOf(measured, loss, 'followers');
    const share = shareOf(measured, loss);
    const latency = ratioOf(atFollowers, runsOf(measured, loss, 'leader'), 'p99Ms');
    const errors = atFollowers.reduce((sum, run) => sum + (run.errors ?? 0), 0);
    targets.add({
      measure: `${what}: share of the throughput without loss`,
      value: share.median,
      shown: showSpread(share, 2),
      better: 'higher',
      floor,
      goal: null,
    });
    targets.add({
      measure: `${what}: p99, against that at the leader`,
      value: latency.median,
      shown: showSpread(latency, 1),
      better: 'lower',
      floor: MAX_LATENCY_RATIO,
      goal: null,
    });
    targets.add({
      measure: `${what}: errors`,
      value: errors,
      shown: String(errors),
      better: 'lower',
      floor: 0,
      goal: null,
    });
  }
}

function tableOf(all: readonly Measured[]): string {
  const speed = (runs: readonly RunResult[]): string => {
    const throughput = spreadOf(runs.map(run => run.throughput)).median;
    const p99Ms = spreadOf(runs.map(run => run.p99Ms ?? Number.NaN)).median;
    return `${thousands(throughput)}/s (${p99Ms.toFixed(1)})`;
  };
  const rows = all.flatMap(measured =>
    LOSSES.map(loss => {
      const speeds = [runsOf(measured, loss, 'leader'), runsOf(measured, loss, 'followers')].map(speed);
      return `| ${measured.name} | ${100 * loss} % | ${speeds.join(' | ')} | ${shareOf(measured, loss).median.toFixed(2)} |`;
    }),
  );
  return [
    '| calls | loss | at the leader | at the followers | share that the followers keep |',
    '|---|---|---|---|---|',
    ...rows,
  ].join('\n');
}

export async function benchDrops(flags: BenchFlags): Promise<void> {
  const all: Measured[] = [];
  for (const load of LOADS) all.push(await measure(load, flags));
  const targets = new Targets();
  for (const measured of all) addTargets(measured, targets);
  for (const target of targets.rows) flags.targets.add(target);
  const table = tableOf(all);
  process.stdout.write(flags.json ? `${JSON.stringify(all)}\n` : `${table}\n\n${targets.table()}\n`);
  if (flags.readme) writeIntoReadme('drops', `${describeMachine()}\n\n${table}`);
  const plots = all.map(({ name, cells }) => ({
    title: `${name} under loss`,
    unit: 'operations/s',
    bars: cells.map(({ values, runs }) => ({
      name: cellName(values),
      values: runs.map(run => run.throughput),
    })),
  }));
  const kept = all.map(({ name, cells }) => ({
    name,
    cells: cells.map(({ values, runs }) => ({ values, runs })),
  }));
  say(`kept in ${keepResult('drops', kept, plots)}`);
}
