/** Tests that a busy machine excuses late messages, and that a slow program has no excuse. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { excuseIn } from '../../tools/challenge/challenge/busy-meter.ts';

const test = suite('busy meter');
/** Waits of 20 s, one of them long. */
const withStall = (stallMs: number): readonly number[] => [...Array(999).fill(1), stallMs];

test('a single stall excuses a slowest message that is a little late', () => {
  assert.match(excuseIn(withStall(60), 150) ?? '', /too busy .* had to wait 60 ms/);
  assert.is(excuseIn(withStall(60), 1_000), null);
  assert.is(excuseIn(withStall(60), null), null, 'the median is late, too');
});

test('an idle machine excuses nothing', () => {
  assert.is(excuseIn(withStall(5), 10), null);
  assert.is(excuseIn([], 10), null);
});

test('many long waits excuse all latencies', () => {
  assert.match(excuseIn(Array(100).fill(80), null) ?? '', /in 1 % of the measurements/);
});

test('a test of an hour can be judged', () => {
  assert.is(excuseIn(Array(180_000).fill(1), 10), null);
});

test.run();
