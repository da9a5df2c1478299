// BullMQ 1: a worker does three jobs. The producer repeats a call that fails.
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, QueueScheduler, Worker } = require(process.argv[2]);

const connection = { host: process.env.REDIS_HOST, port: Number(process.env.REDIS_PORT) };
const quiet = emitter => emitter.on('error', () => {});
const done = new Set();

void (async () => {
  const queue = quiet(new Queue('mails', { connection }));
  quiet(new QueueScheduler('mails', { connection, stalledInterval: 1000, maxStalledCount: 5 }));
  const options = { connection, lockDuration: 2000, runRetryDelay: 100 };
  quiet(new Worker('mails', async ({ id }) => done.add(id).size, options));
  for (const jobId of ['ann', 'bob', 'eve']) {
    const add = () => queue.add('send', {}, { jobId });
    await sleep(50).then(add).catch(add);
  }
  for (let look = 0; look < 120 && done.size < 3; look++) await sleep(50);
  assert.equal(done.size, 3);
  process.exit(0);
})();
