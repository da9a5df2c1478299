/** @module Tests when a lock is too old to be granted. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withoutLateLocks } from '../../../../src/store/node/late-locks.js';
import { stub } from '../../../helpers/stubs.js';

/** Each record has the reply `OK`, and takes a lock if it has a TTL. Returns which replies stay. */
function granted(ttls: readonly (number | null)[], begunMs: number, endedMs: number): readonly boolean[] {
  const replies = Object.freeze(ttls.map(() => 'OK'));
  const locks = ttls.flatMap((ttlMs, record) => (ttlMs === null ? [] : [{ record, ttlMs }]));
  const batch = locks.length === 0 ? { replies } : { replies, locks };
  return withoutLateLocks(stub(batch), begunMs, endedMs).map(reply => reply === 'OK');
}

test('a lock is withheld after more than half of its TTL, and all other replies stay', () => {
  assert.equal(granted([2000, null, 1999, 5000], 0, 1000), [true, true, false, true]);
  assert.equal(granted([null], 9000, 9000), [true]);
});

test('a delay below half a second withholds nothing', () => {
  assert.equal([granted([10], 499, 499), granted([10], 500, 500)], [[true], [false]]);
});

test('the work of a single record does not count against its lock', () => {
  assert.equal([granted([1000], 0, 9000), granted([1000, null], 0, 9000)], [[true], [false, true]]);
});

test.run();
