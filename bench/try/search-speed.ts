/**
 * Measures the search of `raftkv try` and `explore`: the time until a bug is found, the cost of a run, and the gain of `--jobs 2`.
 * `npm run bench -- try FOLDER` takes the programs `*-bug.mjs` of that folder, and `npm run bench -- try published` takes one part of
 * `scores.ts`. `--readme` writes the table into bench/README.md.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { type ExploreOptions, type RedisServer, startRedis } from 'raftkv-tui/test';
import { FAULT_KINDS, GENERAL_FAULTS } from '../../tools/try/search/fault-kinds.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { spreadOf } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';
import { runTry } from './run-try.ts';
import { SCORES } from './scores.ts';

const PROGRAMS = fileURLToPath(new URL('../../bench/try/programs', import.meta.url));
const PLAIN_CALLS = join(PROGRAMS, 'plain-calls.mjs');
const TEN_CALLS = [PLAIN_CALLS, '10'];
const DEPLOYMENT_FAULTS = FAULT_KINDS.slice(GENERAL_FAULTS.length).join(',');
/** A search that takes longer has missed its bug. */
const LONGEST_SEARCH_MS = 30_000;
const RUNS = 40;
const ROUNDS = 3;
const EXPLORE_MS = 1_000;

const median = (values: readonly number[]): number => spreadOf(values).median;

/** Returns the seconds to each finding, infinite for a miss. Bugs that need a fault of the deployment are left out. */
async function findBugs(folder: string): Promise<Readonly<Record<string, number>>> {
  const names = readdirSync(folder).filter(name => name.endsWith('-bug.mjs'));
  if (names.length === 0) throw new Error(`${folder} has no program *-bug.mjs`);
  const seconds: Record<string, number> = {};
  for (const name of names) {
    const { result, ms } = await runTry([join(folder, name)], ['--bail'], LONGEST_SEARCH_MS);
    const isFound = result.verdict === 'fail';
    if (
      !isFound &&
      (await runTry([join(folder, name)], ['--bail', '--faults', DEPLOYMENT_FAULTS], LONGEST_SEARCH_MS))
        .result.verdict === 'fail'
    ) {
      say(`${name}: left out, because it needs one of ${DEPLOYMENT_FAULTS}`);
      continue;
    }
    seconds[name] = isFound ? ms / 1000 : Number.POSITIVE_INFINITY;
    say(`${name}: ${isFound ? `${(ms / 1000).toFixed(1)} s, run ${result.runs}` : 'missed'}`);
  }
  return seconds;
}

/** Returns the mean time of the program alone. */
async function ownMs(url: string): Promise<number> {
  const count = RUNS / 2;
  const startedAt = performance.now();
  for (let run = 0; run < count; run++) {
    await once(
      spawn(process.execPath, TEN_CALLS, { env: { ...process.env, REDIS_URL: url }, stdio: 'ignore' }),
      'exit',
    );
  }
  return (performance.now() - startedAt) / count;
}

async function measureRuns(url: string): Promise<{ addedMs: number; gain: number }> {
  const options = ['--faults', 'refuse', '--runs', String(RUNS)];
  const before = await ownMs(url);
  const { result } = await runTry(TEN_CALLS, options);
  const aloneMs = (before + (await ownMs(url))) / 2;
  // The run without faults counts too.
  const eachMs = result.elapsedMs / (result.runs + 1);
  say(`a run: ${eachMs.toFixed(0)} ms; the program alone: ${aloneMs.toFixed(0)} ms`);
  // The search makes one run for each call site.
  const manySites = [PLAIN_CALLS, String(RUNS)];
  const one = await runTry(manySites, options);
  const two = await runTry(manySites, [...options, '--jobs', '2']);
  for (const { runs } of [one.result, two.result])
    if (runs !== RUNS) throw new Error(`the search made ${runs} runs instead of ${RUNS}`);
  say(`${RUNS} runs: ${one.ms.toFixed(0)} ms; with two jobs: ${two.ms.toFixed(0)} ms`);
  return { addedMs: eachMs - aloneMs, gain: one.ms / two.ms };
}

/** Explores a function in which two clients make five calls each. Returns its runs per second. */
async function exploreRate(server: RedisServer, options: ExploreOptions): Promise<number> {
  const [writer, reader] = [new Redis(server.url), new Redis(server.url)];
  const each = async (call: (key: string) => Promise<unknown>): Promise<void> => {
    for (const key of 'abcde') await call(key).catch(() => {});
  };
  let runs = 0;
  const body = (): Promise<unknown> => {
    runs++;
    return Promise.all([each(key => writer.set(key, 1)), each(key => reader.get(key))]);
  };
  try {
    await server.explore(body, options);
    runs = 0;
    const startedAt = performance.now();
    while (performance.now() - startedAt < EXPLORE_MS) await server.explore(body, options);
    return (1000 * runs) / (performance.now() - startedAt);
  } finally {
    writer.disconnect();
    reader.disconnect();
  }
}

export async function benchTry(flags: BenchFlags): Promise<void> {
  const [folder, ...wanted] = flags.names;
  const score = SCORES.get(folder ?? '');
  if (score !== undefined) {
    await score(flags.targets, wanted);
    process.stdout.write(`${flags.json ? JSON.stringify(flags.targets.rows) : flags.targets.table()}\n`);
    return;
  }
  const seconds = await findBugs(
    folder === undefined ? PROGRAMS : resolve(process.env.INIT_CWD ?? '', folder),
  );
  const [three, one] = await Promise.all([startRedis({ nodes: 3 }), startRedis()]);
  const rounds: { addedMs: number; gain: number; refusals: number; orders: number }[] = [];
  try {
    while (rounds.length < (flags.roundsGiven ? flags.rounds : flags.quick ? 1 : ROUNDS)) {
      rounds.push({
        ...(await measureRuns(three.url)),
        refusals: await exploreRate(one, { faults: ['refuse'] }),
        orders: await exploreRate(one, { faults: ['order'] }),
      });
    }
  } finally {
    await Promise.all([three.stop(), one.stop()]);
  }
  const targets = new Targets();
  const add = (
    measure: string,
    values: readonly number[],
    digits: number,
    better: 'higher' | 'lower',
    goal: number,
  ): void => {
    const value = median(values);
    const shown = Number.isFinite(value) ? value.toFixed(digits) : 'missed';
    targets.add({ measure, value, shown, better, floor: null, goal });
  };
  const times = Object.values(seconds);
  const column = (name: keyof (typeof rounds)[number]): readonly number[] => rounds.map(round => round[name]);
  add(`time to the finding, median of ${times.length} bugs, s`, times, 1, 'lower', 3);
  add('time to the finding, slowest bug, s', [Math.max(...times)], 1, 'lower', 15);
  add('time per run beyond that of the program, ms', column('addedMs'), 0, 'lower', 15);
  add('`explore`, ten calls, `refuse`: runs per second', column('refusals'), 0, 'higher', 100);
  add('`explore`, ten calls, `order`: runs per second', column('orders'), 0, 'higher', 100);
  add(`\`--jobs 2\`, ${RUNS} runs: times as fast`, column('gain'), 2, 'higher', 1.7);
  for (const each of flags.quick || folder !== undefined ? [] : SCORES.values()) await each(targets, []);
  for (const row of targets.rows) flags.targets.add(row);
  const result = { seconds, rounds };
  process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : `${targets.table()}\n`);
  if (flags.readme) writeIntoReadme('try', [describeMachine(), '', targets.figures()].join('\n'));
  say(`kept in ${keepResult('try', result)}`);
}
