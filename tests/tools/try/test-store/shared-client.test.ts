/**
 * Tests `explore` on web code whose requests share one client, and under fake timers.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { mock } from 'node:test';
import { Redis } from 'ioredis';
import { createClientPool } from 'redis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../../src/base/config/load-config.ts';
import { startRedis } from '../../../helpers/start-redis.ts';

const test = suite('explore with a shared client');

test('races are found on one connection of ioredis, of node-redis and of its pool', () => {
  const names = ['stale cache fill, a pool', 'it locks, one client', 'logout, one client', 'plain cache'];
  const program = shippedFile('bench/try/programs/web-code.mjs');
  const { stdout, stderr } = spawnSync(process.execPath, [program, ...names], { encoding: 'utf8' });
  const lines = stdout.trim().split('\n');
  assert.equal(
    lines.map(line => (JSON.parse(line) as { verdict: string }).verdict),
    ['fail', 'fail', 'fail', 'pass'],
    `${stdout}${stderr}`,
  );
});

test('a call that waits for a client of a pool keeps its source line', async () => {
  const server = await startRedis({ keepAlive: true });
  const pool = createClientPool({ url: server.url }, { maximum: 1 }).on('error', () => {});
  await pool.connect();
  try {
    const body = async (): Promise<void> => {
      await Promise.all([pool.get('a'), pool.get('b')]);
    };
    const { findings } = await server.explore(body, { schedule: ['clients error LOADING of 2nd get'] });
    assert.match(findings[0]?.calls[0]?.source ?? '', /shared-client\.test\.[jt]s:\d+$/);
  } finally {
    pool.destroy();
    await server.stop();
  }
});

test('fake timers that keep the client from reconnecting are named, and are no hang', async () => {
  const server = await startRedis({ keepAlive: true });
  const redis = new Redis(server.url).on('error', () => {});
  await redis.ping();
  mock.timers.enable({ apis: ['setTimeout'] });
  try {
    const error = await server.explore(() => redis.get('a'), { timeoutMs: 3000 }).then(String, String);
    assert.match(error, 'fake timers were on');
  } finally {
    redis.disconnect();
    mock.timers.reset();
    await server.stop();
  }
});

test.run();
