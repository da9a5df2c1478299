/**
 * Compares random commands of several simultaneous connections with a real Redis. The test is skipped if Redis is not installed.
 * `npm run search -- side-by-side` tries more seeds.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../helpers/free-ports.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import { inMemoryOnly, startGateway } from './helpers.ts';
import { firstDifference } from './side-by-side.ts';

const test = suite('side by side with Redis');
const withRedis = isRedisInstalled() ? inMemoryOnly(test) : test.skip;

const PORT = await freePorts(10);
const SEEDS = [1, 2, 3, 4];
const STEPS = 150;

withRedis('clients that wait, listen and keep copies receive the same', async () => {
  const redis = await RedisProcess.start(PORT);
  const { gateway, port } = await startGateway();
  try {
    for (const seed of SEEDS) {
      const found = await firstDifference(seed, STEPS, port, PORT);
      assert.is(found, null, found ?? '');
    }
  } finally {
    await gateway.close();
    await redis.stop();
  }
});

test.run();
