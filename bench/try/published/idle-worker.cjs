// BullMQ: a worker that is idle between two jobs.
const assert = require('node:assert');
const { Queue, Worker } = require(process.argv[2]);
const url = new URL(process.env.REDIS_URL);
const connection = { host: url.hostname, port: Number(url.port) };
const queue = new Queue('paint', { connection });
const painted = new Set();
const worker = new Worker(
  'paint',
  async job => {
    painted.add(job.data.color);
  },
  { connection },
);
for (const part of [queue, worker]) part.on('error', () => {});

async function main() {
  await worker.waitUntilReady();
  for (const color of ['blue', 'red']) {
    await queue.add('car', { color }, { jobId: color });
    while (!painted.has(color)) await new Promise(resolve => setTimeout(resolve, 50));
  }
  assert.equal(painted.size, 2);
  process.exit(0);
}
void main();
