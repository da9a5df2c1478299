/**
 * Tests a parser of the project with invalid input. The parser must not hang or use much memory, and may only throw its documented errors.
 *
 * @module
 */
import { Worker } from 'node:worker_threads';
import type { FuzzTask } from './fuzz-worker.ts';

export interface FuzzRun {
  readonly target: string;
  readonly seed: number;
  readonly rounds: number;
}

/** Timeout for one input. An input normally takes well under a millisecond. */
const HANGS_AFTER_MS = 10_000;
const LOOK_EVERY_MS = 250;
const HEAP_MB = 192;

/** Returns the error, or null if there was none. */
export async function fuzz({ target, seed, rounds }: FuzzRun): Promise<string | null> {
  const progress = new SharedArrayBuffer(4);
  const round = new Int32Array(progress);
  const workerData: FuzzTask = { target, seed, rounds, progress };
  const worker = new Worker(new URL('./fuzz-worker.ts', import.meta.url), {
    workerData,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });
  const failure = await new Promise<string | null>(resolve => {
    let last = -1;
    let sinceMs = performance.now();
    const watch = setInterval(() => {
      const now = Atomics.load(round, 0);
      if (now !== last) [last, sinceMs] = [now, performance.now()];
      else if (performance.now() - sinceMs > HANGS_AFTER_MS) resolve(`it hangs for ${HANGS_AFTER_MS} ms`);
    }, LOOK_EVERY_MS);
    worker.on('message', (text: string) => resolve(text));
    worker.on('error', error => resolve(String(error)));
    worker.on('exit', () => {
      clearInterval(watch);
      resolve(null);
    });
  });
  await worker.terminate();
  return failure === null ? null : `${target}, round ${Atomics.load(round, 0)}: ${failure}`;
}
