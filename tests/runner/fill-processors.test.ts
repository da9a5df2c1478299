/**
 * Tests how many test files run at the same time.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { eventually } from '../helpers/serve.ts';
import { fillProcessors, LEAST, MOST } from './fill-processors.ts';

const test = suite('jobs at the same time');
const LOOK_EVERY_MS = 5;

/** Returns processors that are idle for a share of the time. */
function processors(idleShare: number) {
  let all = 0;
  return () => {
    all += 100;
    return { idle: idleShare * all, all };
  };
}

test('while the processors are idle, more jobs start, up to a limit', async () => {
  let running = 0;
  let left = 2 * MOST;
  let isOver = false;
  const job = async (): Promise<void> => {
    running++;
    await eventually('the end', async () => isOver || undefined);
    running--;
  };
  const filled = fillProcessors(() => (left-- > 0 ? job() : undefined), processors(0.9), LOOK_EVERY_MS);
  await eventually('all jobs that may run', async () => running === MOST || undefined);
  await delay(10 * LOOK_EVERY_MS);
  assert.is(running, MOST);
  isOver = true;
  await filled;
  assert.is(running, 0);
  assert.ok(left < 0, 'every job has run');
});

test('while the processors are busy, there are as many jobs as processors', async () => {
  let running = 0;
  let most = 0;
  let left = 3 * LEAST;
  const job = async (): Promise<void> => {
    most = Math.max(most, ++running);
    await delay(10 * LOOK_EVERY_MS);
    running--;
  };
  await fillProcessors(() => (left-- > 0 ? job() : undefined), processors(0.1), LOOK_EVERY_MS);
  assert.is(most, LEAST);
  assert.ok(left < 0, 'every job has run');
});

test.run();
