/**
 * Tests lost replies and lost commands with unmodified client libraries. After a lost reply the write is stored but the client has no
 * answer; after a lost command there is neither. `LOST_ANSWERS` is the number of calls per client, with a small default.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';

const test = suite('lost answers');
const CALLS = Number(process.env.LOST_ANSWERS ?? 12);
const CLI_PROCESSES = 12;
const PYTHON = '/usr/bin/python3';
const PYTHON_SCRIPT = fileURLToPath(
  new URL('../../../tests/cluster/gateway/lost-answers.py', import.meta.url),
);
let cluster: Cluster;
let ports: readonly number[];

test.before(async () => {
  cluster = await startCluster({ nodes: 3, seed: 5, config: { ...STABLE_ELECTIONS, rpcTimeoutMs: 30_000 } });
  ports = (await cluster.status()).nodes.map(({ port }) => port);
});
test.after(() => cluster.stop());

const portFor = (call: number): number => ports[call % ports.length] ?? 0;

/** Makes all calls. The promise resolves with the number of answered calls, after all others have timed out. */
type Calls = (prefix: string) => Promise<number>;

/** Returns how often the last fault has affected a command. */
const hits = async (): Promise<number> => (await cluster.clients.list()).faults.at(-1)?.hits ?? 0;

async function untilInjected(count: number): Promise<void> {
  const endMs = performance.now() + HANG_MS;
  while ((await hits()) < count && performance.now() < endMs) await new Promise(go => setTimeout(go, 10));
  assert.is(await hits(), count);
}

const withIoredis: Calls = async prefix => {
  let answered = 0;
  const clients = Array.from({ length: CALLS }, (_, call) => {
    const redis = new Redis({ host: '127.0.0.1', port: portFor(call) });
    redis.lpush(`${prefix}:${call}`, 'x').then(
      () => answered++,
      () => {},
    );
    return redis;
  });
  await untilInjected(CALLS);
  for (const redis of clients) redis.disconnect();
  return answered;
};

const withNodeRedis: Calls = async prefix => {
  let answered = 0;
  // node-redis creates a new class for each set of options.
  const first = ports.map(port => createClient({ socket: { host: '127.0.0.1', port } }));
  const clients = await Promise.all(
    Array.from({ length: CALLS }, async (_, call) => {
      const redis = first[call % first.length]?.duplicate() ?? createClient();
      redis.on('error', () => {});
      await redis.connect();
      redis.lPush(`${prefix}:${call}`, 'x').then(
        () => answered++,
        () => {},
      );
      return redis;
    }),
  );
  await untilInjected(CALLS);
  for (const redis of clients) redis.destroy();
  return answered;
};

const withPython: Calls = async prefix => {
  const child = spawn(PYTHON, [PYTHON_SCRIPT, String(portFor(0)), prefix, String(CALLS)], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  let printed = '';
  child.stdout.on('data', chunk => {
    printed += String(chunk);
  });
  await untilInjected(CALLS);
  child.stdin.end();
  await once(child, 'close');
  return Number(printed);
};

const withCli: Calls = async prefix => {
  let answered = 0;
  for (let first = 0; first < CALLS; first += CLI_PROCESSES) {
    const next = Math.min(first + CLI_PROCESSES, CALLS);
    const processes = Array.from({ length: next - first }, (_, at) => {
      const args = ['-p', String(portFor(at)), 'lpush', `${prefix}:${first + at}`, 'x'];
      const child = spawn('redis-cli', args, { stdio: ['ignore', 'pipe', 'ignore'] });
      child.stdout.once('data', () => answered++);
      return child;
    });
    await untilInjected(next);
    const ends = processes.map(child => once(child, 'close'));
    for (const child of processes) child.kill();
    await Promise.all(ends);
  }
  return answered;
};

const has = (program: string, ...args: readonly string[]): boolean =>
  spawnSync(program, args, { stdio: 'ignore' }).status === 0;

const CLIENTS: readonly (readonly [name: string, calls: Calls, isThere: boolean])[] = [
  ['ioredis', withIoredis, true],
  ['node-redis', withNodeRedis, true],
  ['redis-py', withPython, has(PYTHON, '-c', 'import redis')],
  ['redis-cli', withCli, has('redis-cli', '--version')],
];

for (const [name, calls, isThere] of CLIENTS) {
  for (const what of ['reply', 'command'] as const) {
    const title = `${name}: each lost ${what} leaves ${what === 'reply' ? 'its element' : 'nothing'}, and no answer`;
    (isThere ? test : test.skip)(title, async () => {
      const prefix = `${name}:${what}`;
      const which = { command: 'LPUSH', key: `${prefix}:*`, next: CALLS };
      await (what === 'reply' ? cluster.clients.loseReply(which) : cluster.clients.loseCommand(which));
      assert.is(await calls(prefix), 0);
      assert.is(await hits(), CALLS);
      const lengths = await Promise.all(
        Array.from({ length: CALLS }, (_, call) => cluster.command(['LLEN', `${prefix}:${call}`])),
      );
      const expected = what === 'reply' ? '(integer) 1' : '(integer) 0';
      assert.equal([...new Set(lengths.map(({ text }) => text))], [expected]);
      await cluster.clients.heal();
    });
  }
}

test.run();
