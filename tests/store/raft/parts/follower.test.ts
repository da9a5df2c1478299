/** @module Tests what a follower answers to its leader, and what it reports about its log. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { tickElection } from '../../../../src/store/raft/follower.ts';
import { NONE, raftId } from '../../../../src/store/raft/index.ts';
import { stepMessage } from '../../../../src/store/raft/step.ts';
import { append, appendReply, codeOf, entry, heartbeat, rejection, snapshotMessage } from '../single-node.ts';
import { Bench } from './bench.ts';

const accepted = (term: number, index: number) => [appendReply(1, term, index, raftId(2))];

test('repeated committed entries hide neither the new entries nor the commit index of their message', () => {
  const entries = [entry(2, 2), entry(3, 2), entry(4, 3), entry(5, 3)];
  for (const [flow, count, index] of [
    ['paced', 4, 5],
    ['paced', 2, 3],
    ['paced', 1, 3],
    ['plain', 4, 3],
  ] as const) {
    const { state, decisions } = new Bench({ log: [1, 2, 2], term: 3, flow });
    stepMessage(state, append(2, 3, [1, 1], entries.slice(0, count), 9));
    assert.equal(state.takeAfterAppend(), accepted(3, index));
    assert.equal([state.log.lastIndex, state.log.committed, decisions], [index, index, []]);
  }
});

test('a follower reports the first entry that it loses, and nothing if it loses none', () => {
  const truncated = {
    kind: 'truncated',
    leader: 2,
    own: { index: 3, term: 1 },
    replacement: { index: 3, term: 2 },
  };
  for (const [terms, decided] of [
    [[1, 2, 2], [truncated]],
    [[1, 1, 2], []],
    [[1], []],
  ] as const) {
    const { state, decisions } = new Bench({ log: [1, 1, 1], commit: 1, term: 2 });
    stepMessage(
      state,
      append(
        2,
        2,
        [1, 1],
        terms.map((term, at) => entry(at + 2, term)),
      ),
    );
    assert.equal([decisions, state.takeAfterAppend()], [decided, accepted(2, 1 + terms.length)]);
  }
});

test('a follower that rejects entries reports what it has in the place of the previous one', () => {
  for (const [index, ownTerm, hintIndex] of [
    [2, 1, 2],
    [5, null, 3],
  ] as const) {
    const { state, decisions } = new Bench({ log: [1, 1, 1], commit: 1, term: 2 });
    stepMessage(state, append(2, 2, [index, 2], [entry(index + 1, 2)]));
    assert.equal(decisions, [{ kind: 'append-rejected', leader: 2, previous: { index, term: 2 }, ownTerm }]);
    assert.equal(state.takeAfterAppend(), [{ ...rejection(1, 2, index, hintIndex, 1), to: 2 }]);
  }
});

test('a message after the commit index is compared with the log', () => {
  const { state } = new Bench({ term: 2 });
  stepMessage(state, append(2, 2, [1, 1], [entry(2, 2)]));
  assert.equal(state.takeAfterAppend(), accepted(2, 2));
});

test('a snapshot up to the commit index replaces nothing, also if the log no longer has its entry', () => {
  const { state } = new Bench({ snapshot: { index: 5, term: 1 }, log: [1, 1], commit: 6 });
  stepMessage(state, snapshotMessage(2, 1, [3, 1]));
  assert.equal([state.takeAfterAppend(), state.log.unstable.snapshot], [accepted(1, 6), null]);
});

test('each message of the leader restarts the election timer and gets one reply', () => {
  for (const role of ['follower', 'pre-candidate', 'candidate'] as const) {
    for (const message of [heartbeat(2, 1), append(2, 1, [1, 1]), snapshotMessage(2, 1, [5, 1])]) {
      const state = Object.assign(new Bench().state, { role, electionElapsed: 7 });
      stepMessage(state, message);
      const replies = [...state.takeOutbox(), ...state.takeAfterAppend()];
      assert.equal([state.role, state.leader, state.electionElapsed, replies.length], ['follower', 2, 0, 1]);
    }
  }
});

test('a follower reports a leader of an older term, and does not follow it', () => {
  for (const message of [heartbeat(2, 1), append(2, 1, [1, 1])]) {
    const { state, decisions } = new Bench({ term: 4 });
    stepMessage(state, message);
    assert.equal([decisions, state.leader], [[{ kind: 'leader-outdated', leader: 2, term: 4 }], NONE]);
  }
});

test('a follower forwards a request without a sender in its own name', () => {
  const route = { from: NONE, to: raftId(1), term: 0 };
  for (const request of [
    { type: 'Propose', ...route, entries: [entry(0, 0, 'a')] },
    { type: 'ReadIndex', ...route, context: 'r' },
  ] as const) {
    const { state } = new Bench();
    state.leader = raftId(2);
    stepMessage(state, request);
    assert.equal([state.takeOutbox(), state.readStates], [[{ ...request, from: 1, to: 2 }], []]);
  }
});

test('a node without a leader drops a proposal', () => {
  for (const role of ['follower', 'pre-candidate', 'candidate'] as const) {
    const state = Object.assign(new Bench().state, { role });
    const proposal = { type: 'Propose', from: state.id, to: state.id, term: 0, entries: [] } as const;
    assert.is(
      codeOf(() => stepMessage(state, proposal)),
      'proposal-dropped',
    );
  }
});

test('the timer starts again with a pre-vote, and runs on at a node that should not lead', () => {
  for (const [mayCampaign, role, elapsed] of [
    [true, 'pre-candidate', 0],
    [false, 'follower', 15],
  ] as const) {
    const state = Object.assign(new Bench().state, { mayCampaign, electionElapsed: 14 });
    tickElection(state);
    assert.equal([state.role, state.electionElapsed], [role, elapsed]);
  }
});

test.run();
