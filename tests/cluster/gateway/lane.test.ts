/** Tests when the next batch is sent: when it is large enough to be worth its cost, and early enough to keep all threads busy. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  BATCH_INTERVAL_MS,
  FULL_BATCH_BYTES,
  FULL_IN_FLIGHT_BYTES,
  LARGE_BATCH_BYTES,
  Lane,
} from '../../../src/cluster/gateway/batching/lane.ts';

const rules = suite('lane');

const DEPTH = 3;

const laneWith = (...sizes: readonly number[]) => {
  const lane = new Lane<{ readonly segment: { readonly bytes: number } }>();
  for (const bytes of sizes) lane.add({ segment: { bytes } });
  return lane;
};

/** Sends all waiting segments as one batch. */
function leave(lane: ReturnType<typeof laneWith>): number {
  const bytes = lane.waiting.reduce((sum, { segment }) => sum + segment.bytes, 0);
  lane.leave([], bytes);
  return bytes;
}

rules('nothing leaves when nothing waits; with nothing under way whatever waits leaves at once', () => {
  const lane = laneWith();
  assert.is(lane.mayLeave(DEPTH), false);
  lane.add({ segment: { bytes: 1 } });
  assert.is(lane.mayLeave(DEPTH), true);
});

rules('a small batch expects the clients that were just answered, but only for one interval', () => {
  const lane = laneWith(1);
  lane.answered(2, 100);
  lane.add({ segment: { bytes: 1 } });
  assert.equal([lane.expectsMore(100), lane.expectsMore(100 + BATCH_INTERVAL_MS)], [true, false]);
  lane.add({ segment: { bytes: 1 } });
  assert.is(lane.expectsMore(100), false);
});

rules('further answers do not prolong the wait for clients', () => {
  const lane = laneWith(1);
  lane.answered(1, 100);
  lane.answered(1, 101.5);
  assert.is(lane.expectsMore(100 + BATCH_INTERVAL_MS), false);
});

rules('a single client, many segments, a large segment and a later batch expect nobody', () => {
  const after = (answered: number, ...sizes: readonly number[]) => {
    const lane = laneWith();
    lane.answered(answered, 100);
    for (const bytes of sizes) lane.add({ segment: { bytes } });
    return lane;
  };
  const later = after(3, 1);
  leave(later);
  later.add({ segment: { bytes: 1 } });
  const lanes = [after(1, 1), after(50, ...new Array<number>(8).fill(1)), after(2, LARGE_BATCH_BYTES), later];
  for (const lane of lanes) assert.is(lane.expectsMore(100), false);
});

rules('beside a small batch another one leaves when it is as large', () => {
  const lane = laneWith(100);
  leave(lane);
  lane.add({ segment: { bytes: 99 } });
  assert.is(lane.mayLeave(DEPTH), false);
  lane.add({ segment: { bytes: 1 } });
  assert.is(lane.mayLeave(DEPTH), true);
});

rules('a third one leaves when it is as large as both under way', () => {
  const lane = laneWith(100);
  leave(lane);
  lane.add({ segment: { bytes: 100 } });
  leave(lane);
  lane.add({ segment: { bytes: 199 } });
  assert.is(lane.mayLeave(DEPTH), false);
  lane.add({ segment: { bytes: 1 } });
  assert.is(lane.mayLeave(DEPTH), true);
});

rules('a large one leaves when it is half as large as what is under way', () => {
  const lane = laneWith(2 * LARGE_BATCH_BYTES + 2);
  leave(lane);
  lane.add({ segment: { bytes: LARGE_BATCH_BYTES } });
  assert.is(lane.mayLeave(DEPTH), false);
  lane.add({ segment: { bytes: 1 } });
  assert.is(lane.mayLeave(DEPTH), true);
});

rules('no more batches are in flight than the limit unless they are full, and an outcome makes room', () => {
  const lane = laneWith();
  const left: number[] = [];
  for (let size = 1; left.length < DEPTH; size *= 4) {
    lane.add({ segment: { bytes: size } });
    left.push(leave(lane));
  }
  lane.add({ segment: { bytes: FULL_BATCH_BYTES - 1 } });
  assert.is(lane.mayLeave(DEPTH), false);
  lane.arrive(left[0] ?? 0);
  assert.is(lane.mayLeave(DEPTH), true);
});

rules('full batches leave until their total size is in flight, except with a depth of one', () => {
  const lane = laneWith(FULL_BATCH_BYTES);
  let bytes = 0;
  while (lane.mayLeave(DEPTH)) {
    bytes += leave(lane);
    lane.add({ segment: { bytes: FULL_BATCH_BYTES } });
    assert.is(lane.mayLeave(1), false);
  }
  assert.ok(bytes >= FULL_IN_FLIGHT_BYTES && bytes < FULL_IN_FLIGHT_BYTES + FULL_BATCH_BYTES);
});

rules('what a batch had no room for waits on, and counts', () => {
  const lane = laneWith(300, 100);
  const [, rest] = lane.waiting;
  if (rest === undefined) throw new Error('two wait');
  lane.leave([rest], 300);
  assert.is(lane.mayLeave(DEPTH), false, '100 beside 300');
  lane.add({ segment: { bytes: 200 } });
  assert.is(lane.mayLeave(DEPTH), true);
});

rules.run();
