/** @module Tests when a leader sends messages only to announce its commit index, and to whom. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  awaitCommit,
  mustNotifyCommit,
  notifiesCommitOnTick,
  notifyCommit,
  notifyCommitOnTick,
} from '../../../../src/store/raft/commit-notice.ts';
import { raftId } from '../../../../src/store/raft/index.ts';
import { type Bench, leading } from './bench.ts';

const BOTH = ['2: after 2 []', '3: after 2 []'];

/** Entry 2 is committed and applied, but no follower knows that. */
function owing(lazyCommitNotice: boolean): Bench {
  const bench = leading({ log: [1, 1], deferCommitNotice: true, lazyCommitNotice });
  for (const id of [2, 3]) bench.set(id, { sentCommit: 1 });
  bench.state.owesCommitNotice = true;
  return bench;
}

test('a lazy leader announces a commit at once only for a waiting member, a transfer or a membership change', () => {
  for (const [isLazy, fields, isDue] of [
    [false, {}, true],
    [false, { owesCommitNotice: false }, false],
    [true, {}, false],
    [true, { awaitingCommit: new Map([[3, [2]]]) }, true],
    [true, { transferee: 3 }, true],
    [true, { pendingConfIndex: 2 }, false],
    [true, { pendingConfIndex: 3 }, true],
  ] as const) {
    assert.is(mustNotifyCommit(Object.assign(owing(isLazy).state, fields)), isDue, JSON.stringify(fields));
  }
});

test('entries in flight put the notice off, except during a membership change', () => {
  const bench = owing(false);
  bench.append('a');
  notifyCommitOnTick(bench.state);
  assert.equal(
    [mustNotifyCommit(bench.state), notifiesCommitOnTick(bench.state), bench.sent()],
    [false, false, []],
  );
  bench.state.pendingConfIndex = 3;
  assert.ok(mustNotifyCommit(bench.state));
});

test('a notice to all settles the debt, and a notice to the waiting members does not', () => {
  for (const [isLazy, fields, sent] of [
    [true, {}, ['3: after 2 []']],
    [true, { pendingConfIndex: 2 }, ['3: after 2 []']],
    [true, { pendingConfIndex: 3 }, BOTH],
    [true, { transferee: 3 }, BOTH],
    [false, {}, BOTH],
  ] as const) {
    const bench = owing(isLazy);
    const { state } = bench;
    Object.assign(state, fields);
    awaitCommit(state, raftId(3));
    notifyCommit(state);
    assert.equal([bench.sent(), state.owesCommitNotice, state.awaitingCommit.size], [sent, sent !== BOTH, 0]);
  }
});

test('a member keeps waiting while entries are in flight', () => {
  const bench = owing(true);
  bench.append('a');
  awaitCommit(bench.state, raftId(3));
  notifyCommit(bench.state);
  assert.equal([...bench.state.awaitingCommit.keys()], [3]);
});

test('a tick announces an owed commit to the members that lack it', () => {
  const bench = owing(true);
  bench.set(2, { sentCommit: 2 });
  notifyCommitOnTick(bench.state);
  assert.equal([bench.sent(), bench.state.owesCommitNotice], [['3: after 2 []'], false]);
  bench.set(2, { sentCommit: 1 });
  notifyCommitOnTick(bench.state);
  assert.equal(bench.sent(), []);
});

test('only another member can wait, and the leader owes it a commit that it lacks', () => {
  for (const [isLazy, id, waiting, owes] of [
    [true, 3, [3], true],
    [true, 2, [], false],
    [true, 1, [], false],
    [true, 9, [], false],
    [false, 3, [3], true],
  ] as const) {
    const bench = owing(isLazy);
    bench.state.owesCommitNotice = false;
    bench.set(2, { sentCommit: 2 });
    awaitCommit(bench.state, raftId(id));
    assert.equal([[...bench.state.awaitingCommit.keys()], bench.state.owesCommitNotice], [waiting, owes]);
  }
});

test.run();
