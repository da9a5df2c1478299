/**
 * Compares job queues on this build with an earlier build and with Redis: cold, warm, after a pause, and the memory that stays.
 *
 * Each run starts three durable nodes of each build. Only one store has load at a time, and a build gets all its bursts in a row, because a store that
 * waits for its turn may go cold.
 *
 * @module
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderPort } from '../cluster-leader.ts';
import { NoEarlierBuild, withEarlierBuild } from '../earlier-build.ts';
import type { BenchFlags } from '../flags.ts';
import type { JobsOptions } from '../loads/queue-jobs.ts';
import { describeMachine } from '../machine.ts';
import { versionNumberOf } from '../peers/peer.ts';
import { startReplicatedRedis } from '../peers/redis-server.ts';
import { usageOf } from '../process-usage.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { measureJobs } from '../run-load.ts';
import { type Served, serve, THIS_BUILD } from '../serve.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { boundCell } from '../targets.ts';

/** The goals compare with this release. */
const EARLIER = { version: '0.15.0', commit: 'a6c6aba' };
const NODES = 3;
const FULL = { firstJobs: 5_000, warmUpJobs: 20_000, burstJobs: 10_000, pauseMs: 15_000, idleMs: 120_000 };
const QUICK: typeof FULL = { firstJobs: 100, warmUpJobs: 100, burstJobs: 100, pauseMs: 100, idleMs: 100 };
/** `WAITAOF` came with Redis 7.2. */
const LACKS_WAITAOF = /^([0-6]\.|7\.0)/;

/** Jobs per second of one build in one run, and its resident memory. */
interface BuildRun {
  readonly first: number;
  readonly warm: number;
  readonly afterPause: number;
  readonly bull: number;
  readonly idleMb: number;
  /** Redis in the pause of this build. Null if it is absent or too old. */
  readonly redis: number | null;
  readonly waitingRedis: number | null;
}

interface Pair {
  readonly own: BuildRun;
  readonly earlier: BuildRun;
}

interface Row {
  readonly measure: string;
  readonly figures: (pair: Pair) => readonly [own: number, other: number | null];
  readonly floor?: number;
  readonly better?: 'higher' | 'lower';
  /** The manual compares only with Redis. */
  readonly isInManual?: true;
}

const rowsFor = (earlier: string): readonly Row[] => [
  { measure: `BullMQ ÷ ${earlier}`, figures: pair => [pair.own.warm, pair.earlier.warm], floor: 1.4 },
  {
    measure: `its first 5,000 jobs ÷ ${earlier}`,
    figures: pair => [pair.own.first, pair.earlier.first],
    floor: 1.2,
  },
  { measure: `Bull 4 ÷ ${earlier}`, figures: pair => [pair.own.bull, pair.earlier.bull], floor: 1.2 },
  {
    measure: 'after a pause of 15 s ÷ before',
    figures: ({ own }) => [own.afterPause, own.warm],
    floor: 0.85,
  },
  { measure: `the same in ${earlier}`, figures: pair => [pair.earlier.afterPause, pair.earlier.warm] },
  {
    measure: `MB after two idle minutes ÷ ${earlier}`,
    figures: pair => [pair.own.idleMb, pair.earlier.idleMb],
    floor: 1.1,
    better: 'lower',
  },
  { measure: `BullMQ in ${earlier} ÷ Redis`, figures: pair => [pair.earlier.warm, pair.earlier.redis] },
  { measure: 'BullMQ ÷ Redis', figures: ({ own }) => [own.warm, own.redis], isInManual: true },
  {
    measure: 'BullMQ ÷ Redis that waits for its replica',
    figures: ({ own }) => [own.warm, own.waitingRedis],
    isInManual: true,
  },
];

export async function benchQueues(flags: BenchFlags): Promise<void> {
  const [commit = EARLIER.commit] = flags.names;
  try {
    const pairs = await withEarlierBuild(flags, commit, folder =>
      measurePairs(join(folder, 'src/cli/main.js'), flags),
    );
    report(pairs, commit === EARLIER.commit ? EARLIER.version : commit, flags);
  } catch (error) {
    if (!(error instanceof NoEarlierBuild)) throw error;
    say(`job queues are not measured: ${error.message}`);
    process.exitCode = 1;
  }
}

async function measurePairs(earlierProgram: string, flags: BenchFlags): Promise<Pair[]> {
  const sizes = flags.quick ? QUICK : FULL;
  await using servers = new AsyncDisposableStack();
  let portStart = flags.port;
  /** A server stays while the next ones have their load, until it has been idle long enough. */
  const load = async (program: string): Promise<{ readonly whenIdle: Promise<BuildRun> }> => {
    portStart += NODES;
    const server = servers.use(await serve({ nodes: NODES, durable: true, portStart, program }));
    const speeds = await runBursts(server, sizes, flags.port);
    say(
      `  ${program}: ${JSON.stringify(speeds, (_, value) => (typeof value === 'number' ? Math.round(value) : value))}`,
    );
    const whenIdle = sleep(sizes.idleMs).then(async () => {
      const idleMb = usageOf([server.pid]).residentBytes / 1e6;
      await server.stop();
      return { ...speeds, idleMb };
    });
    return { whenIdle };
  };
  const pairs: Promise<Pair>[] = [];
  for (let run = 0; run < flags.rounds; run++) {
    say(`run ${run + 1} of ${flags.rounds}`);
    const early = run % 2 === 1 ? await load(earlierProgram) : null;
    const both = [await load(THIS_BUILD), early ?? (await load(earlierProgram))] as const;
    pairs.push(
      Promise.all([both[0].whenIdle, both[1].whenIdle]).then(([own, earlier]) => ({ own, earlier })),
    );
  }
  return await Promise.all(pairs);
}

/** Redis runs in the pause. */
async function runBursts(
  server: Served,
  sizes: typeof FULL,
  redisPort: number,
): Promise<Omit<BuildRun, 'idleMb'>> {
  const burst = async (jobs: number, more: Partial<JobsOptions> = {}): Promise<number> =>
    speedOf({ port: await leaderPort(server.ports), jobs, ...more });
  const first = await burst(sizes.firstJobs);
  await burst(sizes.warmUpJobs);
  const warm = await burst(sizes.burstJobs);
  const [redis] = await Promise.all([measureRedis(redisPort, sizes.burstJobs), sleep(sizes.pauseMs)]);
  const afterPause = await burst(sizes.burstJobs);
  await burst(sizes.firstJobs, { library: 'bull' });
  return { first, warm, afterPause, bull: await burst(sizes.burstJobs, { library: 'bull' }), ...redis };
}

async function measureRedis(port: number, jobs: number): Promise<Pick<BuildRun, 'redis' | 'waitingRedis'>> {
  const version = versionNumberOf('redis-server');
  if (version === undefined) return { redis: null, waitingRedis: null };
  const server = await startReplicatedRedis(port);
  try {
    const redis = await speedOf({ port, jobs });
    const canWait = !LACKS_WAITAOF.test(version);
    return { redis, waitingRedis: canWait ? await speedOf({ port, jobs, waitsForReplica: true }) : null };
  } finally {
    await server.stop();
  }
}

const speedOf = async (options: JobsOptions): Promise<number> => (await measureJobs([], options)).perSecond;

function report(pairs: readonly Pair[], earlier: string, flags: BenchFlags): void {
  const machine = `${describeMachine()} Redis ${versionNumberOf('redis-server') ?? 'absent'}.`;
  const table = [machine, '', '| measure | medians | ratio | goal |', '|---|---|---|---|'];
  const forManual = [machine, '', '| measure | jobs per second | ratio |', '|---|---|---|'];
  for (const { measure, figures, floor = null, better = 'higher', isInManual } of rowsFor(earlier)) {
    const runs = pairs.map(figures).filter((run): run is [number, number] => run[1] !== null);
    if (runs.length === 0) continue;
    const ratio = spreadOf(runs.map(([own, other]) => own / other));
    const shown = showSpread(ratio, 2);
    flags.targets.add({ measure, value: ratio.median, shown, better, floor, goal: null });
    const median = (side: 0 | 1): string => thousands(spreadOf(runs.map(run => run[side])).median);
    const line = `| ${measure} | ${median(0)} ÷ ${median(1)} | ${shown} |`;
    table.push(`${line} ${boundCell(ratio.median, better, floor)} |`);
    if (isInManual) forManual.push(line);
  }
  process.stdout.write(`${flags.json ? JSON.stringify(pairs) : table.join('\n')}\n`);
  if (flags.readme) writeIntoReadme('queues', forManual.join('\n'));
  say(`kept in ${keepResult('queues', pairs)}`);
}
