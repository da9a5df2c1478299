/**
 * Tests that no command and no script crashes a replica, exceeds the budget of its entry or makes two replicas differ.
 * It also prints the entries that take long.
 *
 * @module
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { test } from 'uvu';
import { testSeed } from '../../../helpers/test-seed.ts';
import type { ExtremeRun } from './extreme-run.ts';

/** Less stack than a main thread has, and a small heap for both replicas together. */
const SMALL = { stackSizeMb: 1, maxOldGenerationSizeMb: 384 };
const LONG_ENTRY_MS = 2000;
const ENTRIES_A_SEED = 80;

async function run(task: ExtremeRun): Promise<void> {
  const worker = new Worker(new URL('./extreme-run.ts', import.meta.url), {
    workerData: task,
    resourceLimits: SMALL,
  });
  let entry = '';
  let before = process.cpuUsage();
  worker.on('message', (next: string) => {
    const tookMs = Math.round(process.cpuUsage(before).user / 1000);
    if (tookMs > LONG_ENTRY_MS) process.stdout.write(`${tookMs} ms: seed ${task.seed}, ${entry}\n`);
    before = process.cpuUsage();
    entry = next;
  });
  await once(worker, 'exit').catch((cause: Error) => {
    throw new Error(`seed ${task.seed}, ${entry}\n${cause.stack?.slice(0, 2000)}`);
  });
}

test('extreme commands and scripts leave two replicas running and equal', () =>
  run({ seed: testSeed(), entries: ENTRIES_A_SEED }));

test.run();
