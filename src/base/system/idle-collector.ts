/**
 * Returns the memory of an idle thread, and keeps its optimized code.
 *
 * V8's memory reducer also drops the shapes of all classes that have no instance at that moment, such as those of a script's run or of a connection.
 * V8 then discards each function that was optimized for them, so the next burst runs cold. An ordinary collection can keep these shapes.
 *
 * @module
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { measureMemory } from 'node:vm';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { trimMalloc } from './trim-malloc.ts';

const HAS_NO_REDUCER = 'raftkv:no-memory-reducer';
/** The experimental features of Node.js that a check uses. */
const STEPS = ['vm.measureMemory', 'node:ffi'] as const;
const CHECK_MS = 4_000;
/** Share of the time between two checks below which a thread is idle. */
const IDLE_UTILIZATION = 0.1;
/** Growth of the heap, or loss of data, from which a thread collects again. */
const MIN_CHANGE_BYTES = 8 * 2 ** 20;
const MIN_CHANGE_FACTOR = 1.1;
/** V8 shrinks the young generation only if it has allocated little since the previous collection. */
const COLLECTIONS = 3;

let collectionsLeft = 0;
let notedGarbageBytes = 0;

const isMuchMore = (bytes: number, than: number): boolean =>
  bytes > MIN_CHANGE_FACTOR * than + MIN_CHANGE_BYTES;

/** Turns the memory reducer off in all threads that start from now on. Each of them that lives long must call `collectWhenIdle`. */
export function replaceMemoryReducer(): void {
  // By default, V8 keeps the shapes that optimized code uses for only two collections.
  setFlagsFromString('--no-memory-reducer --retain-maps-for-n-gc=1000');
  // All threads share one flag for each step that has failed.
  setEnvironmentData(HAS_NO_REDUCER, new Int32Array(new SharedArrayBuffer(4 * STEPS.length)));
}

/** Does nothing in a thread that has V8's memory reducer. */
export function collectWhenIdle(checkMs = CHECK_MS): void {
  const hasFailed = getEnvironmentData(HAS_NO_REDUCER);
  if (!(hasFailed instanceof Int32Array)) return;
  let lastUse = performance.eventLoopUtilization();
  let lowestBytes = heldBytes();
  const check = async (): Promise<void> => {
    const isIdle = performance.eventLoopUtilization(lastUse).utilization < IDLE_UTILIZATION;
    const bytes = heldBytes();
    lowestBytes = Math.min(lowestBytes, bytes);
    if (isMuchMore(bytes, lowestBytes)) collectionsLeft = COLLECTIONS;
    if ((isIdle && collectionsLeft > 0) || isMuchMore(bytes + notedGarbageBytes, bytes)) {
      collectionsLeft = Math.max(0, collectionsLeft - 1);
      notedGarbageBytes = 0;
      // This starts an incremental collection. `gc()` would stop a node with a large heap for so long that it loses its leadership.
      await tryStep('vm.measureMemory', hasFailed, () => measureMemory({ execution: 'eager' }));
      await tryStep('node:ffi', hasFailed, trimMalloc);
      lowestBytes = heldBytes();
    }
    lastUse = performance.eventLoopUtilization();
    timer.refresh();
  };
  const timer = setTimeout(() => void check(), checkMs).unref();
}

/** A later Node.js may change an experimental feature. All nodes become idle together, so an error must not end their threads. */
async function tryStep(
  name: (typeof STEPS)[number],
  hasFailed: Int32Array,
  step: () => unknown,
): Promise<void> {
  const place = STEPS.indexOf(name);
  if (Atomics.load(hasFailed, place) === 1) return;
  try {
    await step();
  } catch (error) {
    if (Atomics.exchange(hasFailed, place, 1) === 1) return;
    process.emitWarning(`${name} has failed, so raftkv returns less memory while it is idle: ${error}`);
  }
}

/** Counts garbage that only a full collection frees, and whose size V8 does not know. Even a busy thread then collects it in time. */
export function noteGarbage(bytes: number): void {
  notedGarbageBytes += bytes;
}

/** Returns a function to which a store reports the size of its data. A deletion leaves garbage although the heap does not grow. */
export function watchDeletions(): (dataBytes: number) => void {
  let highestBytes = 0;
  return dataBytes => {
    highestBytes = Math.max(highestBytes, dataBytes);
    if (!isMuchMore(highestBytes, dataBytes)) return;
    highestBytes = dataBytes;
    collectionsLeft = COLLECTIONS;
  };
}

function heldBytes(): number {
  const heap = getHeapStatistics();
  return heap.total_physical_size + heap.external_memory;
}
