/**
 * Tests the time limit of a run of `explore`.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RunWait } from '../../../../tools/try/test-store/store/run-wait.ts';

const HOUR_MS = 3_600_000;

test('a run is over at its limit if it gets no extra time, or if the question for it fails', async () => {
  assert.is(await new RunWait().next(1, async () => 0), 'over');
  assert.is(await new RunWait().next(1, () => Promise.reject(new Error('stopped'))), 'over');
});

test('a run goes on during its extra time', async () => {
  const wait = new RunWait();
  const news = wait.next(1, async () => HOUR_MS);
  assert.is(await Promise.race([news, sleep(20, 'running')]), 'running');
  wait.end();
});

test('an answer about a run that has ended does not end the next run', async () => {
  const wait = new RunWait();
  const answer = await new Promise<(ms: number) => void>(asked => {
    void wait.next(1, () => new Promise(asked));
  });
  wait.end();
  const news = wait.next(HOUR_MS, async () => 0);
  answer(0);
  assert.is(await Promise.race([news, sleep(20, 'running')]), 'running');
  wait.end();
});

test.run();
