/**
 * Tests that a node's clock can be set wrong on request, and that its monotonic clock never goes back.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { NodeClock } from '../../../src/cluster/node-worker/node-clock.ts';

const clock = suite('node clock');

const WALL_MS = 1_700_000_000_000;

/** Returns the clock of a node on a machine whose time passes only on request. */
function setUp(offsetMs: number, rate: number) {
  let passedMs = 0;
  const clocks = { runningMs: () => passedMs, sinceBootMs: () => passedMs, wallMs: () => WALL_MS + passedMs };
  const pass = (ms: number): void => {
    passedMs += ms;
  };
  return { node: new NodeClock({ offsetMs, rate }, undefined, clocks), pass };
}

clock('is off by its offset', () => {
  const { node } = setUp(60_000, 1);
  assert.equal(node.nowMs(), WALL_MS + 60_000);
  node.set({ offsetMs: -1_000, rate: 1 });
  assert.equal(node.nowMs(), WALL_MS - 1_000);
});

clock('runs at its rate', () => {
  for (const rate of [10, 0]) {
    const { node, pass } = setUp(0, rate);
    pass(30);
    assert.equal(node.nowMs(), WALL_MS + 30 * rate);
  }
});

clock('the monotonic clock does not jump with the other', () => {
  const { node, pass } = setUp(0, 1);
  pass(30);
  node.set({ offsetMs: -1_000_000, rate: 1 });
  assert.equal(node.monotonicMs(), 30);
});

clock.run();
