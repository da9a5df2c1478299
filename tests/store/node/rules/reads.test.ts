/** Tests when a node may answer a read: after a confirmation of its own, or under a lease. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LONG_ELEMENTS } from '../../../../src/store/kv/pausing.ts';
import { TICK_MS } from '../cluster.ts';
import { ELECTION_MS, HEARTBEAT_MS, type Script, TIMEOUT_MS, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';
import { longTransaction, statesOf, times } from '../script/steps.ts';

/** Whether the node answers a lease read without its peers. */
function hasLease(script: Script, node: ScriptNode): boolean {
  const loss = script.isolate(node);
  const { state } = node.read('get k', 'lease');
  loss.end();
  return state === 'done';
}

test('a read waits for its read index, and then until its node has applied that index', () => {
  const { script, a, c } = withLeader();
  const entries = script.hold({ to: c, type: 'AppendEntries' });
  script.ended(a.write('set k v'));
  const read = c.read('get k');
  script.advance(HEARTBEAT_MS);
  assert.equal([read.state, c.read('get k', 'stale').replies], ['waiting', [null]]);
  entries.end();
  const { appliedIndex: index, term } = a.driver;
  assert.equal(script.ended(read).outcome, { kind: 'done', id: 1, replies: ['v'], index, term });
});

test('a confirmation serves its own request and earlier ones, but no later one', () => {
  const { script, a, b } = withLeader();
  script.drop({ type: 'ReadIndexReply' });
  const reads = times(2, () => b.read('get k'));
  const reply = a.lastSent('ReadIndexReply');
  reads.push(b.read('get k'));
  times(2, () => b.receive(a, reply));
  assert.is(statesOf(...reads), 'done done waiting');
});

test('a confirmation for an earlier start or another node serves no read', () => {
  const { script, a, b, c } = withLeader();
  b.read('get k');
  const reply = a.lastSent('ReadIndexReply');
  b.restart();
  script.advance(HEARTBEAT_MS);
  script.drop({ type: 'ReadIndex' });
  for (const node of [b, c]) {
    const read = node.read('get k');
    node.receive(a, reply);
    assert.is(read.state, 'waiting');
  }
});

test('waiting reads go to a new leader at once', () => {
  const { script, a, b, c } = withLeader();
  script.drop({ to: a, type: 'ReadIndex' });
  const reads = [b.read('get k'), c.read('get k')];
  script.elect(c);
  assert.is(statesOf(...reads), 'done done');
});

test('only a limited number of requests is in flight, and the other reads share the next one without waiting for a tick', () => {
  const { script, b } = withLeader({ limits: { readContextsInFlight: 2 } });
  script.hold({ type: 'ReadIndexReply' });
  const reads = times(5, () => b.read('get k'));
  assert.is(b.sent('ReadIndex').length, 2);
  script.heal();
  assert.equal([statesOf(...reads), b.sent('ReadIndex').length], ['done done done done done', 3]);
});

/** Returns a confirmed read, an unconfirmed one, and one that waits for its request. */
function readsInEachState() {
  const { script, a, c } = withLeader({ limits: { readContextsInFlight: 1 } });
  script.drop({ to: c, type: 'AppendEntries' });
  script.ended(a.write('set k v'));
  const confirmed = c.read('get k');
  script.drop({ type: 'ReadIndex' });
  return { script, c, reads: [confirmed, c.read('get k'), c.read('get k')] };
}

test('a read is refused at its deadline in each state, and holds up no later read', () => {
  const { script, c, reads } = readsInEachState();
  script.advance(TIMEOUT_MS - TICK_MS);
  assert.is(statesOf(...reads), 'waiting waiting waiting');
  script.advance(TICK_MS);
  assert.equal([statesOf(...reads), c.status.readsWaiting], ['no-quorum no-quorum no-quorum', 0]);
  script.heal();
  assert.equal(script.ended(c.read('get k')).replies, ['v']);
});

test('a node that stops refuses each waiting read', () => {
  const { c, reads } = readsInEachState();
  c.isPaused = true;
  reads.push(c.read('get k', 'stale'));
  c.driver.stop();
  assert.is(statesOf(...reads), 'stopping stopping stopping stopping');
});

test('a long read ends without further input, or with the stop of its node', () => {
  const { a } = withLeader({ voters: 1, environment: { verifiesEntry: () => false } });
  a.write(['sadd', 'set', ...times(8 * LONG_ELEMENTS, String)]);
  assert.is(a.read('smembers set').state, 'done');
  a.isPaused = true;
  const read = a.read('smembers set', 'stale');
  a.turn();
  a.driver.stop();
  assert.is(read.state, 'stopping');
});

test('no kind of read sees half of a transaction', () => {
  const { script, a, b } = withLeader();
  script.hold({ type: 'ReadIndexReply' });
  const reads = [b.read('get k')];
  b.isPaused = true;
  script.ended(a.submit(longTransaction()));
  script.advance(HEARTBEAT_MS);
  b.turn();
  assert.ok(b.driver.isWithinEntry);
  reads.push(b.read('get k', 'stale'), b.read('get k'));
  script.heal();
  b.resume();
  assert.equal(
    reads.flatMap(({ replies }) => replies),
    ['whole', 'whole', 'whole'],
  );
});

test('a read uses its database', () => {
  const { a } = withLeader();
  a.write('set k v', 'move k 3');
  for (const consistency of ['linearizable', 'stale'] as const)
    assert.equal(
      [a.read('get k', consistency).replies, a.read('get k', consistency, 3).replies],
      [[null], ['v']],
    );
});

test('a loading node publishes nothing until it has caught up, however long it has no leader', () => {
  const { script, b } = withLeader();
  script.isolate(b);
  b.restart({ startPhase: 'loading' });
  assert.is(b.read('get k', 'stale').state, 'done');
  assert.is(script.ended(b.read('get k')).state, 'no-leader');
  assert.equal([b.driver.phase, b.driver.allows('publish')], ['loading', false]);
  script.heal();
  script.until(() => b.driver.phase === 'serving', ELECTION_MS);
  assert.ok(b.driver.allows('publish'));
});

test('only a leader that a quorum has confirmed has a lease, if the config and the client allow it', () => {
  for (const leaseReads of [false, true]) {
    const { script, a, b } = withLeader({ leaseReads });
    assert.not(hasLease(script, a));
    for (const node of [a, b]) script.ended(node.read('get k'));
    assert.equal([hasLease(script, a), hasLease(script, b)], [leaseReads, false]);
    script.drop();
    assert.is(a.read('get k').state, 'waiting');
  }
});

for (const [options, leaseMs] of [
  [{}, 144],
  [{ mixedConfigs: true }, 120],
  [{ electionTicks: 7 }, 40],
] as const) {
  test(`a lease lasts ${leaseMs} ms from its request with ${JSON.stringify(options)}, and a later round renews it`, () => {
    const { script, a } = withLeader({ leaseReads: true, ...options });
    script.hold({ to: a });
    a.read('get k');
    // The clock runs without ticks, as it does in a paused process.
    script.nowMs += 20;
    script.heal();
    script.nowMs += leaseMs - 21;
    assert.ok(hasLease(script, a));
    script.nowMs += 1;
    assert.not(hasLease(script, a));
    script.ended(a.read('get k'));
    assert.ok(hasLease(script, a));
  });
}

test('no lease outlasts an election timeout of two ticks, which may both fall on the moment of a heartbeat', () => {
  const { script, a } = withLeader({
    leaseReads: true,
    electionTicks: 2,
    electionTicksMax: 12,
    heartbeatTicks: 1,
  });
  assert.equal([a.read('get k').state, hasLease(script, a)], ['done', false]);
});

const TRANSFERS: Readonly<Record<string, (script: Script) => void>> = {
  'an operator': ({ a, b }) => a.control({ kind: 'transfer', to: b.node }),
  'a handover': ({ a }) => a.control({ kind: 'hand-over', excluded: [] }),
  'a follower': ({ a, b }) => a.receive(b, { type: 'TransferLeader' }),
  'a full disk': ({ a }) => {
    a.disk.becomes('full');
    a.write('set k v');
  },
};

for (const [cause, transfer] of Object.entries(TRANSFERS)) {
  test(`a transfer because of ${cause} ends the leases of its term, because its message may arrive late`, () => {
    const { script, a } = withLeader({ leaseReads: true });
    script.hold({ type: 'TimeoutNow' });
    transfer(script);
    script.until(() => a.sent('TimeoutNow').length > 0);
    a.disk.becomes('ok');
    script.advance(3 * ELECTION_MS);
    assert.is(a.read('get k').state, 'done');
    assert.not(hasLease(script, a));
  });
}

test('a lease ends with its term, also if the node leads again', () => {
  const { script, a, b } = withLeader({ leaseReads: true });
  a.read('get k');
  script.elect(b);
  script.advance(TICK_MS);
  script.elect(a);
  assert.not(hasLease(script, a));
});

test('no read sees an expired key, and one entry removes it for all readers', () => {
  for (const [name, consistency] of [
    ['a', 'lease'],
    ['a', 'linearizable'],
    ['b', 'linearizable'],
  ] as const) {
    const { script, a } = withLeader({ leaseReads: true });
    a.write('set k v px 5');
    assert.equal(a.read('get k').replies, ['v']);
    const { lastIndex } = a.driver;
    script.hold({ type: 'AppendEntriesReply' });
    script.nowMs += 6;
    const reads = times(2, () => script[name].read('get k', consistency));
    script.heal();
    assert.equal(
      [...reads.map(({ replies }) => replies), a.driver.lastIndex],
      [[null], [null], lastIndex + 1],
    );
  }
});

test('an observer sees whether a read waits for its confirmation or for the log', () => {
  const { script, c } = readsInEachState();
  assert.equal(
    [1, 2, 3].map(readId => c.driver.observe({ readId }).read),
    [
      { state: 'confirmed', index: script.a.driver.lastIndex },
      { state: 'asked', contexts: [c.lastSent('ReadIndex').context] },
      null,
    ],
  );
});

test('a read waits for the rest of a paused batch, which another node has acknowledged', () => {
  const { script, a, b } = withLeader();
  const work = ['eval', 'for i = 1, 1e4 do end', '0'];
  a.write(work);
  script.advance(HEARTBEAT_MS);
  script.hold({ to: b, type: 'AppendEntries' });
  // So much work pauses the batch, but does not defer its last command.
  const count = Math.ceil(1.5e6 / a.machine.executedSteps);
  script.ended(a.write(...times(count, () => work), 'set k v'));
  const read = b.read('get k');
  script.advance(HEARTBEAT_MS);
  b.isPaused = true;
  script.heal();
  b.receive(a, { type: 'Heartbeat', commit: a.driver.lastIndex, readSequence: 0 });
  b.turn();
  assert.ok(b.driver.isWithinEntry);
  b.resume();
  assert.equal(read.replies, ['v']);
});

test.run();
