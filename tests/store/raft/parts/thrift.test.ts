/** @module Tests which members a leader defers, and when their entries leave. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  chooseDeferred,
  endThrift,
  hasDeferredEntries,
  sendDeferred,
} from '../../../../src/store/raft/thrift.js';
import type { Progress } from '../../../../src/store/raft/tracker/progress.js';
import type { NodeOptions } from '../single-node.js';
import { leading } from './bench.js';

/** Returns the deferred members after a quorum check at which member 2 has `fields`. */
function deferredWith(fields: Partial<Progress>, options: NodeOptions = {}): readonly number[] {
  const bench = leading({ voters: [1, 2, 3, 4, 5], thriftyBytes: 10, ...options });
  bench.set(2, fields);
  chooseDeferred(bench.state);
  return bench.those('isDeferred');
}

test('the chosen majority has only members that replicate and answer', () => {
  for (const fields of [{}, { unanswered: 1 }, { recentActive: false, isSpared: true }])
    assert.equal(deferredWith(fields), [4, 5]);
  for (const fields of [{ unanswered: 2 }, { recentActive: false }, { state: 'probe' }] as const)
    assert.equal(deferredWith(fields), [5]);
});

test('the members with the shortest logs are deferred', () => {
  assert.equal(deferredWith({ match: 0 }), [2, 5]);
});

test('a learner is not deferred, and neither its replies nor its losses count', () => {
  assert.equal(deferredWith({ repeats: 1 }, { voters: [1, 3, 4], learners: [2] }), [4]);
});

test('nobody is deferred after a loss, in joint consensus, or by a leader that is no voter', () => {
  assert.equal(deferredWith({ repeats: 1, isDeferred: true }), []);
  assert.equal(deferredWith({}, { outgoing: [1, 2, 3] }), []);
  assert.equal(deferredWith({}, { voters: [2, 3, 4], learners: [1] }), []);
  assert.equal(deferredWith({}, { thriftyBytes: 0 }), []);
});

test('a quorum check lets reads ask a bare majority again, and a former leader defers nobody', () => {
  const bench = leading({ thriftyBytes: 10 });
  bench.state.reads.asksEveryone = true;
  bench.state.role = 'follower';
  chooseDeferred(bench.state);
  assert.equal([bench.state.reads.asksEveryone, bench.those('isDeferred')], [false, []]);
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
