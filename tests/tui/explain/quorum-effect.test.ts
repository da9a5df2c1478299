import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  effectOfCutting,
  effectOfLosing,
  reachableVoters,
} from '../../../src/explain/texts/quorum-effect.ts';
import { statusOf } from '../fixtures.ts';

const test = suite('what a fault would do to the quorum');

test('reachable voters count both directions and running nodes only', () => {
  const three = { nodes: 3, leader: 0 };
  assert.is(reachableVoters(statusOf()), 5);
  assert.is(reachableVoters(statusOf({ down: [4] })), 4);
  assert.is(
    reachableVoters(
      statusOf({
        ...three,
        drops: [
          [0, 1, 1],
          [0, 2, 1],
          [1, 2, 1],
        ],
      }),
    ),
    1,
  );
  assert.is(reachableVoters(statusOf({ ...three, drops: [[0, 1, 1]] })), 2, 'the leader reaches one');
  assert.is(
    reachableVoters(statusOf({ ...three, leader: null, drops: [[0, 1, 1]] })),
    3,
    'node 2 would reach both',
  );
});

test('a quorum can only be lost where there is one', () => {
  assert.equal(effectOfLosing(statusOf({ down: [3, 4] }), [0]), {
    before: 3,
    after: 2,
    quorum: 3,
    losesQuorum: true,
  });
  assert.not.ok(effectOfLosing(statusOf({ down: [4] }), [0]).losesQuorum);
  assert.not.ok(effectOfLosing(statusOf({ leader: null, down: [2, 3, 4] }), [0]).losesQuorum);
  const two = statusOf({ nodes: 2, leader: 0 });
  assert.ok(effectOfCutting(two, [{ from: 0, to: 1 }]).losesQuorum);
});

test.run();
