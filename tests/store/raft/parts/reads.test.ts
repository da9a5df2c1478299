/** @module Tests whom a leader asks to confirm a read, and what it reports about reads. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NONE, raftId } from '../../../../src/store/raft/index.ts';
import { confirmReads, readIndex, releaseDeferredReads } from '../../../../src/store/raft/reads.ts';
import { heartbeatReply, type NodeOptions } from '../single-node.ts';
import { type Bench, leading } from './bench.ts';

const BOTH = ['2: Heartbeat', '3: Heartbeat'];

function read(bench: Bench, context: string, from = 1): readonly string[] {
  readIndex(bench.state, { from: raftId(from), context });
  return bench.sent();
}

/** A leader in tick 100 that defers member 3. */
function thrifty(options: NodeOptions = {}): Bench {
  const bench = leading(options);
  bench.set(3, { isDeferred: true });
  bench.state.now = 100;
  return bench;
}

test('an older echo does not take back a newer one, and an echo of nothing confirms no later read', () => {
  const bench = leading({ voters: [1, 2, 3, 4, 5] });
  confirmReads(bench.state, heartbeatReply(4, 1, 9));
  for (const context of ['a', 'b']) read(bench, context);
  for (const echo of [2, 1]) confirmReads(bench.state, heartbeatReply(2, 1, echo));
  assert.equal(bench.state.readStates, []);
  confirmReads(bench.state, heartbeatReply(3, 1, 2));
  assert.equal(
    bench.decisions,
    ['a', 'b'].map(context => ({ kind: 'read-confirmed', context })),
  );
});

test('a confirmed read is not reported to a listener that does not watch requests', () => {
  const bench = leading();
  bench.state.listener = { ...bench.state.listener, watchesRequests: false };
  read(bench, 'r', NONE);
  confirmReads(bench.state, heartbeatReply(2, 1, 1));
  assert.equal(
    [bench.decisions, bench.state.readStates, bench.sent()],
    [[], [{ index: 1, context: 'r' }], []],
  );
});

test('the only voter asks nobody, unless it is leaving joint consensus', () => {
  for (const [outgoing, sent] of [
    [[], []],
    [[1, 2, 3], BOTH],
  ] as const) {
    const bench = leading({ voters: [1], outgoing, learners: outgoing.length > 0 ? [] : [2] });
    assert.equal([read(bench, 'r'), bench.state.readStates.length], [sent, sent.length > 0 ? 0 : 1]);
  }
});

test('reads that waited for the first commit are reported, and share one round of heartbeats if they need one', () => {
  for (const [options, sent] of [
    [{}, BOTH],
    [{ voters: [1], learners: [2] }, []],
  ] as const) {
    const bench = leading({ log: [1, 2], commit: 1, ...options });
    assert.equal([read(bench, 'a'), read(bench, 'b')], [[], []]);
    assert.equal(
      bench.decisions,
      ['a', 'b'].map(context => ({ kind: 'read-deferred', context, term: 2 })),
    );
    bench.state.log.commitTo(2);
    for (let commit = 0; commit < 2; commit++) releaseDeferredReads(bench.state);
    assert.equal(bench.sent(), sent);
  }
});

test('a node that repeats its newest request makes the leader ask everyone, and gets one answer', () => {
  for (const [context, from, isRepeat] of [
    ['b', 2, true],
    ['a', 2, false],
    ['b', 3, false],
  ] as const) {
    const bench = thrifty();
    read(bench, 'a', 2);
    read(bench, 'b', 2);
    read(bench, 'c');
    assert.equal(read(bench, context, from), isRepeat ? BOTH : ['2: Heartbeat']);
    confirmReads(bench.state, heartbeatReply(2, 1, 9));
    assert.is(bench.sent().length, isRepeat ? 2 : 3);
  }
});

test('a leader asks everyone once, when its oldest read has waited for more than a batch of ticks', () => {
  const bench = thrifty({ batchTicks: 3 });
  read(bench, 'a');
  bench.state.now = 102;
  read(bench, 'b');
  const asked = [103, 104, 200].map(now => {
    bench.state.now = now;
    bench.state.flow.batchTick();
    return bench.sent();
  });
  assert.equal(asked, [[], BOTH, []]);
});

test('the wait for a bare majority starts again with each confirmed read, and ends with the last', () => {
  const bench = thrifty();
  const { state } = bench;
  for (const context of ['a', 'b']) read(bench, context);
  state.now = 101;
  confirmReads(state, heartbeatReply(2, 1, 1));
  state.now = 102;
  state.flow.batchTick();
  assert.equal([bench.sent(), state.flow.awaitsBatchTick], [[], true]);
  confirmReads(state, heartbeatReply(2, 1, 2));
  assert.not(state.flow.awaitsBatchTick);
});

test('a leader that has asked everyone does not wait for a bare majority', () => {
  const bench = leading();
  for (const context of ['a', 'b']) read(bench, context);
  confirmReads(bench.state, heartbeatReply(2, 1, 1));
  assert.not(bench.state.flow.awaitsBatchTick);
});

test('a leader asks nobody more if no read waits', () => {
  const bench = thrifty();
  const { state } = bench;
  state.flow.beginRead(1);
  state.now = 200;
  state.flow.batchTick();
  assert.equal([bench.sent(), state.flow.awaitsBatchTick, read(bench, 'a')], [[], false, ['2: Heartbeat']]);
});

test.run();
