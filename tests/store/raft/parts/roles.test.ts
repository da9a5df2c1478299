/** @module Tests what a change of role or of membership resets, and what it keeps. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ConfChange, encodeConfChange, raftId } from '../../../../src/store/raft/index.ts';
import { applyConfChange, leaveJointIfDue } from '../../../../src/store/raft/membership.ts';
import { proposeAsLeader } from '../../../../src/store/raft/proposal.ts';
import { becomeCandidate, becomeFollower, becomeLeader } from '../../../../src/store/raft/roles.ts';
import { change } from '../group.ts';
import { appendReply, codeOf, entry } from '../single-node.ts';
import { Bench, leading } from './bench.ts';

const draftOf = (one: ConfChange) => ({ type: 'conf-change-v2', data: encodeConfChange(one) }) as const;

test('a former leader keeps nothing of its leadership, and keeps its vote only within the term', () => {
  for (const [term, vote] of [
    [1, 1],
    [2, 0],
  ] as const) {
    const bench = leading({ vote: 1, log: [1, 1] });
    const { state } = bench;
    const { reads, tracker, awaitingCommit } = state;
    Object.assign(state, { electionElapsed: 3, heartbeatElapsed: 1, electionTimeout: 99, transferee: 3 });
    Object.assign(state, {
      leaseGivenUp: true,
      pendingConfIndex: 2,
      uncommittedBytes: 9,
      owesCommitNotice: true,
    });
    reads.add({ from: state.id, context: 'r' }, 1, state.id);
    awaitingCommit.set(raftId(2), [1]);
    tracker.recordVote(raftId(2), true);
    bench.set(2, { isReplyOptional: true, isDeferred: true });
    state.flow.beginRead(1);
    becomeFollower(state, term, raftId(3));
    assert.equal([state.role, state.term, state.vote, state.leader], ['follower', term, vote, 3]);
    assert.equal([state.electionElapsed, state.heartbeatElapsed, state.electionTimeout], [0, 0, 15]);
    assert.equal([state.transferee, state.pendingConfIndex, state.uncommittedBytes], [0, 0, 0]);
    assert.equal([state.leaseGivenUp, state.owesCommitNotice, awaitingCommit.size], [false, false, 0]);
    assert.not(state.flow.awaitsBatchTick);
    assert.is(reads.heartbeatPosition, 0);
    assert.equal([reads.ackedIndex(state.id), tracker.grantedVotes], [undefined, []]);
    assert.equal([bench.those('isReplyOptional'), bench.those('isDeferred')], [[], []]);
    assert.equal(
      tracker.members.map(({ match, next }) => [match, next]),
      [
        [2, 3],
        [0, 3],
        [0, 3],
      ],
    );
  }
});

test('a candidate has no leader, and a new leader counts only on itself', () => {
  const bench = new Bench({ log: [1, 1] });
  const { state } = bench;
  state.leader = raftId(2);
  becomeCandidate(state);
  assert.equal([state.leader, state.vote, state.term], [0, 1, 2]);
  state.electionElapsed = 5;
  becomeLeader(state);
  assert.equal([state.leader, state.electionElapsed, state.pendingConfIndex], [1, 0, 2]);
  assert.equal([bench.member(1).state, bench.those('recentActive')], ['replicate', [1]]);
  assert.equal(state.takeAfterAppend(), [appendReply(1, 2, 3)]);
});

test('a leader reports its own removal', () => {
  const { state, decisions } = leading();
  applyConfChange(state, change('remove', 1));
  assert.equal(decisions, [{ kind: 'stepped-down', term: 1, reason: { why: 'removed' } }]);
});

test('a membership change ends the deferral, and keeps a transfer to a voter', () => {
  const bench = leading({ voters: [1, 2, 3, 4] });
  bench.set(3, { isDeferred: true });
  bench.state.transferee = raftId(2);
  applyConfChange(bench.state, change('remove', 4));
  assert.equal([bench.those('isDeferred'), bench.state.transferee, bench.sent()], [[], 2, []]);
});

test('a follower sends nothing when the membership changes', () => {
  const bench = new Bench();
  applyConfChange(bench.state, change('add-voter', 4));
  applyConfChange(bench.state, change('remove', 1));
  assert.equal([bench.sent(), bench.decisions], [[], []]);
});

test('a membership change is pending at its own index, and a dropped one is not pending', () => {
  const { state } = leading({ maxUncommittedBytes: 4 });
  const drafts = [entry(0, 0, 'a'), draftOf(change('add-voter', 4)), entry(0, 0, 'b')];
  state.uncommittedBytes = 1;
  assert.equal(
    [codeOf(() => proposeAsLeader(state, drafts)), state.pendingConfIndex],
    ['proposal-dropped', 0],
  );
  state.uncommittedBytes = 0;
  proposeAsLeader(state, drafts);
  assert.equal([state.pendingConfIndex, state.takeAfterAppend()], [3, [appendReply(1, 1, 4)]]);
});

test('only an empty change may follow in joint consensus, and only there', () => {
  const { state } = leading();
  proposeAsLeader(state, [draftOf({ transition: 'explicit', operations: [] })]);
  assert.equal(
    state.log.unstable.next().map(({ type }) => type),
    ['normal'],
  );
});

/** A leader in a joint consensus that ends by itself. */
function joint(): Bench {
  const bench = leading();
  applyConfChange(bench.state, { ...change('remove', 3), transition: 'implicit' });
  return bench;
}

test('only a leader proposes to leave joint consensus, and only when no change is pending', () => {
  for (const [fields, lastIndex] of [
    [{ pendingConfIndex: 1 }, 2],
    [{ pendingConfIndex: 2 }, 1],
    [{ role: 'follower' }, 1],
  ] as const) {
    const { state } = joint();
    Object.assign(state, fields);
    leaveJointIfDue(state);
    assert.is(state.log.lastIndex, lastIndex);
  }
});

test('a leader that leaves joint consensus hides no violated invariant', () => {
  const { state } = joint();
  state.log.committed = 9;
  assert.is(
    codeOf(() => leaveJointIfDue(state)),
    'invariant-violated',
  );
});

test.run();
