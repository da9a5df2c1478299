/**
 * Compares the memory of common shapes of data with Redis 8. `--readme` writes the table into docs/operate/sizing.md.
 *
 * The commands run on a state machine in this process. The figure is the growth of the heap and of the buffers after a full collection. For Redis,
 * it is the growth of `used_memory`. Neither depends on the load of the machine.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientConnection, connect, plain } from '../../src/base/client/index.ts';
import { collectGarbage } from '../../src/base/system/collect-garbage.ts';
import { threadMemory } from '../../src/cluster/common/threads/thread-memory.ts';
import { isErrorReply } from '../../src/store/kv/replies/reply.ts';
import type { StateMachine } from '../../src/store/kv/state-machine.ts';
import { serverOf } from '../../tests/store/kv/redis-process.ts';
import { Replica } from '../../tests/store/kv/replica.ts';
import type { BenchFlags } from '../flags.ts';
import { SHAPES, type Shape } from '../loads/memory-shapes.ts';
import { describeMachine } from '../machine.ts';
import { startRedis } from '../peers/redis-server.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';

const ADDED_AT_ONCE = 100;
const REPLY_WITHIN_MS = 60_000;
/** Redis finishes the growth of its tables in the background. */
const REHASH_MS = 500;
/** The memory of a buffer is freed some time after its collection. */
const FREED_WITHIN_MS = 200;

function* batchesOf({ count, add }: Shape): Generator<readonly (readonly string[])[]> {
  for (let first = 0; first < count; first += ADDED_AT_ONCE) {
    const commands = Array.from({ length: ADDED_AT_ONCE }, (_, at) => add(first + at)).flat();
    yield commands.map(words => words.map(String));
  }
}

async function usedBytes(): Promise<number> {
  for (let round = 0; round < 2; round++) {
    collectGarbage();
    await sleep(FREED_WITHIN_MS);
  }
  return threadMemory().usedBytes;
}

function filled(shape: Shape): StateMachine {
  const replica = new Replica();
  for (const commands of batchesOf(shape)) {
    const error = replica.runAll(commands).find(isErrorReply);
    if (error !== undefined) throw new Error(`${shape.name}: ${error.text}`);
  }
  return replica.machine;
}

/** Measures all shapes before Redis gets a command, and keeps all machines. Otherwise the engine could free earlier data during a measurement. */
async function measureOwn(): Promise<readonly { shape: Shape; bytes: number; countedBytes: number }[]> {
  const measured = [];
  let before = await usedBytes();
  for (const shape of SHAPES) {
    const machine = filled(shape);
    const after = await usedBytes();
    measured.push({ shape, machine, bytes: (after - before) / shape.count });
    before = after;
  }
  return measured.map(({ shape, machine, bytes }) => ({
    shape,
    bytes,
    countedBytes: machine.byteSize / shape.count,
  }));
}

const infoField = async (redis: ClientConnection, name: string): Promise<string> =>
  new RegExp(`^${name}:(\\S+)`, 'm').exec(String(plain(await redis.command(['INFO']))))?.[1] ?? '';

async function measureRedis(redis: ClientConnection, shape: Shape): Promise<number> {
  for (const commands of batchesOf(shape)) await Promise.all(commands.map(words => redis.command(words)));
  await sleep(REHASH_MS);
  const full = Number(await infoField(redis, 'used_memory'));
  await redis.command(['FLUSHALL', 'SYNC']);
  return (full - Number(await infoField(redis, 'used_memory'))) / shape.count;
}

export async function benchMemory(flags: BenchFlags): Promise<void> {
  const program = serverOf(8);
  if (program === null) {
    say('memory: skipped, because it needs Redis 8 as redis-server or redis-server-8');
    return;
  }
  const server = await startRedis(flags.port, { appendonly: 'no' }, program);
  try {
    using redis = await connect({ host: '127.0.0.1', port: flags.port, timeoutMs: REPLY_WITHIN_MS });
    await compare(redis, flags);
  } finally {
    await server.stop();
  }
}

async function compare(redis: ClientConnection, flags: BenchFlags): Promise<void> {
  const rows = [];
  const version = await infoField(redis, 'redis_version');
  const lines = [`| shape | bytes | counted | Redis ${version} | ÷ Redis |`, '|---|---|---|---|---|'];
  for (const { shape, bytes, countedBytes } of await measureOwn()) {
    const { name, bounds } = shape;
    const redisBytes = await measureRedis(redis, shape);
    const value = bytes / redisBytes;
    const shown = value.toFixed(1);
    rows.push({ name, bytes, countedBytes, redisBytes });
    lines.push(`| ${[name, ...[bytes, countedBytes, redisBytes].map(Math.round), shown].join(' | ')} |`);
    if (bounds !== undefined)
      flags.targets.add({ measure: `memory ÷ Redis, ${name}`, value, shown, better: 'lower', ...bounds });
  }
  const table = lines.join('\n');
  process.stdout.write(`${flags.json ? JSON.stringify(rows) : `${table}\n\n${flags.targets.table()}`}\n`);
  if (flags.readme) writeIntoReadme('memory', `${describeMachine()}\n\n${table}`);
  say(`kept in ${keepResult('memory', rows)}`);
}
