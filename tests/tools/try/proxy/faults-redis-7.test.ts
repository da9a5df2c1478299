/**
 * Runs the tests of client faults in front of a real Redis 7. The faults must have the same effect there as on this project's own store.
 *
 * @module
 */
import { suite } from 'uvu';
import { isRedisInstalled } from '../../../store/kv/redis-process.ts';
import { standBeforeRedis } from './redis-setup.ts';

const VERSION = 7;
const last = suite('the end of Redis 7');

if (isRedisInstalled(VERSION)) {
  const stop = await standBeforeRedis(VERSION);
  await import('../../../cluster/gateway/outcomes/client-faults.test.ts');
  last('stops it', stop);
} else {
  last.skip('Redis 7 is not installed', () => undefined);
}
last.run();
