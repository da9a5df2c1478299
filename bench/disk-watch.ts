/**
 * Measures how long the disk itself delays a program that writes almost nothing. A thread syncs 300 bytes every few milliseconds.
 *
 * A virtual disk can stop responding to all programs for 50 to 150 ms. Latency at such a moment is not caused by the store.
 *
 * @module
 */
import { closeSync, fdatasyncSync, fsyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { Worker, workerData } from 'node:worker_threads';
import { scratchFolder } from './scratch.ts';

const PAUSE_MS = 5;
const RECORD = new Uint8Array(300).fill(1);

interface WatchData {
  readonly file: string;
  /** Two numbers: whether the thread should end, and the longest sync in µs. */
  readonly shared: Int32Array;
}

export interface DiskWatch {
  /** @returns duration of the longest sync in ms */
  stop(): Promise<number>;
}

export function watchDisk(): DiskWatch {
  const scratch = scratchFolder('disk-watch');
  const shared = new Int32Array(new SharedArrayBuffer(8));
  const data: WatchData = { file: join(scratch.path, 'log'), shared };
  const worker = new Worker(new URL(import.meta.url), { workerData: data });
  const ended = new Promise<void>((resolve, reject) => {
    worker.once('error', reject);
    worker.once('exit', () => resolve());
  });
  return {
    async stop() {
      Atomics.store(shared, 0, 1);
      Atomics.notify(shared, 0);
      await ended;
      scratch.remove();
      return Atomics.load(shared, 1) / 1000;
    },
  };
}

function watch({ file, shared }: WatchData): void {
  const descriptor = openSync(file, 'w');
  writeSync(descriptor, RECORD);
  fsyncSync(descriptor);
  while (Atomics.wait(shared, 0, 0, PAUSE_MS) === 'timed-out') {
    const startedAt = performance.now();
    // Every write overwrites the same place. The file does not grow, so the disk stores only the data itself.
    writeSync(descriptor, RECORD, 0, RECORD.length, 0);
    fdatasyncSync(descriptor);
    const micros = Math.round((performance.now() - startedAt) * 1000);
    Atomics.store(shared, 1, Math.max(micros, Atomics.load(shared, 1)));
  }
  closeSync(descriptor);
}

if (workerData !== null) watch(workerData as WatchData);
