/** @module Tests which messages change the term of a node, and what the reports of its storage change. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  APPEND_THREAD,
  APPLY_THREAD,
  entriesBytes,
  type Message,
  NONE,
  raftId,
} from '../../../../src/store/raft/index.ts';
import { RaftLog } from '../../../../src/store/raft/log/log.ts';
import { checkOrigin, stepMessage } from '../../../../src/store/raft/step.ts';
import { stub } from '../../../helpers/stubs.ts';
import {
  appendReply,
  codeOf,
  confState,
  entry,
  heartbeatReply,
  snapshotMessage,
  voteReply,
  voteRequest,
} from '../single-node.ts';
import { Bench, leading } from './bench.ts';

test('storage messages come only from the own threads, and replies only from members', () => {
  const { state } = new Bench();
  const codeFor = (type: Message['type'], from: number) =>
    codeOf(() => checkOrigin(state, stub({ type, from: raftId(from) })));
  for (const type of ['StorageAppend', 'StorageAppendReply', 'StorageApply', 'StorageApplyReply'] as const)
    assert.equal(
      [2, APPEND_THREAD, APPLY_THREAD].map(from => codeFor(type, from)),
      ['local-message', undefined, undefined],
    );
  for (const type of [
    'AppendEntriesReply',
    'RequestVoteReply',
    'PreVoteReply',
    'HeartbeatReply',
    'ReadIndexReply',
  ] as const)
    assert.equal(
      [2, 9].map(from => codeFor(type, from)),
      [undefined, 'peer-not-found'],
    );
});

test('a higher term is adopted, except from a pre-vote and from its grant, and only a leader is followed', () => {
  for (const [message, term, leader] of [
    [voteRequest(2, 5, [9, 4], 'PreVote'), 1, NONE],
    [voteReply(2, 5, false, 'PreVoteReply'), 1, NONE],
    [voteReply(2, 5, true, 'PreVoteReply'), 5, NONE],
    [voteRequest(2, 5, [9, 4]), 5, NONE],
    [heartbeatReply(2, 5), 5, NONE],
    [snapshotMessage(2, 5, [9, 4]), 5, 2],
  ] as const) {
    const { state, decisions } = new Bench();
    stepMessage(state, message);
    const decided =
      message.type === 'InstallSnapshot' ? [{ kind: 'snapshot-accepted', leader, index: 9 }] : [];
    assert.equal([state.term, state.leader, decisions], [term, leader, decided], message.type);
  }
});

test('a message of a higher term is handled after the term is adopted', () => {
  const { state } = new Bench();
  stepMessage(state, {
    type: 'ReadIndexReply',
    from: raftId(2),
    to: state.id,
    term: 5,
    index: 7,
    context: 'r',
  });
  assert.equal([state.readStates, state.role], [[{ index: 7, context: 'r' }], 'follower']);
});

test('a vote request, a snapshot and a reply of an older term have no effect', () => {
  for (const message of [voteRequest(2, 1, [9, 4]), snapshotMessage(2, 1, [9, 1]), appendReply(2, 1, 1)]) {
    const { state, decisions } = new Bench({ term: 5 });
    stepMessage(state, message);
    assert.equal(
      [state.hasMessages, state.vote, state.leader, state.log.lastIndex, decisions],
      [false, NONE, NONE, 1, []],
    );
  }
});

test('applied entries free their share of both limits', () => {
  const bench = leading();
  const { state, storage } = bench;
  const entries = [entry(2, 1, 'abc'), entry(3, 1, 'de')];
  storage.append([...entries, entry(4, 1)]);
  const log = new RaftLog(storage, { maxApplyingBytes: entriesBytes(entries), applyUnstable: true });
  Object.assign(state, { log, uncommittedBytes: 7 });
  log.commitTo(4);
  log.appliedTo(1, 0);
  log.acceptApplying(entries);
  stepMessage(state, { type: 'StorageApplyReply', from: APPLY_THREAD, to: state.id, term: 0, entries });
  assert.equal([log.applied, log.hasCommittedToApply, state.uncommittedBytes], [3, true, 2]);
});

test('entries that are applied after a snapshot has passed them do not take the applied index back', () => {
  const { state } = new Bench();
  const snapshot = { index: 9, term: 1, confState: confState([1, 2, 3]) };
  const to = state.id;
  state.log.restore(snapshot);
  stepMessage(state, {
    type: 'StorageAppendReply',
    from: APPEND_THREAD,
    to,
    term: 1,
    index: 0,
    logTerm: 0,
    snapshot,
  });
  stepMessage(state, { type: 'StorageApplyReply', from: APPLY_THREAD, to, term: 0, entries: [entry(1, 1)] });
  assert.equal([state.log.applied, state.log.unstable.snapshot], [9, null]);
});

test.run();
