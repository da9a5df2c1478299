/** @module Tests which replies a leader requires, what it does with them, and what it reports about commits. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { raftId } from '../../../../src/store/raft/index.ts';
import { advanceCommit, stepLeader, tickLeader } from '../../../../src/store/raft/leader.ts';
import { stepMessage } from '../../../../src/store/raft/step.ts';
import { appendReply, heartbeat, heartbeatReply, type NodeOptions, rejection } from '../single-node.ts';
import { type Bench, leading } from './bench.ts';

const FIVE = [1, 2, 3, 4, 5];

const local = (type: 'Beat' | 'CheckQuorum' | 'Unreachable', from = 1) =>
  ({ type, from: raftId(from), to: raftId(1), term: 0 }) as const;

test('a leader spares as many voters as a majority can do without, and only voters that have replied', () => {
  const cases: readonly [NodeOptions, silent: number[], spared: number[], expected: number[]][] = [
    [{}, [], [], [2, 3]],
    [{ electionTicks: 8 }, [], [], [2, 3]],
    [{ electionTicks: 7 }, [], [], []],
    [{ optionalReplies: false }, [], [], []],
    [{ outgoing: [1, 2, 3] }, [], [], []],
    [{}, [2], [], [3]],
    [{}, [2, 3], [], []],
    [{}, [2, 3], [2, 3], [4, 5]],
    [{ voters: [1, 3, 4], learners: [2] }, [], [], [3]],
    [{ voters: [2, 3, 4], learners: [1] }, [], [], [2]],
  ];
  for (const [options, silent, spared, expected] of cases) {
    const bench = leading({ voters: FIVE, optionalReplies: true, ...options });
    for (const id of silent) bench.set(id, { recentActive: false, isReplyOptional: spared.includes(id) });
    stepLeader(bench.state, local('CheckQuorum'));
    assert.equal(
      [bench.those('isReplyOptional'), bench.those('recentActive')],
      [expected, [1]],
      JSON.stringify(options),
    );
  }
});

test('a leader without a majority reports that, and sends no further heartbeat', () => {
  const bench = leading({ optionalReplies: true });
  for (const id of [2, 3]) bench.set(id, { recentActive: false });
  Object.assign(bench.state, { electionElapsed: 9, heartbeatElapsed: 1 });
  tickLeader(bench.state);
  assert.equal(bench.decisions, [{ kind: 'stepped-down', term: 1, reason: { why: 'no-majority' } }]);
  assert.equal([bench.state.role, bench.state.leader, bench.sent()], ['follower', 0, []]);
});

test('a leader reports the node from which it has learned of a newer term', () => {
  const { state, decisions } = leading();
  stepMessage(state, heartbeat(3, 4));
  assert.equal(decisions, [
    { kind: 'stepped-down', term: 1, reason: { why: 'newer-term', term: 4, from: 3 } },
  ]);
});

test('only half way to the next check does a missing reply of another member end the sparing', () => {
  for (const [electionElapsed, silent, spared] of [
    [4, 3, []],
    [4, 1, [2]],
    [3, 3, [2]],
    [5, 3, [2]],
  ] as const) {
    const bench = leading({ electionTicks: 11 });
    bench.set(2, { recentActive: false, isReplyOptional: true });
    bench.set(silent, { recentActive: false });
    bench.state.electionElapsed = electionElapsed;
    tickLeader(bench.state);
    assert.equal(bench.those('isReplyOptional'), spared);
  }
});

test('heartbeats leave at their interval, and a requested one is no quorum check', () => {
  const bench = leading({ heartbeatTicks: 3 });
  const counts = Array.from({ length: 6 }, () => {
    tickLeader(bench.state);
    return bench.sent().length;
  });
  stepLeader(bench.state, local('Beat'));
  assert.equal(
    [counts, bench.sent().length, bench.those('recentActive')],
    [[0, 0, 2, 0, 0, 2], 2, [1, 2, 3]],
  );
});

test('each reply shows that its sender is alive', () => {
  for (const reply of [heartbeatReply(2, 1), appendReply(2, 1, 1), rejection(2, 1, 1, 0)]) {
    const bench = leading();
    bench.set(2, { recentActive: false, unanswered: 3 });
    stepLeader(bench.state, reply);
    assert.equal([bench.member(2).recentActive, bench.link(2).unanswered, bench.sent()], [true, 0, []]);
  }
});

test('an unreachable member keeps its probe or its snapshot, and no transfer starts', () => {
  for (const state of ['probe', 'snapshot'] as const) {
    const bench = leading();
    bench.set(2, { state, next: 9, flowPaused: true });
    stepLeader(bench.state, local('Unreachable', 2));
    const { next, flowPaused } = bench.member(2);
    assert.equal([bench.member(2).state, next, flowPaused, bench.state.transferee], [state, 9, true, 0]);
  }
});

test('a leader reports each commit once, with the voters that have the entry', () => {
  const bench = leading({ voters: FIVE, learners: [6], log: [1, 1, 1, 1], commit: 1 });
  for (const [id, match] of [
    [1, 4],
    [2, 2],
    [3, 3],
    [5, 3],
    [6, 4],
  ] as const)
    bench.set(id, { match });
  assert.equal([advanceCommit(bench.state), advanceCommit(bench.state)], [true, false]);
  assert.equal(bench.decisions, [
    { kind: 'committed', entry: { index: 3, term: 1 }, previousCommit: 1, acknowledgedBy: [1, 3, 5] },
  ]);
});

test('a leader reports that it withholds the commit of an older entry, but only to a listener of requests', () => {
  for (const watchesRequests of [true, false]) {
    const bench = leading({ log: [1, 1, 2], commit: 1 });
    bench.state.listener = { ...bench.state.listener, watchesRequests };
    for (const id of [1, 2]) bench.set(id, { match: 2 });
    assert.not.ok(advanceCommit(bench.state));
    const withheld = { kind: 'commit-withheld', entry: { index: 2, term: 1 }, term: 2 };
    assert.equal([bench.decisions, bench.sent()], [watchesRequests ? [withheld] : [], []]);
  }
});

test('a deferred commit notice is owed only if other members exist, and missing entries leave at once', () => {
  for (const [voters, owes, sent] of [
    [[1], false, []],
    [[1, 2, 3], true, ['3: after 1 [2]']],
  ] as const) {
    const bench = leading({ voters, deferCommitNotice: true, log: [1, 1], commit: 1 });
    for (const id of voters.slice(0, 2)) bench.set(id, { match: 2, next: 3 });
    advanceCommit(bench.state);
    assert.equal([bench.state.owesCommitNotice, bench.sent()], [owes, sent]);
  }
});

/** Entry 2 is committed. Member `id` was sent this entry without the commit index, and has not acknowledged it. */
function lagging(id: number, options: NodeOptions = {}): Bench {
  const bench = leading({ log: [1, 1], ...options });
  bench.set(id, { match: 1, sentCommit: 1 });
  return bench;
}

test('a late acknowledgement gets the commit index at once or with a notice, unless it is the own one', () => {
  for (const [id, deferCommitNotice, sent, owes] of [
    [3, false, ['3: after 2 []'], false],
    [3, true, [], true],
    [1, false, [], false],
    [1, true, [], false],
  ] as const) {
    const bench = lagging(id, { deferCommitNotice });
    stepLeader(bench.state, appendReply(id, 1, 2));
    assert.equal([bench.sent(), bench.state.owesCommitNotice], [sent, owes]);
  }
});

test('a leader sends itself no entries when its disk acknowledges some', () => {
  const bench = leading();
  bench.append('a', 'b');
  stepLeader(bench.state, appendReply(1, 1, 2));
  assert.equal(bench.sent(), []);
});

test('an old acknowledgement ends no probe and causes no message', () => {
  for (const [state, index] of [
    ['probe', 1],
    ['replicate', 2],
    ['snapshot', 2],
  ] as const) {
    const bench = leading({ log: [1, 1] });
    bench.append('a');
    bench.set(2, { state });
    stepLeader(bench.state, appendReply(2, 1, index));
    assert.equal([bench.member(2).state, bench.sent()], [state, []]);
  }
});

test('a member that is probed is probed further, also if entries may be repeated', () => {
  const bench = leading({ log: [1, 1, 1], repeatBytes: 100 });
  bench.set(2, { state: 'probe', match: 0 });
  stepLeader(bench.state, rejection(2, 1, 3, 1, 1));
  assert.equal([bench.member(2).state, bench.sent()], ['probe', ['2: after 1 [2,3]']]);
});

test('a rejection without news sends nothing, although entries wait', () => {
  const bench = leading({ repeatBytes: 100 });
  bench.append('a');
  stepLeader(bench.state, rejection(2, 1, 1, 0));
  assert.equal(bench.sent(), []);
});

test('only the target of a transfer is told to campaign, and only when it has the whole log', () => {
  const bench = leading({ voters: [1, 2, 3, 4, 5, 6, 7] });
  bench.append('a', 'b');
  for (const id of [2, 3]) bench.set(id, { next: 4 });
  bench.state.transferee = raftId(3);
  for (const reply of [appendReply(2, 1, 3), appendReply(3, 1, 2)]) stepLeader(bench.state, reply);
  assert.equal([bench.sent(), bench.state.leaseGivenUp], [[], false]);
  stepLeader(bench.state, appendReply(3, 1, 3));
  assert.equal([bench.sent(), bench.state.leaseGivenUp], [['3: TimeoutNow'], true]);
});

test('the target of a transfer is no longer deferred', () => {
  const bench = leading();
  bench.set(3, { isDeferred: true });
  stepLeader(bench.state, { type: 'TransferLeader', from: raftId(3), to: raftId(1), term: 0 });
  assert.equal([bench.those('isDeferred'), bench.sent()], [[], ['3: TimeoutNow']]);
});

test.run();
