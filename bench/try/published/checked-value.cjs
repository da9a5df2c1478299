// node-redis: stores a page, and reads it back. The program repeats a call that fails.
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { createClient } = require(process.argv[2]);

const retried = call => call().catch(() => sleep(100).then(() => retried(call)));

void (async () => {
  const redis = createClient({ url: process.env.REDIS_URL }).on('error', () => {});
  await redis.connect();
  const page = '<h1>Welcome</h1>';
  await retried(() => redis.set('page', page));
  assert.equal(await retried(() => redis.get('page')), page);
  process.exit(0);
})();
