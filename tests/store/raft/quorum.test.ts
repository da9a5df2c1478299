/** Tests majorities against a simple count. */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type RaftId, raftId } from '../../../src/store/raft/index.ts';
import {
  jointCommitted,
  jointVote,
  majorityCommitted,
  majorityOf,
  majorityVote,
  type VoteOutcome,
} from '../../../src/store/raft/tracker/quorum.ts';
import { fc } from '../../helpers/properties.ts';
import { ids } from './single-node.ts';

const quorum = suite('quorum');

const voters = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { maxLength: 7 }).map(list => ids(...list));
const knowledge = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<ReadonlyMap<RaftId, T>> =>
  fc.array(fc.tuple(fc.integer({ min: 1, max: 9 }).map(raftId), value)).map(pairs => new Map(pairs));

/** Returns the highest index that more than half of the voters have. */
function committedByCounting(half: readonly RaftId[], acked: ReadonlyMap<RaftId, number>): number {
  if (half.length === 0) return Number.POSITIVE_INFINITY;
  const candidates = [0, ...acked.values()].filter(
    index => half.filter(id => (acked.get(id) ?? 0) >= index).length * 2 > half.length,
  );
  return Math.max(...candidates);
}

quorum('the committed index is the highest that more than half of the voters have', async () => {
  await fc.assert(
    fc.property(voters, knowledge(fc.nat(5)), (half, acked) => {
      const index = majorityCommitted(half, { ackedIndex: id => acked.get(id) });
      assert.is(index, committedByCounting(half, acked));
    }),
  );
});

quorum('a joint quorum commits what both halves commit', async () => {
  await fc.assert(
    fc.property(voters, voters, knowledge(fc.nat(5)), (incoming, outgoing, acked) => {
      const halves = { voters: incoming, outgoing };
      const expected = Math.min(committedByCounting(incoming, acked), committedByCounting(outgoing, acked));
      assert.is(jointCommitted(halves, { ackedIndex: id => acked.get(id) }), expected);
    }),
  );
});

/** Returns a result only if it is the same for all possible values of the missing votes. */
function outcomeByTrying(half: readonly RaftId[], votes: ReadonlyMap<RaftId, boolean>): VoteOutcome {
  const wins = (missing: boolean): boolean =>
    half.length === 0 || half.filter(id => votes.get(id) ?? missing).length * 2 > half.length;
  if (wins(false)) return 'won';
  return wins(true) ? 'pending' : 'lost';
}

quorum('a vote is decided when the missing answers cannot change it', async () => {
  await fc.assert(
    fc.property(voters, knowledge(fc.boolean()), (half, votes) => {
      assert.is(
        majorityVote(half, id => votes.get(id)),
        outcomeByTrying(half, votes),
      );
    }),
  );
});

quorum('a joint vote needs both halves', async () => {
  await fc.assert(
    fc.property(voters, voters, knowledge(fc.boolean()), (incoming, outgoing, votes) => {
      const parts = [outcomeByTrying(incoming, votes), outcomeByTrying(outgoing, votes)];
      const [first = 'won'] = parts;
      let expected: VoteOutcome = 'pending';
      if (parts.every(part => part === first)) expected = first;
      else if (parts.includes('lost')) expected = 'lost';
      assert.is(
        jointVote({ voters: incoming, outgoing }, id => votes.get(id)),
        expected,
      );
    }),
  );
});

quorum('any two majorities share a voter', () => {
  for (let count = 1; count < 12; count += 1) assert.ok(2 * majorityOf(count) > count);
});

quorum.run();
