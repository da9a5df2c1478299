/** @module Tests how much a node applies in one turn, and who hears of each entry. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.js';
import { encodePart } from '../../../../src/store/kv/batch/batch-parts.js';
import { KvError } from '../../../../src/store/kv/kv-error.js';
import { Applier } from '../../../../src/store/node/applier.js';
import { NodeError } from '../../../../src/store/node/node-error.js';
import { encodeConfChange } from '../../../../src/store/raft/types/conf-change.js';
import { id, membership, stub } from '../../../helpers/stubs.js';
import { appendWords } from '../../kv/replica.js';
import { CallRecorder } from './call-recorder.js';

/** What the state machine does in one call: the fields of its result, its steps, and the time that it takes. */
type Execution = Record<string, unknown> & { readonly steps?: number; readonly ms?: number };

/** Node 1 in its third start. Its state machine returns the given executions, and then empty ones. */
function setUp(...executions: Execution[]) {
  const calls = new CallRecorder();
  const executed = new CallRecorder();
  const time = { nowMs: 10_000, readings: 0 };
  const execute = () => {
    const execution: Execution = executions.shift() ?? {};
    const { steps = 0, ms = 0, ...result } = execution;
    machine.executedSteps += steps;
    time.nowMs += ms;
    return { outcome: 'empty', header: null, replies: [], ...result };
  };
  const machine = {
    lastApplied: 0,
    executedSteps: 500,
    logTimeMs: 10_000,
    hosts: null,
    apply: (index: number, term: number, data: Uint8Array, pauseSteps: number): object => {
      executed.add('apply', index, term, data.length, pauseSteps);
      machine.lastApplied = index;
      return execute();
    },
    resume: (pauseSteps: number): object => {
      executed.add('resume', pauseSteps);
      return execute();
    },
  };
  const applyConfChange = (change: unknown, index: number) => {
    calls.add('raft.applyConfChange', change, index);
    return membership([1, 2]);
  };
  const proposals = { count: 1, ...calls.part('proposals', 'applied') };
  const applier = new Applier(
    stub({
      raft: { applyConfChange },
      machine,
      proposals,
      tracer: { apply: ({ index }: { index: number }) => calls.add('tracer.apply', index) },
      self: 1,
      epoch: 3,
      logTimeMs: () => {
        time.readings++;
        return time.nowMs;
      },
      ...calls.part('node', 'membershipChanged', 'applied', 'postponed'),
    }),
    membership([1]),
  );
  let lastIndex = 0;
  /** Queues one piece of work. Its response is its last index. */
  const push = (count: number, fields: object = {}) => {
    const entries = Array.from({ length: count }, () => ({
      index: ++lastIndex,
      term: 2,
      type: 'normal',
      data: new Uint8Array(10),
      ...fields,
    }));
    applier.push(stub({ entries, responses: [lastIndex] }));
    return entries;
  };
  return { applier, machine, proposals, time, calls, executed, push };
}

const batch = (count: number, header: object = {}, more: Execution = {}): Execution => ({
  outcome: 'applied',
  header: { origin: 1, epoch: 3, sequence: 7, count, ...header },
  replies: Array(count).fill('OK'),
  ...more,
});
const ALL = Number.POSITIVE_INFINITY;

test('entries are applied in order, and the core hears of each piece of work when all of it is applied', () => {
  const { applier, machine, push } = setUp();
  assert.equal([applier.hasWork, applier.run(10)], [false, []]);
  for (const count of [2, 2, 1]) push(count);
  assert.equal([applier.run(1), machine.lastApplied, applier.hasWork], [[], 1, true]);
  assert.equal([applier.run(2), machine.lastApplied], [[2], 3]);
  assert.equal([applier.run(10), machine.lastApplied, applier.hasWork], [[4, 5], 5, false]);
});

test('an entry costs one command more than it has, and a thousand steps of Lua count as a command', () => {
  for (const [execution, cost] of [
    [batch(3), 4],
    [batch(3, {}, { steps: 2999 }), 4],
    [batch(3, {}, { steps: 5999 }), 6],
    [{ steps: 2000 }, 3],
  ] as const) {
    for (const budget of [cost, cost + 1]) {
      const { applier, machine, push } = setUp(execution);
      push(3);
      applier.run(budget);
      assert.is(machine.lastApplied, budget === cost ? 1 : 2);
    }
  }
});

test('a paused entry ends the turn and goes on in the next one, and nobody hears of it before its end', () => {
  const { applier, calls, executed, push } = setUp({ outcome: 'paused' });
  push(1);
  assert.equal([applier.run(100), calls.take(), applier.bytesSinceSnapshot], [[], [], 0]);
  assert.equal(executed.take(), [['apply', 1, 2, 10, 1_000_000]]);
  assert.equal([applier.run(100), executed.take()], [[1], [['resume', 1_000_000]]]);
  assert.equal(calls.take(), [
    ['tracer.apply', 1],
    ['node.applied', 1],
  ]);
});

test('without a budget, the node applies through all pauses and locks', () => {
  const { applier, push } = setUp({ outcome: 'paused' }, { outcome: 'paused' });
  push(2);
  applier.holdsLock = true;
  assert.equal(applier.run(ALL), [2]);
});

test('bytes and steps count until the next snapshot, and commands of clients count for ever', () => {
  const { applier, push } = setUp(
    batch(2, {}, { steps: 30 }),
    batch(3, { origin: 2 }, { steps: 4 }),
    batch(1, { sequence: 0 }),
  );
  const counts = () => [applier.bytesSinceSnapshot, applier.stepsSinceSnapshot, applier.writes];
  push(3);
  applier.run(ALL);
  assert.equal(counts(), [30, 34, 5]);
  applier.snapshotTaken();
  assert.equal(counts(), [0, 0, 5]);
});

test('an installed snapshot sets the membership and restarts the counts', () => {
  const { applier, push } = setUp({ steps: 5 });
  assert.equal([applier.configuration, applier.membershipIndex], [membership([1]), 0]);
  push(1);
  applier.run(ALL);
  applier.installed(membership([4]), 9);
  const { configuration, membershipIndex, bytesSinceSnapshot, stepsSinceSnapshot } = applier;
  assert.equal(
    [configuration, membershipIndex, bytesSinceSnapshot, stepsSinceSnapshot],
    [membership([4]), 9, 0, 0],
  );
});

test('only batches of this start of this node get their replies, and a duplicate has none', () => {
  for (const [execution, said] of [
    [batch(2), [['proposals.applied', 7, ['OK', 'OK'], 1, 2]]],
    [batch(2, {}, { outcome: 'duplicate', replies: [] }), [['proposals.applied', 7, null, 1, 2]]],
    [batch(2, { origin: 2 }), []],
    [batch(2, { epoch: 2 }), []],
    [batch(2, { sequence: 0 }), []],
  ] as const) {
    const { applier, calls, push } = setUp(execution);
    push(1);
    applier.run(ALL);
    assert.equal(calls.take(), [['tracer.apply', 1], ...said, ['node.applied', 1]]);
    assert.is(applier.holdsLock, false);
  }
});

test('a postponed entry is handed back', () => {
  const { applier, calls, push } = setUp({ outcome: 'postponed' });
  const [entry] = push(1);
  applier.run(ALL);
  assert.equal(calls.take()[0], ['node.postponed', entry]);
});

test('a membership change is empty for the state machine, and its context is the new list of hosts', () => {
  const list = { version: 1, founders: 1, hosts: [] };
  for (const more of [{}, { context: new TextEncoder().encode(JSON.stringify(list)) }]) {
    const { applier, machine, calls, executed, push } = setUp();
    const change = { transition: 'auto', operations: [{ kind: 'add-voter', id: id(2) }], ...more } as const;
    push(1, { type: 'conf-change-v2', data: encodeConfChange(change) });
    applier.run(ALL);
    assert.equal(executed.take(), [['apply', 1, 2, 0, 1_000_000]]);
    assert.equal(calls.take(), [
      ['tracer.apply', 1],
      ['raft.applyConfChange', change, 1],
      ['node.membershipChanged', membership([1, 2]), 1],
      ['node.applied', 1],
    ]);
    assert.equal(
      [applier.configuration, applier.membershipIndex, machine.hosts],
      [membership([1, 2]), 1, 'context' in more ? list : null],
    );
  }
});

const locks = [{ record: 0, ttlMs: 2000 }];

test('after a lock for an own client, the next entry waits for the next turn', () => {
  const { applier, machine, push } = setUp(batch(1, {}, { locks }));
  push(2);
  applier.run(100);
  assert.equal([machine.lastApplied, applier.holdsLock], [1, true]);
  applier.holdsLock = false;
  assert.equal(applier.run(100), [2]);
});

test('a lock is late by the time from its stamp to the start of a single record, or to the end of several', () => {
  for (const [count, waitMs, ms, isGranted] of [
    [1, 1000, 5000, true],
    [1, 1001, 0, false],
    [2, 400, 600, true],
    [2, 400, 601, false],
  ] as const) {
    const { applier, time, calls, push } = setUp({ outcome: 'paused', ms }, batch(count, {}, { locks }));
    time.nowMs += waitMs;
    push(1);
    applier.run(ALL);
    const replies = calls.take().find(([name]) => name === 'proposals.applied')?.[2];
    assert.is(Array.isArray(replies) && replies[0] === 'OK', isGranted, `${count} ${waitMs} ${ms}`);
  }
});

test('a node without waiting clients reads no clock', () => {
  for (const count of [0, 1]) {
    const { applier, proposals, time, push } = setUp();
    proposals.count = count;
    push(1);
    applier.run(ALL);
    assert.is(time.readings, count);
  }
});

/** Returns the error with which the node stops if the state machine throws at this entry. */
function crashOf(data: Uint8Array, thrown: unknown): unknown {
  const { applier, machine, push } = setUp();
  machine.apply = () => {
    throw thrown;
  };
  push(1, { data });
  try {
    return applier.run(ALL);
  } catch (error) {
    return error;
  }
}

function batchOf(...commands: readonly (readonly string[])[]): Uint8Array {
  const builder = new BatchBuilder();
  for (const words of commands) appendWords(builder, words);
  return builder.finish(1, 3, 7);
}

test('a crash names the entry and its commands, but none of their arguments', () => {
  const set = ['set', 'secret', 'secret'];
  const whole = batchOf(set);
  const cause = new TypeError('bug');
  for (const [data, names] of [
    [batchOf(set, ['incr', 'secret'], set), 'SET, INCR'],
    [batchOf(...Array(21).fill(set)), 'SET, …'],
    [encodePart(whole, 10, whole.length), 'the end of a large batch'],
    [new Uint8Array(3), ''],
  ] as const) {
    const error = crashOf(data, cause);
    assert.ok(error instanceof NodeError);
    assert.equal(
      [error.name, error.code, error.message, error.cause === cause],
      ['NodeError', 'entry-crashes', `entry 1 (${names}) cannot be applied: bug`, true],
    );
  }
  assert.match(String(crashOf(whole, 'text')), /cannot be applied: text$/);
});

test('an error that the state machine knows keeps its code', () => {
  const error = new KvError('batch-format', 'a newer version wrote it');
  assert.is(crashOf(batchOf(), error), error);
});

test.run();
