/**
 * The data limit `auto`. The node measures its memory, but replicas can only compare the size that the store counts. So the node tells them at which
 * counted size it became full, and scripts get their reserve above that size.
 *
 * @module
 */
import type { DataRoom } from '../control/status/node-report.js';

/**
 * Fraction of the limit below which writes are accepted again. Garbage collections change the measured memory, so without this gap the node
 * would alternate between accepting and rejecting writes.
 */
export const SHARE_TO_END = 0.95;
/** Measured memory above the limit at which the reserve ends: twice the counted reserve, for data that the store underestimates. */
const MAX_EXCESS_SHARE = 0.5;
const MIN_EXCESS_BYTES = 32 * 1024 * 1024;
/**
 * The reserve counts as spent only if the data have grown this much since the node became full. With less growth, something else has taken
 * the memory, such as a snapshot that the node receives, and scripts may go on removing jobs.
 */
const MIN_GROWTH_BYTES = 1024 * 1024;

export interface MemorySigns {
  readonly countedBytes: () => number;
  /** Whether the live objects of the node take at least `bytes`. `counted` is the current result of `countedBytes`. */
  readonly usesAtLeast: (bytes: number, counted: number) => boolean;
  readonly isProcessFull: () => boolean;
  /** False while the node catches up: its counted size is not that of the cluster then. */
  readonly isCurrent: () => boolean;
}

export class MeasuredLimit {
  readonly #bytes: number;
  readonly #signs: MemorySigns;
  #isNodeFull = false;
  #fullAtBytes: number | null = null;

  constructor(bytes: number, signs: MemorySigns) {
    this.#bytes = bytes;
    this.#signs = signs;
  }

  isReached(): boolean {
    const { countedBytes, usesAtLeast, isProcessFull, isCurrent } = this.#signs;
    const threshold = this.#isNodeFull ? SHARE_TO_END * this.#bytes : this.#bytes;
    const counted = countedBytes();
    // Copies of a value share their memory, but only until the node restarts from a snapshot. So the counted size must fit too.
    this.#isNodeFull = counted >= threshold || usesAtLeast(threshold, counted);
    const isReached = this.#isNodeFull || isProcessFull();
    this.#fullAtBytes = isReached && isCurrent() ? (this.#fullAtBytes ?? counted) : null;
    return isReached;
  }

  /** Returns the room as of the last call of `isReached`. */
  room(): DataRoom {
    const limitBytes = this.#bytes;
    const fullAtBytes = this.#fullAtBytes;
    if (fullAtBytes === null) return { limitBytes };
    const { countedBytes, usesAtLeast } = this.#signs;
    const maxBytes = limitBytes + Math.max(MIN_EXCESS_BYTES, MAX_EXCESS_SHARE * limitBytes);
    const counted = countedBytes();
    const isSpent = counted >= fullAtBytes + MIN_GROWTH_BYTES && usesAtLeast(maxBytes, counted);
    return isSpent ? { limitBytes, fullAtBytes, isReserveSpent: true } : { limitBytes, fullAtBytes };
  }
}
