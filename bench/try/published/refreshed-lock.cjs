// redis-semaphore: two workers add to a file under a mutex. One has long work, which outlasts a refresh, and one short work. A worker that is told of a lost lock does not write.
const assert = require('node:assert');
const Redis = require('ioredis');
const { Mutex } = require(process.argv[2]);
let file = 0;
let written = 0;

async function worker(workMs) {
  const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
  let lost = false;
  const mutex = new Mutex(redis, 'report', {
    lockTimeout: 2000,
    refreshInterval: 100,
    onLockLost: () => {
      lost = true;
    },
  });
  await mutex.acquire();
  try {
    const before = file;
    await new Promise(resolve => setTimeout(resolve, workMs)); // the work
    if (!lost) {
      file = before + 1;
      written++;
    }
  } finally {
    await mutex.release();
    await redis.quit();
  }
}
void Promise.all([worker(350), worker(10)]).then(() =>
  assert.equal(file, written, 'both workers were in the critical section'),
);
