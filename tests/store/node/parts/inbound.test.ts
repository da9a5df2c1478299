/** @module Tests which part of a node gets each message, and which messages are dropped. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { eachMessage, Inbound } from '../../../../src/store/node/inbound.js';
import { NodeError } from '../../../../src/store/node/node-error.js';
import { Outbox } from '../../../../src/store/node/outbox.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import type { Frame } from '../../../../src/store/node/wire/frame.js';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.js';
import { Calls, id, membership, stub } from '../../../helpers/stubs.js';

/** Node 1 in term 2, in its third start. */
function setUp(role: string) {
  const calls = new Calls();
  const named = (part: string, ...names: readonly string[]) =>
    Object.fromEntries(names.map(name => [name, () => calls.add(`${part}.${name}`)]));
  const raft = { id: 1, role, term: 2, leader: 2, configuration: membership([1, 2, 3]) };
  const machine = { lastTerm: 2 };
  const pipeline = { isBehind: false };
  const logClock = { isKnown: true, ...named('clock', 'asked', 'answered') };
  const watch = { isCalled: false, ...calls.methods('heard', 'granted') };
  const parts = {
    raft,
    machine,
    pipeline,
    logClock,
    watch,
    options: { epoch: 3 },
    clock: { tick: 9 },
    applier: { membershipIndex: 4 },
    host: named('host', 'event', 'gatewayMessage'),
    outbox: { add: ({ type, to }: NodeMessage) => calls.add(type, 'to', to) },
    proposals: calls.methods('notAppended'),
    reads: calls.methods('forfeitLease'),
    placer: named('placer', 'arrive', 'passDeadlines'),
    snapshots: named('snapshots', 'receiveChunk', 'receiveReply'),
    resender: named('resender', 'answered'),
    membership: calls.methods('onRemovedNotice'),
    checkpoints: named('checkpoints', 'receive'),
    gatewayMessages: { receive: ({ from }: NodeMessage) => (from === 2 ? {} : null) },
  };
  const inbound = new Inbound(stub(parts), stub({ step: () => calls.add('core') }));
  const take = (type: string, fields: object = {}): string => {
    inbound.takeMessage(stub({ type, from: 2, to: 1, term: 2, entries: [], ...fields }));
    return calls.take();
  };
  return { inbound, parts, raft, machine, pipeline, logClock, watch, calls, take };
}

test('each message reaches its part, and only those that are not routine count as a change', () => {
  for (const [type, reached, stirs] of [
    ['Propose', 'placer.arrive', 1],
    ['SnapshotChunk', 'snapshots.receiveChunk', 1],
    ['SnapshotChunkReply', 'snapshots.receiveReply', 1],
    ['StateHash', 'checkpoints.receive', 0],
    ['Removed', 'onRemovedNotice', 1],
    ['ClockQuery', 'clock.asked', 0],
    ['ClockReading', 'clock.answered; resender.answered', 0],
    ['Publish', 'host.gatewayMessage', 0],
    ['PublishReply', 'host.gatewayMessage', 0],
    ['AppendEntries', 'heard true; core', 1],
    ['Heartbeat', 'heard true; core', 0],
    ['HeartbeatReply', 'core', 0],
    ['ReadIndex', '', 1],
    ['TransferLeader', '', 1],
    ['TimeoutNow', 'core', 1],
  ] as const) {
    const { inbound, watch, take } = setUp('follower');
    assert.equal(
      [take(type), inbound.stirs, inbound.dropped, watch.isCalled],
      [reached, stirs, 0, type === 'TimeoutNow'],
      type,
    );
  }
});

test('a message for another identity, a bare InstallSnapshot and an unknown gateway message are dropped and counted', () => {
  const { inbound, take } = setUp('follower');
  assert.equal(
    [take('Heartbeat', { to: 257 }), take('InstallSnapshot'), take('Publish', { from: 3 }), inbound.dropped],
    ['', '', '', 3],
  );
});

test('a node whose disk is behind takes no entries, but still hears its leader', () => {
  const { pipeline, take } = setUp('follower');
  pipeline.isBehind = true;
  assert.equal(
    [
      take('AppendEntries', { entries: [{}] }),
      take('AppendEntries', { from: 3 }),
      take('Heartbeat', { from: 3 }),
    ],
    ['', 'heard false; core', 'heard false; core'],
  );
});

test('a refusal counts only for a batch of this start', () => {
  const { take } = setUp('follower');
  assert.equal(
    [2, 3].map(epoch => take('ProposeRefused', { epoch, sequence: 7 })),
    ['', 'notAppended 7 2 9'],
  );
});

test('a vote counts only in the phase and the term that asked for it', () => {
  for (const [role, type, fields, counted] of [
    ['candidate', 'RequestVoteReply', {}, 'granted 2; host.event; core'],
    ['candidate', 'RequestVoteReply', { term: 1 }, 'core'],
    ['candidate', 'RequestVoteReply', { reject: true }, 'core'],
    ['candidate', 'PreVoteReply', {}, 'core'],
    ['pre-candidate', 'PreVoteReply', { term: 3 }, 'granted 2; core'],
    ['pre-candidate', 'RequestVoteReply', {}, 'core'],
  ] as const)
    assert.is(setUp(role).take(type, fields), counted);
});

test('only a leader that has applied an entry of its term tells a candidate that it is no member', () => {
  const { machine, take } = setUp('leader');
  assert.equal([take('PreVote', { from: 4 }), take('RequestVote', { from: 3 })], ['Removed to 4', 'core']);
  machine.lastTerm = 1;
  assert.equal(
    [take('PreVote', { from: 4 }), setUp('follower').take('PreVote', { from: 4 })],
    ['core', 'core'],
  );
});

test('a leader keeps up to 4096 reads until it knows the time, and gives up its lease for a transfer', () => {
  const { inbound, logClock, calls, take } = setUp('leader');
  logClock.isKnown = false;
  assert.is(take('TransferLeader'), 'forfeitLease; core');
  for (let read = 0; read < 4097; read++) assert.is(take('ReadIndex'), '');
  inbound.releaseReads();
  logClock.isKnown = true;
  for (const _ of [1, 2]) inbound.releaseReads();
  assert.is(calls.take(), Array(4096).fill('placer.passDeadlines; core').join('; '));
});

/** Returns the frames in which node 1, whose raft id is 2, sends these messages in one turn. */
function framesOf(messages: readonly object[], sharesMemory: boolean): readonly Frame[] {
  const frames: Frame[] = [];
  const outbox = new Outbox(nodeIndex(1), { sharesMemory, send: frame => frames.push(frame) });
  for (const fields of messages) outbox.add(stub({ type: 'TimeoutNow', from: 2, to: 1, term: 1, ...fields }));
  for (const _ of [1, 2]) outbox.flush();
  assert.is(outbox.sent, messages.length);
  return frames;
}

for (const sharesMemory of [false, true]) {
  const kind = sharesMemory ? 'in shared memory' : 'encoded';

  test(`a frame, ${kind}, passes on only messages for this identity from its sender, or forwarded ones`, () => {
    const messages = [
      { term: 1 },
      { to: 257 },
      { from: 3 },
      { type: 'TransferLeader', from: 3, term: 4 },
      { type: 'ReadIndex', from: 3, term: 5, context: 'c' },
    ];
    const terms: number[] = [];
    const dropped = framesOf(messages, sharesMemory).map(frame =>
      eachMessage(frame, id(1), ({ term }) => terms.push(term)),
    );
    assert.equal([terms, dropped.reduce((sum, count) => sum + count)], [[1, 4, 5], 2]);
  });

  test(`a turn sends each peer one frame, ${kind}, and a further one after each mebibyte`, () => {
    const entries = [{ index: 1, term: 1, type: 'normal', data: new Uint8Array(600_000) }];
    const large = { type: 'AppendEntries', prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, entries };
    assert.equal(
      framesOf([{ to: 3 }, { to: 1 }, { to: 3 }], sharesMemory).map(({ to }) => to),
      [2, 0],
    );
    const counts = framesOf([large, large, large, large], sharesMemory).map(frame =>
      eachMessage(frame, id(9), () => {}),
    );
    assert.equal(counts, [2, 2]);
  });
}

test('replies reach the core on every node, and entries do while the disk keeps up', () => {
  const { inbound, take } = setUp('follower');
  assert.equal(
    [take('AppendEntriesReply'), take('ReadIndexReply'), take('AppendEntries', { entries: [{}] })],
    ['core', 'core', 'heard true; core'],
  );
  assert.is(inbound.stirs, 3);
});

test('a vote is an event with the number of the voter, and a notice of removal names the membership', () => {
  const said: unknown[] = [];
  const candidate = setUp('candidate');
  Object.assign(candidate.parts.host, { event: (event: unknown) => said.push(event) });
  candidate.take('RequestVoteReply', { from: 259 });
  const leader = setUp('leader');
  Object.assign(leader.parts.outbox, { add: (message: unknown) => said.push(message) });
  assert.is(leader.take('RequestVote', { from: 4, term: 9 }), '');
  assert.equal(said, [
    { code: 'vote', voter: 2, term: 2 },
    { type: 'Removed', from: 1, to: 4, term: 2, index: 4 },
  ]);
});

test('a node without a gateway ignores published messages, and does not count them as dropped', () => {
  const { inbound, parts, take } = setUp('follower');
  Object.assign(parts.host, { gatewayMessage: undefined });
  assert.equal([take('Publish'), inbound.dropped], ['', 0]);
});

test('a leader that knows the time passes the deadlines of keys before a read, but not before a transfer', () => {
  const { inbound, calls, take } = setUp('leader');
  assert.equal(
    [take('ReadIndex'), take('TransferLeader')],
    ['placer.passDeadlines; core', 'forfeitLease; core'],
  );
  inbound.releaseReads();
  assert.is(calls.take(), '');
});

test('early reads wait until the time is known, and are dropped if the node no longer leads then', () => {
  for (const [role, released] of [
    ['leader', 'placer.passDeadlines; core'],
    ['follower', ''],
  ] as const) {
    const { inbound, raft, logClock, calls, take } = setUp('leader');
    logClock.isKnown = false;
    take('ReadIndex');
    raft.role = 'follower';
    inbound.releaseReads();
    raft.role = role;
    logClock.isKnown = true;
    inbound.releaseReads();
    assert.is(calls.take(), released);
  }
});

test('the messages that frames lose add up', () => {
  const { inbound, calls } = setUp('follower');
  for (const frame of framesOf([{}, { to: 257 }, { from: 3 }], false))
    for (const _ of [1, 2]) inbound.take(frame);
  assert.equal([calls.take(), inbound.dropped], ['core; core', 4]);
});

test('a forwarded request without a sender is dropped', () => {
  const [frame] = framesOf([{ type: 'ReadIndex', from: 0, context: 'c' }], true);
  assert.ok(frame);
  assert.is(
    eachMessage(frame, id(1), () => assert.unreachable()),
    1,
  );
});

test('a malformed message is dropped alone, and a bug in the decoder is not hidden', () => {
  const [frame] = framesOf([{ term: 1 }, { term: 2 }], false);
  assert.ok(frame);
  const [kind = 0] = frame.kinds;
  const [size = 0] = frame.ends;
  const taken = (fields: object): string => {
    const terms: number[] = [];
    const dropped = eachMessage({ ...frame, ...fields }, id(1), ({ term }) => terms.push(term));
    return `took ${terms}, dropped ${dropped}`;
  };
  assert.is(taken({}), 'took 1,2, dropped 0');
  assert.is(taken({ kinds: [200, kind] }), 'took 2, dropped 1');
  assert.is(taken({ ends: [size, 2 * size + 1] }), 'took 1, dropped 1');
  assert.is(taken({ ends: [size, 2 * size - 1] }), 'took 1, dropped 1');
  assert.is(taken({ ends: [size] }), 'took 1, dropped 1');
  assert.is(taken({ ends: [-size, 0] }), 'took , dropped 2');
  const lookalike = Object.assign(new Error('lookalike'), { code: 'malformed-message' });
  for (const error of [lookalike, new NodeError('core-failed', 'broken')]) {
    const subarray = () => {
      throw error;
    };
    assert.throws(
      () => taken({ body: { length: 2 * size, subarray } }),
      (thrown: unknown) => thrown === error,
    );
  }
});

test('a frame in shared memory passes on the messages themselves', () => {
  const [frame] = framesOf([{ type: 'HeartbeatReply', readSequence: 0, mark: 'not encoded' }], true);
  assert.ok(frame);
  const marks: unknown[] = [];
  eachMessage(frame, id(1), message => marks.push(Reflect.get(message, 'mark')));
  assert.equal(marks, ['not encoded']);
});

test('a frame in shared memory drops messages for another identity and from another sender', () => {
  const reply = { type: 'HeartbeatReply', readSequence: 0 };
  const [frame] = framesOf(
    [
      { ...reply, to: 257 },
      { ...reply, from: 3 },
      { ...reply, term: 7 },
    ],
    true,
  );
  assert.ok(frame);
  const terms: number[] = [];
  assert.equal([eachMessage(frame, id(1), ({ term }) => terms.push(term)), terms], [2, [7]]);
});

test.run();
