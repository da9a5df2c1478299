/**
 * Tests what a refused write shows in a program whose client resends each call after a broken connection.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasRunners } from '../../../helpers/packed-project.ts';
import { inProject } from './project.ts';

const LIBRARY = `exports.throws = redis => redis.sadd('throws', 'ann');
exports.hides = redis => redis.sadd('hides', 'ann').catch(() => {});
exports.retries = redis => redis.sadd('retries', 'ann').catch(() => redis.sadd('retries', 'ann'));
exports.forgets = redis => {
  redis.sadd('forgets', 'ann');
};`;

const TESTS = `const assert = require('node:assert'), { test, after } = require('node:test'), shop = require('./shop.js');
const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
after(() => redis.disconnect());
for (const [name, add] of Object.entries(shop))
  test(name, async () => {
    await add(redis);
    await redis.ping();
    assert.equal(await redis.scard(name), 1);
  });`;

(hasRunners() ? test : test.skip)(
  'a write whose error is hidden or unhandled is a finding, and one that throws or retries is not',
  () =>
    inProject({ 'shop.js': LIBRARY, 'shop.test.js': TESTS }, async project => {
      const { findings } = await project.try('--nodes 1 --faults reply --runs 4', '"$NODE" shop.test.js');
      const open = findings.filter(({ rule }) => rule !== 'harmless');
      assert.equal(
        open.map(({ status, kind, calls, aim }) => `${status} ${kind} ${(calls[0] ?? aim)?.source}`),
        ['fail process-died shop.js:5', 'risk error-swallowed shop.js:2'],
      );
    }),
);

const READS = `exports.throws = redis => redis.get('price');
exports.hides = redis => redis.get('price').catch(() => null);
`;

const READ_TESTS = `${TESTS.slice(0, TESTS.indexOf('for (const'))}
test('misses', async () => {
  await redis.del('price');
  for (const read of [shop.throws, shop.hides]) assert.equal(await read(redis), null);
});
test('finds', async () => {
  await new Promise(done => setTimeout(done, 300));
  await redis.set('price', 3);
  for (const read of [shop.throws, shop.hides]) assert.equal(await read(redis), '3');
});
`;

(hasRunners() ? test : test.skip)(
  'a read whose error counts as a miss is listed with the test where it finds something, and with a script that repeats it',
  () =>
    inProject({ 'shop.js': READS, 'shop.test.js': READ_TESTS }, async project => {
      const { verdict, findings } = await project.try(
        '--nodes 1 --faults reply --runs 12',
        '"$NODE" shop.test.js',
      );
      const found = findings.find(({ calls }) => calls[0]?.source === 'shop.js:2');
      assert.equal(
        [verdict, found?.evidence, found?.basis, found?.test, found?.difference],
        [
          'pass',
          'observation',
          'test',
          'shop.test.js > finds',
          'GET price at shop.js:2 failed, and was not retried',
        ],
      );
      const strict = await project.shell(found?.repeat?.replace('try', 'try --strict') ?? '');
      assert.match(strict, /^FAIL .*GET price at shop\.js:2/ms);
    }),
);

const ALL_IN_ONE = `${TESTS.slice(0, TESTS.indexOf('for (const'))}
const priceOf = () => redis.get('price').catch(() => null);
test('finds', async () => {
  await redis.set('price', 3);
  assert.equal(await priceOf(), '3');
});
`;

(hasRunners() ? test : test.skip)('a hidden error is also listed if the test file makes all calls', () =>
  inProject({ 'shop.js': '', 'shop.test.js': ALL_IN_ONE }, async project => {
    const { verdict, findings } = await project.try(
      '--nodes 1 --faults reply --runs 4',
      '"$NODE" shop.test.js',
    );
    assert.is(verdict, 'pass');
    assert.equal(
      findings.map(({ rule, calls }) => `${rule} ${calls[0]?.source}`),
      ['test-failed shop.test.js:5'],
    );
  }),
);

const SHARED = `const add = (redis, key) => redis.sadd(key, 'ann');
exports.throws = redis => add(redis, 'throws');
exports.hides = redis => add(redis, 'hides').catch(() => {});`;

(hasRunners() ? test : test.skip)(
  'each caller of a shared line gets a failed call, and the one that catches it is the place',
  () =>
    inProject(
      {
        'shop.js': SHARED,
        'shop.test.js': TESTS.replace(
          'await add(redis);',
          "if (name === 'hides') await new Promise(done => setTimeout(done, 300));\n$&",
        ),
      },
      async project => {
        const { findings, coverage } = await project.try(
          '--nodes 1 --faults reply --runs 9',
          '"$NODE" shop.test.js',
        );
        assert.equal(
          [coverage?.faults.planned, findings[0]?.kind, findings[0]?.test, findings[0]?.calls[0]?.source],
          [2, 'error-swallowed', 'shop.test.js > hides', 'shop.js:3'],
        );
      },
    ),
);

test.run();
