/**
 * Tests that a sequential test gets a race: a second copy of it comes between a read and its write.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inProject } from './project.js';

const SUITE = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
const { test, after } = require('node:test'), assert = require('node:assert'), { use } = require('./quota.js');
after(() => redis.disconnect());
test('counts', async () => { assert.equal([await use(redis), await use(redis)].join(), '1,2'); });`;

const COUNT = `const count = async redis => {
  const used = Number(await redis.get('used')) + 1;
  await redis.set('used', used);
  return used;
};`;

const QUOTAS = [
  ['an unguarded count loses an update', 'exports.use = count;', ['lost-update']],
  [
    'a count behind a mutex is not accused, although its test fails when it runs twice',
    'let last = Promise.resolve(); exports.use = redis => (last = last.then(() => count(redis)));',
    [],
  ],
] as const;

for (const [name, use, kinds] of QUOTAS) {
  test(name, () =>
    inProject({ 'quota.js': `${COUNT}\n${use}`, 'a.test.js': SUITE }, async project => {
      const { findings, coverage } = await project.try('--nodes 1 --faults order', 'node a.test.js');
      assert.equal(
        findings.map(({ kind }) => kind),
        kinds,
      );
      assert.equal([coverage?.orders.tried, coverage?.untestedRaces.length], [1, 1 - kinds.length]);
    }),
  );
}

test.run();
