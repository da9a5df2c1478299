/** @module Tests when a node campaigns, whom it asks, and which reason it gives for each decision of an election. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  answerVote,
  endElectionTimeout,
  sendVoteRequests,
  startElection,
} from '../../../../src/store/raft/election.ts';
import { type Entry, type Message, raftId } from '../../../../src/store/raft/index.ts';
import { stepMessage } from '../../../../src/store/raft/step.ts';
import {
  append,
  entry,
  heartbeat,
  type NodeOptions,
  snapshotMessage,
  voteReply,
  voteRequest,
} from '../single-node.ts';
import { Bench, leading } from './bench.ts';

const changeAt = (index: number): Entry => ({ ...entry(index, 1), type: 'conf-change-v2' });

/** Appends a membership change, and commits it without applying it. */
function commitChange({ state: { log } }: Bench): void {
  log.append([changeAt(log.lastIndex + 1)]);
  log.commitTo(log.lastIndex);
}

test('only a membership change that is committed and not applied keeps a node from campaigning', () => {
  for (const [committed, applied, role] of [
    [2, 1, 'pre-candidate'],
    [3, 1, 'follower'],
    [3, 2, 'follower'],
    [4, 1, 'follower'],
    [4, 3, 'pre-candidate'],
  ] as const) {
    const { state } = new Bench();
    state.log.append([entry(2, 1), changeAt(3), entry(4, 1)]);
    state.log.commitTo(committed);
    state.log.appliedTo(applied, 0);
    startElection(state, 'usual');
    assert.is(state.role, role, `${committed} ${applied}`);
  }
});

test('a node finds a membership change also behind an entry of more than a megabyte', () => {
  const bench = new Bench();
  bench.state.log.append([{ ...entry(2, 1), data: new Uint8Array(2 ** 20) }]);
  commitChange(bench);
  startElection(bench.state, 'usual');
  assert.is(bench.state.role, 'follower');
});

test('a leader starts no election, and neither does a node that should not lead', () => {
  const unwilling = new Bench();
  unwilling.state.mayCampaign = false;
  for (const { state } of [leading(), unwilling]) {
    startElection(state, 'transfer');
    assert.equal([state.term, state.campaigns], [1, 0]);
  }
});

test('a requested election waits for the shortest timeout while a lease may rely on this node', () => {
  for (const [leader, ticks, isBound] of [
    [0, 4, true],
    [0, 5, false],
    [2, 4, true],
    [2, 5, false],
  ] as const) {
    const { state } = new Bench({ votesAfterTicks: 5 });
    if (leader !== 0) {
      state.now = 100;
      stepMessage(state, heartbeat(leader, state.term));
    }
    state.now += ticks;
    endElectionTimeout(state);
    const expected = isBound ? ['follower', leader, 10] : ['pre-candidate', 0, 15];
    assert.equal([state.role, state.leader, state.electionTimeout], expected);
  }
});

test('a pre-vote and the election after it count as two campaigns, and neither is forced', () => {
  const { state, decisions } = new Bench({ voters: [1, 2], log: [1, 2, 2] });
  const request = { from: 1, to: 2, term: 3, lastLogIndex: 3, lastLogTerm: 2, forced: false };
  startElection(state, 'usual');
  assert.equal([state.takeOutbox(), state.campaigns], [[{ ...request, type: 'PreVote' }], 1]);
  assert.equal(state.takeAfterAppend(), [voteReply(1, 3, false, 'PreVoteReply')]);
  for (const from of [1, 2]) stepMessage(state, voteReply(from, 3, false, 'PreVoteReply'));
  assert.equal([state.takeOutbox(), state.campaigns], [[{ ...request, type: 'RequestVote' }], 2]);
  assert.equal(decisions, [{ kind: 'pre-vote-won' }]);
});

/** A candidate of term 2 among five voters, whose requests have left. */
function candidate(): Bench {
  const bench = new Bench({ voters: [1, 2, 3, 4, 5], preVote: false });
  startElection(bench.state, 'usual');
  bench.sent();
  return bench;
}

test('a candidate asks again only the other voters that have not replied, and only during its campaign', () => {
  const bench = candidate();
  for (const reply of [voteReply(2, 2), voteReply(4, 2, true)]) stepMessage(bench.state, reply);
  sendVoteRequests(bench.state);
  assert.equal(bench.sent(), ['3: RequestVote', '5: RequestVote']);
  stepMessage(bench.state, append(2, 2, [1, 1]));
  sendVoteRequests(bench.state);
  assert.equal(bench.sent(), []);
});

test('a candidate reports how its campaign has ended', () => {
  const elected = { kind: 'elected', votes: [1, 3, 5], firstEntry: { index: 2, term: 2 } };
  for (const [messages, decided] of [
    [[voteReply(5, 2), voteReply(2, 2, true), voteReply(1, 2), voteReply(3, 2)], [elected]],
    [[2, 3, 4].map(from => voteReply(from, 2, true)), [{ kind: 'defeated' }]],
    [[voteReply(2, 7, true)], [{ kind: 'withdrew', term: 7, from: 2 }]],
    [[heartbeat(2, 2)], []],
  ] as const) {
    const { state, decisions } = candidate();
    for (const message of messages) stepMessage(state, message);
    assert.equal(decisions, decided);
  }
});

test('a voter gives the reason for each refusal, and stays silent in a lease and after its start', () => {
  const behind = { why: 'log-behind', own: { index: 2, term: 3 }, candidate: { index: 9, term: 1 } };
  const cases: readonly [NodeOptions, leader: number, term: number, reason: object, replies: number][] = [
    [{ vote: 2 }, 0, 3, { why: 'has-voted', votedFor: 2 }, 1],
    [{}, 2, 3, { why: 'has-leader', leader: 2 }, 1],
    [{}, 0, 3, behind, 1],
    [{}, 2, 4, { why: 'hears-leader', leader: 2 }, 0],
    [{ votesAfterTicks: 1 }, 0, 4, { why: 'just-started' }, 0],
  ];
  for (const type of ['RequestVote', 'PreVote'] as const) {
    for (const [options, leader, term, reason, replies] of cases) {
      const { state, decisions } = new Bench({ log: [1, 3], ...options });
      state.leader = raftId(leader);
      stepMessage(state, voteRequest(3, term, [9, 1], type));
      assert.equal(decisions, [
        { kind: 'vote-refused', candidate: 3, term, isPreVote: type === 'PreVote', reason },
      ]);
      assert.equal([state.takeAfterAppend().length, state.term], [replies, 3]);
    }
  }
});

test('a pre-vote of an older term is refused because of the newer term', () => {
  const { state, decisions } = new Bench({ term: 5 });
  stepMessage(state, voteRequest(3, 4, [9, 4], 'PreVote'));
  const reason = { why: 'newer-term', term: 5 };
  assert.equal(decisions, [{ kind: 'vote-refused', candidate: 3, term: 4, isPreVote: true, reason }]);
});

test('a node that has just started follows a leader at once', () => {
  const messages: readonly Message[] = [heartbeat(2, 2), append(2, 2, [1, 1]), snapshotMessage(2, 2, [5, 2])];
  for (const message of messages) {
    const { state, decisions } = new Bench({ votesAfterTicks: 5 });
    stepMessage(state, message);
    const kinds = message.type === 'InstallSnapshot' ? ['snapshot-accepted'] : [];
    assert.equal([state.leader, decisions.map(({ kind }) => kind)], [2, kinds]);
  }
});

test('a voter repeats its vote to the same candidate', () => {
  const { state } = new Bench({ vote: 3 });
  stepMessage(state, voteRequest(3, 1, [1, 1]));
  assert.equal(state.takeAfterAppend(), [{ ...voteReply(1, 1), to: 3 }]);
});

/** Lets a node that should not lead refuse a candidate with a shorter log. */
function refuseAsUnwilling({ state }: Bench, electionElapsed: number): readonly unknown[] {
  Object.assign(state, { mayCampaign: false, electionElapsed });
  answerVote(state, voteRequest(3, 2, [0, 0], 'PreVote'));
  return [state.role, state.electionElapsed];
}

test('a node that should not lead campaigns as a last resort after two election timeouts', () => {
  assert.equal(refuseAsUnwilling(new Bench(), 19), ['follower', 19]);
  assert.equal(refuseAsUnwilling(new Bench(), 20), ['pre-candidate', 0]);
  assert.equal(refuseAsUnwilling(new Bench({ preVote: false }), 20), ['candidate', 0]);
});

test('a leader, a learner and a node with an unapplied membership change are no last resort', () => {
  const changing = new Bench();
  commitChange(changing);
  assert.equal(refuseAsUnwilling(changing, 20), ['follower', 20]);
  assert.equal(refuseAsUnwilling(new Bench({ voters: [2, 3], learners: [1] }), 20), ['follower', 20]);
  assert.equal(refuseAsUnwilling(leading(), 20), ['leader', 20]);
});

test('a follower that refuses a pre-vote for a shorter log waits only an eighth of its remaining timeout', () => {
  for (const [role, type, electionElapsed, timeout] of [
    ['follower', 'PreVote', 20, 31],
    ['follower', 'PreVote', 21, 31],
    ['follower', 'PreVote', 120, 100],
    ['follower', 'RequestVote', 20, 100],
    ['pre-candidate', 'PreVote', 20, 100],
  ] as const) {
    const { state } = new Bench({ thriftyBytes: 10 });
    Object.assign(state, { role, electionElapsed, electionTimeout: 100 });
    answerVote(state, voteRequest(3, 1, [0, 0], type));
    assert.equal(
      [state.role, electionElapsed + state.electionTimeout - state.electionElapsed],
      [role, timeout],
    );
  }
});

test.run();
