/**
 * Measures how many times faster this build is than an earlier one, at the loads that the fixed cost of a write limits.
 * Both builds take turns, and each ratio is the median of the pairs.
 *
 * @module
 */
import { join } from 'node:path';
import { leaderPort } from '../cluster-leader.ts';
import { withEarlierBuild } from '../earlier-build.ts';
import type { BenchFlags } from '../flags.ts';
import { BULLMQ, FOLLOWERS, type LoadSuite, SET_AT_ALL_FOLLOWERS } from '../loads/compared-loads.ts';
import { describeMachine } from '../machine.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, measureLoadHere } from '../run-load.ts';
import { seriesOf } from '../series-run.ts';
import { serve, THIS_BUILD } from '../serve.ts';
import { shortTestSpeed } from '../short-test.ts';
import { compareBuilds } from '../statistics/comparison.ts';
import { judge } from '../statistics/regression.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';

/** Operations per second. The earlier build has one run more, so that each of ours lies between two of its runs. */
interface Runs {
  readonly ours: readonly number[];
  readonly other: readonly number[];
}

/** @param earlier path of `src/cli/main.js` in the earlier build */
type Measure = (earlier: string, flags: BenchFlags) => Promise<Runs>;

const PAIRS = 3;
const TEST_SECONDS = 5;
const COLD_MS = 4_000;
const SIMULATED = 'concurrent-test static --simulated --seed 1 --repeat 2 --vary loss=0,0.2 --vary nodes=3,5';

const inTurn =
  (run: (program: string, flags: BenchFlags) => Promise<number>): Measure =>
  async (earlier, flags) => {
    const ours: number[] = [];
    const other = [await run(earlier, flags)];
    while (ours.length < (flags.roundsGiven ? flags.rounds : PAIRS)) {
      ours.push(await run(THIS_BUILD, flags));
      other.push(await run(earlier, flags));
    }
    return { ours, other };
  };

async function coldWrites(program: string, flags: BenchFlags): Promise<number> {
  await using served = await serve({ ...FOLLOWERS.cluster, portStart: flags.port, program });
  const leader = await leaderPort(served.ports);
  const ports = served.ports.filter(port => port !== leader);
  const { command, pipeline, connections } = SET_AT_ALL_FOLLOWERS;
  const load = { ...DEFAULT_LOAD, ports, command, pipeline, connections, warmupMs: 0, durationMs: COLD_MS };
  return (await measureLoadHere([served.pid], load)).perSecond;
}

async function simulatedCalls(program: string): Promise<number> {
  const startMs = performance.now();
  const cells = await seriesOf(program, SIMULATED.split(' '));
  const calls = cells.flatMap(({ runs }) => runs).reduce((sum, run) => sum + run.calls, 0);
  return (1000 * calls) / (performance.now() - startMs);
}

const ofSuite =
  (suite: LoadSuite): Measure =>
  async (earlier, flags) => {
    const rows = await compareBuilds(earlier, suite, flags);
    const perSecond = (side: 'ours' | 'other') => rows.flatMap(row => row[side].map(run => run.perSecond));
    return { ours: perSecond('ours'), other: perSecond('other') };
  };

/** Each word selects a row. */
const ROWS = [
  {
    word: 'cold',
    title: 'writes of four clients at followers, first 4 s (cold)',
    measure: inTurn(coldWrites),
  },
  {
    word: 'warm',
    title: 'writes of four clients at followers (warm)',
    measure: ofSuite({ ...FOLLOWERS, loads: [SET_AT_ALL_FOLLOWERS] }),
  },
  {
    word: 'test',
    title: `calls of \`concurrent-test static --seconds ${TEST_SECONDS}\` (cold)`,
    measure: inTurn(program => shortTestSpeed(program, TEST_SECONDS)),
  },
  { word: 'simulated', title: 'calls of a simulated series (cold)', measure: inTurn(simulatedCalls) },
  { word: 'bullmq', title: 'BullMQ jobs, three durable nodes (warm)', measure: ofSuite(BULLMQ) },
] as const;

function lineOf({ title, ours, other }: Runs & { readonly title: string }): string {
  const speeds = [ours, other].map(runs => `${thousands(spreadOf(runs).median)}/s`);
  return `| ${title} | ${speeds.join(' | ')} | ${showSpread(judge({ ours, other }).ratio, 2)} |`;
}

export async function benchSpeedUp(flags: BenchFlags): Promise<void> {
  const named = ROWS.filter(({ word }) => flags.names.includes(word));
  const commit = flags.names.find(name => ROWS.every(({ word }) => word !== name));
  const rows: (Runs & { readonly title: string })[] = [];
  await withEarlierBuild(flags, commit, async folder => {
    for (const { title, measure } of named.length === 0 ? ROWS : named)
      rows.push({ title, ...(await measure(join(folder, 'src/cli/main.js'), flags)) });
  });
  const table = [
    '| load | this build | earlier build | speed-up |',
    '|---|---|---|---|',
    ...rows.map(lineOf),
  ];
  process.stdout.write(
    flags.json ? `${JSON.stringify(rows)}\n` : `${describeMachine()}\n\n${table.join('\n')}\n`,
  );
  say(`kept in ${keepResult('speed-up', rows)}`);
}
