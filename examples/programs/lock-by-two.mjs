/**
 * Three workers that take turns by a lock.
 *
 * The mistake: who is done deletes the lock, whosever it is. When the answer to DEL is lost, the client library sends DEL again; by then
 * another worker has the lock, and a third one gets it beside him. lock-by-one.mjs is right.
 */
import { Redis } from 'ioredis';
import { patiently } from './patiently.mjs';

const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

async function work(name) {
  const redis = new Redis(process.env.REDIS_URL);
  redis.on('error', () => {});
  for (let turn = 1; turn <= 2; turn++) {
    while ((await patiently(() => redis.set('lock', name, 'PX', 2000, 'NX'))) !== 'OK') await sleep(2);
    // The work takes much longer than a reconnect, so that the second DEL arrives while the next worker has the lock.
    await sleep(400);
    await patiently(() => redis.del('lock'));
  }
  redis.disconnect();
}

await Promise.all(['first', 'second', 'third'].map(work));
