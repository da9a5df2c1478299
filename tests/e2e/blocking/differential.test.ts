/**
 * Compares blocked clients at three nodes with those of one Redis 8.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../../src/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import { firstDifference, Side } from './differential.ts';

const PROGRAMS = 60;
const FIRST_SEED = testSeed();
const SHOWN_DIFFERENCES = 10;

const hasRedis = isRedisInstalled(8);
if (!hasRedis) process.stdout.write('skipped: needs redis-server 8\n');
const withRedis = hasRedis ? test : test.skip;

withRedis(`${PROGRAMS} random programs get the same replies as from Redis`, async () => {
  const port = await freePorts(1);
  const server = await RedisProcess.start(port, 8);
  const cluster = await startCluster({ nodes: 3, threads: 'one', config: { idleCores: 'sleep' } });
  const sides: Side[] = [];
  try {
    const here = await Side.open((await cluster.status()).nodes.map(node => node.port ?? 0));
    const redis = await Side.open([port]);
    sides.push(here, redis);
    const differing: number[] = [];
    for (
      let seed = FIRST_SEED;
      seed < FIRST_SEED + PROGRAMS && differing.length < SHOWN_DIFFERENCES;
      seed++
    ) {
      const difference = await firstDifference(seed, here, redis);
      if (difference !== null) {
        differing.push(seed);
        process.stdout.write(`${difference}\n\n`);
      }
    }
    assert.equal(differing, []);
  } finally {
    for (const side of sides) side.close();
    await cluster.stop();
    await server.stop();
  }
});

test.run();
