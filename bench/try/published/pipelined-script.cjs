// ioredis: two clients run a script of their own in pipelines, and send a pipeline again if it fails.
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require(process.argv[2]);

async function fill(shelf) {
  const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
  redis.defineCommand('stock', { numberOfKeys: 1, lua: "return redis.call('sadd', KEYS[1], ARGV[1])" });
  for (const row of [1, 2, 3]) {
    // The attempts outlast a second of LOADING.
    for (let attempt = 0; attempt < 20; attempt++) {
      const pipeline = redis
        .pipeline()
        .stock('stock', `${shelf}-${row}-left`)
        .stock('stock', `${shelf}-${row}-right`);
      const results = await pipeline.exec().catch(error => [[error]]);
      if (results.every(([error]) => error === null)) break;
      await sleep(100);
    }
  }
  return redis;
}

void Promise.all(['top', 'bottom'].map(fill)).then(async ([redis]) => {
  assert.equal(await redis.scard('stock'), 12);
  process.exit(0);
});
