/**
 * Tests the time between nodes that are slowed down.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { Pace } from '../../../../src/cluster/common/time/pace.ts';
import { NodeClock } from '../../../../src/cluster/node-worker/node-clock.ts';
import { RouterHarness } from '../../router-harness.ts';

const test = suite('pace');

const wait = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms));

test('a clock for ticks is slow, and goes on from where it was; the others are not', async () => {
  const pace = new Pace();
  const clock = new NodeClock({ offsetMs: 0, rate: 1 }, new Pace(pace.shared));
  const beganMs = clock.monotonicMs();
  const pacedMs = clock.paced.monotonicMs();
  pace.set(0.1);
  const setMs = clock.monotonicMs();
  await wait(200);
  const slowMs = clock.paced.monotonicMs() - pacedMs;
  const endMs = clock.monotonicMs();
  assert.ok(endMs - beganMs >= 190);
  const most = setMs - beganMs + (endMs - setMs) * 0.1 + 1;
  assert.ok(slowMs <= most, `${slowMs} of ${endMs - beganMs}`);
  pace.set(0);
  const stoodMs = clock.paced.monotonicMs();
  await wait(50);
  assert.ok(clock.paced.monotonicMs() - stoodMs < 1);
  assert.equal(clock.paced.rate, 0);
  pace.set(1);
  const goesMs = clock.paced.monotonicMs();
  await wait(50);
  assert.ok(clock.paced.monotonicMs() - goesMs >= 45);
});

test('one of those who see what is waited for stops the time', () => {
  const pace = new Pace();
  const other = new Pace(pace.shared);
  assert.equal(pace.stopNow('term'), false, 'nobody waits');
  pace.stopAt('term');
  assert.equal(other.stopNow('message'), false);
  assert.equal(other.stopNow('term'), true);
  assert.equal(pace.stopNow('term'), false);
  assert.equal(pace.speed, 0);
});

test('slowed messages keep their order, and questions for the time overtake them', () => {
  const pace = new Pace();
  const harness = new RouterHarness(2, 3, { pace, travelMs: [10, 40] });
  // The harness replaces the clock of the pace with its own.
  Object.defineProperty(pace, 'lostMs', { get: () => 0 });
  pace.set(0.5);
  harness.router.slowMotion.paceChanged();
  for (let number = 0; number < 30; number++) harness.send(0, 1, [number], 'AppendEntries');
  harness.send(0, 1, [99], 'ClockQuery');
  assert.deepEqual(harness.numbers(), [99]);
  harness.advance(200);
  assert.deepEqual(
    harness.numbers().slice(1),
    Array.from({ length: 30 }, (_, number) => number),
  );
  pace.set(1);
  harness.router.slowMotion.paceChanged();
  harness.send(0, 1, [100]);
  assert.equal(harness.numbers().at(-1), 100);
});

test.run();
