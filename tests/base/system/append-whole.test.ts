/**
 * Tests that threads which append to one file lose no line.
 *
 * @module
 */
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { appendWhole } from '../../../src/base/system/append-whole.ts';

const THREADS = 3;
const LINES = 5_000;
const MODULE = new URL('../../../src/base/system/append-whole.ts', import.meta.url).href;
const WRITER = `import(${JSON.stringify(MODULE)}).then(({ appendWhole }) => {
  const { path, thread, ready } = require('node:worker_threads').workerData;
  const file = require('node:fs').openSync(path, 'a');
  Atomics.add(ready, 0, 1);
  while (Atomics.load(ready, 0) < ${THREADS}) Atomics.wait(ready, 1, 0, 1);
  for (let line = 0; line < ${LINES}; line++) appendWhole(file, Buffer.from(thread + ' ' + line + '\\n'));
});`;

test('each line of each thread is in the file', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-append-'));
  const path = join(folder, 'lines');
  const file = openSync(path, 'a');
  // The threads begin together.
  const ready = new Int32Array(new SharedArrayBuffer(8));
  try {
    const writers = Array.from(
      { length: THREADS },
      (_, thread) => new Worker(WRITER, { eval: true, workerData: { path, thread, ready } }),
    );
    await Promise.all(writers.map(writer => once(writer, 'exit')));
    appendWhole(file, Buffer.from('end'));
    assert.is(new Set(readFileSync(path, 'utf8').split('\n')).size, THREADS * LINES + 1);
  } finally {
    closeSync(file);
    rmSync(folder, { recursive: true, force: true });
  }
});

test.run();
