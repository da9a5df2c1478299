/** @module Tests when a read may be answered, and how long a lease holds. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KvError } from '../../../../src/store/kv/kv-error.js';
import { error } from '../../../../src/store/kv/replies/reply.js';
import { Lease, ReadService } from '../../../../src/store/node/read-service.js';
import type { Outcome, ReadConsistency } from '../../../../src/store/node/requests/outcome.js';
import { Calls, stub } from '../../../helpers/stubs.js';

test('a lease lasts 80 % of the time in which voters reject candidates, only in its term, and until it is given up', () => {
  const lease = new Lease(12, 10);
  lease.confirmed(2, 1000);
  lease.confirmed(2, 900);
  assert.equal([lease.holds(2, 1079), lease.holds(2, 1080), lease.holds(3, 1000)], [true, false, false]);
  lease.confirmed(3, 500);
  assert.equal([lease.holds(3, 579), lease.holds(3, 580)], [true, false]);
  lease.forfeit(3);
  assert.not.ok(lease.holds(3, 500));
  const mixed = new Lease(12, 10, 50);
  mixed.confirmed(1, 0);
  assert.equal([mixed.holds(1, 39), mixed.holds(1, 40)], [true, false]);
});

/** Node 1, in its third start, has applied entry 5. */
function setUp(
  role: 'leader' | 'follower',
  { isLoaded = true, leaseReads = true, mixedConfigs = false } = {},
) {
  const calls = new Calls();
  const outcomes: Outcome[] = [];
  const time = { nowMs: 0 };
  const placer = { passDeadlines: () => {} };
  const raft = {
    role,
    leader: role === 'leader' ? 1 : 2,
    term: 2,
    commitIndex: 5,
    readPoint: 5,
    ...calls.methods('readIndex'),
  };
  const machine = {
    lastApplied: 5,
    lastTerm: 2,
    isWithinEntry: false,
    isHalfDone: false,
    inPipeline: (run: () => unknown) => run(),
    beginRead: () => 'fresh',
    beginReadAt: () => 'stale',
  };
  const phases = { isLoaded, mayReply: true, allows: () => phases.mayReply };
  const logClock = { isKnown: true, nowMs: 1000 };
  const reads = new ReadService(
    stub({
      raft,
      machine,
      phases,
      logClock,
      host: { monotonicMs: () => time.nowMs },
      placer,
      options: {
        raftId: 1,
        epoch: 3,
        electionTicks: 22,
        mixedConfigs,
        tickMs: 10,
        leaseReads,
        limits: { readContextsInFlight: 4, readTimeoutTicks: 10 },
      },
      finish: (outcome: Outcome) => {
        outcomes.push(outcome);
        calls.add(outcome.kind === 'done' ? outcome.replies : outcome.kind === 'refused' && outcome.code);
      },
    }),
  );
  const turn = (consistency?: ReadConsistency): string => {
    if (consistency !== undefined)
      reads.add({ id: 1, commands: [['get', 'key']], database: 0 }, consistency, 0);
    reads.ask();
    reads.run();
    return calls.take();
  };
  return { reads, raft, machine, phases, logClock, placer, time, outcomes, calls, turn };
}

test('a read waits until all of the entry at its index is applied, and never sees half a transaction', () => {
  const { reads, machine, calls, turn } = setUp('follower');
  assert.is(turn('linearizable'), 'readIndex 1.3.1');
  reads.resend();
  reads.confirmed('1.3.1', 6);
  reads.resend();
  assert.equal([calls.take(), reads.awaitsCommit, turn()], ['readIndex 1.3.1', true, '']);
  Object.assign(machine, { lastApplied: 6, isWithinEntry: true });
  assert.is(turn('stale'), 'stale');
  Object.assign(machine, { lastApplied: 7, isHalfDone: true });
  assert.equal([turn('stale'), reads.waiting], ['', 2]);
  machine.isHalfDone = false;
  assert.equal([turn(), reads.waiting, reads.served], ['fresh; stale', 0, 3]);
});

test('only a leader that a quorum has confirmed reads under a lease, if the config and the client allow it', () => {
  const secondRead = (
    node: ReturnType<typeof setUp>,
    consistency: ReadConsistency,
    between = () => {},
  ): string => {
    node.turn('lease');
    node.reads.confirmed('1.3.1', 5);
    node.turn();
    between();
    return node.turn(consistency);
  };
  const asks = 'readIndex 1.3.2';
  assert.is(secondRead(setUp('leader'), 'lease'), 'fresh');
  assert.is(secondRead(setUp('leader'), 'linearizable'), asks);
  assert.is(secondRead(setUp('leader', { leaseReads: false }), 'lease'), asks);
  const elected = setUp('follower');
  assert.is(
    secondRead(elected, 'lease', () => void Object.assign(elected.raft, { role: 'leader' })),
    asks,
  );
  const leaving = setUp('leader');
  assert.is(
    secondRead(leaving, 'lease', () => leaving.reads.forfeitLease()),
    asks,
  );
  const timeless = setUp('leader');
  assert.is(
    secondRead(timeless, 'lease', () => void Object.assign(timeless.logClock, { isKnown: false })),
    '',
  );
});

test('a read without a leader or a quorum is refused at its deadline, and ticks from before its arrival do not count', () => {
  for (const [leader, code] of [
    [0, 'no-leader'],
    [2, 'no-quorum'],
  ] as const) {
    const { reads, raft, calls, turn } = setUp('follower');
    raft.leader = leader;
    assert.is(turn('linearizable') === '', leader === 0);
    for (const ticks of [3, 5]) reads.beginTurn(ticks);
    reads.tick(12);
    assert.is(calls.take(), '');
    reads.tick(13);
    assert.is(calls.take(), code);
  }
});

test('a node has caught up after a confirmed read of its own, which has no client', () => {
  const { reads, phases, turn } = setUp('follower', { isLoaded: false });
  assert.equal([turn('stale'), phases.isLoaded], ['readIndex 1.3.1; stale', false]);
  reads.leaderChanged();
  assert.is(turn(), 'readIndex 1.3.2');
  reads.confirmed('1.3.2', 5);
  assert.equal([turn(), phases.isLoaded], ['', true]);
});

test('a node with wrong data refuses reads, and a node that stops refuses each waiting read once', () => {
  const { reads, machine, phases, calls, turn } = setUp('follower', { isLoaded: false });
  turn('linearizable');
  phases.mayReply = false;
  assert.is(turn('stale'), 'differs');
  machine.isHalfDone = true;
  turn('stale');
  for (const _ of [1, 2]) reads.abandon('stopping', 'the node stops');
  assert.is(calls.take(), 'stopping; stopping');
});

test('a lease holds in no term before its first confirmation, and a later round extends it', () => {
  const lease = new Lease(12, 10);
  assert.not.ok(lease.holds(1, -1000));
  lease.confirmed(1, 0);
  lease.confirmed(1, 50);
  assert.equal([lease.holds(1, 129), lease.holds(1, 130)], [true, false]);
  lease.forfeit(1);
  lease.confirmed(2, 50);
  assert.ok(lease.holds(2, 129));
});

test('a lease counts from the request, and is shorter if other nodes may have other configs', () => {
  for (const [mixedConfigs, leaseMs] of [
    [false, 160],
    [true, 120],
  ] as const) {
    const { reads, time, turn } = setUp('leader', { mixedConfigs });
    time.nowMs = 500;
    turn('lease');
    time.nowMs = 510;
    reads.confirmed('1.3.1', 5);
    turn();
    time.nowMs = 500 + leaseMs - 1;
    assert.is(turn('lease'), 'fresh');
    time.nowMs += 1;
    assert.is(turn('lease'), 'readIndex 1.3.2');
  }
});

test('the confirmation of an unknown request gives no lease', () => {
  const { reads, turn } = setUp('leader');
  reads.confirmed('1.2.1', 5);
  assert.is(turn('lease'), 'readIndex 1.3.1');
});

test('a former leader does not use its lease', () => {
  const { reads, raft, turn } = setUp('leader');
  turn('lease');
  reads.confirmed('1.3.1', 5);
  turn();
  Object.assign(raft, { role: 'follower', leader: 2 });
  assert.is(turn('lease'), 'readIndex 1.3.2');
});

test('a read under a lease waits for the entry that removes expired keys', () => {
  const { reads, raft, machine, placer, turn } = setUp('leader');
  turn('lease');
  reads.confirmed('1.3.1', 5);
  turn();
  placer.passDeadlines = () => {
    raft.readPoint = 6;
  };
  assert.equal([turn('lease'), reads.progressOf(1)], ['', { state: 'confirmed', index: 6 }]);
  machine.lastApplied = 6;
  assert.is(turn(), 'fresh');
});

test('a node passes the deadlines of keys before it asks, and a follower asks also without the time', () => {
  for (const role of ['leader', 'follower'] as const) {
    const { placer, logClock, calls, turn } = setUp(role);
    placer.passDeadlines = () => calls.add('passDeadlines');
    logClock.isKnown = role === 'leader';
    assert.is(turn('linearizable'), 'passDeadlines; readIndex 1.3.1');
  }
});

test('at most four requests for a read index are in flight, and the node tells which ones', () => {
  const { reads, raft, turn } = setUp('follower');
  const asked = Array.from({ length: 5 }, () => turn('linearizable'));
  assert.equal(asked, [...[1, 2, 3, 4].map(number => `readIndex 1.3.${number}`), '']);
  assert.equal([reads.exchange, reads.waiting, reads.awaitsCommit], [{ sent: 4, answered: 0 }, 5, false]);
  reads.confirmed('1.3.1', 6);
  raft.commitIndex = 6;
  assert.is(reads.awaitsCommit, false);
});

test('a read gets the log time and its database, and its outcome names the applied entry', () => {
  const { reads, machine, outcomes, turn } = setUp('follower');
  const echo = (kind: string) => (words: string[], nowMs: number, database: number) =>
    `${kind} ${words} ${nowMs} ${database}`;
  Object.assign(machine, { beginRead: echo('fresh'), beginReadAt: echo('stale') });
  reads.add({ id: 7, commands: [['a'], ['b']], database: 3 }, 'linearizable', 0);
  reads.add({ id: 8, commands: [['c']], database: 4 }, 'stale', 0);
  turn();
  reads.confirmed('1.3.1', 5);
  turn();
  assert.equal(outcomes, [
    { kind: 'done', id: 8, replies: ['stale c 1000 4'], index: 5, term: 2 },
    { kind: 'done', id: 7, replies: ['fresh a 1000 3', 'fresh b 1000 3'], index: 5, term: 2 },
  ]);
  assert.is(reads.served, 3);
});

test('a write among the reads gets an error reply, and other errors are not hidden', () => {
  const readWith = (problem: Error) => () => {
    const { machine, outcomes, turn } = setUp('follower');
    machine.beginReadAt = () => {
      throw problem;
    };
    turn('stale');
    return outcomes;
  };
  assert.equal(readWith(new KvError('write-in-read', 'set writes'))(), [
    { kind: 'done', id: 1, replies: [error('ERR set writes')], index: 5, term: 2 },
  ]);
  assert.throws(readWith(new KvError('batch-misuse', 'misuse')), /misuse/);
  assert.throws(readWith(Object.assign(new Error('lookalike'), { code: 'write-in-read' })), /lookalike/);
});

/** Begins a read of two commands, of which the second needs three steps. */
function withLongRead() {
  const node = setUp('follower');
  function* steps() {
    yield;
    yield;
    return 'long';
  }
  Object.assign(node.machine, { beginReadAt: ([name]: string[]) => (name === 'keys' ? steps() : 'short') });
  node.reads.add({ id: 7, commands: [['get'], ['keys']], database: 0 }, 'stale', 0);
  assert.is(node.reads.hasWork, false);
  assert.equal([node.turn(), node.reads.hasWork, node.reads.waiting], ['', true, 1]);
  return node;
}

test('a long read goes on in later turns, also during a transaction, and names the entry at which it began', () => {
  const { reads, machine, outcomes, turn } = withLongRead();
  Object.assign(machine, { lastApplied: 6, lastTerm: 3, isHalfDone: true });
  for (const _ of [1, 2]) turn();
  assert.equal(outcomes, [{ kind: 'done', id: 7, replies: ['short', 'long'], index: 5, term: 2 }]);
  assert.equal([reads.hasWork, reads.waiting], [false, 0]);
});

test('a node that stops refuses its long reads', () => {
  const { reads, outcomes } = withLongRead();
  reads.abandon('stopping', 'why');
  assert.equal(
    [outcomes, reads.waiting],
    [[{ kind: 'refused', id: 7, code: 'stopping', message: 'why' }], 0],
  );
});

test('a deadline counts from the arrival, can be extended, and its refusal tells the reason', () => {
  for (const [leader, reason] of [
    [0, /no leader/],
    [2, /no quorum/],
  ] as const) {
    const { reads, raft, outcomes } = setUp('follower');
    raft.leader = leader;
    for (const id of [7, 8]) reads.add({ id, commands: [], database: 0 }, 'linearizable', 100);
    reads.beginTurn(2);
    reads.extendDeadlines();
    reads.tick(112);
    assert.is(outcomes.length, 0);
    reads.tick(113);
    assert.is(outcomes.length, 2);
    assert.match(JSON.stringify(outcomes[0]), reason);
  }
});

test('the read with which a node catches up has no deadline', () => {
  const { reads, outcomes } = setUp('follower', { isLoaded: false });
  reads.tick(Number.MAX_SAFE_INTEGER);
  assert.equal([outcomes, reads.waiting], [[], 1]);
});

test.run();
