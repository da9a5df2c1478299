/**
 * Uses the features of ioredis and redis-py in front of a real Redis, with and without the gateway in between. Every result must be the
 * same. The packages of these libraries do not contain their own tests.
 *
 * @module
 */
import { execFile, spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startTarget } from '../../../../tools/try/proxy/start-target.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { casesOf } from '../../../helpers/long-form.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { freePort, openProxy } from './redis-setup.ts';

const test = suite('client libraries through the gateway');
const PROGRAMS = resolve(import.meta.dirname, '../../../../tests/e2e/programs');
/** Debian's Python has redis-py 4.3. CI installs a second one with redis-py 7, which also speaks RESP3. */
const PYTHONS = ['/usr/bin/python3', 'python3', 'python-redis7'];

const pythonWith = (version: number): string | undefined =>
  PYTHONS.find(
    python => spawnSync(python, ['-c', `import redis; assert redis.VERSION[0] >= ${version}`]).status === 0,
  );

/** Library, protocol, version of Redis, program, and its interpreter if the library is installed. */
const CLIENTS = [
  ['ioredis', 3, 7, 'ioredis-tour.mjs', () => process.execPath],
  ['ioredis', 2, 8, 'ioredis-tour.mjs', () => process.execPath],
  ['redis-py', 2, 7, 'redis_py_tour.py', () => pythonWith(4)],
  ['redis-py', 3, 8, 'redis_py_tour.py', () => pythonWith(5)],
] as const;

async function compare(version: number, run: (port: number) => Promise<string>): Promise<string> {
  const port = await freePort();
  await using redis = await RedisProcess.start(port, version);
  const expected = await run(port);
  await redis.call(['FLUSHALL']);
  const proxy = await openProxy(port);
  try {
    assert.fixture(await run(proxy.port), expected);
  } finally {
    await proxy.close();
  }
  await redis.call(['FLUSHALL']);
  // As in `raftkv try`: the gateway reads and records every call, and copies keys before they change.
  await redis.call(['SELECT', '3']);
  await redis.call(['SET', 'kept', '1']);
  const { cluster, reset } = await startTarget({ target: { host: '127.0.0.1', port }, takesBack: true });
  try {
    await cluster.clients.record();
    const { nodes } = await cluster.status();
    assert.fixture(await run(nodes[0]?.port ?? 0), expected);
    assert.ok((await cluster.clients.calls()).length > 1000);
    await reset(false);
    assert.match(
      await redis.callRaw(['EVAL', "return redis.call('INFO', 'keyspace')", '0']),
      /Keyspace\s+db3:keys=1,\S+\s*$/,
    );
  } finally {
    await cluster.stop();
  }
  return expected;
}

for (const [name, protocol, version, file, interpreter] of casesOf(CLIENTS, 1)) {
  const path = isRedisInstalled(version) ? interpreter() : undefined;
  const title = `${name} with RESP${protocol} and Redis ${version}`;
  if (path === undefined) {
    process.stdout.write(`skipped: ${title}, because one of them is not installed\n`);
    test.skip(title, () => undefined);
    continue;
  }
  test(title, async () => {
    const results = await compare(version, async port => {
      const words = [`${PROGRAMS}/${file}`, String(port), String(protocol)];
      return (await promisify(execFile)(path, words, { timeout: HANG_MS })).stdout;
    });
    assert.match(results, new RegExp(`^protocol: '?${protocol}'?\n(.+\n){15}done\n$`));
  });
}

test.run();
