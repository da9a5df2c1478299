/**
 * Tests the timeout that counts only the time between the nodes.
 *
 * @module
 */
import { setImmediate as turn } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Pace } from '../../../src/cluster/common/time/pace.ts';
import { Router } from '../../../src/cluster/router/router.ts';
import { TimeControl } from '../../../src/cluster/runtime/time-control.ts';

test('a timeout does not expire while time stands still, and goes on with the time', async () => {
  let nowMs = 0;
  let timers: { readonly atMs: number; readonly action: () => void }[] = [];
  const later = (action: () => void, delayMs: number) => {
    timers.push({ atMs: nowMs + delayMs, action });
    return () => {};
  };
  const passSeconds = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      nowMs += 1_000;
      const due = timers.filter(({ atMs }) => atMs <= nowMs);
      timers = timers.filter(timer => !due.includes(timer));
      for (const { action } of due) action();
    }
    await turn();
  };
  const now = (): number => nowMs;
  const pace = new Pace(undefined, now);
  const router = new Router({ size: 1, seed: 1, now, schedule: later, pace });
  const time = new TimeControl({
    pace,
    router,
    clock: { runningMs: now, later },
    terms: () => new Map(),
    sendToNodes: () => {},
    sendClocks: () => {},
  });
  let failure = '';
  time.within(30_000, 'the reply', new Promise(() => {})).catch((error: Error) => {
    failure = error.message;
  });
  await passSeconds(10);
  time.set(0);
  await passSeconds(3_600);
  time.set(1);
  await passSeconds(19);
  assert.is(failure, '');
  await passSeconds(20);
  assert.is(failure, 'waited 30000 ms for the reply');
});

test.run();
