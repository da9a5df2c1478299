/** @module Tests that libraries keep their promises with fifty callers: on Redis, which proves the checks, and on three nodes. */
import { test } from 'uvu';
import { freePorts } from '../../helpers/free-ports.ts';
import { PASSWORD, ProgramCluster } from '../../helpers/program-cluster.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import { Callers, type Store } from './callers.ts';
import { PROMISES } from './promises.ts';

const PORT = await freePorts(10);
const REDIS_PORT = PORT + 9;
const cluster = new ProgramCluster(PORT);
const hasRedis = isRedisInstalled(8);
if (!hasRedis) process.stdout.write('skipped: needs redis-server 8\n');
let redis: RedisProcess | null = null;

test.before(async () => {
  if (hasRedis) redis = await RedisProcess.start(REDIS_PORT, 8, ['--enable-debug-command', 'local']);
  // The background expiry of Redis 8.8 can delete a key in a millisecond in which scripts have still seen it. Snowflake ids then repeat.
  await redis?.call(['DEBUG', 'SET-ACTIVE-EXPIRE', '0']);
  await cluster.start();
});
test.after(async () => {
  await Promise.all([cluster.end(), redis?.stop()]);
});

const atNodes = (nodes: readonly number[]): Store => ({
  ports: nodes.map(node => cluster.portOf(node)),
  password: PASSWORD,
  replicas: 2,
  keepsLeader: true,
});

const STORES: Readonly<Record<string, () => Promise<Store>>> = {
  'on Redis': async () => ({ ports: [REDIS_PORT], replicas: 0, keepsLeader: true }),
  'at the leader': async () => atNodes([await cluster.leader()]),
  'at all nodes': async () => atNodes([0, 1, 2]),
};

for (const [promise, check] of Object.entries(PROMISES)) {
  for (const [place, open] of Object.entries(STORES)) {
    (hasRedis || place !== 'on Redis' ? test : test.skip)(`${promise}, ${place}`, async () => {
      for (const isPipelined of [false, true]) {
        await using callers = new Callers(await open(), isPipelined);
        await check(callers);
      }
    });
  }
}

test.run();
