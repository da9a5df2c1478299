// Bee-Queue: a worker that handles two jobs, one after the other.
const assert = require('node:assert');
const Queue = require(process.argv[2]);
const queue = new Queue('add', { redis: { url: process.env.REDIS_URL } });
queue.on('error', () => {});
const sums = new Map();
queue.process(async job => {
  sums.set(job.id, job.data.x + job.data.y);
});
async function main() {
  await queue.ready();
  for (const x of [1, 2]) {
    await queue.createJob({ x, y: 3 }).setId(`job${x}`).save();
    while (!sums.has(`job${x}`)) await new Promise(resolve => setTimeout(resolve, 50));
    assert.equal(sums.get(`job${x}`), x + 3);
  }
  process.exit(0);
}
void main();
