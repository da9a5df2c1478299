/** Tests that the load adapts to the speed of a program. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { AdaptivePace } from '../../../../tools/challenge/workloads/pace.ts';
import { call, unknown } from '../checkers/calls.ts';

const CLIENTS = 6;

/**
 * Simulates a program that answers up to `most` calls per second in 10 ms, and all further calls later and later. Returns the rate after
 * the given number of seconds.
 */
function rateAfter(seconds: number, most: number, isSilent = false): number {
  let nowMs = 0;
  const pace = new AdaptivePace(CLIENTS, 2_000, () => nowMs);
  let waiting = 0;
  while (nowMs < 1_000 * seconds) {
    const stepMs = 1_000 / pace.rate;
    nowMs += stepMs;
    waiting = Math.max(0, waiting + 1 - (stepMs * most) / 1_000);
    const tookMs = 10 + (1_000 * waiting) / most;
    const answer = { callNs: 0, returnNs: tookMs * 1e6 };
    pace.record(call('read', null, 1, isSilent || tookMs > 1_000 ? { ...answer, ...unknown } : answer));
  }
  return pace.rate;
}

test('a quick program is asked as fast as the load may be', () => {
  assert.is(rateAfter(20, 100_000), 2_000);
});

test('a slow program is not asked much faster than it answers', () => {
  for (const most of [40, 200]) {
    const rates = [10, 11, 12, 13, 14, 15, 16].map(seconds => rateAfter(seconds, most));
    const mean = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
    assert.ok(mean > most / 4 && mean < most * 2, `${most} a second are answered, ${mean} asked`);
  }
});

test('a program that answers nothing is still asked now and then', () => {
  assert.is(rateAfter(20, 100, true), 2 * CLIENTS);
});

test.run();
