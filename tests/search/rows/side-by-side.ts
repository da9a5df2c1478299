/**
 * Compares what several simultaneous connections receive from this store and from an installed redis-server.
 *
 * @module
 */
import { startGateway } from '../../cluster/gateway/helpers.ts';
import { firstDifference } from '../../cluster/gateway/side-by-side.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import { need } from '../search.ts';

const STEPS = 500;

need(isRedisInstalled(), 'Redis 7');
const redisPort = await freePorts(1);
await RedisProcess.start(redisPort);
const { port } = await startGateway();

export async function run(seed: number): Promise<void> {
  const difference = await firstDifference(seed, STEPS, port, redisPort);
  if (difference !== null) throw new Error(difference);
}
