/**
 * Measures what a store costs the tests that use it: start, stop, `reset`, sequential calls and the jobs of a queue, compared with a Redis
 * on the same machine. All stores take turns in each round, so that the ratios are valid on a busy machine too.
 *
 * @module
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Worker } from 'node:worker_threads';
import { Redis } from 'ioredis';
import { startRedis } from 'raftkv-tui/test';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { jobsPerSecond } from '../loads/serial-jobs.ts';
import { versionOf } from '../peers/peer.ts';
import { startRedis as startPeer, startReplicatedRedis } from '../peers/redis-server.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, measureLoad } from '../run-load.ts';
import { serve } from '../serve.ts';
import { spreadOf } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';

const REDIS = 'Redis';
const CALLS = 500;
/** After this many calls the JavaScript engine has compiled the code of a call. */
const WARM_AFTER_CALLS = 10_000;
const WARM_CALLS = 1_000;
const WARM_AFTER_JOBS = 1_000;
const JOBS = 500;
const DURABLE_NODES = 3;
const DURABLE_PORT_OFFSET = 5;
const PEER_PORT_OFFSET = 10;

interface Costs {
  readonly startMs: number;
  /** Duration of the first calls to a new store. */
  readonly callsMs: number;
  /** Median duration of one call after the warm-up. */
  readonly callUs: number;
  readonly jobsPerSecond: number;
  readonly resetMs: number;
  readonly stopMs: number;
}

interface Store {
  readonly port: number;
  /** False if the store gives the same reply to every command. */
  readonly holdsData: boolean;
  prepare?(redis: Redis): Promise<unknown>;
  reset(redis: Redis): Promise<unknown>;
  stop(): Promise<void>;
}

async function timed<Result>(action: () => Promise<Result>): Promise<readonly [ms: number, result: Result]> {
  const startedAtMs = performance.now();
  const result = await action();
  return [performance.now() - startedAtMs, result];
}

async function measure(start: () => Promise<Store>, isQuick: boolean): Promise<Costs> {
  const [startMs, store] = await timed(start);
  const redis = new Redis(store.port, '127.0.0.1', { retryStrategy: () => null });
  redis.on('error', () => {});
  await redis.ping();
  await store.prepare?.(redis);
  const inTurn = async (calls: number): Promise<void> => {
    for (let call = 0; call < calls; call++) await redis.set('key', call);
  };
  const [callsMs] = await timed(() => inTurn(CALLS));
  await inTurn(isQuick ? CALLS : WARM_AFTER_CALLS);
  const warmMs: number[] = [];
  for (let call = 0; call < (isQuick ? CALLS : WARM_CALLS); call++)
    warmMs.push((await timed(() => inTurn(1)))[0]);
  if (store.holdsData && !isQuick) await jobsPerSecond(redis, WARM_AFTER_JOBS);
  const jobs = store.holdsData ? await jobsPerSecond(redis, JOBS) : Number.NaN;
  const [resetMs] = await timed(() => store.reset(redis));
  redis.disconnect();
  const [stopMs] = await timed(() => store.stop());
  return {
    startMs,
    callsMs,
    callUs: spreadOf(warmMs).median * 1_000,
    jobsPerSecond: jobs,
    resetMs,
    stopMs,
  };
}

async function startOk(): Promise<Store> {
  const worker = new Worker(new URL('../ok-worker.ts', import.meta.url));
  const [{ port }] = (await once(worker, 'message')) as [AddressInfo];
  return {
    port,
    holdsData: false,
    reset: () => Promise.resolve(),
    stop: async () => void (await worker.terminate()),
  };
}

async function startStore(nodes: number): Promise<Store> {
  const server = await startRedis({ nodes });
  return { port: server.port, holdsData: true, reset: () => server.reset(), stop: () => server.stop() };
}

async function startRedisServer(port: number): Promise<Store> {
  const peer = await startPeer(port);
  return {
    port,
    holdsData: true,
    // Redis keeps its data in memory, like the other stores.
    prepare: redis => redis.config('SET', 'appendonly', 'no'),
    reset: redis => redis.flushall(),
    stop: async () => void (await peer.stop()),
  };
}

/** Returns the time that Node needs to start an empty thread. */
async function emptyThreadMs(): Promise<number> {
  const [ms, worker] = await timed(async () => {
    const empty = new Worker('', { eval: true });
    await once(empty, 'online');
    return empty;
  });
  await worker.terminate();
  return ms;
}

export async function benchTestStore(flags: BenchFlags): Promise<void> {
  const stores: [string, () => Promise<Store>][] = [
    ['1 node', () => startStore(1)],
    ['3 nodes', () => startStore(3)],
    ['a thread that answers +OK', startOk],
  ];
  const hasRedis = versionOf('redis-server') !== null;
  if (hasRedis) stores.push([REDIS, () => startRedisServer(flags.port)]);
  const rounds = new Map<string, Costs[]>(stores.map(([name]) => [name, []]));
  const emptyMs: number[] = [];
  for (let round = 0; round < flags.rounds; round++) {
    emptyMs.push(await emptyThreadMs());
    for (const [name, start] of stores) rounds.get(name)?.push(await measure(start, flags.quick));
  }
  const median = (all: readonly Costs[], of: keyof Costs): number => spreadOf(all.map(one => one[of])).median;
  const rows = [...rounds].map(([store, all]) => ({
    store,
    startMs: median(all, 'startMs'),
    callsMs: median(all, 'callsMs'),
    callUs: median(all, 'callUs'),
    jobsPerSecond: median(all, 'jobsPerSecond'),
    resetMs: median(all, 'resetMs'),
    stopMs: median(all, 'stopMs'),
  }));
  const threadMs = spreadOf(emptyMs).median;
  const durable = hasRedis ? await durableRatio(flags) : null;
  const targets = targetsOf(rows, threadMs, durable);
  for (const row of targets.rows) flags.targets.add(row);
  const lines = [
    `medians of ${flags.rounds} rounds, ms; a call later: µs; an empty thread starts in ${threadMs.toFixed(0)} ms`,
    `| store | start | first ${CALLS} SETs in turn | a SET later | jobs/s | reset | stop |`,
    '|---|---|---|---|---|---|---|',
    ...rows.map(row => `| ${Object.values(row).map(cell).join(' | ')} |`),
    '',
    targets.table(),
  ];
  const result = { rows, threadMs, durable };
  process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : `${lines.join('\n')}\n`);
  say(`kept in ${keepResult('test-store', result)}`);
}

function cell(value: string | number): string {
  if (typeof value === 'string') return value;
  return Number.isNaN(value) ? '-' : value.toFixed(0);
}

/**
 * Returns the latency of SET for a single client, as a ratio to a Redis with two replicas that sync, and `WAIT 1`. The nodes run in one
 * thread on real disks.
 */
async function durableRatio(flags: BenchFlags): Promise<number> {
  const portStart = flags.port + DURABLE_PORT_OFFSET;
  const ours = await serve({ nodes: DURABLE_NODES, durable: true, portStart, threads: 'one' });
  const peer = await startReplicatedRedis(flags.port + PEER_PORT_OFFSET);
  const load = { ...DEFAULT_LOAD, command: 'set', connections: 1, pipeline: 1 } as const;
  const ratios: number[] = [];
  try {
    const port = await leaderPort(ours.ports);
    // The first round only gives both stores time to compile their code.
    for (let round = 0; round <= flags.rounds; round++) {
      const options = { ...load, durationMs: flags.durationMs };
      const own = await measureLoad([ours.pid], { ...options, ports: [port] });
      const other = await measureLoad(peer.pids, { ...options, ports: [peer.port], waitForReplica: true });
      if (round > 0) ratios.push(own.p50Ms / other.p50Ms);
    }
  } finally {
    await Promise.all([ours.stop(), peer.stop()]);
  }
  return spreadOf(ratios).median;
}

interface Row extends Costs {
  readonly store: string;
}

/** @param durable latency ratio to the replicated Redis; null if Redis is not installed */
function targetsOf(rows: readonly Row[], threadMs: number, durable: number | null): Targets {
  const targets = new Targets();
  const [one, three] = ['1 node', '3 nodes'].map(name => rows.find(({ store }) => store === name));
  if (one === undefined || three === undefined) return targets;
  const add = (
    measure: string,
    value: number,
    digits: number,
    [floor, goal]: readonly [floor: number, goal: number | null],
    better: 'lower' | 'higher' = 'lower',
  ): void =>
    targets.add({
      measure: `a store for tests: ${measure}`,
      value,
      shown: value.toFixed(digits),
      better,
      floor,
      goal,
    });
  add('start of 3 nodes beyond an empty thread, ms', three.startMs - threadMs, 0, [60, 30]);
  add(`first ${CALLS} SETs in turn, 3 nodes, ms`, three.callsMs, 0, [350, null]);
  add('a SET later, 1 node, µs', one.callUs, 0, [100, 80]);
  add('a SET later, 3 nodes, µs', three.callUs, 0, [170, 130]);
  add(
    'a worker that does one job after the other, 3 nodes, jobs/s',
    three.jobsPerSecond,
    0,
    [1_000, 1_500],
    'higher',
  );
  if (durable !== null) {
    add('durable, one thread, a lone client: SET p50 / Redis with two replicas', durable, 2, [0.85, 0.6]);
  }
  return targets;
}
