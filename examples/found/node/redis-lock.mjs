/**
 * redis-lock 1.0.0: two workers take turns. The reply to `DEL` is lost. The first worker calls `done` again, and deletes the lock that the
 * second worker has by then.
 */

import redisLock from 'redis-lock';
import { createClient } from 'redis4';

const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

async function connect() {
  const client = createClient({ url: process.env.REDIS_URL });
  client.on('error', () => {});
  return client.connect();
}

/** The pause before a retry ends in the middle of the other worker's turn. Between two turns, a second `DEL` would find no lock. */
async function work(client) {
  const done = await redisLock(client, 5)('stock');
  await sleep(1000);
  while (
    !(await done().then(
      () => true,
      () => false,
    ))
  )
    await sleep(400);
}

const clients = await Promise.all([connect(), connect()]);
await Promise.all(clients.map(work));
process.exit(0);
