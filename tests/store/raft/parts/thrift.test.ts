/** @module Tests which members a leader defers, and when their entries leave. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Race } from '../../../../src/store/raft/state.ts';
import {
  countInRace,
  endThrift,
  hasDeferredEntries,
  renewThrift,
  sendDeferred,
  startRaceIfDue,
} from '../../../../src/store/raft/thrift.ts';
import type { Progress } from '../../../../src/store/raft/tracker/progress.ts';
import type { NodeOptions } from '../single-node.ts';
import { type Bench, leading } from './bench.ts';

function afterCheck(options: NodeOptions = {}): Bench {
  const bench = leading({ voters: [1, 2, 3, 4, 5], thriftyBytes: 10, ...options });
  renewThrift(bench.state);
  return bench;
}

/** Returns the deferred members after the given members have replied in this order. */
function race(bench: Bench, kind: Race['kind'], order: readonly number[], ticks = 0): readonly number[] {
  startRaceIfDue(bench.state, kind, 7);
  bench.state.now += ticks;
  for (const id of order) countInRace(bench.state, bench.member(id), kind, 7);
  return bench.those('isDeferred');
}

/** Returns the deferred members after a race in which member 2 has `fields`. */
function deferredWith(fields: Partial<Progress>, options: NodeOptions = {}): readonly number[] {
  const bench = afterCheck(options);
  bench.set(2, fields);
  return race(bench, 'entry', [4, 3]);
}

test('the members that reply after a majority are deferred, if they replicate', () => {
  assert.equal(race(afterCheck(), 'entry', [5, 5, 3, 2, 4]), [2, 4]);
  assert.equal(deferredWith({ state: 'probe' }), [5]);
});

test('a reply to another message does not count', () => {
  const bench = afterCheck();
  race(bench, 'entry', []);
  countInRace(bench.state, bench.member(2), 'entry', 6);
  countInRace(bench.state, bench.member(3), 'read', 7);
  assert.equal(race(bench, 'entry', [4, 5]), [2, 3]);
});

test('the first read decides until the first entry does, whose result lasts until the next check', () => {
  const bench = afterCheck();
  assert.equal(race(bench, 'read', [2, 3]), [4, 5]);
  assert.equal(race(bench, 'read', [4, 5]), [4, 5]);
  assert.equal(race(bench, 'entry', [4, 5]), [2, 3]);
  for (const kind of ['read', 'entry'] as const) assert.equal(race(bench, kind, [2, 3]), [2, 3]);
  bench.state.reads.asksEveryone = true;
  renewThrift(bench.state);
  assert.equal([bench.state.reads.asksEveryone, bench.those('isDeferred')], [false, []]);
});

test('a race of more than a tick defers nobody, and is repeated', () => {
  const bench = afterCheck();
  assert.equal(race(bench, 'entry', [2, 3], 2), []);
  assert.equal(race(bench, 'entry', [2, 3], 1), [4, 5]);
});

test('the end of thrift ends the race too', () => {
  const bench = afterCheck();
  race(bench, 'read', [2]);
  endThrift(bench.state);
  assert.equal([race(bench, 'read', [3]), race(bench, 'entry', [2, 3])], [[], []]);
});

test('a learner is not deferred, and neither its replies nor its losses count', () => {
  const bench = afterCheck({ voters: [1, 3, 4], learners: [2] });
  bench.set(2, { repeats: 1 });
  assert.equal(race(bench, 'entry', [2, 3]), [4]);
});

test('nobody is deferred after a loss, in joint consensus, or by a leader that is no voter', () => {
  assert.equal(deferredWith({ repeats: 1, isDeferred: true }), []);
  assert.equal(deferredWith({}, { outgoing: [1, 2, 3] }), []);
  assert.equal(deferredWith({}, { voters: [2, 3, 4], learners: [1] }), []);
  assert.equal(deferredWith({}, { thriftyBytes: 0 }), []);
});

test('entries wait for a tick only at a deferred member that lacks them and is not paused', () => {
  for (const [fields, isWaiting] of [
    [{ isDeferred: true }, true],
    [{}, false],
    [{ isDeferred: true, next: 3 }, false],
    [{ isDeferred: true, flowPaused: true }, false],
  ] as const) {
    const bench = leading();
    bench.append('a');
    bench.set(3, fields);
    assert.is(hasDeferredEntries(bench.state), isWaiting);
  }
});

test('a tick and the end of thrift send entries only to deferred members, and the deferral outlasts a tick', () => {
  for (const [send, deferred] of [
    [sendDeferred, [3]],
    [endThrift, []],
  ] as const) {
    const bench = leading();
    bench.append('a');
    bench.set(3, { isDeferred: true });
    send(bench.state);
    assert.equal([bench.sent(), bench.those('isDeferred')], [['3: after 1 [2]'], deferred]);
  }
});

test.run();
