/** Tests which runs count as still becoming faster. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isSpeedRising } from '../../../src/harness/series/rising-speed.ts';

const PERIOD = { fromMs: 1_000, toMs: 4_000 };

/** Returns calls with these counts in the seconds 0, 1, 2 and so on. The period leaves out second 0. */
const callsOf = (counts: readonly number[], outcome: 'ok' | 'failed' = 'ok') =>
  counts.flatMap((length, second) =>
    Array.from({ length }, () => ({ outcome, returnMs: 1000 * second + 500 })),
  );

test('a cluster that is warming up is rising', () => {
  assert.is(isSpeedRising(callsOf([0, 600, 700, 1_100]), PERIOD), true);
});

test('a steady cluster is not rising, whatever happens outside the measured time', () => {
  assert.is(isSpeedRising(callsOf([10, 2_300, 2_400, 2_500, 9_000]), PERIOD), false);
});

test('one slow second is no trend', () => {
  assert.is(isSpeedRising(callsOf([0, 1_500, 2_400, 2_300]), PERIOD), false);
  assert.is(isSpeedRising(callsOf([0, 1_500, 1_400, 2_300]), PERIOD), false);
});

test('a few calls, or refused ones, show no trend', () => {
  assert.is(isSpeedRising(callsOf([0, 20, 30, 45]), PERIOD), false);
  assert.is(isSpeedRising(callsOf([0, 600, 700, 1_100], 'failed'), PERIOD), false);
});

test.run();
