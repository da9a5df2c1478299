/**
 * Tests when a node resends: after the measured round trip, patiently while no loss is known, and quickly after a probe was lost.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.js';
import { LossProbes } from '../../../src/store/node/resend/loss-probes.js';
import { ResendTimer } from '../../../src/store/node/resend/resend-timer.js';

const LIMITS = { firstMs: 10, minMs: 2, usualMaxMs: 150, maxMs: 600 };

/** A node that sends one message at a time. */
class Sender {
  readonly timer = new ResendTimer(LIMITS);
  isLossy = false;
  #nowMs = 0;
  #sent = 0;

  /** Sends a message whose reply arrives after `tookMs`. Returns the time before each resend. */
  exchange(tookMs: number): readonly number[] {
    this.#sent += 1;
    const waiting = { sent: this.#sent, answered: this.#sent - 1 };
    const replyMs = this.#nowMs + tookMs;
    const pauses: number[] = [];
    assert.not(this.timer.isDue(this.#nowMs, waiting, this.isLossy));
    while (this.timer.dueMs < replyMs) {
      pauses.push(Math.round(100 * (this.timer.dueMs - this.#nowMs)) / 100);
      this.#nowMs = this.timer.dueMs;
      assert.not(this.timer.isDue(this.#nowMs - 0.01, waiting, this.isLossy));
      assert.ok(this.timer.isDue(this.#nowMs, waiting, this.isLossy));
    }
    this.#nowMs = replyMs;
    assert.not(this.timer.isDue(replyMs, { sent: this.#sent, answered: this.#sent }, this.isLossy));
    return pauses;
  }
}

function senderAfter(roundTripMs: number): Sender {
  const sender = new Sender();
  for (let count = 0; count < 100; count++) sender.exchange(roundTripMs);
  return sender;
}

test('nothing is due while nothing waits', () => {
  assert.is(senderAfter(1).timer.dueMs, Number.POSITIVE_INFINITY);
});

test('without known loss, the timeout follows the round trip and doubles up to its limit', () => {
  assert.equal(senderAfter(0.5).exchange(20), [2, 4, 8]);
  assert.equal(senderAfter(40).exchange(500), [50, 80, 150, 150]);
});

test('after the round trip has grown, the resends end within a few messages', () => {
  const sender = senderAfter(1);
  const resends = Array.from({ length: 6 }, () => sender.exchange(80).length);
  assert.ok((resends[0] ?? 0) > 0);
  assert.equal(resends.slice(2), [0, 0, 0, 0]);
});

test('a round trip above the usual limit is measured too', () => {
  assert.equal(senderAfter(400).exchange(400), []);
});

test('under loss, the shortest round trip sets the timeout, although most messages needed a resend', () => {
  const sender = senderAfter(4);
  sender.isLossy = true;
  for (let count = 1; count <= 100; count++) sender.exchange(count % 10 === 0 ? 4 : 14);
  assert.equal(sender.exchange(16), [5, 5, 5]);
});

test('under loss, the timeout grows when the peer stays silent', () => {
  const sender = senderAfter(0.2);
  sender.isLossy = true;
  const pauses = sender.exchange(4_000);
  assert.equal([pauses[0], pauses[11], pauses[12], pauses[24], pauses.at(-1)], [1, 1, 2, 4, 150]);
});

test('under loss, a much slower probe replaces the round trips from before a delay', () => {
  const sender = senderAfter(1);
  sender.isLossy = true;
  sender.timer.probed(2);
  assert.equal(sender.exchange(2), [1.25]);
  sender.timer.probed(100);
  assert.equal(sender.exchange(200), [125]);
});

test('when a loss is found, a long running timeout ends early', () => {
  const timer = new ResendTimer({ ...LIMITS, firstMs: 100 });
  timer.isDue(0, { sent: 1, answered: 0 }, false);
  timer.lossFound(10, 4);
  assert.is(timer.dueMs, 15);
});

test('the travel time of slow motion is added to the timeout', () => {
  const sender = senderAfter(0.5);
  sender.timer.addedMs = 120;
  assert.equal(sender.exchange(130), [122]);
});

test('a message to the former leader is no sample', () => {
  const timer = new ResendTimer(LIMITS);
  timer.isDue(0, { sent: 1, answered: 0 }, false);
  timer.reset();
  timer.isDue(5_000, { sent: 1, answered: 1 }, false);
  timer.isDue(5_000, { sent: 2, answered: 1 }, false);
  assert.is(timer.dueMs, 5_000 + LIMITS.firstMs);
});

const SELF = raftIdOf(nodeIndex(0));
const PEER = raftIdOf(nodeIndex(1));
const OTHER = raftIdOf(nodeIndex(2));

const reading = (askedMs: number, from = PEER) =>
  ({ type: 'ClockReading', from, to: SELF, term: 1, askedMs, unixMs: 0 }) as const;

test('late probes, duplicated replies and a silent peer prove no loss', () => {
  const probes = new LossProbes();
  probes.start(OTHER, 1, 5);
  for (const atMs of [10, 20, 30]) probes.start(PEER, 1, atMs);
  for (const askedMs of [10, 10, 20, 25, 30]) probes.answered(reading(askedMs), 500);
  assert.not(probes.isLossy);
});

test('a skipped probe proves loss, for a limited number of resends', () => {
  const probes = new LossProbes();
  assert.equal(probes.start(PEER, 3, 20.5), [18, 19, 20]);
  assert.equal(probes.start(PEER, 3, 21.5), [21]);
  probes.answered(reading(19), 24.5);
  assert.is(probes.roundTripMs, 4);
  let resends = 0;
  for (; probes.isLossy && resends < 1_000; resends++) probes.countResend();
  assert.is(resends, 64);
});

const NEVER = Number.POSITIVE_INFINITY;
const exchange = (sent: number, answered: number) => ({ sent, answered });

test('the timeout is the smoothed round trip plus four deviations', () => {
  const sender = new Sender();
  sender.exchange(8);
  // Mean 8 and deviation 4. A sample of 16 makes them 9 and 5, and a sample of 1 then makes them 8 and 5.75.
  assert.equal([sender.exchange(16), sender.exchange(1), sender.exchange(32)], [[], [], [31]]);
  const first = new Sender();
  first.exchange(8);
  assert.equal(first.exchange(25), [24]);
});

test('doublings stay until a round trip without a resend is measured, and resends under loss add none', () => {
  const sender = senderAfter(0.5);
  assert.equal([sender.exchange(3), sender.exchange(5), sender.exchange(0.5)], [[2], [4], []]);
  sender.isLossy = true;
  assert.equal(sender.exchange(2.5), [1, 1]);
  sender.isLossy = false;
  assert.equal(sender.exchange(3), [2]);
});

test('no timeout exceeds the limit, however long the round trip is', () => {
  assert.equal(senderAfter(1000).exchange(1000), [600]);
});

test('a timer is idle only if nothing waits and it has seen the last change', () => {
  const timer = new ResendTimer(LIMITS);
  assert.equal([timer.isIdle(exchange(0, 0)), timer.dueMs], [true, NEVER]);
  timer.isDue(0, exchange(2, 1), false);
  assert.equal(
    [exchange(2, 1), exchange(2, 2), exchange(1, 1)].map(one => timer.isIdle(one)),
    [false, false, false],
  );
  timer.isDue(0, exchange(2, 2), false);
  assert.ok(timer.isIdle(exchange(2, 2)));
});

test('a reply restarts the timeout, and a further message does not', () => {
  const timer = new ResendTimer(LIMITS);
  timer.isDue(0, exchange(2, 0), false);
  timer.isDue(3, exchange(3, 0), false);
  assert.is(timer.dueMs, 10);
  timer.isDue(4, exchange(3, 1), false);
  assert.is(timer.dueMs, 14);
});

test('a timer measures one message at a time, from the turn in which the message left', () => {
  const timer = new ResendTimer(LIMITS);
  timer.isDue(0, exchange(1, 0), false);
  timer.isDue(3, exchange(2, 0), false);
  timer.isDue(4, exchange(2, 1), false);
  assert.is(timer.dueMs, 4 + 12);
  timer.isDue(5, exchange(2, 1), false);
  timer.isDue(6, exchange(2, 2), false);
  timer.isDue(100, exchange(3, 2), false);
  assert.is(timer.dueMs, 100 + 12, 'message 2 is no sample');
});

test('a message that was taken back is no sample', () => {
  const timer = new ResendTimer(LIMITS);
  timer.isDue(0, exchange(5, 0), false);
  timer.isDue(1, exchange(2, 2), false);
  timer.isDue(2, exchange(5, 5), false);
  timer.isDue(100, exchange(6, 5), false);
  assert.is(timer.dueMs, 110);
});

/** Returns a timer that has resent its only message `count` times, and the time of the last resend. */
function afterResends(count: number, isLossy: boolean): readonly [ResendTimer, number] {
  const timer = new ResendTimer(LIMITS);
  let nowMs = 0;
  timer.isDue(nowMs, exchange(2, 0), isLossy);
  for (let resend = 0; resend < count; resend++) {
    nowMs = timer.dueMs;
    assert.ok(timer.isDue(nowMs, exchange(2, 0), isLossy));
  }
  return [timer, nowMs];
}

test('a new leader stops the timer and gets the shortest timeout again', () => {
  for (const [isLossy, timeoutMs] of [
    [false, 10],
    [true, 1],
  ] as const) {
    const [timer, nowMs] = afterResends(12, isLossy);
    timer.reset();
    assert.is(timer.dueMs, NEVER);
    timer.isDue(nowMs, exchange(2, 0), isLossy);
    assert.is(timer.dueMs, nowMs + timeoutMs);
  }
});

test('a reply, or a loss that is found, starts the count of resends again', () => {
  const [answered, answeredMs] = afterResends(12, true);
  answered.isDue(answeredMs, exchange(2, 1), true);
  assert.is(answered.dueMs, answeredMs + 1);
  const [lossy, foundMs] = afterResends(12, false);
  lossy.lossFound(foundMs, 4);
  assert.is(lossy.dueMs, foundMs + 5);
});

test('a loss that is found starts no timer and delays no resend', () => {
  const timer = new ResendTimer(LIMITS);
  timer.lossFound(0, 4);
  assert.is(timer.dueMs, NEVER);
  timer.isDue(0, exchange(1, 0), false);
  timer.lossFound(9, 4);
  assert.is(timer.dueMs, 10);
});

test('the shortest round trip counts for 32 samples', () => {
  const timeoutAfter = (samplesMs: readonly number[]): number => {
    const timer = new ResendTimer(LIMITS);
    for (const sampleMs of samplesMs) timer.lossFound(0, sampleMs);
    timer.isDue(0, exchange(1, 0), true);
    return timer.dueMs;
  };
  const slow = Array.from({ length: 30 }, () => 40);
  assert.equal(
    [
      [4, 8, ...slow],
      [4, 8, ...slow, 40],
      [40, 4],
    ].map(timeoutAfter),
    [5, 10, 5],
  );
});

test('a probe replaces the round trips only if it is more than three times as slow', () => {
  for (const [estimateMs, timeoutMs] of [
    [12, 5],
    [16, 20],
  ] as const) {
    const timer = new ResendTimer(LIMITS);
    timer.lossFound(0, 4);
    timer.probed(estimateMs);
    timer.isDue(0, exchange(1, 0), true);
    assert.is(timer.dueMs, timeoutMs);
  }
});

test.run();
