// node-resque 5 with the plugin JobLock: two workers build two reports. After the lock's timeout, the program asks again for a missing report.
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require(process.argv[2]);

const connection = () => ({
  pkg: 'ioredis',
  host: process.env.REDIS_HOST,
  port: Number(process.env.REDIS_PORT),
});
const built = new Set();
const perform = async week => built.add(await sleep(30, week)).size;
const jobs = { report: { plugins: ['JobLock'], pluginOptions: { JobLock: { lockTimeout: 2 } }, perform } };

void (async () => {
  const queue = new Queue({ connection: connection() }, jobs).on('error', () => {});
  await queue.connect();
  for (const week of [1, 2]) await queue.enqueue('reports', 'report', [week]);
  for (const name of ['first:1', 'second:1']) {
    const worker = new Worker({ connection: connection(), queues: ['reports'], name, timeout: 200 }, jobs);
    await worker.on('error', () => {}).connect();
    worker.start();
  }
  for (let look = 1; look <= 100 && built.size < 2; look++) {
    await sleep(50);
    const missing = look === 60 ? [1, 2].filter(week => !built.has(week)) : [];
    for (const week of missing) await queue.enqueue('reports', 'report', [week]);
  }
  assert.equal(built.size, 2);
  await sleep(100);
  process.exit(0);
})();
