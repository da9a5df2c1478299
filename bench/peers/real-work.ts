/**
 * Compares this store with Redis at the work that programs do: the CPU time of BullMQ's scripts, and values of real sizes. The mode `queues`
 * has the throughput of job queues.
 *
 * Each row has new servers, which take turns. `--build DIR` measures another build, and `peers work NAME…` only the rows with these words.
 *
 * @module
 */
import { join } from 'node:path';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import type { LoadOptions } from '../loads/closed-loop.ts';
import { describeMachine } from '../machine.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, measureJobs, measureLoad, type Run, warmUp } from '../run-load.ts';
import { serve } from '../serve.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { boundCell } from '../targets.ts';
import { versionOf } from './peer.ts';
import { startRedis, startReplicatedRedis } from './redis-server.ts';

const REDIS_PORT_OFFSET = 20;
const ROUNDS = 3;
const ROUND_MS = 1_500;
const FIRST_JOBS = 10_000;
const JOBS = 5_000;

interface Store {
  readonly isRedis: boolean;
  readonly pids: readonly number[];
  readonly port: number;
}

interface Work {
  readonly name: string;
  /** `throughput`: three durable nodes and a replicated Redis. `cpu`: one node in memory and one Redis without files. */
  readonly figure: 'throughput' | 'cpu';
  readonly goal: number;
  /** @param isFirst whether this is the run that warms the store up */
  readonly run: (store: Store, isFirst: boolean, flags: BenchFlags) => Promise<Run>;
}

const runJobs = ({ pids, port }: Store, isFirst: boolean): Promise<Run> =>
  measureJobs(pids, { port, jobs: isFirst ? FIRST_JOBS : JOBS });

const sets =
  (valueBytes: number, keys: number): Work['run'] =>
  async ({ pids, port, isRedis }, isFirst, flags) => {
    const load: LoadOptions = {
      ...DEFAULT_LOAD,
      connections: flags.connections,
      valueBytes,
      keys,
      durationMs: flags.secondsGiven ? flags.durationMs : ROUND_MS,
      warmupMs: 200,
      ports: [port],
      command: 'set',
      pipeline: 1,
      waitForReplica: isRedis,
    };
    // As for small values: the rows show a server that has run for a while, with the code optimized.
    if (isFirst) await warmUp(load);
    const measured = await measureLoad(pids, load);
    if (measured.errors > 0) throw new Error(`${measured.errors} errors, the first: ${measured.firstError}`);
    return measured;
  };

const WORKS: readonly Work[] = [
  { name: 'CPU time per job', figure: 'cpu', goal: 1.8, run: runJobs },
  { name: 'SET of 100 KB', figure: 'throughput', goal: 1, run: sets(100_000, 1_000) },
  { name: 'SET of 10 KB', figure: 'throughput', goal: 1.3, run: sets(10_000, 10_000) },
  { name: 'SET of 1 KB', figure: 'throughput', goal: 1.5, run: sets(1_000, 10_000) },
];

/** The runs of both stores in one round. */
type Pair = readonly [ours: Run, redis: Run];

interface Row {
  readonly name: string;
  readonly figure: Work['figure'];
  /** Null for a row without a goal. */
  readonly goal: number | null;
  readonly pairs: readonly Pair[];
}

export async function benchRealWork(flags: BenchFlags, words: readonly string[] = []): Promise<void> {
  if (versionOf('redis-server') === null) return say('redis-server is absent: real work is not measured');
  const rows: Row[] = [];
  for (const work of WORKS.filter(({ name }) => words.every(word => name.split(' ').includes(word)))) {
    const { name, figure, goal } = work;
    const pairs = await measure(work, flags);
    rows.push({ name, figure, goal, pairs: pairs.slice(1) });
    if (figure === 'cpu')
      rows.push({ name: `${name}, first 10,000`, figure, goal: null, pairs: pairs.slice(0, 1) });
    const cpu = (store: 0 | 1): string =>
      spreadOf(pairs.slice(1).map(pair => pair[store].cpuMicroseconds)).median.toFixed(1);
    say(`${name}: ${cpu(0)} µs of CPU time per operation, Redis ${cpu(1)} µs`);
  }
  report(rows, flags);
}

async function measure(work: Work, flags: BenchFlags): Promise<readonly Pair[]> {
  const isAlone = work.figure === 'cpu';
  const program = flags.build === null ? {} : { program: join(flags.build, 'src/cli/main.js') };
  const ours = await serve({ nodes: isAlone ? 1 : 3, durable: !isAlone, portStart: flags.port, ...program });
  const redisPort = flags.port + REDIS_PORT_OFFSET;
  const redis = await (isAlone
    ? startRedis(redisPort, { appendonly: 'no' })
    : startReplicatedRedis(redisPort));
  try {
    const pairs: Pair[] = [];
    for (let round = 0; round <= (flags.roundsGiven ? flags.rounds : ROUNDS); round++) {
      const own = async (): Promise<Run> =>
        work.run(
          { isRedis: false, pids: [ours.pid], port: await leaderPort(ours.ports) },
          round === 0,
          flags,
        );
      const other = (): Promise<Run> => work.run({ ...redis, isRedis: true }, round === 0, flags);
      const early = round % 2 === 1 ? await other() : null;
      pairs.push([await own(), early ?? (await other())]);
    }
    return pairs;
  } finally {
    await Promise.all([ours.stop(), redis.stop()]);
  }
}

function report(rows: readonly Row[], flags: BenchFlags): void {
  const lines = rows.map(({ name, figure, goal, pairs }) => {
    const value = (run: Run): number => (figure === 'cpu' ? run.cpuMicroseconds : run.perSecond);
    const cell = (store: 0 | 1): string =>
      `${thousands(spreadOf(pairs.map(pair => value(pair[store]))).median)}${figure === 'cpu' ? ' µs' : '/s'}`;
    const ratio = spreadOf(pairs.map(([own, other]) => value(own) / value(other)));
    const better = figure === 'cpu' ? 'lower' : 'higher';
    flags.targets.add({
      measure: `${name} / Redis`,
      value: ratio.median,
      shown: showSpread(ratio, 2),
      better,
      floor: null,
      goal,
    });
    return `| ${name} | ${cell(0)} | ${cell(1)} | ${ratio.median.toFixed(2)} | ${boundCell(ratio.median, better, goal)} |`;
  });
  const table = [
    describeMachine(),
    '',
    '| work | raftkv | Redis | ratio | goal |',
    '|---|---|---|---|---|',
    ...lines,
  ].join('\n');
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${table}\n`);
  if (flags.readme) writeIntoReadme('work', table);
  say(`kept in ${keepResult('work', rows)}`);
}
