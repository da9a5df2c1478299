/**
 * Tests that a sequential suite shows a lock which is taken or freed in two calls. Each wrong lock has a correct twin.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isLong } from '../../../helpers/long-form.ts';
import { inProject } from './project.ts';

const TAKE_AT_ONCE = "(await redis.set('door', token, 'PX', 60000, 'NX')) !== null";
const TAKE_AFTER_GET =
  "(await redis.get('door')) === null && (await redis.set('door', token, 'PX', 60000)) !== null";
const FREE_AT_ONCE = `redis.eval("return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0", 1, 'door', token)`;
const FREE_AFTER_GET = "(await redis.get('door')) === token ? redis.del('door') : 0";
const FREE_WATCHED = `(await redis.watch('door')) && (await redis.get('door')) === token
  ? (await redis.multi().del('door').exec())?.[0][1] : 0`;

/** The first test is the cheapest, and never frees the lock. */
const TESTS = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
const assert = require('node:assert'), { test, after, afterEach } = require('node:test');
const { take, free } = require('./lock.js');
afterEach(() => redis.del('door'));
after(() => redis.disconnect());
test('takes', async () => assert.ok(await take(redis, 'ann')));
test('frees', async () => {
  for (const token of ['bob', 'eve', 'joe']) {
    assert.ok(await take(redis, token));
    assert.equal(await free(redis, token), 1);
  }
});`;

const LOCKS = [
  ['GET and SET give a lock two holders', TAKE_AFTER_GET, FREE_AT_ONCE, ['proof claimed-twice lock.js:1']],
  [
    'GET and DEL may free the lock of another client',
    TAKE_AT_ONCE,
    FREE_AFTER_GET,
    ['risk lock-overtime lock.js:2'],
  ],
  ['SET NX and a script are correct', TAKE_AT_ONCE, FREE_AT_ONCE, []],
  ['WATCH makes GET and DEL correct', TAKE_AT_ONCE, FREE_WATCHED, []],
] as const;

for (const [name, take, free, expected] of isLong ? LOCKS : LOCKS.slice(0, 3))
  test(name, () => {
    const lock = `exports.take = async (redis, token) => ${take};\nexports.free = async (redis, token) => ${free};`;
    return inProject({ 'lock.js': lock, 'a.test.js': TESTS }, async project => {
      const { findings } = await project.try('--nodes 1 --faults order,expire', '"$NODE" a.test.js');
      const listed = findings.filter(({ evidence }) => evidence !== 'observation');
      assert.equal(
        listed.map(({ evidence, kind, calls }) => `${evidence} ${kind} ${calls[0]?.source}`),
        expected,
      );
    });
  });

test.run();
