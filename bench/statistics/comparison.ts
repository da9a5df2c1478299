/**
 * Measures two stores under the same loads in turn (B A B A … B) in one run.
 *
 * The comparison uses CPU time per operation, which a busy machine disturbs less, wall time per operation, and messages between the
 * nodes per operation.
 *
 * @module
 */
import { leaderPort, messagesSent } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import type { ComparedLoad, LoadSuite } from '../loads/compared-loads.ts';
import { say } from '../results.ts';
import { DEFAULT_LOAD, measureLoadHere, type QueueRun, type Run } from '../run-load.ts';
import { type Served, type ServeOptions, serve, THIS_BUILD } from '../serve.ts';
import type { Plot } from './plots.ts';
import { judge, type Verdict } from './regression.ts';
import { showSpread, spreadOf } from './spread.ts';

/** The speed of a machine drifts within seconds, so many short pairs are more precise than a few long ones. */
const PAIRS = 30;
const MEASURE_MS = 100;
const WARM_UP_MS = 20;
/** A run of BullMQ starts a process, and a run under a fault has few operations. These runs must be longer. */
const SLOW_PAIRS = 6;
const SLOW_MEASURE_MS = 600;
/** Duration of a load on both stores at once before the measurement starts. Each thread compiles its code in this time. */
const COMPILE_MS = 2_000;
const FIRST_COMPILE_MS = 8_000;
/** A load of few clients needs longer, because V8 optimizes a function only after some thousand calls. */
const WARM_OPERATIONS = 20_000;
const WARM_UP_LIMIT_MS = 60_000;

/** A build may send this many more messages per operation than the other one, as a fraction. */
const MORE_MESSAGES_ALLOWED = 0.25;

interface CountedRun extends QueueRun {
  /** Messages between the nodes per operation. */
  readonly messages: number;
}

export interface Comparison {
  readonly load: string;
  /** Comparison of the CPU time per operation. */
  readonly cpu: Verdict;
  /** Comparison of the wall time per operation. */
  readonly time: Verdict;
  /** Comparison of the messages per operation. */
  readonly messages: Verdict;
  readonly ours: readonly CountedRun[];
  readonly other: readonly CountedRun[];
}

/** Starts both stores and compares them. The first measurement is that of `other`. */
export async function compareInTurn(
  ours: ServeOptions,
  other: ServeOptions,
  loads: readonly ComparedLoad[],
  flags: BenchFlags,
): Promise<readonly Comparison[]> {
  await using servedOurs = await serve(ours);
  await using servedOther = await serve(other);
  return await alternate(servedOurs, servedOther, loads, flags);
}

/** Compares this build with an earlier one. @param program path of `src/cli/main.js` in the earlier build */
export function compareBuilds(
  program: string,
  { cluster, loads }: LoadSuite,
  flags: BenchFlags,
): Promise<readonly Comparison[]> {
  const ours = { ...cluster, portStart: flags.port, program: THIS_BUILD };
  return compareInTurn(ours, { ...ours, portStart: flags.port + cluster.nodes, program }, loads, flags);
}

/** Runs the load for at least `leastMs`. A load without faults continues until the code of the store is optimized. */
async function warmUp(served: Served, load: ComparedLoad, leastMs: number): Promise<void> {
  const endMs = performance.now() + (load.isSlow === true ? 0 : WARM_UP_LIMIT_MS);
  let { operations } = await runOnce(served, load, leastMs);
  while (operations < WARM_OPERATIONS && performance.now() < endMs)
    operations += (await runOnce(served, load, COMPILE_MS)).operations;
  if (operations < WARM_OPERATIONS && load.isSlow !== true)
    say(`${load.name}: the figures are cold, because the warm-up reached only ${operations} operations`);
}

async function runOnce(served: Served, load: ComparedLoad, durationMs: number): Promise<CountedRun> {
  const port = await leaderPort(served.ports);
  const messagesBefore = await messagesSent(port);
  const counted = async (run: Run, operations: number): Promise<CountedRun> => {
    const messages = (await messagesSent(port)) - messagesBefore;
    return { ...run, operations, messages: messages / Math.max(1, operations) };
  };
  if ('run' in load) {
    const run = await load.run(served, port, durationMs);
    return counted(run, run.operations);
  }
  const { command, pipeline, connections, followers } = load;
  const followerPorts = served.ports.filter(other => other !== port);
  const ports = followers === undefined ? [port] : followerPorts.filter((_, at) => followers.includes(at));
  const options = {
    ...DEFAULT_LOAD,
    ports,
    command,
    pipeline,
    connections,
    durationMs,
    warmupMs: WARM_UP_MS,
  };
  const result = await measureLoadHere([served.pid], options);
  return counted(result, result.allOperations);
}

async function alternate(
  servedOurs: Served,
  servedOther: Served,
  loads: readonly ComparedLoad[],
  flags: BenchFlags,
): Promise<readonly Comparison[]> {
  const both = [servedOurs, servedOther];
  const execute = (line: string) => Promise.all(both.map(served => served.execute(line)));
  const rows: Comparison[] = [];
  for (const load of loads) {
    const isSlow = load.isSlow === true;
    const usual = isSlow ? { pairs: SLOW_PAIRS, ms: SLOW_MEASURE_MS } : { pairs: PAIRS, ms: MEASURE_MS };
    const pairs = flags.roundsGiven ? flags.rounds : usual.pairs;
    const durationMs = flags.secondsGiven ? flags.durationMs : usual.ms;
    const fault = 'run' in load ? undefined : load.fault;
    for (const line of fault?.inject ?? []) await execute(line);
    const compileMs = rows.length === 0 ? FIRST_COMPILE_MS : COMPILE_MS;
    await Promise.all(both.map(served => warmUp(served, load, isSlow ? COMPILE_MS : compileMs)));
    const ours: CountedRun[] = [];
    const other = [await runOnce(servedOther, load, durationMs)];
    for (let pair = 0; pair < pairs; pair++) {
      ours.push(await runOnce(servedOurs, load, durationMs));
      other.push(await runOnce(servedOther, load, durationMs));
    }
    for (const line of fault?.repair ?? []) await execute(line);
    const row = compare(load.name, ours, other, flags.lossAllowed);
    rows.push(row);
    say(showComparison(row));
  }
  return rows;
}

function compare(
  load: string,
  ours: readonly CountedRun[],
  other: readonly CountedRun[],
  lossAllowed: number,
): Comparison {
  const judged = (figure: (run: CountedRun) => number, allowed: number): Verdict =>
    judge({ ours: ours.map(figure), other: other.map(figure) }, allowed);
  return {
    load,
    cpu: judged(({ cpuMicroseconds }) => cpuMicroseconds, lossAllowed),
    time: judged(({ perSecond }) => 1 / Math.max(perSecond, Number.MIN_VALUE), lossAllowed),
    messages: judged(({ messages }) => messages, MORE_MESSAGES_ALLOWED),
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

export function showComparison({ load, cpu, time, messages, ours, other }: Comparison): string {
  const medians = (figure: 'cpuMicroseconds' | 'perSecond' | 'messages', digits: number): string =>
    [ours, other]
      .map(runs => spreadOf(runs.map(run => run[figure])).median.toFixed(digits))
      .join(' against ');
  const one = (name: string, { ratio, interval, noise, verdict }: Verdict): string => {
    const sure =
      interval === null ? '' : `with 95 % certainty ${interval.map(end => end.toFixed(2)).join('–')}, `;
    return `  ${name} ${showSpread(ratio, 2)} × (${sure}the same one differs by ${(noise * 100).toFixed(0)} %: ${WORDS[verdict]})`;
  };
  return [
    `${load}:`,
    `${one('CPU', cpu)}, ${medians('cpuMicroseconds', 1)} µs/op`,
    `${one('time', time)}, ${medians('perSecond', 0)} op/s`,
    `${one('messages', messages)}, ${medians('messages', 3)} per op`,
  ].join('\n');
}

const WORDS: Readonly<Record<Verdict['verdict'], string>> = {
  fine: 'fine',
  slower: 'worse',
  'too-noisy': 'too noisy to judge',
};
