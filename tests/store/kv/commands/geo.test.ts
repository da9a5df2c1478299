/** @module Tests the GEO commands on a sorted set that GEOADD did not write. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Replica } from '../replica.ts';

const SEARCH = ['georadiusbymember', 'k', 'm', '1', 'km'];

function withFraction(level?: number): Replica {
  const replica = new Replica(undefined, level);
  replica.run('zadd', 'k', '1.5', 'm');
  return replica;
}

test('as in Redis, WITHHASH drops the fraction of a score, and STORE keeps it', () => {
  const replica = withFraction();
  assert.equal(replica.run(...SEARCH, 'withhash'), [['m', 1]]);
  replica.run(...SEARCH, 'store', 'copy');
  assert.equal(replica.run('zscore', 'copy', 'm'), { kind: 'double', value: 1.5 });
});

test('a script of level 13 keeps its result', () => {
  const script = 'return tostring(redis.call(unpack(ARGV))[1][2])';
  assert.is(withFraction(13).run('eval', script, '0', ...SEARCH, 'withhash'), '1.5');
});

test.run();
