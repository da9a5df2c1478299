/**
 * A thread that is killed during its work on a file leaves no descriptor in the process. A descriptor of a removed file would keep its space.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readdirSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { Worker } from 'node:worker_threads';
import { test } from 'uvu';
import { eventually } from '../../../helpers/serve.ts';
import { withDirectory } from '../../cluster-helpers.ts';

const DESCRIPTORS = '/proc/self/fd';

function targetOf(descriptor: string): string {
  try {
    return readlinkSync(`${DESCRIPTORS}/${descriptor}`);
  } catch {
    // The descriptor of the listing itself is closed by now.
    return '';
  }
}

const openFilesIn = (directory: string): readonly string[] =>
  readdirSync(DESCRIPTORS)
    .map(targetOf)
    .filter(target => target.includes(basename(directory)));

const hasProc = existsSync(DESCRIPTORS);
if (!hasProc) process.stdout.write('skipped: needs /proc\n');

for (const work of ['store hashes', 'remove a snapshot'])
  (hasProc ? test : test.skip)(`a thread that is killed while it tries to ${work} leaves no file open`, () =>
    withDirectory(async directory => {
      const worker = new Worker(new URL('./file-worker.ts', import.meta.url), {
        workerData: { work, directory },
      });
      try {
        await once(worker, 'message');
        await eventually('the open file', async () => openFilesIn(directory)[0]);
      } finally {
        await worker.terminate();
      }
      assert.deepEqual(openFilesIn(directory), []);
    }),
  );

test.run();
