// node-redis 4: a subscriber receives news. The publisher repeats each message until it has arrived.
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { createClient } = require(process.argv[2]);

async function open() {
  const client = createClient({ url: process.env.REDIS_URL }).on('error', () => {});
  await client.connect();
  return client;
}

void (async () => {
  const [publisher, subscriber] = [await open(), await open()];
  const received = new Set();
  await subscriber.subscribe('news', message => received.add(message));
  for (const message of ['rain', 'sun']) {
    for (let attempt = 0; attempt < 40 && !received.has(message); attempt++) {
      publisher.publish('news', message).catch(() => {});
      await sleep(100);
    }
  }
  assert.equal(received.size, 2);
  process.exit(0);
})();
