// A suite for node:test. TESTS: the number of its tests. ROUNDS: how often each test uses its feature, with three calls each time.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { Redis } from 'ioredis';
import { FEATURES } from './large-suite-app.mjs';

const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
after(() => {
  redis.disconnect();
  writeFileSync('ended', '');
});

const features = Object.entries(FEATURES);
for (let number = 0; number < Number(process.env.TESTS); number++) {
  const [name, use] = features[number % features.length];
  void test(`${name} ${number}`, async () => {
    for (let round = 0; round < Number(process.env.ROUNDS); round++)
      assert.equal(await use(redis, `${name}:${number}:${round}`), 'ann');
  });
}
