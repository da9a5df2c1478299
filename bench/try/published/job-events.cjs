// Bull: adds two jobs with ids, and waits for the result of each.
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const Queue = require(process.argv[2]);

const settings = { stalledInterval: 1000, lockDuration: 2000, maxStalledCount: 5 };
const queue = new Queue('sums', process.env.REDIS_URL, { settings }).on('error', () => {});
queue.process(({ data }) => sleep(50, 2 * data.number));

void (async () => {
  for (const number of [1, 2]) {
    const job = await queue.add({ number }, { jobId: `sum-${number}` });
    assert.equal(await Promise.race([job.finished(), sleep(8000, 'no result')]), 2 * number);
  }
  process.exit(0);
})();
