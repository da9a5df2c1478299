/** @module Tests the watch with a thread that is blocked, which virtual time cannot show. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import type { NodeReport } from '../../../src/cluster/control/status/node-report.ts';
import { LONGEST_SLEEP_MS, NodeActivity } from '../../../src/cluster/router/node-activity.ts';
import { ProgressWatch } from '../../../src/cluster/runtime/progress-watch.ts';

/** Node 1 has applied entry 5 of 9, and sends no further report. */
function withSilentFollower(state = 'replicate', own: object = { applied: 5 }, speed = 1) {
  const progress = [{ node: 1, state, match: 5, next: 6 }];
  const reports = [{ applied: 9, commit: 9, firstIndex: 8, lastIndex: 9, progress }, own].map(
    raft => ({ raft: { leader: 0, ...raft } }) as unknown as NodeReport,
  );
  const activity = new NodeActivity();
  let timer = { action: (): void => {}, delayMs: 0 };
  const watch = new ProgressWatch({
    board: { lastReport: node => reports[node] ?? null },
    heartbeatMs: 50,
    hasOwnThreads: true,
    running: () => new Map([[1, activity]]),
    leader: () => 0,
    speed: () => speed,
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
  /** Lets the time pass while the node takes one turn in 10 s, as an idle node does. */
  const afterIdle = (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += LONGEST_SLEEP_MS) {
      activity.setWorking(true);
      activity.setWorking(false);
      after(LONGEST_SLEEP_MS);
    }
    return after(0);
  };
  return { activity, after, afterIdle };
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
  const { afterIdle } = withSilentFollower('probe');
  assert.deepEqual(afterIdle(40_000), { isBehind: true });
  assert.deepEqual(afterIdle(30_000), { isBehind: true, isStalled: true });
});

test('a silent former leader is stalled although its last report names another leader', () => {
  const { after } = withSilentFollower('replicate', { applied: 5, leader: 1 });
  assert.deepEqual(after(7_000), { isBehind: true, isStalled: true });
});

for (const speed of [1, 0.01, 0]) {
  test(`at speed ${speed}, an idle node does not hang, but a silent one does until its next turn`, () => {
    const { after, afterIdle } = withSilentFollower('replicate', { applied: 9 }, speed);
    assert.deepEqual(afterIdle(100_000), {});
    assert.deepEqual(after(6_000), { isStalled: true, isHanging: true });
    assert.deepEqual(afterIdle(10_000), {});
  });
}

test('a turn of 45 s is no hang, but an endless one is. A wait for the disk never is', () => {
  const { activity, after } = withSilentFollower('replicate', { applied: 9 });
  activity.setWorking(true);
  assert.deepEqual(after(45_000), {});
  assert.equal(after(20_000).isHanging, true);
  activity.diskCallBegins();
  assert.deepEqual(after(100_000), { isStalled: true });
});

test.run();
