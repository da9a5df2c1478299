import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterTime } from '../../../../src/cluster/common/time/cluster-time.ts';
import { TurnQueue } from '../../../../src/cluster/node-worker/one-thread/turn-queue.ts';

/** Clocks that advance with each reading, and rounds that start on request. */
function steppingTime() {
  let readings = 0;
  const planned: (() => void)[] = [];
  const time: ClusterTime = {
    runningMs: () => ++readings / 1_000,
    sharedMs: () => 0,
    sinceBootMs: () => 0,
    wallMs: () => 1e12 + readings / 1_000,
    later: () => () => {},
    soon: action => void planned.push(action),
    next: action => void planned.push(action),
  };
  const run = (): void => {
    for (const action of planned.splice(0)) action();
  };
  return { time, run };
}

test('during a turn the clocks stand still, and the next turn sees a later time', () => {
  const { time, run } = steppingTime();
  const turns = new TurnQueue(time);
  const seen: number[][] = [];
  const turn = (): void => void seen.push([turns.runningMs(), turns.runningMs(), turns.runningMs()]);
  turns.soon(turn);
  turns.soon(turn);
  run();
  const [first = [], second = []] = seen;
  assert.is(new Set(first).size, 1);
  assert.is(new Set(second).size, 1);
  assert.ok((second[0] ?? 0) > (first[0] ?? 0));
});

test('`turned` reads both clocks again', () => {
  const { time, run } = steppingTime();
  const turns = new TurnQueue(time);
  const passedMs: number[] = [];
  turns.soon(() => {
    const [runningMs, wallMs] = [turns.runningMs(), turns.wallMs()];
    turns.turned();
    passedMs.push(turns.runningMs() - runningMs, turns.wallMs() - wallMs);
  });
  run();
  assert.is(passedMs.length, 2);
  assert.ok(passedMs.every(ms => ms > 0));
});

test('outside of a turn the clocks go on', () => {
  const { time, run } = steppingTime();
  const turns = new TurnQueue(time);
  turns.soon(() => {});
  run();
  const beforeMs = turns.runningMs();
  assert.ok(turns.runningMs() > beforeMs);
});

test.run();
