/**
 * Keeps the memory of the whole process below its limit, because the system kills a process that exceeds the limit.
 *
 * The JavaScript engine does not know this limit, and each thread keeps its garbage for a long time. So each node
 * forces a garbage collection near the limit. If that does not free enough memory, the data limit counts as reached.
 *
 * @module
 */

import { collectGarbage } from '../../base/system/collect-garbage.ts';
import { anonymousBytes } from '../../base/system/this-process.ts';

/** Interval between two measurements near the limit. With more free memory, the interval is proportionally longer. */
const LOOK_INTERVAL_MS = 20;
/** Far below the limit, a node measures only as often as a process that grows at this speed could reach `COLLECT_FROM`. */
const MAX_BYTES_PER_MS = 4 * 1024 * 1024;
const MAX_LOOK_INTERVAL_MS = 1_000;
/** Fractions of the allowed memory. */
const COLLECT_FROM = 0.75;
const FULL_FROM = 0.9;
const FULL_UNTIL = 0.85;
/** Maximum fraction of its time that a node spends on forced collections, because the node stops during a collection. */
const COLLECTING_SHARE = 0.2;

export interface ProcessMemoryOptions {
  readonly allowedBytes: number;
  readonly residentBytes: () => number;
  readonly collect: () => void;
  readonly now: () => number;
}

export class ProcessMemory {
  readonly #options: ProcessMemoryOptions;
  #nextLookMs = 0;
  #nextCollectionMs = 0;
  #isFull = false;

  constructor(options: ProcessMemoryOptions) {
    this.#options = options;
  }

  /** True if no data may be added. This is checked for every write, so it measures the memory only at an interval. */
  get isFull(): boolean {
    const { now } = this.#options;
    const nowMs = now();
    if (nowMs < this.#nextLookMs) return this.#isFull;
    let share = this.#share();
    if (share >= COLLECT_FROM && nowMs >= this.#nextCollectionMs) {
      this.#options.collect();
      const tookMs = now() - nowMs;
      this.#nextCollectionMs = nowMs + tookMs / COLLECTING_SHARE;
      share = this.#share();
    }
    this.#isFull = share >= (this.#isFull ? FULL_UNTIL : FULL_FROM);
    const intervals = Math.max(1, (FULL_FROM - share) / (FULL_FROM - COLLECT_FROM));
    const safeMs = ((COLLECT_FROM - share) * this.#options.allowedBytes) / MAX_BYTES_PER_MS;
    this.#nextLookMs = now() + Math.max(intervals * LOOK_INTERVAL_MS, Math.min(safeMs, MAX_LOOK_INTERVAL_MS));
    return this.#isFull;
  }

  #share(): number {
    return this.#options.residentBytes() / this.#options.allowedBytes;
  }
}

/**
 * Memory of the program code. The system can drop these pages and read them again, but without them the process mostly
 * waits for the disk.
 */
const PROGRAM_BYTES = 32 * 1024 * 1024;

/** Nodes in the same thread also share its heap. */
let shared: ProcessMemory | null = null;

export function processMemory(allowedBytes: number): ProcessMemory {
  shared ??= new ProcessMemory({
    allowedBytes: allowedBytes - PROGRAM_BYTES,
    residentBytes: anonymousBytes,
    collect: collectGarbage,
    now: () => performance.now(),
  });
  return shared;
}
