/**
 * Tests which records count as locks, whose late reply a node withholds.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { appendWords, Replica } from './replica.ts';

const LOCK = "redis.call('set', 'lock', 1, 'nx', 'px', 500)";

for (const [script, isLock] of [
  [LOCK, true],
  [`redis.call('llen', 'jobs') ${LOCK}`, true],
  ["redis.call('setnx', 'lock', 1) redis.call('pexpire', 'lock', 500)", true],
  ["redis.call('setnx', 'lock', 1) redis.call('pexpire', 'jobs', 500)", false],
  [`redis.call('rpop', 'jobs') ${LOCK}`, false],
  [`${LOCK} redis.call('incr', 'token')`, false],
  [`${LOCK} redis.call('publish', 'news', 1)`, false],
] as const) {
  test(`${script} is ${isLock ? 'a lock' : 'more than a lock'}`, () => {
    const replica = new Replica();
    appendWords(replica.builder, ['RPUSH', 'jobs', 'a']);
    appendWords(replica.builder, ['EVAL', script, '0']);
    assert.equal(replica.applyBuilt().locks, isLock ? [{ record: 1, ttlMs: 500 }] : undefined);
  });
}

test.run();
