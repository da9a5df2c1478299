/** @module Tests what a node sends again when a reply is late, and how its probes tell loss from delay. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LossProbes } from '../../../../src/store/node/resend/loss-probes.js';
import { timeoutUnderLossMs } from '../../../../src/store/node/resend/resend-timer.js';
import { Resender } from '../../../../src/store/node/resend/resender.js';
import { VoteTimer } from '../../../../src/store/node/resend/vote-timer.js';
import type { ClockQuery } from '../../../../src/store/node/wire/messages.js';
import { Calls, id, membership, stub } from '../../../helpers/stubs.js';

const NEVER = Number.POSITIVE_INFINITY;

function setUp(role: string, leader: number, travelMs = 0, clocks: object = {}) {
  const calls = new Calls();
  const time = { nowMs: 1000 };
  const probes: ClockQuery[] = [];
  const raft = {
    id: 1,
    role,
    leader,
    term: 2,
    lastIndex: 0,
    commitIndex: 0,
    campaigns: 1,
    configuration: membership([1, 2, 3]),
    ...calls.methods('resend', 'resendVoteRequests'),
  };
  const proposals = { exchange: { sent: 0, answered: 0 } };
  const reads = {
    exchange: { sent: 0, answered: 0 },
    awaitsCommit: false,
    resend: () => calls.add('resendReads'),
  };
  const resender = new Resender(
    stub({
      raft,
      proposals,
      reads,
      placer: calls.methods('resendForwarded', 'askForCommit'),
      host: { monotonicMs: () => time.nowMs, addedTravelMs: () => travelMs, ...clocks },
      outbox: { add: (probe: ClockQuery) => probes.push(probe) },
      options: { electionTicks: 20, tickMs: 10 },
    }),
  );
  /** Runs a turn now, and one at the next resend. Returns the pause, the resends and the receivers of the probes. */
  const nextResend = () => {
    resender.resendIfDue();
    const pauseMs = resender.dueMs - time.nowMs;
    const known = probes.length;
    time.nowMs = resender.dueMs;
    resender.resendIfDue();
    return [
      pauseMs,
      calls.take(),
      probes
        .slice(known)
        .map(({ to }) => to)
        .join(' '),
    ];
  };
  /** Only the last probe gets its answer, after 4 ms. */
  const loseProbes = (): void => {
    time.nowMs += 4;
    resender.answered(stub({ from: probes.at(-1)?.to, askedMs: probes.at(-1)?.askedMs }));
  };
  return { resender, raft, proposals, reads, time, calls, probes, nextResend, loseProbes };
}

test('a leader resends late entries, and probes all voters until it finds a loss, then one after the other', () => {
  const { resender, raft, nextResend, loseProbes } = setUp('leader', 1);
  resender.resendIfDue();
  assert.is(resender.dueMs, NEVER);
  raft.lastIndex = 1;
  assert.equal(nextResend(), [10, 'resend', '2 3']);
  nextResend();
  loseProbes();
  assert.equal([nextResend()[2], nextResend()[2], nextResend()[2]], ['2', '3', '2']);
});

test('a follower resends its writes with three probes to the leader, and with one after a loss', () => {
  const { proposals, nextResend, loseProbes } = setUp('follower', 3);
  proposals.exchange = { sent: 1, answered: 0 };
  assert.equal(nextResend(), [50, 'resendForwarded', '3 3 3']);
  loseProbes();
  const [pauseMs, , probed] = nextResend();
  assert.ok(Number(pauseMs) < 50);
  assert.is(probed, '3');
});

test('a late read is asked again, and only a follower that waits for the commit index asks for that', () => {
  for (const [role, leader, awaitsCommit, resent] of [
    ['follower', 2, false, 'resendReads'],
    ['follower', 2, true, 'resendReads; askForCommit'],
    ['leader', 1, true, 'resendReads'],
  ] as const) {
    const { reads, nextResend } = setUp(role, leader);
    Object.assign(reads, { exchange: { sent: 1, answered: 0 }, awaitsCommit });
    assert.equal(nextResend().slice(0, 2), [50, resent]);
  }
});

test('in slow motion, a commit gets the time of two messages more, and a request that of four', () => {
  const leader = setUp('leader', 1, 30);
  leader.raft.lastIndex = 1;
  const writer = setUp('follower', 2, 30);
  writer.proposals.exchange = { sent: 1, answered: 0 };
  const reader = setUp('follower', 2, 30);
  reader.reads.exchange = { sent: 1, answered: 0 };
  assert.equal(
    [leader, writer, reader].map(each => each.nextResend()[0]),
    [70, 170, 170],
  );
});

test('another leader, or the same leader in another term, starts the timers again', () => {
  for (const change of [{ leader: 3 }, { term: 3 }]) {
    const { resender, raft, proposals, time } = setUp('follower', 2);
    proposals.exchange = { sent: 1, answered: 0 };
    resender.resendIfDue();
    time.nowMs += 30;
    Object.assign(raft, change);
    resender.resendIfDue();
    assert.is(resender.dueMs, time.nowMs + 50);
  }
});

test('a candidate resends its vote requests only after a loss, and stops when it follows', () => {
  const calm = setUp('candidate', 0);
  calm.resender.resendIfDue();
  assert.is(calm.resender.dueMs, NEVER);
  for (const change of [{ role: 'follower' }, { role: 'follower', leader: 3 }]) {
    const { resender, raft, proposals, nextResend, loseProbes } = setUp('follower', 2, 5);
    proposals.exchange = { sent: 1, answered: 0 };
    nextResend();
    loseProbes();
    proposals.exchange = { sent: 1, answered: 1 };
    Object.assign(raft, { role: 'candidate', leader: 0 });
    assert.equal(nextResend(), [timeoutUnderLossMs(14, 0), 'resendVoteRequests', '3']);
    Object.assign(raft, change);
    resender.resendIfDue();
    assert.is(resender.dueMs, NEVER);
  }
});

test('the vote timer counts the resends of each campaign, and ends with the memory of a loss', () => {
  const timer = new VoteTimer(10_000);
  timer.lossFound(0);
  assert.not.ok(timer.isDue(0, 1, 10));
  for (let resends = 1; resends < 12; resends++) {
    const { dueMs } = timer;
    assert.equal([timer.isDue(dueMs - 1, 1, 10), timer.isDue(dueMs, 1, 10)], [false, true]);
    assert.is(timer.dueMs, dueMs + timeoutUnderLossMs(10, resends));
  }
  assert.not.ok(timer.isDue(10_000, 2, 10));
  assert.is(timer.dueMs, 10_000 + timeoutUnderLossMs(10, 0));
  assert.not.ok(timer.isDue(10_001, 2, 10));
  assert.is(timer.dueMs, NEVER);
});

test('only an answer that skips a probe shows a loss, which then counts for 64 resends', () => {
  const probes = new LossProbes();
  const answer = (askedMs: number, from = 2): boolean => probes.answered(stub({ from, askedMs }), 110);
  assert.equal(probes.start(id(2), 3, 100.5), [98, 99, 100]);
  assert.equal(probes.start(id(2), 3, 102), [101, 102]);
  assert.equal([answer(98), answer(100, 3), answer(99), probes.isLossy], [false, false, false, false]);
  assert.equal([answer(101), answer(100), probes.roundTripMs], [true, false, 8]);
  for (let resend = 1; resend <= 64; resend++) {
    assert.ok(probes.isLossy);
    probes.countResend();
  }
  assert.not.ok(probes.isLossy);
});

test('the round trip is the shortest of four, and a node remembers 16 probes', () => {
  const probes = new LossProbes();
  const roundTrips = [1, 9, 8, 7, 6].map((roundTripMs, askedMs) => {
    probes.start(id(2), 1, askedMs);
    probes.answered(stub({ from: 2, askedMs }), askedMs + roundTripMs);
    return probes.roundTripMs;
  });
  assert.equal(roundTrips, [1, 1, 1, 1, 6]);
  probes.start(id(2), 17, 116);
  assert.not.ok(probes.answered(stub({ from: 2, askedMs: 101 }), 120));
});

const WAITING = { sent: 1, answered: 0 };

test('a node that waits for nothing does not read the clock', () => {
  const { resender, calls } = setUp('follower', 2, 0, { monotonicMs: () => assert.unreachable() });
  resender.resendIfDue();
  assert.equal([resender.dueMs, calls.take()], [NEVER, '']);
});

test('nothing is sent again, and no peer is probed, before a timeout ends', () => {
  for (const [role, leader] of [
    ['leader', 1],
    ['follower', 2],
    ['candidate', 0],
  ] as const) {
    const { resender, raft, proposals, reads, time, calls, probes } = setUp(role, leader);
    raft.lastIndex = 1;
    proposals.exchange = WAITING;
    Object.assign(reads, { exchange: WAITING, awaitsCommit: true });
    resender.resendIfDue();
    time.nowMs += 9;
    resender.resendIfDue();
    assert.equal([calls.take(), probes], ['', []], role);
  }
});

test('resent writes also ask for the commit index, and a late read alone causes probes too', () => {
  const { proposals, reads, nextResend } = setUp('follower', 2);
  Object.assign(reads, { exchange: WAITING, awaitsCommit: true });
  proposals.exchange = WAITING;
  assert.equal(nextResend(), [50, 'resendReads; resendForwarded', '2 2 2']);
  proposals.exchange = { sent: 1, answered: 1 };
  assert.equal(nextResend(), [100, 'resendReads; askForCommit', '2 2 2']);
});

test('a probe is a clock query without a time, and the timers run on the paced clock', () => {
  const clocks = {
    pacedMs: () => node.time.nowMs,
    keysMs: () => 77,
    monotonicMs: () => 5,
    addedTravelMs: undefined,
  };
  const node: ReturnType<typeof setUp> = setUp('leader', 1, 0, clocks);
  node.raft.lastIndex = 1;
  assert.is(node.nextResend()[0], 10);
  const probe = { type: 'ClockQuery', from: 1, term: 2, askedMs: 77, logTimeMs: 0, unixMs: 0 };
  assert.equal(node.probes, [
    { ...probe, to: 2 },
    { ...probe, to: 3 },
  ]);
});

test('timeouts double up to one election timeout, and a slow link gets four at most', () => {
  const { resender, raft, time, nextResend } = setUp('leader', 1);
  raft.lastIndex = 1;
  assert.equal(
    Array.from({ length: 7 }, () => nextResend()[0]),
    [10, 20, 40, 80, 160, 200, 200],
  );
  time.nowMs += 5000;
  raft.commitIndex = 1;
  resender.resendIfDue();
  raft.lastIndex = 2;
  assert.is(nextResend()[0], 800);
});

test('after a loss, a commit gets the round trip of a probe, and a request gets two', () => {
  for (const [role, leader, waits, pauseMs] of [
    ['leader', 1, 'entries', 5],
    ['follower', 2, 'writes', 10],
    ['follower', 2, 'reads', 10],
  ] as const) {
    const { raft, proposals, reads, nextResend, loseProbes } = setUp(role, leader);
    if (waits === 'entries') raft.lastIndex = 1;
    else (waits === 'writes' ? proposals : reads).exchange = WAITING;
    nextResend();
    nextResend();
    loseProbes();
    assert.is(nextResend()[0], pauseMs, waits);
  }
});

test('the reply to the oldest probe hastens neither resends nor vote requests', () => {
  const { resender, raft, proposals, time, probes, nextResend } = setUp('follower', 2);
  proposals.exchange = WAITING;
  nextResend();
  time.nowMs += 4;
  resender.answered(stub({ from: 2, askedMs: probes[0]?.askedMs }));
  assert.is(resender.dueMs, time.nowMs + 96);
  Object.assign(raft, { role: 'candidate', leader: 0 });
  resender.resendIfDue();
  assert.is(resender.dueMs, NEVER);
});

/** Returns a follower that waits for a write and has just found a loss. Its probe took 4 ms. */
function lossyFollower(clocks: object = {}): ReturnType<typeof setUp> {
  const node = setUp('follower', 2, 0, clocks);
  node.proposals.exchange = WAITING;
  node.nextResend();
  node.loseProbes();
  return node;
}

test('under loss, further probes do not start the count of resends again', () => {
  const { nextResend, loseProbes } = lossyFollower();
  for (let resend = 0; resend < 12; resend++) assert.is(nextResend()[0], 10);
  loseProbes();
  assert.is(nextResend()[0], 20 - 4);
});

test('under loss, four slow probes replace the round trip from before a delay', () => {
  const { time, nextResend, loseProbes } = lossyFollower();
  for (let probe = 0; probe < 4; probe++) {
    nextResend();
    time.nowMs += 36;
    loseProbes();
  }
  nextResend();
  assert.is(nextResend()[0], timeoutUnderLossMs(2 * 40, 0));
});

test('a follower sends three probes again when 64 resends have shown no further loss', () => {
  const { nextResend } = lossyFollower();
  const probed = Array.from({ length: 65 }, () => nextResend()[2]);
  assert.equal(probed.slice(-2), ['2', '2 2 2']);
});

test('a candidate sends no writes again, and remembers a loss for four election timeouts', () => {
  for (const [ageMs, pauseMs] of [
    [800, 5],
    [801, NEVER],
  ] as const) {
    const { resender, raft, time, calls } = lossyFollower({ addedTravelMs: undefined });
    Object.assign(raft, { role: 'candidate', leader: 0 });
    time.nowMs += ageMs;
    resender.resendIfDue();
    assert.equal([resender.dueMs - time.nowMs, calls.take()], [pauseMs, '']);
  }
});

test('a vote timer that was stopped starts again without a resend, and slows down after twelve resends', () => {
  const timer = new VoteTimer(10_000);
  assert.equal([timer.dueMs, timer.isDue(0, 1, 8), timer.dueMs], [NEVER, false, NEVER]);
  timer.lossFound(0);
  timer.isDue(0, 1, 8);
  for (let resend = 1; resend <= 12; resend++) assert.ok(timer.isDue(10 * resend, 1, 8));
  assert.is(timer.dueMs, 120 + 20);
  timer.stop();
  assert.equal([timer.isDue(200, 1, 8), timer.dueMs], [false, 210]);
});

test('no probe has a negative time, and a reply of a peer without probes means nothing', () => {
  const probes = new LossProbes();
  assert.equal([probes.answered(stub({ from: 2, askedMs: 0 }), 5), probes.roundTripMs], [false, NEVER]);
  assert.equal(probes.start(id(2), 3, 1), [0, 1]);
  assert.not.ok(probes.answered(stub({ from: 2, askedMs: 0 }), 5));
  assert.equal([probes.answered(stub({ from: 2, askedMs: 0 }), 2), probes.roundTripMs], [false, 4]);
});

test.run();
