/** @module Tests the order of members in the tracker, and its answers about nodes that are no members. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { raftId } from '../../../../src/store/raft/index.ts';
import { restoreMembership } from '../../../../src/store/raft/tracker/changer.ts';
import { Tracker } from '../../../../src/store/raft/tracker/tracker.ts';
import { confState } from '../single-node.ts';

const CONTEXT = { lastIndex: 0, maxInflightMessages: 1, maxInflightBytes: 1 };

test('members and voters are in the order of their ids, whichever half they belong to', () => {
  const tracker = new Tracker(raftId(1));
  assert.equal([tracker.members, tracker.voters, tracker.configuration], [[], [], confState([])]);
  tracker.adopt(restoreMembership(confState([10, 4], [1], [2, 4]), CONTEXT));
  assert.equal(
    [tracker.members.map(({ id }) => id), tracker.voters],
    [
      [1, 2, 4, 10],
      [2, 4, 10],
    ],
  );
  assert.equal(
    [1, 2, 9].map(id => tracker.isVoter(raftId(id))),
    [false, true, false],
  );
  assert.equal(
    [2, 9].map(id => tracker.ackedIndex(raftId(id))),
    [0, undefined],
  );
});

test.run();
