/** redis-semaphore 5.8: a mutex around each of five reports. The answer to `SET … NX` is lost, and the mutex waits for a lock that is its own. */
import { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';

const redis = new Redis(process.env.REDIS_URL);
redis.on('error', () => {});
for (let report = 1; report <= 5; report++) {
  // By default `acquire` gives up after 10 s, just when the lock expires. Chance then decides whether the last attempt succeeds.
  const mutex = new Mutex(redis, `report-${report}`, { acquireTimeout: 1000 });
  await mutex.acquire();
  console.log(`report ${report} is made`);
  await mutex.release();
}
process.exit(0);
