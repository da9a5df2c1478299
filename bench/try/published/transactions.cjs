// ioredis: transactions, with the README's setting for ElastiCache failovers.
const assert = require('node:assert');
const Redis = require(process.argv[2]);
const redis = new Redis(process.env.REDIS_URL, {
  reconnectOnError: error => (error.message.includes('READONLY') ? 2 : false),
});
redis.on('error', () => {});

async function main() {
  for (const name of ['ada', 'bob', 'cy']) {
    const replies = await redis
      .multi()
      .set(`user:${name}`, name)
      .set(`mail:${name}`, `${name}@example.com`)
      .get(`user:${name}`)
      .exec();
    assert.deepEqual(replies, [
      [null, 'OK'],
      [null, 'OK'],
      [null, name],
    ]);
    assert.equal(await redis.get(`mail:${name}`), `${name}@example.com`);
  }
  redis.disconnect();
}
void main();
