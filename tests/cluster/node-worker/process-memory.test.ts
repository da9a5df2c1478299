/** Tests a process near its memory limit. It first collects garbage, and refuses further data if that is not sufficient. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { ProcessMemory } from '../../../src/cluster/node-worker/process-memory.ts';

const memory = suite('the memory of the whole process');

/** Simulates a process. A garbage collection takes 10 ms and frees `waste` of the used memory. */
function processWith(used: number, waste = 0) {
  const state = { used, waste, collections: 0, nowMs: 0 };
  const guard = new ProcessMemory({
    allowedBytes: 100,
    residentBytes: () => state.used,
    collect: () => {
      state.collections += 1;
      state.nowMs += 10;
      state.used -= state.waste;
      state.waste = 0;
    },
    now: () => state.nowMs,
  });
  const isFullAfter = (ms: number): boolean => {
    state.nowMs += ms;
    return guard.isFull;
  };
  return { state, isFullAfter };
}

memory('far from the limit nothing is done', () => {
  const { state, isFullAfter } = processWith(60);
  assert.equal(isFullAfter(1_000), false);
  assert.equal(state.collections, 0);
});

memory('waste is collected and keeps nobody from writing', () => {
  const { state, isFullAfter } = processWith(95, 50);
  assert.equal(isFullAfter(1_000), false);
  assert.equal(state.collections, 1);
});

memory('data that leaves no room is full, until there clearly is some', () => {
  const { state, isFullAfter } = processWith(92);
  assert.equal(isFullAfter(1_000), true);
  state.used = 87;
  assert.equal(isFullAfter(1_000), true);
  state.used = 80;
  assert.equal(isFullAfter(1_000), false);
});

memory('collections take no more than a fifth of the time', () => {
  const { state, isFullAfter } = processWith(80);
  for (let i = 0; i < 1_000; i++) isFullAfter(1);
  assert.ok(
    state.collections * 10 <= state.nowMs / 5,
    `${state.collections} collections in ${state.nowMs} ms`,
  );
});

memory.run();
