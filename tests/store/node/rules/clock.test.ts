/** Tests which clocks a node believes. A wrong log time expires keys early or keeps them too long. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ownReading, queryStamp } from '../../../../src/store/node/clock/query-stamps.ts';
import { raftId } from '../../../../src/store/raft/types/ids.ts';
import { HEARTBEAT_TICKS } from '../cluster.ts';
import { ELECTION_MS, HEARTBEAT_MS, Script, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';
import { assertAbout, statesOf, times } from '../script/steps.ts';

const HOUR_MS = 3_600_000;
const errorOf = (script: Script, node: ScriptNode): number => node.driver.unixMs - script.nowMs;

/** Returns a follower that hears only the queries of the test. */
function queriedFollower() {
  const { script, a, b } = withLeader();
  script.advance(1100);
  script.drop();
  /** Returns the error of the follower's time after a query with this error. */
  const query = (errorMs: number, term = b.driver.term): number => {
    const timeMs = script.nowMs + errorMs;
    b.receive(a, { type: 'ClockQuery', term, askedMs: 7, logTimeMs: timeMs, unixMs: timeMs });
    return errorOf(script, b);
  };
  return { script, a, b, query };
}

test('a follower answers with its own clock in whole milliseconds, and adopts the time of its leader', () => {
  const { script, b, query } = queriedFollower();
  b.clockOffsetMs = 500.5;
  assert.is(query(9000), 9000);
  const { askedMs, unixMs } = b.lastSent('ClockReading');
  assert.equal([askedMs, unixMs], [7, script.nowMs + 500]);
  b.clockOffsetMs = -2 * script.nowMs;
  query(9000);
  assert.is(b.lastSent('ClockReading').unixMs, 0);
});

test('a probe, a query of an old term and a query to a leader set no time', () => {
  const { script, a, b, query } = queriedFollower();
  assert.equal(
    times(5, () => query(-script.nowMs)),
    [0, 0, 0, 0, 0],
  );
  assert.is(query(9000, b.driver.term - 1), 0);
  const timeMs = script.nowMs + 9000;
  a.receive(b, { type: 'ClockQuery', askedMs: 7, logTimeMs: timeMs, unixMs: timeMs });
  assert.is(errorOf(script, a), 0);
});

test('a follower takes an early time for a delayed message, but only three times in a row from one leader', () => {
  const { b, query } = queriedFollower();
  assert.equal([query(-251), query(-251), query(-250)], [0, 0, -250]);
  assert.equal(
    times(3, () => query(-900)),
    [-250, -250, -250],
  );
  assert.equal(
    times(4, () => query(-900, b.driver.term + 1)),
    [-250, -250, -250, -900],
  );
});

test('a leader asks once a second, and sends its time with at most three unanswered queries', () => {
  const { script, a, c } = withLeader();
  const hasTime = () => a.sent('ClockQuery', c).map(({ logTimeMs }) => logTimeMs > 0);
  script.drop({ from: c, type: 'ClockReading' });
  script.advance(4000);
  script.heal();
  script.advance(2000);
  assert.equal(hasTime(), [true, true, true, false, false, true]);
});

test('a leader allows for the time that its query travels', () => {
  const { script, b } = withLeader();
  script.delay(40);
  script.advance(3000);
  assertAbout(errorOf(script, b), 0, 1);
});

test('a new leader holds writes and reads back until it has read the clocks, and asks until then', () => {
  const { script, a, b } = new Script();
  a.clockOffsetMs = HOUR_MS;
  script.drop({ type: 'ClockReading' });
  script.elect(a);
  const requests = [a.write('incr n'), b.write('incr n'), a.read('get n'), b.read('get n')];
  script.drop({ type: 'ReadIndex' });
  script.drop({ type: 'Propose' });
  script.advance(2 * HEARTBEAT_MS);
  assert.is(statesOf(...requests), 'waiting waiting waiting waiting');
  assert.ok(a.sent('ClockQuery', b).length > 1);
  for (const node of [b, script.c]) a.receive(node, node.lastSent('ClockReading'));
  assert.is(statesOf(...requests), 'done done done done');
  assertAbout(a.driver.logTimeMs, script.nowMs, 300);
});

for (const [offsetsMs, expectedMs, waitMs] of [
  [[100, 0, HOUR_MS], 100, 0],
  [[400, 0, HOUR_MS], 251, 0],
  [[-HOUR_MS, 0, 0], -250, 0],
  [[HOUR_MS, 0, 2 * HOUR_MS], 0, ELECTION_MS / 2],
  [[0, HOUR_MS, 2 * HOUR_MS], 0, ELECTION_MS / 2],
  [[HOUR_MS, HOUR_MS, 0, 0], 0, ELECTION_MS / 2],
] as const) {
  test(`with the clocks ${offsetsMs.join(', ')}, a leader takes the nearest time of a majority, or else the earliest`, () => {
    const { script, a } = new Script({ voters: offsetsMs.length });
    for (const node of script.nodes) node.clockOffsetMs = offsetsMs[node.node] ?? 0;
    script.elect(a);
    const write = a.write('incr n');
    assertAbout(
      script.until(() => write.state === 'done'),
      waitMs,
    );
    assertAbout(errorOf(script, a), expectedMs, 1);
  });
}

test('a leader that hears no clock takes its own after three election timeouts', () => {
  const { script, a } = new Script();
  script.drop({ type: 'ClockReading' });
  script.elect(a);
  const write = a.write('incr n');
  assertAbout(
    script.until(() => write.state === 'done'),
    3 * ELECTION_MS,
  );
});

test('a reading counts only from a voter, within a second of its query, and for five seconds', () => {
  const { script, a, b, c, d } = withLeader();
  script.drop({ type: 'ClockReading' });
  const report = (node: ScriptNode, roundTripMs = 0): number => {
    a.receive(node, {
      type: 'ClockReading',
      askedMs: queryStamp(a.epoch, script.nowMs - roundTripMs),
      unixMs: script.nowMs + HOUR_MS,
    });
    return errorOf(script, a);
  };
  script.advance(5100);
  assert.equal([report(b), report(d), report(c, 1001), report(c, -1)], [0, 0, 0, 0]);
  script.advance(5100);
  assert.is(report(c), 0);
  assertAbout(report(b), HOUR_MS, 250);
});

test('after the clocks were set, the next write uses the new Unix time, and a TTL keeps running', () => {
  const { script, a } = withLeader();
  a.write('set old v px 5000');
  for (const node of script.nodes) node.clockOffsetMs = HOUR_MS;
  a.driver.clocksWereSet();
  a.wake();
  a.write(`set new v pxat ${script.nowMs + HOUR_MS + 2000}`);
  assert.equal([a.read('pttl old').replies, a.read('pttl new').replies], [[5000], [2000]]);
  const { lastIndex } = a.driver;
  script.advance(1500);
  assert.is(a.driver.lastIndex, lastIndex);
});

test('a new leader continues the time that it has heard within ten seconds', () => {
  for (const [silenceMs, state] of [
    [1000, 'done'],
    [11_000, 'waiting'],
  ] as const) {
    const { script, b } = withLeader();
    script.advance(1100);
    script.drop({ type: 'ClockQuery' });
    script.advance(silenceMs);
    script.elect(b);
    assert.is(b.write('incr n').state, state);
  }
});

test('log time continues after the last entry, also if the clock is behind it at the next start', () => {
  const { script, a } = withLeader({ voters: 1 });
  a.write('set k v px 1000');
  a.control({ kind: 'snapshot' });
  a.clockOffsetMs = -HOUR_MS;
  a.restart();
  script.elect(a);
  assertAbout(
    script.until(() => a.status.keys === 0),
    1000,
  );
});

test('log time runs on the clock of the keys if the environment has one', () => {
  const { script, a } = withLeader({ environment: { keysMs: () => 0, nowMs: () => HOUR_MS } });
  a.write('set k v px 100');
  script.advance(2000);
  assert.equal(a.read('pttl k').replies, [100]);
});

/** Restarts the node with a monotonic clock that begins at 0, as in a real process. */
function restartFromZero(script: Script, node: ScriptNode): void {
  const startMs = script.nowMs;
  node.restart({ environment: { monotonicMs: () => script.nowMs - startMs } });
}

test('a restarted follower takes no time from a reply to its earlier start', () => {
  const { script, a, b } = withLeader();
  a.write('set k v px 60000');
  script.drop({ from: a, type: 'ClockQuery' });
  restartFromZero(script, b);
  script.advance(2 * HEARTBEAT_MS);
  assert.is(b.read('pttl k').state, 'done');
  const late = a.lastSent('ClockReading', b);
  script.advance(9000);
  restartFromZero(script, b);
  script.advance(4 * HEARTBEAT_MS);
  b.receive(a, late);
  assert.is(errorOf(script, b), 0);
});

test('a restarted leader takes no time from replies to its earlier start', () => {
  const { script, a, b, c } = new Script();
  restartFromZero(script, a);
  script.elect(a);
  const late = [b, c].map(node => [node, node.lastSent('ClockReading', a)] as const);
  script.drop();
  script.advance(9000);
  script.heal();
  script.drop({ type: 'ClockReading' });
  restartFromZero(script, a);
  script.elect(a);
  script.advance(HEARTBEAT_MS);
  for (const [node, reading] of late) a.receive(node, reading);
  assert.is(errorOf(script, a), 0);
});

test('a new leader waits for the other clocks, although a heartbeat is due in the turn in which it wins', () => {
  const { script, a } = new Script();
  a.clockOffsetMs = HOUR_MS;
  a.disk.holdSyncs();
  a.control({ kind: 'campaign' });
  const write = script.together(() => {
    // Its own vote becomes durable last.
    a.disk.releaseSyncs();
    a.tick(HEARTBEAT_TICKS);
    return a.write('set k v');
  });
  assert.is(script.ended(write).state, 'done');
  assertAbout(a.driver.logTimeMs - script.nowMs, 0, 500);
});

test('no start takes the reply to a query of an earlier start for its own', () => {
  const dayMs = 86_400_000;
  const reading = {
    type: 'ClockReading',
    from: raftId(2),
    to: raftId(1),
    term: 1,
    askedMs: queryStamp(7, 50),
    unixMs: 1,
  } as const;
  assert.is(ownReading(7, reading, dayMs)?.askedMs, 50);
  for (let epoch = 8; epoch < 10_000; epoch++) assert.is(ownReading(epoch, reading, dayMs), null);
});

test.run();
