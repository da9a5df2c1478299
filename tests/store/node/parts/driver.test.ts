/** @module Tests the order of a turn, what a driver refuses, and how it ends. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readHeader } from '../../../../src/store/kv/batch/batch.js';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.js';
import { error as errorReply, OK } from '../../../../src/store/kv/replies/reply.js';
import { Applier } from '../../../../src/store/node/applier.js';
import { Checkpoints } from '../../../../src/store/node/checkpoints.js';
import { LogClock } from '../../../../src/store/node/clock/log-clock.js';
import { ControlQueue, Transfer } from '../../../../src/store/node/control-queue.js';
import { AppendPipeline, CoreLoop } from '../../../../src/store/node/core-loop.js';
import { NodeDriver } from '../../../../src/store/node/driver.js';
import type { DriverOptions } from '../../../../src/store/node/driver-options.js';
import { EarlierWaits } from '../../../../src/store/node/earlier-waits.js';
import { GatewayMessages } from '../../../../src/store/node/gateway-messages.js';
import { Inbound } from '../../../../src/store/node/inbound.js';
import { KeepAlive } from '../../../../src/store/node/keep-alive.js';
import { Leadership } from '../../../../src/store/node/leadership.js';
import { loadMachine } from '../../../../src/store/node/load-machine.js';
import { Mailbox } from '../../../../src/store/node/mailbox.js';
import { Membership } from '../../../../src/store/node/membership.js';
import { NodeError } from '../../../../src/store/node/node-error.js';
import { Outbox } from '../../../../src/store/node/outbox.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import { DIFFERS, Phases } from '../../../../src/store/node/phase.js';
import { Placer } from '../../../../src/store/node/placer.js';
import { ReadService } from '../../../../src/store/node/read-service.js';
import type { Outcome } from '../../../../src/store/node/requests/outcome.js';
import { Proposals } from '../../../../src/store/node/requests/proposals.js';
import { Resender } from '../../../../src/store/node/resend/resender.js';
import { Snapshots } from '../../../../src/store/node/snapshots.js';
import { Ticker } from '../../../../src/store/node/ticker.js';
import type { Frame } from '../../../../src/store/node/wire/frame.js';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.js';
import { Raft } from '../../../../src/store/raft/raft.js';
import { MemoryDisk } from '../../../../src/store/storage/disk/memory-disk.js';
import { id, membership, stub } from '../../../helpers/stubs.js';
import { appendWords } from '../../kv/replica.js';
import { openStorage } from '../../storage/fixture.js';
import { CallRecorder } from './call-recorder.js';

const test = suite('driver');
/** A driver creates its parts itself, so these tests watch and replace the members of their classes. */
const calls = new CallRecorder();
test.after.each(() => calls.restore());

const REQUIRED = {
  node: nodeIndex(0),
  raftId: id(1),
  epoch: 3,
  tickMs: 10,
  electionTicks: 20,
  heartbeatTicks: 4,
};
const EMPTY_FRAME: Frame = {
  from: nodeIndex(1),
  to: nodeIndex(0),
  kinds: [],
  ends: [],
  body: new Uint8Array(),
};
const HEARTBEAT: NodeMessage = {
  type: 'Heartbeat',
  from: id(2),
  to: id(1),
  term: 2,
  commit: 0,
  readSequence: 0,
};

/** Node 0 in its third start, with a memory disk. Its election timeout is always 20 ticks. */
function setUp(options: Partial<DriverOptions> = {}, { voters = [1, 2, 3], undelivered = false } = {}) {
  const storage = openStorage(new MemoryDisk(), { initialMembers: membership(voters) });
  if (undelivered) calls.replace(storage.undelivered, 'found', { epoch: 2, waits: [] });
  const machine = loadMachine(storage);
  const longWork: (() => void)[] = [];
  machine.onLongWork = keepAlive => void longWork.push(keepAlive);
  const outcomes: Outcome[] = [];
  const sent: NodeMessage[] = [];
  const time = { nowMs: 0 };
  const host = {
    trace: null,
    random: () => 0,
    nowMs: () => 1_000_000 + time.nowMs,
    monotonicMs: () => time.nowMs,
    sendMessage: (message: NodeMessage) => sent.push(message),
    outcome: (outcome: Outcome): void => void outcomes.push(outcome),
    event: () => {},
    wake: () => {},
    ...calls.part('host', 'fault', 'removed'),
  };
  const driver = new NodeDriver({ ...REQUIRED, ...options }, stub({ host, storage, machine }));
  const settle = (): void => {
    for (let turns = 0; driver.turn(); turns++) assert.ok(turns < 100);
  };
  const submit = (batchId: number, ...words: readonly string[]): BatchBuilder => {
    const batch = new BatchBuilder();
    if (words.length > 0) appendWords(batch, words);
    driver.submit(batchId, batch);
    return batch;
  };
  /** Returns the outcomes so far, each with its id and with its code or kind. */
  const said = (): readonly string[] =>
    outcomes.splice(0).map(each => `${each.id} ${each.kind === 'refused' ? each.code : each.kind}`);
  return { driver, storage, machine, host, time, longWork, outcomes, sent, settle, submit, said };
}

/** Returns a follower of the member 2 in term 2. */
function following(options: Partial<DriverOptions> = {}) {
  const node = setUp(options);
  node.driver.receiveMessage(HEARTBEAT);
  node.settle();
  node.sent.length = 0;
  return node;
}

/** Returns the only voter, which leads in term 1 and has applied its first entry. */
function leading(undelivered = false) {
  const node = setUp({}, { voters: [1], undelivered });
  node.driver.control({ kind: 'campaign' }, () => {});
  node.settle();
  return node;
}

test('a turn handles the disk, the messages, the ticks and the requests, and sends last', () => {
  const { driver } = setUp();
  for (const [part, { prototype }, ...methods] of [
    ['ticker', Ticker, 'awaitSlowerPeers', 'tick'],
    ['keepAlive', KeepAlive, 'turnBegins'],
    ['core', CoreLoop, 'storageDone', 'run'],
    ['proposals', Proposals, 'beginTurn'],
    ['reads', ReadService, 'beginTurn', 'ask', 'run'],
    ['inbound', Inbound, 'take', 'takeMessage', 'releaseReads'],
    ['control', ControlQueue, 'work', 'abandon'],
    ['leadership', Leadership, 'notice'],
    ['placer', Placer, 'place'],
    ['membership', Membership, 'propose'],
    ['earlierWaits', EarlierWaits, 'greetIfDue'],
    ['snapshots', Snapshots, 'work'],
    ['resender', Resender, 'resendIfDue'],
    ['outbox', Outbox, 'flush'],
  ] as const)
    for (const method of methods) calls.replace(prototype, method, () => calls.add(`${part}.${method}`));
  driver.tick();
  driver.receiveMessage(HEARTBEAT);
  driver.receive(EMPTY_FRAME);
  driver.turn();
  assert.equal(calls.takeNames(), [
    ...['ticker.awaitSlowerPeers', 'keepAlive.turnBegins', 'core.storageDone'],
    ...['proposals.beginTurn', 'reads.beginTurn', 'ticker.tick', 'inbound.take', 'inbound.takeMessage'],
    ...['control.work', 'leadership.notice', 'inbound.releaseReads'],
    ...['placer.place', 'membership.propose', 'reads.ask', 'core.run', 'reads.run'],
    ...['earlierWaits.greetIfDue', 'snapshots.work', 'resender.resendIfDue', 'outbox.flush'],
  ]);
});

test('messages come after the ticks that have passed, but before the tick at which a timeout ends', () => {
  for (const [ticks, order] of [
    [0, 'm'],
    [2, 'ttm'],
    [3, 'ttmt'],
    [4, 'ttmtt'],
  ] as const) {
    const { driver } = setUp();
    calls.replace(Raft.prototype, 'ticksUntilDue', 3);
    calls.replace(Ticker.prototype, 'tick', () => calls.add('t'));
    calls.replace(Inbound.prototype, 'takeMessage', () => calls.add('m'));
    driver.tick(ticks);
    driver.receiveMessage(HEARTBEAT);
    driver.turn();
    assert.is(calls.takeNames().join(''), order);
    calls.restore();
  }
});

test('another turn is due while any part has input or work', () => {
  const { driver, settle } = setUp();
  settle();
  calls.replace(CoreLoop.prototype, 'run', () => {});
  assert.equal([driver.turn(), driver.observe({}).isIdle], [false, true]);
  for (const [{ prototype }, name, value] of [
    [Raft, 'hasReady', () => true],
    [Mailbox, 'depth', 1],
    [AppendPipeline, 'hasDurable', true],
    [Applier, 'hasWork', true],
    [Snapshots, 'hasWork', true],
    [ReadService, 'hasWork', true],
    [Placer, 'hasWork', true],
  ] as const) {
    const one = new CallRecorder();
    one.replace(prototype, name, value);
    try {
      assert.equal([driver.turn(), driver.observe({}).isIdle], [true, false], name);
    } finally {
      one.restore();
    }
  }
  calls.replace(AppendPipeline.prototype, 'isWriting', true);
  assert.equal([driver.turn(), driver.observe({}).isIdle], [false, false]);
  calls.replace(Placer.prototype, 'hasWork', true);
  driver.stop();
  assert.is(driver.turn(), false);
});

test('an idle node may sleep until the core is due, and a busy one only for a batch of ticks', () => {
  const { driver } = setUp({ batchTicks: 3 });
  assert.is(driver.quietTicks, 20);
  for (const [{ prototype }, name, value] of [
    [Placer, 'isWaiting', true],
    [Proposals, 'count', 1],
    [ReadService, 'waiting', 1],
    [Snapshots, 'hasWork', true],
    [Snapshots, 'transfers', 1],
    [Transfer, 'isPending', true],
    [Checkpoints, 'isAwaited', true],
    [AppendPipeline, 'isFull', true],
  ] as const) {
    calls.replace(prototype, name, value);
    assert.is(driver.quietTicks, 3, name);
    calls.replace(Raft.prototype, 'ticksUntilDue', 2);
    assert.is(driver.quietTicks, 2, name);
    calls.restore();
  }
});

test('frames and messages are lost if the mailbox is full or the node has stopped', () => {
  const { driver } = setUp({ limits: { mailboxFrames: 1 } });
  const offer = () => [driver.receive(EMPTY_FRAME), driver.receiveMessage(HEARTBEAT)];
  assert.equal([...offer(), ...offer()], [true, true, false, false]);
  driver.turn();
  driver.stop();
  assert.equal(offer(), [false, false]);
});

test('a quiet heartbeat restarts the election timeout only on a running follower of that leader', () => {
  const { driver } = following();
  const elapsedMs = () => driver.status().raft.electionElapsedMs;
  driver.tick(3);
  driver.turn();
  assert.equal([driver.onLeaderContact(id(3), 2), elapsedMs()], [false, 30]);
  assert.equal([driver.onLeaderContact(id(2), 2), elapsedMs()], [true, 0]);
  driver.stop();
  assert.is(driver.onLeaderContact(id(2), 2), false);
});

test('during long work, a running node keeps in touch with its leader once per heartbeat interval', () => {
  const { driver, time, longWork, sent } = following();
  const sendsAt = (nowMs: number): boolean => {
    time.nowMs = nowMs;
    for (const keepAlive of longWork) keepAlive();
    return sent.splice(0).length > 0;
  };
  assert.equal([0, 19, 20, 59, 60].filter(sendsAt), [20, 60]);
  calls.watch('ticker', Ticker.prototype, 'awaitSlowerPeers');
  driver.turn();
  assert.equal(calls.take(), [['ticker.awaitSlowerPeers', 60]]);
  driver.stop();
  assert.equal([1000, 2000].filter(sendsAt), []);
});

test('gateway messages and news of the clocks are passed on only while the node runs', () => {
  const { driver } = setUp();
  const bytes = Uint8Array.of(7);
  calls.watch('gateway', GatewayMessages.prototype, 'answer');
  calls.watch('logClock', LogClock.prototype, 'askAnew');
  const use = () => {
    driver.answer(nodeIndex(1), 8, bytes);
    driver.clocksWereSet();
    return [driver.broadcast(bytes), ...calls.take()];
  };
  assert.equal(use(), [{ number: 1, to: [1, 2] }, ['gateway.answer', 1, 8, bytes], ['logClock.askAnew']]);
  driver.stop();
  assert.equal(use(), [null]);
});

test('batches are numbered from 1 within the start, and have the level of the cluster', () => {
  const { driver, machine, sent, settle, submit } = following();
  calls.replace(machine, 'level', 7);
  assert.equal(driver.newestRequests, { batch: { origin: 1, epoch: 3, sequence: 0 }, readId: 0 });
  for (const batchId of [50, 40]) submit(batchId);
  driver.read(60, [], 'stale');
  settle();
  const headers = sent
    .flatMap(each => (each.type === 'Propose' ? each.entries : []))
    .map(({ data }) => readHeader(data));
  assert.equal(
    headers.map(({ origin, epoch, sequence, level }) => [origin, epoch, sequence, level]),
    [1, 2].map(sequence => [1, 3, sequence, 7]),
  );
  assert.equal(driver.newestRequests, { batch: { origin: 1, epoch: 3, sequence: 2 }, readId: 60 });
  assert.ok(Number.isFinite(driver.turnDueMs));
});

test('a batch above the limit is refused in the next turn, and its builder is emptied', () => {
  const probe = new BatchBuilder();
  appendWords(probe, ['set', 'key', 'v']);
  const { driver, submit, said } = setUp({ limits: { batchBytes: probe.byteLength } });
  submit(1, 'set', 'key', 'v');
  assert.is(submit(2, 'set', 'key', 'vv').byteLength, new BatchBuilder().byteLength);
  assert.equal(said(), []);
  driver.turn();
  assert.equal([said(), driver.status().proposals], [['2 too-large'], 1]);
});

test('writes are refused while the disk has a problem or is full, but reads go on', () => {
  const { driver, host, outcomes, submit, said } = setUp();
  Object.assign(host, { diskProblem: () => 'the directory is gone' });
  submit(1);
  driver.turn();
  assert.equal(outcomes.splice(0), [
    { kind: 'refused', id: 1, code: 'read-only', message: 'the directory is gone' },
  ]);
  Object.assign(host, { diskProblem: () => null });
  assert.is(driver.isReadOnly, false);
  calls.replace(AppendPipeline.prototype, 'isFull', true);
  submit(2);
  driver.read(3, [], 'stale');
  driver.turn();
  assert.equal([said(), driver.isReadOnly], [['2 read-only', '3 done'], true]);
});

test('writes and reads share the limit on batches, and writes have a limit on bytes', () => {
  const few = setUp({ limits: { clientBatches: 2 } });
  few.submit(1);
  for (const batchId of [2, 3]) few.driver.read(batchId, [], 'linearizable');
  few.submit(4);
  few.driver.turn();
  assert.equal(few.said(), ['3 overloaded', '4 overloaded']);
  const small = setUp({ limits: { clientBytes: 2 * new BatchBuilder().byteLength } });
  for (const batchId of [1, 2, 3]) small.submit(batchId);
  small.driver.read(4, [], 'linearizable');
  small.driver.turn();
  assert.equal(small.said(), ['3 overloaded']);
});

test('a leader executes writes and reads, and reports its state', () => {
  const { driver, machine, outcomes, time, settle, submit } = leading();
  time.nowMs = 5;
  submit(1, 'set', 'key', 'value');
  settle();
  driver.read(2, [['get', 'key']], 'linearizable');
  driver.read(3, [['get', 'key']], 'linearizable', 1);
  settle();
  assert.equal(
    outcomes,
    [OK, 'value', null].map((reply, at) => ({
      kind: 'done',
      id: at + 1,
      replies: [reply],
      index: 2,
      term: 1,
    })),
  );
  assert.equal([driver.look(['get', 'key']), driver.look(['get', 'key'], 1)], ['value', null]);
  const { node, role, leader, term, level, lastIndex, appliedIndex, appliedTerm, isWithinEntry } = driver;
  assert.equal(
    [node, role, leader, term, level, lastIndex, appliedIndex, appliedTerm, isWithinEntry],
    [0, 'leader', 1, 1, 9, 2, 2, 1, false],
  );
  assert.equal([driver.configuration.voters, driver.stateHash], [[1], machine.hash()]);
  assert.equal([driver.logTimeMs, driver.unixMs], [1_000_005, 1_000_005]);
  assert.equal(
    [driver.audited, driver.comparison, driver.progressMark],
    [null, undefined, '1 leader 1 1 2 2 2 0'],
  );
  assert.equal([driver.debug('lastApplied'), driver.observe({}).lastEntry], [2, { index: 2, term: 1 }]);
});

test('a lock holds up the next entry only until the next turn', () => {
  const { driver, submit, said } = leading();
  submit(1, 'set', 'lock', 'mine', 'nx', 'px', '1000');
  submit(2, 'set', 'key', 'value');
  assert.equal([driver.turn(), said()], [true, ['1 done']]);
  driver.turn();
  assert.equal(said(), ['2 done']);
});

test('a leader raises the level when it is allowed to', () => {
  const { driver, machine, settle } = leading();
  calls.replace(machine, 'level', 8);
  const entriesAfterBeat = (): number => {
    driver.tick(4);
    settle();
    return driver.lastIndex;
  };
  assert.is(entriesAfterBeat(), 1);
  driver.allowLevel(9);
  assert.is(entriesAfterBeat(), 2);
});

test('draining can begin and end', () => {
  const { driver } = setUp();
  driver.drain();
  assert.is(driver.phase, 'draining');
  driver.drain(false);
  assert.is(driver.phase, 'serving');
});

test('a listener hears of the waits of this start', () => {
  const { driver, machine } = setUp();
  calls.watch('machine', machine, 'listenToWaits');
  driver.listenToWaits(stub({ name: 'listener' }));
  assert.equal(calls.take(), [['machine.listenToWaits', { origin: 1, epoch: 3 }, { name: 'listener' }]]);
});

test('a node whose data turns out wrong withholds its replies, refuses new work, and wakes its clients once', () => {
  const { driver, machine, outcomes, settle, submit, said } = leading();
  calls.watch('machine', machine, 'wakeAll');
  submit(1, 'set', 'key', 'value');
  driver.turn();
  assert.equal([said(), calls.take(), driver.allows('reply')], [['1 done'], [], true]);
  submit(2, 'set', 'key', 'value');
  calls.replace(Phases.prototype, 'differs', true);
  submit(3);
  driver.read(4, [], 'linearizable');
  settle();
  driver.turn();
  assert.equal(outcomes.at(-1), { kind: 'unknown', id: 2, message: DIFFERS });
  assert.equal([said(), calls.take()], [['3 differs', '4 differs', '2 unknown'], [['machine.wakeAll']]]);
  assert.equal(driver.look(['get', 'key']), errorReply(`CLUSTERDOWN ${DIFFERS}`));
});

test('a node that starts with wrong data wakes its clients in its first turn', () => {
  const { driver, machine } = setUp({ startPhase: 'differs' });
  calls.watch('machine', machine, 'wakeAll');
  driver.turn();
  assert.equal(calls.takeNames(), ['machine.wakeAll']);
});

test('the batch that returns undelivered elements has no client, and the other batches follow it', () => {
  const { settle, submit, said } = leading(true);
  settle();
  submit(1, 'set', 'key', 'value');
  settle();
  assert.equal(said(), ['1 done']);
});

test('a request that is refused while outcomes are handed out gets its outcome in the same turn', () => {
  const { driver, host, outcomes, submit, said } = setUp();
  host.outcome = outcome => {
    outcomes.push(outcome);
    if (outcome.id === 1) submit(2);
  };
  submit(1);
  driver.stop();
  assert.equal(said(), ['1 stopping', '2 stopping']);
});

function watchTheEnd(): void {
  calls.watch('membership', Membership.prototype, 'abandon');
  calls.watch('transfer', Transfer.prototype, 'abandon');
  calls.watch('checkpoints', Checkpoints.prototype, 'abandon');
  calls.watch('snapshots', Snapshots.prototype, 'close');
}

const ABANDONED = ['membership.abandon', 'transfer.abandon', 'checkpoints.abandon'];

test('a stop ends all requests once, and the node then does nothing more', () => {
  const { driver, sent, settle, submit, said } = following();
  submit(1);
  settle();
  submit(2);
  driver.read(3, [], 'linearizable');
  driver.control({ kind: 'snapshot' }, calls.done('control'));
  driver.receiveMessage(HEARTBEAT);
  sent.length = 0;
  watchTheEnd();
  assert.is(driver.isRunning, true);
  for (const _ of [1, 2]) driver.stop();
  assert.equal(said(), ['1 unknown', '2 stopping', '3 stopping']);
  assert.equal(calls.takeNames(), [...ABANDONED, 'control', 'snapshots.close']);
  driver.read(4, [], 'stale');
  driver.control({ kind: 'snapshot' }, calls.done());
  assert.equal([driver.turn(), driver.isRunning, said(), sent], [false, false, ['4 stopping'], []]);
  assert.equal(calls.take(), [['done', 'stopping']]);
});

test('a stopped node stores its undelivered waits', () => {
  const { driver, storage } = setUp();
  calls.watch('file', storage.undelivered, 'write');
  driver.stop();
  assert.equal(
    [driver.keepUndelivered([5]), calls.take()],
    [true, [['file.write', { epoch: 3, waits: [5] }]]],
  );
});

test('a removed node ends and tells its host once', () => {
  const { driver } = following();
  watchTheEnd();
  driver.receiveMessage({ type: 'Removed', from: id(2), to: id(1), term: 2, index: 5 });
  for (const _ of [1, 2]) driver.turn();
  assert.equal(
    [calls.takeNames(), driver.isRunning],
    [[...ABANDONED, 'snapshots.close', 'host.removed'], false],
  );
});

test('after an error, clients get their outcomes before the host hears of the fault, and no file is touched', () => {
  for (const thrown of [new TypeError('bug'), 'bug']) {
    const { driver, host, submit } = setUp();
    host.outcome = outcome => calls.add('outcome', outcome);
    watchTheEnd();
    calls.replace(CoreLoop.prototype, 'run', () => {
      throw thrown;
    });
    submit(1);
    for (const _ of [1, 2]) driver.turn();
    const all = calls.take();
    const fault = all.at(-1)?.[1];
    assert.equal(all, [
      ...ABANDONED.map(name => [name]),
      ['outcome', { kind: 'refused', id: 1, code: 'stopping', message: 'bug' }],
      ['host.fault', fault],
    ]);
    if (thrown instanceof Error) assert.is(fault, thrown);
    else assert.ok(fault instanceof NodeError && fault.code === 'core-failed');
    assert.is(driver.isRunning, false);
    calls.restore();
  }
});

test.run();
