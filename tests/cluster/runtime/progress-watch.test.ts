/** @module Tests the watch with a thread that is blocked, which virtual time cannot show. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import type { NodeReport } from '../../../src/cluster/control/status/node-report.js';
import { NodeActivity } from '../../../src/cluster/router/node-activity.js';
import { ProgressWatch } from '../../../src/cluster/runtime/progress-watch.js';

/** Node 1 has applied entry 5 of 9, and sends no further report. */
function withSilentFollower(state = 'replicate') {
  const progress = [{ node: 1, state, match: 5, next: 6 }];
  const reports = [{ applied: 9, commit: 9, firstIndex: 8, lastIndex: 9, progress }, { applied: 5 }];
  const activity = new NodeActivity();
  let timer = { action: (): void => {}, delayMs: 0 };
  const watch = new ProgressWatch({
    board: { lastReport: node => ({ raft: { leader: 0, ...reports[node] } }) as unknown as NodeReport },
    heartbeatMs: 50,
    running: () => new Map([[1, activity]]),
    leader: () => 0,
    speed: () => 1,
    onChange: () => {},
    later: (action, delayMs) => {
      timer = { action, delayMs };
      return () => {};
    },
  });
  watch.start();
  const after = (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += timer.delayMs) timer.action();
    return watch.describe(1);
  };
  return { activity, after };
}

test('a script of 45 s raises no alarm, but work that never ends does', () => {
  const { activity, after } = withSilentFollower();
  activity.setWorking(true);
  assert.deepEqual(after(45_000), {});
  assert.equal(after(20_000).isStalled, true);
});

test('a sync that blocks a turn is no long script', () => {
  const { activity, after } = withSilentFollower();
  activity.setWorking(true);
  activity.diskCallBegins();
  assert.deepEqual(after(4_000), { isBehind: true });
  assert.deepEqual(after(2_000), { isBehind: true, isStalled: true });
});

test('many short turns without progress are no long script', () => {
  const { activity, after } = withSilentFollower();
  for (let turn = 0; turn < 12; turn++) {
    activity.setWorking(true);
    after(500);
    activity.setWorking(false);
  }
  assert.equal(after(0).isStalled, true);
});

test('a sync in the background raises no alarm during a long script, but afterwards', () => {
  const { activity, after } = withSilentFollower();
  activity.setWorking(true);
  activity.diskCallBegins();
  activity.diskCallReturns();
  assert.deepEqual(after(45_000), {});
  activity.setWorking(false);
  assert.equal(after(5_000).isStalled, true);
});

test('a node may wait for a snapshot that the leader has not made yet, but not for ever', () => {
  const { after } = withSilentFollower('probe');
  assert.deepEqual(after(45_000), { isBehind: true });
  assert.equal(after(20_000).isStalled, true);
});

test.run();
