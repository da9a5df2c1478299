/**
 * Measures what the limits of scripts cost: how long endless scripts delay a writer (`limits endless`), and whether the time of the undo
 * depends on the size of the collections (`limits undo`).
 *
 * @module
 */

import { Redis } from 'ioredis';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { BUILT_IN_CALLS, CALL_DATA } from '../loads/built-in-calls.ts';
import { say } from '../results.ts';
import { type Served, serve } from '../serve.ts';
import { spreadOf } from '../statistics/spread.ts';

const MAX_DELAY_SECONDS = 5;

/** Bodies of endless loops, in which `i` counts up. */
const ENDLESS = [
  't[i % 100 + 1] = (t[i % 50 + 1] or 0) * 2 % 7 + math.random(9)',
  't[i * 2] = i',
  "redis.call('incr', 'n')",
  "redis.call('set', 'k' .. i, i)",
  "redis.call('set', 'k' .. i, i, 'ex', 100 + i % 977)",
  "redis.call('setbit', 'b', i * 7919 % 1e7, 1)",
  "redis.call('rpush', 'l', i)",
  "redis.call('sadd', 's', i)",
  "redis.call('hset', 'h', i, i)",
  "redis.call('hset', 'h' .. i, 'f', i)",
  "redis.call('hsetex', 'h', 'ex', 100 + i, 'fields', 1, i % 20000, i)",
  "redis.call('zadd', 'z', i * 7919 % 100003, 'm' .. i)",
  "redis.call('xadd', 'x', '*', 'f', i)",
  "redis.call('xadd', 'x', 'maxlen', 1000, '*', 'f', i)",
];

const FILL = `for i = 1, ARGV[1] do
  redis.call('rpush', 'l', i) redis.call('sadd', 's', i) redis.call('hset', 'h', i, i) redis.call('zadd', 'z', i, i)
end`;
/** Changes each collection, and keeps its size. */
const TOUCH = `redis.call('rpoplpush', 'l', 'l') redis.call('srem', 's', 7) redis.call('sadd', 's', 7)
  redis.call('hincrby', 'h', 7, 1) redis.call('zincrby', 'z', 1, 7)`;
const TOUCHES = 10_000;
const SIZES = [100, 100_000] as const;

export async function benchLimits(flags: BenchFlags): Promise<void> {
  const isWanted = (part: string): boolean => flags.names.length === 0 || flags.names.includes(part);
  const store = await serve({ nodes: 3, durable: true, portStart: flags.port });
  try {
    if (isWanted('undo')) await measureUndo(store, flags);
    if (isWanted('endless')) await measureEndless(store, flags, ENDLESS, 'local i, t = 0, {}');
    // This part takes about ten minutes, so it runs only if it is named.
    if (flags.names.includes('built-ins')) await measureEndless(store, flags, BUILT_IN_CALLS, CALL_DATA);
  } finally {
    await store.stop();
  }
  process.stdout.write(`${flags.targets.table()}\n`);
}

async function measureEndless(
  { ports }: Served,
  { targets }: BenchFlags,
  bodies: readonly string[],
  variables: string,
): Promise<void> {
  const [looping, writer] = ports.slice(0, 2).map(port => new Redis({ port })) as [Redis, Redis];
  const term = async (): Promise<number> => Number(/raft_term:(\d+)/.exec(await writer.info())?.[1]);
  try {
    await writer.flushall();
    const firstTerm = await term();
    let longest = 0;
    for (const body of bodies) {
      const seconds = await delayBeside(`${variables} while true do i = i + 1 ${body} end`, looping, writer);
      longest = Math.max(longest, seconds);
      say(`${seconds.toFixed(1)} s, term ${await term()}: ${body}`);
    }
    const elections = (await term()) - firstTerm;
    const measure = 'longest delay of a writer beside an endless script, s';
    const shown = longest.toFixed(1);
    targets.add({ measure, value: longest, shown, better: 'lower', floor: null, goal: MAX_DELAY_SECONDS });
    const count = { value: elections, shown: String(elections) };
    targets.add({ measure: 'elections meanwhile', ...count, better: 'lower', floor: 0, goal: null });
  } finally {
    looping.disconnect();
    writer.disconnect();
  }
}

/** Returns the longest time of a write in seconds. */
async function delayBeside(script: string, looping: Redis, writer: Redis): Promise<number> {
  let reply: unknown = null;
  void looping.eval(script, 0).catch((error: unknown) => {
    reply = error;
  });
  let longestMs = 0;
  while (reply === null) {
    const startMs = performance.now();
    await writer.incr('writes');
    longestMs = Math.max(longestMs, performance.now() - startMs);
  }
  if (!/changed nothing|^ReplyError: OOM/.test(String(reply))) throw new Error(`${script}: ${String(reply)}`);
  return longestMs / 1000;
}

async function measureUndo(store: Served, { rounds, targets }: BenchFlags): Promise<void> {
  const growth = await growthOfScript(store, rounds);
  const measure = `time of a script on ${SIZES[1]} elements / on ${SIZES[0]}`;
  targets.add({ measure, value: growth, shown: growth.toFixed(2), better: 'lower', floor: 2, goal: null });
}

/** Runs both in alternating order. The first pair only gives the nodes time to compile their code. */
async function paired<Result>(
  one: () => Promise<Result>,
  other: () => Promise<Result>,
  rounds: number,
): Promise<[Result, Result][]> {
  const pairs: [Result, Result][] = [];
  for (let round = 0; round <= rounds; round++) {
    const early = round % 2 === 0 ? await other() : null;
    pairs.push([await one(), early ?? (await other())]);
  }
  return pairs.slice(1);
}

async function growthOfScript({ ports }: Served, rounds: number): Promise<number> {
  const port = await leaderPort(ports);
  const [small, large] = SIZES.map((_, at) => new Redis({ port, db: 1 + at })) as [Redis, Redis];
  try {
    await small.eval(FILL, 0, SIZES[0]);
    await large.eval(FILL, 0, SIZES[1]);
    const timeOf = async (client: Redis): Promise<number> => {
      const startMs = performance.now();
      await Promise.all(Array.from({ length: TOUCHES }, () => client.eval(TOUCH, 0)));
      return performance.now() - startMs;
    };
    const pairs = await paired(
      () => timeOf(large),
      () => timeOf(small),
      rounds,
    );
    return spreadOf(pairs.map(([one, other]) => one / other)).median;
  } finally {
    small.disconnect();
    large.disconnect();
  }
}
