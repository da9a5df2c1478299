/**
 * Runs the example scripts that need real threads: those with a workload, and those that kill or freeze a thread.
 *
 * @module
 */
import { basename } from 'node:path';
import { test } from 'uvu';
import { startCluster } from '../../src/index.ts';
import { casesOf } from '../helpers/long-form.ts';
import { assertHolds, EXAMPLES, hasWorkload, optionsOf } from './run-example.ts';

const THREAD_FAULTS = ['leader-kill.chaos', 'paused-leader.chaos'];

const onThreads = EXAMPLES.filter(file => hasWorkload(file) || THREAD_FAULTS.includes(basename(file.path)));

for (const file of casesOf(onThreads, 4)) {
  test(basename(file.path), async () => {
    await using cluster = await startCluster(optionsOf(file));
    await assertHolds(cluster, file);
  });
}

test.run();
