/** @module Tests for how long a leader keeps its log for the receiver of a snapshot. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SlowFollowers } from '../../../../src/store/node/snapshot-transfer/slow-followers.js';
import { id, stub } from '../../../helpers/stubs.js';

const NOTHING = Number.POSITIVE_INFINITY;

/** Member 2 receives the snapshot at index 20 in tick 100. The log ends at 50. Returns a function that runs a tick. */
function receiving(): (tick: number, match: number, member?: number) => number {
  const slow = new SlowFollowers(10);
  slow.receives(id(2), 20, 100);
  return (tick, match, member = 2) => {
    slow.tick(tick, () =>
      stub({
        progress: [
          { id: 1, match: 50 },
          { id: member, match },
        ],
        lastIndex: 50,
      }),
    );
    return slow.neededAfter;
  };
}

test('a leader without slow followers does not compute its status', () => {
  const slow = new SlowFollowers(10);
  slow.tick(2, () => {
    throw new Error('the status was computed');
  });
  assert.is(slow.neededAfter, NOTHING);
});

test('only an index beyond the snapshot is progress, and progress restarts the time limit', () => {
  for (const match of [5, 20]) {
    const tick = receiving();
    assert.equal([tick(109, match), tick(110, match)], [20, NOTHING]);
  }
  const tick = receiving();
  assert.equal([tick(109, 21), tick(118, 21), tick(119, 21)], [21, 21, NOTHING]);
});

test('a follower stops counting when it has the whole log or is no member', () => {
  assert.equal([receiving()(101, 49), receiving()(101, 50), receiving()(101, 30, 3)], [49, NOTHING, NOTHING]);
});

test.run();
