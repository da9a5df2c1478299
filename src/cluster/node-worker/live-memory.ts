/**
 * Estimates how much of a node's memory holds live data.
 *
 * Most of the heap is usually garbage from recent commands. Right after a full garbage collection, the heap size is the
 * real size of the data. Until the next full collection, the change in the byte count of the store shows how much data
 * was added or removed.
 *
 * @module
 */

import { constants, PerformanceObserver } from 'node:perf_hooks';
import { collectGarbage } from '../../base/system/collect-garbage.ts';
import { threadMemory } from '../common/threads/thread-memory.ts';
import { BASE_BYTES } from './base-bytes.ts';

/** Maximum memory per counted byte. Small keys and elements need much more memory than their own bytes. */
const FACTOR_MAX = 10;
const SMALL_HEAP_BYTES = 128 * 2 ** 20;

export class LiveMemory {
  readonly #countedBytes: () => number;
  readonly #observer: PerformanceObserver;
  #bytes = 0;
  #counted = 0;
  #factor = 1;
  /** True from a forced collection until its report. The chunks that it has freed still count meanwhile. */
  #isSettling = false;
  /** Whether the last collection was a forced one. */
  #isExact = false;

  constructor(countedBytes: () => number) {
    this.#countedBytes = countedBytes;
    this.#observer = new PerformanceObserver(list => {
      if (!list.getEntries().some(isFull)) return;
      this.#isExact = this.#isSettling;
      this.#isSettling = false;
      this.#measure();
    });
    this.#observer.observe({ entryTypes: ['gc'] });
  }

  close(): void {
    this.#observer.disconnect();
  }

  isAtLeast(bytes: number, counted: number): boolean {
    // The estimate can be too high. So the limit only counts as reached if the total memory in use, including garbage,
    // is also above it.
    return !this.#isSettling && this.#estimate(counted) >= bytes && threadMemory().usedBytes >= bytes;
  }

  /** Returns the most bytes for which `isAtLeast` holds. This is too slow for each write. */
  usedBytes(counted: number): number {
    return Math.min(this.#estimate(counted), threadMemory().usedBytes);
  }

  #estimate(counted: number): number {
    return this.#bytes + (counted - this.#counted) * this.#factor;
  }

  /** A collection in the background keeps the garbage that arises meanwhile. In a small heap, that is a large share, and a forced one is short. */
  get needsExactMeasure(): boolean {
    return !this.#isExact && threadMemory().heapBytes < SMALL_HEAP_BYTES;
  }

  /** Stops the thread for a full garbage collection. */
  measureNow(): void {
    collectGarbage();
    this.#isSettling = true;
    this.#measure();
  }

  #measure(): void {
    this.#bytes = threadMemory().usedBytes;
    this.#counted = this.#countedBytes();
    const factor = (this.#bytes - BASE_BYTES) / Math.max(1, this.#counted);
    this.#factor = Math.min(FACTOR_MAX, Math.max(1, factor));
  }
}

const isFull = (collection: object): boolean => {
  const detail = 'detail' in collection ? collection.detail : null;
  const kind = typeof detail === 'object' && detail !== null && 'kind' in detail ? detail.kind : null;
  return kind === constants.NODE_PERFORMANCE_GC_MAJOR;
};
