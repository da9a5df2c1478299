/** @module Tests when batches enter the leader's log, and what becomes of them if the log does not take them. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readHeader } from '../../../../src/store/kv/batch/batch.js';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.js';
import { PART, partOf } from '../../../../src/store/kv/batch/batch-parts.js';
import { parityOf } from '../../../../src/store/kv/fresh-stamps.js';
import { Placer } from '../../../../src/store/node/placer.js';
import { AppendedBatches } from '../../../../src/store/node/requests/appended-batches.js';
import { type Arrival, LargeBatches } from '../../../../src/store/node/requests/large-batches.js';
import { Proposals } from '../../../../src/store/node/requests/proposals.js';
import type { Entry } from '../../../../src/store/raft/types/entry.js';
import { RaftError } from '../../../../src/store/raft/types/errors.js';
import { Calls, id, membership, stub } from '../../../helpers/stubs.js';
import { appendWords } from '../../kv/replica.js';

const LARGE_BYTES = 200;

function batchOf(origin: number, sequence: number, valueBytes: number): Uint8Array {
  const builder = new BatchBuilder();
  appendWords(builder, ['set', 'key', 'x'.repeat(valueBytes)]);
  return builder.finish(origin, 1, sequence);
}

/** Names a batch by origin and sequence. An entry of the leader itself is a `tick` or a `clock` record. */
function nameOf({ data }: Entry): string {
  const { origin, sequence, count } = readHeader(data);
  if (partOf(data) !== 0) return 'part';
  if (sequence > 0) return `${origin}.${sequence}`;
  return count === 0 ? 'tick' : 'clock';
}

/** Node 1 leads in term 2. */
function setUp(largeBytes = LARGE_BYTES) {
  const calls = new Calls();
  const log: Entry[] = [];
  /** The last message to the core, and the last one to a peer. */
  const last = { stepped: {}, sent: {} };
  const raft = {
    id: 1,
    role: 'leader',
    leader: 1,
    term: 2,
    lastIndex: 0,
    isDropping: false,
    /** Errors for the next steps. */
    errors: [] as Error[],
    configuration: membership([1, 2, 3]),
    ...calls.methods('awaitsCommit', 'resendTo', 'readsFrom'),
    step: (message: { entries: Entry[] }) => {
      const { entries } = message;
      const error = raft.errors.shift();
      if (error !== undefined) throw error;
      last.stepped = message;
      if (raft.isDropping) throw new RaftError('proposal-dropped', 'dropped');
      calls.add('append', ...entries.map(nameOf));
      for (const entry of entries) log.push({ ...entry, index: ++raft.lastIndex, term: raft.term });
    },
  };
  const machine = {
    level: 9,
    lastTerm: 2,
    lastApplied: 0,
    parity: 0,
    aheadMs: 0,
    isWithinEntry: false,
    expiryMs: null as number | null,
    nextExpiryMs: () => machine.expiryMs,
  };
  const logClock = { isKnown: true, nowMs: 1000, aheadMs: 0 };
  const pipeline = { isFull: false, isBehind: false };
  const applier = { hasWork: false };
  const proposals = new Proposals(
    { inFlight: 512, timeoutTicks: 100, largeBytes, largeResendTicks: 10 },
    () => {},
  );
  const outbox = {
    add: (message: { type: string; to: number; sequence?: number; entries?: Entry[] }) => {
      last.sent = message;
      calls.add(message.type, 'to', message.to, ...(message.entries?.map(nameOf) ?? [message.sequence]));
    },
  };
  const placer = new Placer(
    stub({ raft, proposals, outbox, logClock, machine, applier, pipeline, largeBytes }),
  );
  return {
    placer,
    raft,
    machine,
    logClock,
    pipeline,
    applier,
    proposals,
    log,
    last,
    calls,
    own: (sequence: number, bytes = 1) => proposals.add(sequence, sequence, batchOf(1, sequence, bytes), 0),
    arrive: (from: number, sequence: number, bytes = 1) =>
      placer.arrive(stub({ from, entries: [{ type: 'normal', data: batchOf(from, sequence, bytes) }] })),
    turn: (): string => {
      placer.place(0);
      return calls.take();
    },
  };
}

test('a leader appends each forwarded batch once, and answers a copy or an empty message with its log', () => {
  const { placer, own, arrive, turn } = setUp();
  own(1);
  for (const from of [2, 3]) arrive(from, 1);
  assert.is(turn(), 'append 1.1; append 2.1 3.1; awaitsCommit 2; awaitsCommit 3');
  for (const from of [2, 2]) arrive(from, 1);
  placer.arrive(stub({ from: 3, entries: [] }));
  assert.is(turn(), 'resendTo 3; resendTo 2');
});

test('an entry that is no batch is ignored', () => {
  const { placer, turn } = setUp();
  const entries = [
    { type: 'conf-change', data: batchOf(2, 1, 1) },
    { type: 'normal', data: batchOf(2, 2, 1).subarray(0, 47) },
    { type: 'normal', data: new BatchBuilder().finish(2, 1, 3) },
  ];
  placer.arrive(stub({ from: 2, entries }));
  assert.is(turn(), 'append 2.3; awaitsCommit 2');
});

test('if the log takes nothing, own batches wait and forwarded ones are refused, and may come again', () => {
  for (const cause of ['isDropping', 'isFull', 'isBehind']) {
    const { raft, pipeline, own, arrive, turn } = setUp();
    const set = (value: boolean) =>
      Object.assign(cause === 'isDropping' ? raft : pipeline, { [cause]: value });
    set(true);
    own(1);
    arrive(2, 7);
    assert.is(turn(), 'ProposeRefused to 2 7', cause);
    set(false);
    arrive(2, 7);
    assert.is(turn(), 'append 1.1; append 2.7; awaitsCommit 2', cause);
  }
});

test('a follower forwards its own batches once it knows a leader, and refuses those of others', () => {
  const { placer, raft, calls, own, arrive, turn } = setUp();
  Object.assign(raft, { role: 'follower', leader: 0 });
  own(1);
  arrive(2, 7);
  assert.is(turn(), 'ProposeRefused to 2 7');
  raft.leader = 3;
  assert.equal([turn(), turn()], ['Propose to 3 1.1', '']);
  placer.resendForwarded();
  placer.askForCommit();
  assert.is(calls.take(), 'Propose to 3 1.1; Propose to 3');
});

test('a leader stamps nothing before it knows the time, within a long entry, or while it replays earlier terms', () => {
  const { placer, machine, logClock, applier, own, turn } = setUp();
  own(1);
  logClock.isKnown = false;
  assert.is(turn(), '');
  logClock.isKnown = true;
  machine.isWithinEntry = true;
  assert.equal([turn(), placer.isWaiting, placer.hasWork], ['', true, false]);
  Object.assign(machine, { isWithinEntry: false, lastTerm: 1 });
  applier.hasWork = true;
  assert.is(turn(), '');
  machine.lastTerm = 2;
  assert.equal(
    [placer.hasWork, turn(), placer.isWaiting, placer.hasWork],
    [true, 'append 1.1', false, false],
  );
});

test('postponed batches enter the log again before new ones, but only in their term', () => {
  const { placer, raft, machine, log, own, turn } = setUp();
  own(1);
  turn();
  machine.parity = 1;
  own(2);
  assert.is(turn(), '');
  machine.lastApplied = 1;
  for (const term of [2, 1]) placer.postponed(stub({ ...log[0], term }));
  raft.isDropping = true;
  assert.equal([turn(), placer.isWaiting], ['', true]);
  raft.isDropping = false;
  assert.is(turn(), 'append 1.1; awaitsCommit 2; awaitsCommit 3; append 1.2');
  placer.postponed(stub(log[1] ?? {}));
  raft.term = 3;
  assert.not.match(turn(), 'append');
  assert.not.ok(placer.isWaiting);
});

test('a large batch enters in parts, at most four ahead, and the next one waits until it is applied', () => {
  const { placer, raft, machine, own, arrive, turn } = setUp();
  arrive(2, 1, 5 * LARGE_BYTES - 100);
  own(1, 2 * LARGE_BYTES - 100);
  assert.equal(
    [turn(), turn(), turn(), turn(), placer.hasWork, turn()],
    [...Array(4).fill('append part'), false, ''],
  );
  own(2);
  assert.is(turn(), 'append 1.2');
  machine.lastApplied = 1;
  raft.isDropping = true;
  assert.equal([placer.hasWork, turn()], [true, '']);
  raft.isDropping = false;
  assert.equal([turn(), turn()], ['append part; awaitsCommit 2', '']);
  machine.lastApplied = raft.lastIndex;
  assert.equal([placer.hasWork, turn(), turn(), turn()], [true, 'append part', 'append part', '']);
  machine.lastApplied = raft.lastIndex;
  assert.equal([placer.hasWork, turn()], [false, '']);
});

test('a large batch is refused if its first part is dropped or the leadership ends, and is not continued in another term', () => {
  const { raft, arrive, turn } = setUp();
  raft.isDropping = true;
  arrive(2, 1, 1000);
  assert.is(turn(), 'ProposeRefused to 2 1');
  raft.isDropping = false;
  arrive(2, 1, 1000);
  arrive(3, 5, 1000);
  assert.is(turn(), 'append part');
  Object.assign(raft, { role: 'follower', leader: 2 });
  assert.is(turn(), 'ProposeRefused to 3 5');
  Object.assign(raft, { role: 'leader', leader: 1, term: 3 });
  arrive(2, 2, 1000);
  assert.is(turn(), 'append part');
  raft.term = 4;
  assert.is(turn(), '');
});

test('at the first level, large batches enter whole, one at a time', () => {
  const { machine, own, arrive, turn } = setUp();
  machine.level = 1;
  own(1, 1000);
  arrive(2, 1, 1000);
  assert.equal([turn(), turn()], ['append 2.1; awaitsCommit 2', '']);
  machine.lastApplied = 1;
  assert.is(turn(), 'append 1.1');
});

test('one step of the log has at most a mebibyte, unless it is one batch', () => {
  const { own, turn } = setUp(2 ** 22);
  for (const [at, bytes] of [2 ** 21, 2 ** 19 - 100, 2 ** 19 - 100, 300].entries()) own(at + 1, bytes);
  assert.is(turn(), 'append 1.1; append 1.2 1.3; append 1.4');
});

test('a stamp never goes back, and does not change the bytes of the sender', () => {
  const { placer, logClock, log, own, turn } = setUp();
  own(1);
  turn();
  logClock.nowMs = 900;
  const data = batchOf(2, 1, 1);
  placer.arrive(stub({ from: 2, entries: [{ type: 'normal', data }] }));
  turn();
  assert.equal(
    [data, ...log.map(entry => entry.data)].map(each => readHeader(each).timeMs),
    [0, 1000, 1000],
  );
});

test('an idle leader writes one entry when a key expires, the level may rise, or Unix time has jumped', () => {
  for (const [entry, prepare] of [
    ['tick', ({ machine }) => Object.assign(machine, { expiryMs: 1000 })],
    ['tick', ({ placer }) => Object.assign(placer, { allowedLevel: 9 })],
    ['clock', ({ logClock }) => Object.assign(logClock, { aheadMs: 2000 })],
  ] satisfies [string, (node: ReturnType<typeof setUp>) => unknown][]) {
    const node = setUp();
    const { placer, raft, machine, logClock, pipeline, calls } = node;
    const beat = (): string => {
      placer.raiseLevel();
      placer.tickLogTime();
      return calls.take();
    };
    Object.assign(machine, { level: 8, expiryMs: 1001 });
    placer.allowedLevel = 8;
    assert.is(beat(), '');
    prepare(node);
    logClock.isKnown = false;
    assert.is(beat(), '');
    logClock.isKnown = true;
    pipeline.isFull = true;
    assert.is(beat(), '');
    pipeline.isFull = false;
    raft.isDropping = true;
    beat();
    raft.isDropping = false;
    assert.equal([beat(), beat()], [`append ${entry}`, '']);
    raft.term = 3;
    assert.is(beat(), `append ${entry}`);
  }
});

test('a read waits for an entry whose time has passed the deadline of an expired key', () => {
  const { placer, raft, machine, pipeline, calls } = setUp();
  const read = (): string => {
    placer.passDeadlines();
    return calls.take();
  };
  assert.is(read(), '');
  machine.expiryMs = 1001;
  assert.is(read(), '');
  machine.expiryMs = 1000;
  pipeline.isFull = true;
  assert.is(read(), '');
  pipeline.isFull = false;
  assert.equal([read(), read()], ['append tick; readsFrom 1', 'readsFrom 1']);
  raft.term = 3;
  assert.is(read(), 'append tick; readsFrom 2');
  raft.role = 'follower';
  assert.is(read(), '');
});

const dropped = () => new RaftError('proposal-dropped');
/** Returns the size of the value with which a batch has exactly this many bytes. */
const valueFor = (batchBytes: number): number => batchBytes - batchOf(1, 1, 0).length;

test('a batch of a later level is ignored, but a bug while its header is read is not hidden', () => {
  const { placer, turn } = setUp();
  placer.arrive(stub({ from: 2, entries: [{ type: 'normal', data: batchOf(2, 1, 1).fill(200, 0, 1) }] }));
  assert.is(turn(), '');
  assert.throws(
    () => placer.arrive(stub({ from: 2, entries: [{ type: 'normal', data: { length: 48 } }] })),
    (error: unknown) => error instanceof TypeError,
  );
});

test('proposals and refusals name their sender and their batch, and carry no term', () => {
  const { raft, proposals, last, arrive, turn } = setUp();
  const proposal = (to: number, data: Uint8Array) => ({
    type: 'Propose',
    from: 1,
    to,
    term: 0,
    entries: [{ index: 0, term: 0, type: 'normal', data }],
  });
  const [first, second] = [batchOf(1, 1, 1), batchOf(1, 2, 1)];
  proposals.add(1, 1, first, 0);
  turn();
  assert.equal(last.stepped, proposal(1, first));
  Object.assign(raft, { role: 'follower', leader: 3 });
  proposals.add(2, 2, second, 0);
  turn();
  assert.equal(last.sent, proposal(3, second));
  arrive(2, 7);
  turn();
  assert.equal(last.sent, { type: 'ProposeRefused', from: 1, to: 2, term: 0, epoch: 1, sequence: 7 });
});

test('an error of the core other than a dropped proposal is not hidden', () => {
  const lookalike = Object.assign(new Error('lookalike'), { code: 'proposal-dropped' });
  for (const error of [new RaftError('invariant-violated'), lookalike]) {
    const { raft, own, turn } = setUp();
    raft.errors.push(error);
    own(1);
    assert.throws(turn, (thrown: unknown) => thrown === error);
  }
});

test('only the leader of its term queues a postponed batch, and the next turn is then due', () => {
  for (const [role, term, isQueued] of [
    ['leader', 2, true],
    ['leader', 1, false],
    ['follower', 2, false],
  ] as const) {
    const { placer, raft } = setUp();
    raft.role = role;
    assert.equal([placer.isWaiting, placer.hasWork], [false, false]);
    placer.postponed(stub({ term, data: batchOf(2, 1, 1) }));
    assert.equal([placer.isWaiting, placer.hasWork], [isQueued, isQueued]);
  }
});

test('a postponed batch returns as a copy with the new parity and time', () => {
  const { placer, machine, logClock, log, own, turn } = setUp();
  own(1);
  turn();
  Object.assign(machine, { parity: 1, lastApplied: 1 });
  logClock.nowMs = 1500;
  placer.postponed(stub(log[0] ?? {}));
  turn();
  assert.equal(
    log.map(({ data }) => [parityOf(data), readHeader(data).timeMs]),
    [
      [0, 1000],
      [1, 1500],
    ],
  );
  assert.equal([placer.isWaiting, turn()], [false, '']);
});

test('postponed batches wait while the disk is behind, and are forgotten with the leadership', () => {
  const { placer, raft, pipeline, turn } = setUp();
  placer.postponed(stub({ term: 2, data: batchOf(2, 1, 1) }));
  pipeline.isBehind = true;
  assert.equal([turn(), placer.isWaiting], ['', true]);
  Object.assign(raft, { role: 'follower', leader: 2 });
  assert.equal([turn(), placer.isWaiting], ['', false]);
});

test('a leader replays only while it has not applied its own term and has entries to apply', () => {
  for (const [lastTerm, hasWork, isWorking] of [
    [1, true, true],
    [1, false, false],
    [2, true, false],
  ] as const) {
    const { placer, machine, applier } = setUp();
    machine.lastTerm = lastTerm;
    applier.hasWork = hasWork;
    assert.is(placer.isWorking, isWorking);
  }
});

test('a leader waits for its batches with the old parity only until it has applied them', () => {
  const { placer, machine, own, turn } = setUp();
  own(1);
  turn();
  assert.is(placer.isWorking, false);
  machine.parity = 1;
  assert.is(placer.isWorking, true);
  machine.lastApplied = 1;
  assert.is(placer.isWorking, false);
});

test('a follower forwards its batches also within a long entry and without the time', () => {
  const { raft, machine, logClock, own, turn } = setUp();
  Object.assign(raft, { role: 'follower', leader: 2 });
  machine.isWithinEntry = true;
  logClock.isKnown = false;
  own(1);
  assert.is(turn(), 'Propose to 2 1.1');
});

test('forwarded batches wait for the time and for long work, and are not refused', () => {
  const { machine, logClock, arrive, turn } = setUp();
  arrive(2, 1);
  logClock.isKnown = false;
  assert.is(turn(), '');
  logClock.isKnown = true;
  machine.isWithinEntry = true;
  assert.is(turn(), '');
  machine.isWithinEntry = false;
  assert.equal([turn(), turn()], ['append 2.1; awaitsCommit 2', '']);
});

test('nothing waits for long work after the waiting batches have ended', () => {
  const { placer, machine, proposals, own, turn } = setUp();
  machine.isWithinEntry = true;
  own(1);
  turn();
  proposals.abandon('stopping', 'the node stops');
  assert.equal([turn(), placer.isWaiting], ['', false]);
});

test('a batch for a former leader is placed again as a copy, as soon as the new term is applied', () => {
  const { raft, machine, proposals, log, turn } = setUp();
  const data = batchOf(1, 1, 1);
  proposals.add(1, 1, data, 0);
  turn();
  assert.is(log[0]?.data, data);
  raft.term = 3;
  proposals.leaderChanged(id(1), 3, 50);
  assert.is(turn(), '');
  machine.lastTerm = 3;
  assert.is(turn(), 'append 1.1');
  assert.is.not(log[1]?.data, data);
});

test('a jump of Unix time enters the log before the batches of a turn, but an idle turn writes nothing', () => {
  const { logClock, own, turn } = setUp();
  logClock.aheadMs = 2000;
  assert.is(turn(), '');
  own(1);
  assert.is(turn(), 'append clock; append 1.1');
});

test('from level 2 on, each difference to Unix time is recorded until the state has it', () => {
  const { placer, raft, machine, logClock, calls } = setUp();
  const beat = (): string => {
    placer.tickLogTime();
    return calls.take();
  };
  logClock.aheadMs = 2000;
  machine.level = 1;
  assert.is(beat(), '');
  machine.level = 2;
  assert.equal([beat(), beat()], ['append clock', '']);
  logClock.aheadMs = 3000;
  assert.equal([beat(), beat()], ['append clock', '']);
  machine.lastApplied = raft.lastIndex;
  assert.is(beat(), 'append clock');
  Object.assign(machine, { lastApplied: raft.lastIndex, aheadMs: 3000 });
  assert.is(beat(), '');
});

test('only the entry that raises the level has the new level, and a leader raises nothing unless it is allowed to', () => {
  const { placer, machine, log } = setUp();
  machine.level = 1;
  placer.raiseLevel();
  machine.level = 7;
  placer.allowedLevel = 8;
  machine.expiryMs = 1000;
  placer.tickLogTime();
  placer.raiseLevel();
  assert.equal(
    log.map(({ data }) => readHeader(data).level),
    [7, 8],
  );
});

test('a leader writes the next entry for expired keys when it has applied the last one', () => {
  const { placer, machine, calls } = setUp();
  machine.expiryMs = 900;
  placer.tickLogTime();
  machine.lastApplied = 1;
  placer.tickLogTime();
  assert.is(calls.take(), 'append tick; append tick');
});

test('a read needs no entry of its own if a batch has passed the deadline, and none without the time', () => {
  const { placer, raft, machine, logClock, calls, own, turn } = setUp();
  const read = (): string => {
    placer.passDeadlines();
    return calls.take();
  };
  own(1);
  turn();
  machine.expiryMs = 999;
  assert.is(read(), 'readsFrom 1');
  machine.expiryMs = 1001;
  Object.assign(logClock, { nowMs: 1002, isKnown: false });
  assert.is(read(), '');
  logClock.isKnown = true;
  raft.errors.push(dropped());
  assert.equal([read(), read()], ['', 'append tick; readsFrom 2']);
});

test('a batch of exactly the limit is small, and one more byte makes it large', () => {
  const { own, arrive, turn } = setUp();
  own(1, valueFor(LARGE_BYTES));
  arrive(2, 1, valueFor(LARGE_BYTES));
  assert.equal([turn(), turn()], ['append 1.1; append 2.1; awaitsCommit 2', '']);
  own(2, valueFor(LARGE_BYTES + 1));
  assert.equal([turn(), turn(), turn()], ['append part', 'append part', '']);
});

test('the parts of a batch have all its bytes, and only the last one can be postponed', () => {
  const { placer, machine, log, arrive, turn } = setUp();
  machine.parity = 1;
  arrive(2, 1, valueFor(3 * LARGE_BYTES));
  assert.equal(
    [turn(), placer.hasWork, turn(), turn(), placer.hasWork, turn()],
    ['append part', true, 'append part', 'append part; awaitsCommit 2', false, ''],
  );
  assert.equal(
    log.map(({ data }) => [partOf(data), parityOf(data)]),
    [
      [PART.first, null],
      [PART.next, null],
      [PART.last, 1],
    ],
  );
  assert.equal(
    log.flatMap(({ data }) => [...data.subarray(48)]),
    [...batchOf(2, 1, valueFor(3 * LARGE_BYTES))],
  );
});

test('from level 2 on, four parts may be ahead', () => {
  const { machine, own, turn } = setUp();
  machine.level = 2;
  own(1, 10 * LARGE_BYTES);
  assert.equal(Array.from({ length: 5 }, turn), [...Array(4).fill('append part'), '']);
});

test('a turn is due for a waiting large batch only on a leader that knows the time and whose disk keeps up', () => {
  const { placer, raft, machine, logClock, pipeline, arrive, turn } = setUp();
  machine.level = 1;
  for (const from of [2, 3]) arrive(from, 1, 1000);
  turn();
  assert.is(placer.hasWork, false);
  machine.lastApplied = 1;
  for (const [part, name, value] of [
    [raft, 'role', 'follower'],
    [logClock, 'isKnown', false],
    [pipeline, 'isFull', true],
  ] as const) {
    assert.is(placer.hasWork, true);
    const before: unknown = Reflect.get(part, name);
    Reflect.set(part, name, value);
    assert.is(placer.hasWork, false, name);
    Reflect.set(part, name, before);
  }
  assert.is(turn(), 'append 3.1; awaitsCommit 3');
});

test('a large batch or a part that the log has dropped waits for the next tick, and causes no further turn', () => {
  for (const level of [1, 9]) {
    const { placer, raft, machine, own, turn } = setUp();
    machine.level = level;
    raft.errors.push(dropped());
    own(1, 1000);
    assert.equal([turn(), placer.hasWork], ['', false]);
    assert.is(turn(), level === 1 ? 'append 1.1' : 'append part');
    raft.errors.push(dropped());
    assert.equal([turn(), placer.hasWork], ['', false]);
    if (level === 9) assert.equal([turn(), placer.hasWork], ['append part', true]);
  }
});

test('large batches wait while the disk of the leader is behind, and go on afterwards', () => {
  const { raft, machine, pipeline, arrive, turn } = setUp();
  for (const from of [2, 3]) arrive(from, 1, LARGE_BYTES);
  turn();
  pipeline.isBehind = true;
  assert.is(turn(), '');
  pipeline.isBehind = false;
  assert.is(turn(), 'append part; awaitsCommit 2');
  machine.lastApplied = raft.lastIndex;
  assert.equal([turn(), turn()], ['append part', 'append part; awaitsCommit 3']);
});

test('a node that has stopped leading forgets the batch that was entering', () => {
  const { placer, raft, arrive, turn } = setUp();
  arrive(2, 1, 1000);
  turn();
  Object.assign(raft, { role: 'follower', leader: 2 });
  turn();
  Object.assign(raft, { role: 'leader', leader: 1, term: 3 });
  assert.is(placer.hasWork, false);
});

test('own and forwarded large batches take turns, and a copy of an appended one is ignored', () => {
  const { raft, machine, own, arrive, turn } = setUp();
  const next = (): string => {
    machine.lastApplied = raft.lastIndex;
    return turn().split(';')[0] ?? '';
  };
  machine.level = 1;
  for (const sequence of [1, 2]) {
    own(sequence, 1000);
    arrive(2, sequence, 1000);
  }
  assert.equal(Array.from({ length: 4 }, next), ['append 2.1', 'append 1.1', 'append 2.2', 'append 1.2']);
  arrive(2, 2, 1000);
  assert.is(next(), '');
});

test('no large batch begins while a postponed batch waits, but one that has begun goes on', () => {
  const { placer, raft, arrive, turn } = setUp();
  const postpone = (): void => {
    placer.postponed(stub({ term: 2, data: batchOf(3, 1, 1) }));
    raft.errors.push(dropped());
  };
  postpone();
  arrive(2, 1, 1000);
  assert.equal([turn(), placer.hasWork], ['', false]);
  assert.is(turn(), 'append 3.1; awaitsCommit 2; awaitsCommit 3; append part');
  postpone();
  assert.is(turn(), 'append part');
});

test('the next large batch waits until a postponed last part is applied', () => {
  const { placer, raft, machine, log, own, turn } = setUp();
  own(1, LARGE_BYTES);
  for (const _ of [1, 2]) turn();
  machine.lastApplied = raft.lastIndex;
  placer.postponed(stub({ term: 2, data: batchOf(3, 1, 1) }));
  placer.postponed(stub(log[1] ?? {}));
  own(2, LARGE_BYTES);
  assert.equal([turn(), turn()], ['append 3.1 part; awaitsCommit 2; awaitsCommit 3', '']);
  machine.lastApplied = raft.lastIndex;
  assert.is(turn(), 'append part');
});

test('a step or a message is filled up to exactly a mebibyte', () => {
  const half = 2 ** 19;
  for (const [role, step] of [
    ['leader', 'append'],
    ['follower', 'Propose to 2'],
  ] as const) {
    const { raft, own, turn } = setUp(2 ** 22);
    Object.assign(raft, { role, leader: role === 'leader' ? 1 : 2 });
    for (const [at, bytes] of [half, half, half, half + 1].entries()) own(at + 1, valueFor(bytes));
    assert.equal([turn(), turn()], [`${step} 1.1 1.2; ${step} 1.3; ${step} 1.4`, '']);
  }
});

test('own batches keep their order if the log drops the first step', () => {
  const { raft, own, turn } = setUp(2 ** 22);
  for (const sequence of [1, 2]) own(sequence, 2 ** 19);
  raft.errors.push(dropped());
  assert.equal([turn(), turn()], ['', 'append 1.1; append 1.2']);
});

const arrival = (from: number, epoch: number, sequence: number): Arrival => ({
  from: id(from),
  epoch,
  sequence,
  data: new Uint8Array(),
});

test('a large batch is a copy only of one with the same node, epoch and sequence number, in the same term', () => {
  const large = new LargeBatches();
  const batches = [arrival(2, 1, 1), arrival(3, 1, 1), arrival(2, 2, 1), arrival(2, 1, 2)];
  for (const batch of [...batches, ...batches]) large.arrive(batch, 1);
  assert.equal(large.takeAll(), batches);
  large.appended(arrival(2, 1, 1));
  large.arrive(arrival(2, 1, 1), 1);
  assert.is(large.count, 0);
  large.arrive(arrival(2, 1, 1), 2);
  assert.equal(large.take('own'), { own: 'own' });
  large.appended(null);
  assert.equal(large.take('own'), { arrival: arrival(2, 1, 1) });
});

test('a leader forgets its appended batches with its term, and with the epoch of their node', () => {
  const appended = new AppendedBatches();
  const add = (epoch: number, sequence: number, term: number) =>
    appended.add(arrival(2, epoch, sequence), term);
  assert.equal(
    [add(1, 1, 1), add(1, 2, 1), add(1, 1, 1), add(1, 1, 2), add(2, 1, 2), add(2, 1, 2)],
    [true, true, false, true, true, false],
  );
  appended.remove(arrival(2, 2, 1));
  assert.ok(add(2, 1, 2));
});

test.run();
