/** @module Tests the rules by which a node learns log time, and by which a leader follows the clocks of a majority. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LogClock } from '../../../../src/store/node/clock/log-clock.js';
import type { ClockQuery, ClockReading } from '../../../../src/store/node/wire/messages.js';
import { id, membership, stub } from '../../../helpers/stubs.js';

const UNIX_MS = 1_000_000;

/** Node 1 in term 2. Its wall clock is `UNIX_MS` ahead of its monotonic clock, and an election timeout is 200 ms. */
function setUp(role: 'leader' | 'follower', voters = [1, 2, 3]) {
  const time = { monotonicMs: 5000, offsetMs: 0 };
  const raft = { id: 1, term: 2, role, configuration: membership(voters) };
  const machine = { aheadMs: 0, logTimeMs: 0, level: 9 };
  const sent: (ClockQuery | ClockReading)[] = [];
  const host = {
    nowMs: () => UNIX_MS + time.monotonicMs + time.offsetMs,
    monotonicMs: () => time.monotonicMs,
  };
  const outbox = { add: (message: ClockQuery) => sent.push(message) };
  const clock = new LogClock(
    stub({ raft, machine, host, outbox, options: { electionTicks: 20, tickMs: 10 } }),
  );
  const trueMs = (): number => UNIX_MS + time.monotonicMs;
  return {
    clock,
    time,
    raft,
    machine,
    sent,
    trueMs,
    /** A peer answers with a clock that is `offsetMs` ahead. */
    answer: (from: number, offsetMs = 0, roundTripMs = 0): void =>
      clock.answered(stub({ from, askedMs: time.monotonicMs - roundTripMs, unixMs: trueMs() + offsetMs })),
    /** The leader sends a time that is `offsetMs` ahead. */
    ask: (offsetMs: number, { term = 2, aheadMs = 0 } = {}): void =>
      clock.asked(
        stub({
          from: 2,
          term,
          askedMs: 7,
          logTimeMs: trueMs() + offsetMs + aheadMs,
          unixMs: trueMs() + offsetMs,
        }),
      ),
    /** Returns the receivers of the queries since the last call. `+` marks a query with log time. */
    queries: (): string =>
      sent
        .splice(0)
        .map(each => `${each.to}${'logTimeMs' in each && each.logTimeMs > 0 ? '+' : ''}`)
        .join(' '),
    beatAfter: (milliseconds: number): void => {
      time.monotonicMs += milliseconds;
      clock.beat();
    },
  };
}

test('until a node knows log time, it estimates it from its own clock, and never goes behind the log', () => {
  const { clock, machine, trueMs } = setUp('follower');
  machine.aheadMs = 3000;
  assert.equal([clock.isKnown, clock.nowMs, clock.unixMs], [false, trueMs() + 3000, trueMs()]);
  machine.logTimeMs = trueMs() + 9000;
  assert.is(clock.nowMs, machine.logTimeMs);
});

test('a follower answers each query with its own clock, and adopts the time of its leader', () => {
  const { clock, time, sent, ask, trueMs } = setUp('follower');
  ask(100, { aheadMs: 2000 });
  assert.equal(sent, [{ type: 'ClockReading', from: 1, to: 2, term: 2, askedMs: 7, unixMs: trueMs() }]);
  time.monotonicMs += 50;
  time.offsetMs = 60_000;
  assert.equal([clock.nowMs, clock.unixMs, clock.aheadMs], [trueMs() + 2100, trueMs() + 100, 2000]);
});

test('a probe, an old term and a query to a leader set no time', () => {
  const follower = setUp('follower');
  follower.clock.asked(stub({ from: 2, term: 2, askedMs: 7, logTimeMs: 0, unixMs: follower.trueMs() }));
  follower.ask(0, { term: 1 });
  const leader = setUp('leader');
  leader.ask(0);
  assert.equal([follower.clock.isKnown, leader.clock.isKnown], [false, false]);
});

test('a follower takes an early time for a delayed message, but only three times in a row from one leader', () => {
  for (const isKnown of [false, true]) {
    const { clock, ask, trueMs } = setUp('follower');
    if (isKnown) ask(0);
    for (const term of [2, 2, 3, 3, 3]) {
      ask(-600, { term });
      assert.equal([clock.isKnown, clock.nowMs], [isKnown, trueMs()]);
    }
    ask(-600, { term: 3 });
    assert.is(clock.nowMs, trueMs() - 600);
  }
});

test('a time may be 250 ms early for each round since the last query, up to two rounds', () => {
  for (const [pauseMs, earlyMs] of [
    [100, 250],
    [1875, 375],
    [9000, 500],
  ] as const) {
    for (const moreMs of [0, 1]) {
      const { clock, time, ask, trueMs } = setUp('follower');
      ask(0);
      time.monotonicMs += pauseMs;
      ask(-earlyMs - moreMs);
      assert.is(clock.nowMs, moreMs === 0 ? trueMs() - earlyMs : trueMs());
    }
  }
  const { clock, ask } = setUp('follower');
  ask(-250);
  assert.ok(clock.isKnown);
});

test('a new leader asks at each beat until a majority agrees, and then once a second', () => {
  const { clock, answer, queries, beatAfter } = setUp('leader');
  clock.lead();
  beatAfter(40);
  assert.is(queries(), '2 3 2 3');
  answer(2);
  beatAfter(999);
  assert.is(queries(), '');
  beatAfter(1);
  assert.is(queries(), '2+ 3+');
});

test('a leader sends log time with at most three unanswered queries, and adds half the round trip', () => {
  const { clock, machine, sent, answer, queries, beatAfter, trueMs } = setUp('leader');
  machine.aheadMs = 4000;
  answer(2, 0, 80);
  beatAfter(1000);
  const query = { type: 'ClockQuery', from: 1, term: 2, askedMs: 6000 };
  assert.equal(sent.splice(0), [
    { ...query, to: 2, logTimeMs: trueMs() + 4040, unixMs: trueMs() + 40 },
    { ...query, to: 3, logTimeMs: trueMs() + 4000, unixMs: trueMs() },
  ]);
  for (let round = 0; round < 3; round++) beatAfter(1000);
  assert.is(queries(), '2+ 3+ 2+ 3+ 2 3');
  answer(3);
  beatAfter(1000);
  assert.is(queries(), '2 3+');
  clock.lead();
  assert.is(queries(), '2+ 3+');
});

test('a reply counts only at a leader, from a voter, and within a second', () => {
  for (const [role, from, roundTripMs, isKnown] of [
    ['leader', 2, 1000, true],
    ['leader', 2, 1001, false],
    ['leader', 2, -1, false],
    ['leader', 4, 0, false],
    ['follower', 2, 0, false],
  ] as const) {
    const { clock, answer } = setUp(role);
    answer(from, 0, roundTripMs);
    assert.is(clock.isKnown, isKnown, `${role} ${from} ${roundTripMs}`);
  }
});

test('two clocks agree if they differ by at most twice the tolerance, and the time is the nearest that both allow', () => {
  for (const [offsetMs, expectedMs] of [
    [250, 0],
    [400, 150],
    [500, 250],
    [-501, -250],
    [501, null],
    [-502, null],
  ] as const) {
    const { clock, answer, trueMs } = setUp('leader');
    answer(2, offsetMs);
    assert.is(clock.isKnown ? clock.unixMs - trueMs() : null, expectedMs, String(offsetMs));
  }
});

test("a leader's own clock counts only while it is a voter, and a reading only for five seconds", () => {
  const leaving = setUp('leader', [2, 3, 4]);
  leaving.answer(2);
  assert.not.ok(leaving.clock.isKnown);
  for (const ageMs of [5000, 5001]) {
    const { clock, time, answer } = setUp('leader', [1, 2, 3, 4]);
    answer(2);
    time.monotonicMs += ageMs;
    answer(3);
    assert.is(clock.isKnown, ageMs === 5000);
  }
});

test('a jump of most clocks changes Unix time but not log time, and a jump of the leader changes neither', () => {
  const { clock, time, answer, beatAfter, trueMs } = setUp('leader');
  for (const peer of [2, 3]) answer(peer);
  time.offsetMs = 60_000;
  beatAfter(0);
  assert.equal([clock.nowMs, clock.unixMs], [trueMs(), trueMs()]);
  answer(2, 60_000);
  assert.equal([clock.nowMs, clock.unixMs, clock.aheadMs], [trueMs(), trueMs() + 60_000, -60_000]);
});

test('a leader without agreement takes the earliest clock: soon if a majority has answered, and late if not', () => {
  for (const [isHeard, level, limitMs] of [
    [true, 9, 100],
    [false, 2, 600],
    [false, 1, 100],
  ] as const) {
    const { clock, machine, answer, beatAfter, trueMs } = setUp('leader');
    machine.level = level;
    clock.lead();
    if (isHeard) answer(2, -30_000);
    beatAfter(limitMs);
    assert.not.ok(clock.isKnown);
    beatAfter(1);
    assert.is(clock.nowMs, trueMs() - (isHeard ? 30_000 : 0));
  }
});

test('log time continues after the last entry, also if all clocks are behind it', () => {
  const { clock, time, machine, answer, trueMs } = setUp('leader');
  machine.logTimeMs = trueMs() + 7000;
  answer(2);
  time.monotonicMs += 10;
  assert.equal([clock.nowMs, clock.aheadMs], [trueMs() + 7000, 7000]);
});

test('a new leader continues the time that it has heard or sent within ten seconds', () => {
  for (const ageMs of [10_000, 10_001]) {
    const { clock, time, raft, ask, beatAfter } = setUp('follower');
    ask(0);
    raft.role = 'leader';
    time.monotonicMs += ageMs;
    clock.lead();
    assert.is(clock.isKnown, ageMs === 10_000);
    beatAfter(9000);
    clock.lead();
    assert.ok(clock.isKnown);
  }
});

test('after the clocks were set, a leader forgets its readings and asks again', () => {
  const { clock, answer, queries } = setUp('leader', [1, 2, 3, 4]);
  answer(2);
  clock.askAnew();
  assert.is(queries(), '2 3 4');
  answer(id(3));
  assert.not.ok(clock.isKnown);
  const follower = setUp('follower');
  follower.clock.askAnew();
  assert.is(follower.queries(), '');
});

test('the only voter knows log time as soon as it leads, beats or asks anew', () => {
  for (const event of ['lead', 'beat', 'askAnew'] as const) {
    const { clock, queries } = setUp('leader', [1]);
    clock[event]();
    assert.equal([clock.isKnown, queries()], [true, ''], event);
  }
});

test('a new leader uses no reading of its earlier leadership', () => {
  const { clock, answer } = setUp('leader', [1, 2, 3, 4]);
  answer(2);
  clock.lead();
  answer(3);
  assert.not.ok(clock.isKnown);
  answer(2);
  assert.ok(clock.isKnown);
});

test('a leader that knows log time keeps it while no majority agrees', () => {
  const { clock, time, raft, ask, beatAfter, trueMs } = setUp('follower');
  ask(0);
  raft.role = 'leader';
  clock.lead();
  time.offsetMs = -60_000;
  beatAfter(700);
  assert.equal([clock.nowMs, clock.unixMs, clock.ownUnixMs], [trueMs(), trueMs(), trueMs() - 60_000]);
});

test('a beat without log time does not count as a report of it', () => {
  const { clock, answer, beatAfter } = setUp('leader');
  clock.lead();
  beatAfter(10);
  answer(2);
  clock.lead();
  assert.not.ok(clock.isKnown);
});

test('a query without log time has no Unix time either, and does not count as unanswered', () => {
  const { clock, machine, sent, answer, queries, beatAfter } = setUp('leader', [1, 2, 3]);
  machine.aheadMs = 4000;
  clock.lead();
  assert.equal(sent[0], {
    type: 'ClockQuery',
    from: 1,
    to: 2,
    term: 2,
    askedMs: 5000,
    logTimeMs: 0,
    unixMs: 0,
  });
  for (let beat = 0; beat < 3; beat++) beatAfter(10);
  queries();
  answer(2);
  beatAfter(1000);
  assert.is(queries(), '2+ 3+');
});

test('messages carry whole milliseconds, and a clock before 1970 reads as 0', () => {
  const { clock, time, sent, ask } = setUp('leader', [1, 2]);
  time.monotonicMs = 5000.75;
  clock.lead();
  ask(0);
  time.offsetMs = -2 * UNIX_MS;
  ask(0);
  assert.equal(
    sent.map(({ askedMs, unixMs }) => [askedMs, unixMs]),
    [
      [5000, 0],
      [7, UNIX_MS + 5000],
      [7, 0],
    ],
  );
});

test('a timely query starts the count of delayed queries again', () => {
  const { clock, ask, trueMs } = setUp('follower');
  for (const offsetMs of [0, -600, -600, -600, 0, -600, -600, -600]) ask(offsetMs);
  assert.is(clock.nowMs, trueMs());
});

test('a slow reply allows an earlier clock, but no later one', () => {
  for (const [offsetMs, expectedMs] of [
    [-400, -49],
    [-601, -250],
    [-602, null],
    [500, 250],
    [501, null],
  ] as const) {
    const { clock, answer, trueMs } = setUp('leader');
    answer(2, offsetMs, 100);
    assert.is(clock.isKnown ? clock.unixMs - trueMs() : null, expectedMs, String(offsetMs));
  }
});

test('a leader prefers its own clock, and then the time so far, to any other time that a majority allows', () => {
  const { clock, time, machine, answer, beatAfter, trueMs } = setUp('leader');
  machine.aheadMs = 4000;
  for (const peer of [2, 3]) answer(peer);
  for (const offsetMs of [100, 60_000, -60_000]) {
    time.offsetMs = offsetMs;
    beatAfter(0);
    assert.equal([clock.unixMs, clock.aheadMs], [trueMs() + 100, 4000], String(offsetMs));
  }
});

test('log time follows a change of the clocks by half a second at most', () => {
  for (const [offsetMs, movedMs, aheadMs] of [
    [400, 400, 0],
    [600, -400, -1000],
    [-2300, -300, 2000],
  ] as const) {
    const { clock, time, beatAfter, trueMs } = setUp('leader', [1]);
    clock.lead();
    time.offsetMs = offsetMs;
    beatAfter(0);
    assert.equal([clock.nowMs, clock.aheadMs], [trueMs() + movedMs, aheadMs]);
  }
});

test('half of the voters are no majority that has answered, and the earliest clock may be the own one', () => {
  const { clock, answer, beatAfter, trueMs } = setUp('leader', [1, 2, 3, 4]);
  clock.lead();
  answer(2, 30_000);
  beatAfter(600);
  assert.not.ok(clock.isKnown);
  beatAfter(1);
  assert.equal([clock.isKnown, clock.unixMs], [true, trueMs()]);
});

test.run();
