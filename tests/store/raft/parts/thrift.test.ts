/** @module Tests which members a leader defers, and when their entries leave. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Link } from '../../../../src/store/raft/flow/link.ts';
import type { SampleKind } from '../../../../src/store/raft/flow/thrift.ts';
import type { Progress } from '../../../../src/store/raft/tracker/progress.ts';
import type { NodeOptions } from '../single-node.ts';
import { type Bench, leading } from './bench.ts';

function afterCheck(options: NodeOptions = {}): Bench {
  const bench = leading({ voters: [1, 2, 3, 4, 5], thriftyBytes: 10, ...options });
  bench.state.flow.checkedQuorum();
  return bench;
}

/** The leader's log has one entry, and its reads have the same position. */
function reply(bench: Bench, id: number, kind: SampleKind, position = 1): void {
  if (kind === 'entry') bench.state.flow.sendMore(bench.member(id), position);
  else bench.state.flow.heartbeatAnswered(bench.member(id), position, false);
}

/** Returns the deferred members after the given members have replied in this order. */
function sample(bench: Bench, kind: SampleKind, order: readonly number[], ticks = 0): readonly number[] {
  if (kind === 'entry') bench.state.flow.appended(0);
  else bench.state.flow.beginRead(1);
  bench.state.now += ticks;
  for (const id of order) reply(bench, id, kind);
  return bench.those('isDeferred');
}

/** Returns the deferred members after a sample in which member 2 has `fields`. */
function deferredWith(fields: Partial<Progress & Link>, options: NodeOptions = {}): readonly number[] {
  const bench = afterCheck(options);
  bench.set(2, fields);
  return sample(bench, 'entry', [4, 3]);
}

test('the members that reply after a majority are deferred, if they replicate', () => {
  assert.equal(sample(afterCheck(), 'entry', [5, 5, 3, 2, 4]), [2, 4]);
  assert.equal(deferredWith({ state: 'probe' }), [5]);
});

test('a reply to another message does not count', () => {
  const bench = afterCheck();
  sample(bench, 'entry', []);
  reply(bench, 2, 'entry', 0);
  reply(bench, 3, 'read');
  assert.equal(sample(bench, 'entry', [4, 5]), [2, 3]);
});

test('the first read decides until the first entry does, whose result lasts until the next check', () => {
  const bench = afterCheck();
  assert.equal(sample(bench, 'read', [2, 3]), [4, 5]);
  assert.equal(sample(bench, 'read', [4, 5]), [4, 5]);
  assert.equal(sample(bench, 'entry', [4, 5]), [2, 3]);
  for (const kind of ['read', 'entry'] as const) assert.equal(sample(bench, kind, [2, 3]), [2, 3]);
  bench.state.flow.repeatRead();
  bench.state.flow.checkedQuorum();
  assert.equal(bench.those('isDeferred'), []);
  sample(bench, 'entry', [2, 3]);
  assert.ok(bench.state.flow.beginRead(2), 'reads ask only the majority again');
});

test('a sample of more than a tick defers nobody, and is repeated', () => {
  const bench = afterCheck();
  assert.equal(sample(bench, 'entry', [2, 3], 2), []);
  assert.equal(sample(bench, 'entry', [2, 3], 1), [4, 5]);
});

test('the end of thrift ends the sample too', () => {
  const bench = afterCheck();
  sample(bench, 'read', [2]);
  bench.state.flow.endDeferral();
  assert.equal([sample(bench, 'read', [3]), sample(bench, 'entry', [2, 3])], [[], []]);
});

test('a learner is not deferred, and neither its replies nor its losses count', () => {
  const bench = afterCheck({ voters: [1, 3, 4], learners: [2] });
  bench.set(2, { repeats: 1 });
  assert.equal(sample(bench, 'entry', [2, 3]), [4]);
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
    assert.is(bench.state.flow.awaitsBatchTick, isWaiting);
  }
});

test('a tick and the end of thrift send entries only to deferred members, and the deferral outlasts a tick', () => {
  for (const [send, deferred] of [
    ['batchTick', [3]],
    ['endDeferral', []],
  ] as const) {
    const bench = leading();
    bench.append('a');
    bench.set(3, { isDeferred: true });
    bench.state.flow[send]();
    assert.equal([bench.sent(), bench.those('isDeferred')], [['3: after 1 [2]'], deferred]);
  }
});

test.run();
