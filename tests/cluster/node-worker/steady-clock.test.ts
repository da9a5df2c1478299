/**
 * Tests that the steady clock continues while the machine sleeps, and does not follow the wall clock.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SteadyClock } from '../../../src/cluster/node-worker/node-clock.ts';

const HOUR_MS = 3_600_000;

function machine() {
  const now = { running: 1000, wall: 1_700_000_000_000, boot: 50_000 };
  const clock = new SteadyClock({
    runningMs: () => now.running,
    wallMs: () => now.wall,
    sinceBootMs: () => Math.round(now.boot / 10) * 10,
  });
  const pass = (ms: number, asleep = false): void => {
    if (!asleep) now.running += ms;
    now.wall += ms;
    now.boot += ms;
  };
  return { now, clock, pass };
}

test('it goes on while the machine sleeps, each time', () => {
  const { clock, pass } = machine();
  const start = clock.nowMs();
  pass(500);
  assert.is(clock.nowMs() - start, 500);
  pass(HOUR_MS, true);
  assert.is(clock.nowMs() - start, HOUR_MS + 500);
  pass(HOUR_MS, true);
  pass(7);
  assert.ok(Math.abs(clock.nowMs() - start - 2 * HOUR_MS - 507) <= 10);
});

test('a wall clock that is set, forwards or back, does not move it', () => {
  const { now, clock, pass } = machine();
  const start = clock.nowMs();
  now.wall += HOUR_MS;
  assert.is(clock.nowMs(), start);
  now.wall -= 3 * HOUR_MS;
  pass(20);
  assert.is(clock.nowMs() - start, 20);
});

test('the rough time includes a suspension after a few milliseconds, and never goes back', () => {
  const { clock, pass } = machine();
  const start = clock.roughlyNowMs();
  pass(HOUR_MS, true);
  pass(1);
  assert.is(clock.roughlyNowMs() - start, 1);
  pass(9);
  assert.is(clock.roughlyNowMs() - start, HOUR_MS + 10);
  pass(HOUR_MS, true);
  assert.is(clock.nowMs() - start, 2 * HOUR_MS + 10);
  assert.is(clock.roughlyNowMs(), clock.nowMs());
});

test.run();
