/** Tests how many programs `raftkv grade` runs at the same time. */
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sideBySide } from '../../tools/challenge/challenge/side-by-side.ts';

/** Returns the largest number of tasks that ran together. */
async function peakOf(count: number, jobs: number | null): Promise<number> {
  const done: number[] = [];
  let running = 0;
  let peak = 0;
  const items = Array.from({ length: count }, (_, at) => at);
  await sideBySide(items, jobs, async item => {
    running++;
    peak = Math.max(peak, running);
    await sleep(20);
    running--;
    done.push(item);
  });
  assert.equal(
    done.sort((a, b) => a - b),
    items,
  );
  return peak;
}

test('programs mostly wait, so there are more of them than processors; --jobs sets the number', async () => {
  assert.is(await peakOf(8 * cpus().length, null), 3 * cpus().length);
  assert.is(await peakOf(5, 3), 3);
  assert.is(await peakOf(2, 3), 2);
});

test('after an error no task starts, and the error is thrown when the running tasks have ended', async () => {
  const ended: number[] = [];
  const all = sideBySide([0, 1, 2, 3], 2, async item => {
    await sleep(item);
    ended.push(item);
    throw new Error(`task ${item}`);
  });
  assert.is(await all.catch((error: Error) => error.message), 'task 0');
  assert.equal(ended, [0, 1]);
});

test.run();
