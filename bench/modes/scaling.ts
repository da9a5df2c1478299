/**
 * Measures the CPU time of four jobs at two sizes, beside Redis. Each job once took quadratic time, or moved a whole list.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientConnection, connect, plain } from '../../src/base/client/index.ts';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { versionOf } from '../peers/peer.ts';
import { startRedis } from '../peers/redis-server.ts';
import { usageOf } from '../process-usage.ts';
import { keepResult, say } from '../results.ts';
import { serve } from '../serve.ts';
import { thousands } from '../statistics/spread.ts';
import { startProgram } from '../terminal-program.ts';
import { programUnder } from './tui.ts';

const TIMEOUT_MS = 120_000;
const AT_ONCE = 100;
const LIST_CALLS = 50;
const VALUE_SIZES = [800_000, 8_000_000];
/** Ten times the size may take at most this many times the CPU time. */
const MAX_GROWTH = 15;

type Words = readonly string[];
/** Returns the CPU seconds that the store needs for `work`. */
type Cost = (work: () => Promise<unknown>) => Promise<number>;

interface Job {
  readonly name: string;
  readonly sizes: readonly number[];
  readonly run: (size: number, open: () => Promise<ClientConnection>, cost: Cost) => Promise<number>;
}

async function inGroups(count: number, call: (at: number) => Promise<unknown>): Promise<void> {
  for (let from = 0; from < count; from += AT_ONCE)
    await Promise.all(Array.from({ length: Math.min(AT_ONCE, count - from) }, (_, at) => call(from + at)));
}

const listJob = (name: string, wordsOf: (middle: string) => Words): Job => ({
  name: `${LIST_CALLS} ${name}`,
  sizes: [100_000, 1_000_000],
  run: async (size, open, cost) => {
    const client = await open();
    const itemsFrom = (first: number) => Array.from({ length: 1_000 }, (_, at) => `job${first + at}`);
    for (let at = 0; at < size; at += 1_000) await client.command(['RPUSH', 'list', ...itemsFrom(at)]);
    return cost(async () => {
      for (let call = 0; call < LIST_CALLS; call++) await client.command(wordsOf(`job${size / 2 + call}`));
    });
  },
});

const JOBS: readonly Job[] = [
  {
    name: 'new consumers wait on one stream',
    sizes: [400, 4_000],
    run: async (size, open, cost) => {
      const client = await open();
      const workers: ClientConnection[] = [];
      await client.command(['XGROUP', 'CREATE', 'jobs', 'g', '$', 'MKSTREAM']);
      await inGroups(size, async () => workers.push(await open()));
      return cost(async () => {
        for (const [at, worker] of workers.entries())
          void worker.execute(['XREADGROUP', 'GROUP', 'g', `w${at}`, 'BLOCK', '0', 'STREAMS', 'jobs', '>']);
        const blocked = async () => String(plain(await client.command(['INFO', 'clients'])));
        while (!(await blocked()).includes(`blocked_clients:${size}`)) await sleep(100);
        // This write follows all waits in the log.
        await client.command(['SET', 'last', '1']);
      });
    },
  },
  {
    name: 'SCRIPT LOAD',
    sizes: [2_000, 20_000],
    run: async (size, open, cost) => {
      const client = await open();
      return cost(() => inGroups(size, at => client.command(['SCRIPT', 'LOAD', `return ${at}`])));
    },
  },
  listJob('LREM in vain', () => ['LREM', 'list', '1', 'absent']),
  listJob('LREM in the middle', middle => ['LREM', 'list', '1', middle]),
  listJob('LINSERT in the middle', middle => ['LINSERT', 'list', 'BEFORE', middle, 'new']),
];

async function runJob(job: Job, size: number, port: number, pids: readonly number[]): Promise<number> {
  const clients: ClientConnection[] = [];
  const open = async (): Promise<ClientConnection> => {
    const client = await connect({ host: '127.0.0.1', port, timeoutMs: TIMEOUT_MS });
    clients.push(client);
    return client;
  };
  try {
    return await job.run(size, open, async work => {
      const before = usageOf(pids).cpuSeconds;
      await work();
      return usageOf(pids).cpuSeconds - before;
    });
  } finally {
    for (const client of clients) client.close();
  }
}

async function onThisStore(job: Job, size: number, portStart: number): Promise<number> {
  await using served = await serve({ nodes: 3, durable: true, portStart });
  return await runJob(job, size, await leaderPort(served.ports), [served.pid]);
}

async function onRedis(job: Job, size: number, port: number): Promise<number | null> {
  if (versionOf('redis-server') === null) return null;
  const redis = await startRedis(port);
  try {
    return await runJob(job, size, port, redis.pids);
  } finally {
    await redis.stop();
  }
}

/** The time includes the nodes, which run in the same process. */
async function getOnScreen(bytes: number): Promise<number> {
  const { child, timeUntil, stop } = startProgram(120, 40, TIMEOUT_MS);
  await timeUntil(/★ n\d/);
  await timeUntil(/OK/, `:eval "return redis.call('set', 'large', string.rep('QZ', ${bytes / 2}))" 0\r`);
  await sleep(3_000);
  const pids = [programUnder(child.pid ?? 0)];
  const before = usageOf(pids).cpuSeconds;
  await timeUntil(/(QZ){40}/, ':get large\r');
  const seconds = usageOf(pids).cpuSeconds - before;
  await stop();
  return seconds;
}

interface Row {
  readonly name: string;
  readonly size: number;
  readonly ours: number;
  readonly redis: number | null;
}

export async function benchScaling({ port, json, targets }: BenchFlags): Promise<void> {
  const rows: Row[] = [];
  for (const size of VALUE_SIZES)
    rows.push({ name: 'get in the terminal UI, bytes', size, ours: await getOnScreen(size), redis: null });
  for (const job of JOBS) {
    for (const size of job.sizes) {
      const ours = await onThisStore(job, size, port);
      rows.push({ name: job.name, size, ours, redis: await onRedis(job, size, port) });
    }
  }
  for (const name of new Set(rows.map(row => row.name))) {
    const [small = 0, large = 0] = rows.filter(row => row.name === name).map(({ ours }) => ours);
    const value = large / Math.max(small, 0.01);
    const measure = `${name}: CPU time at ten times the size`;
    targets.add({ measure, value, shown: value.toFixed(1), better: 'lower', floor: MAX_GROWTH, goal: null });
  }
  const table = [
    '| job | size | CPU s of three nodes | CPU s of one Redis |',
    '|---|---|---|---|',
    ...rows.map(
      ({ name, size, ours, redis }) =>
        `| ${name} | ${thousands(size)} | ${ours.toFixed(2)} | ${redis?.toFixed(2) ?? '–'} |`,
    ),
  ];
  process.stdout.write(json ? `${JSON.stringify(rows)}\n` : `${table.join('\n')}\n`);
  say(`kept in ${keepResult('scaling', rows, [])}`);
}
