/**
 * Detects batches that were already applied. A Propose message may arrive twice, because it was retried or duplicated by the network.
 *
 * Each origin has one window over the last `WINDOW_BATCHES` sequence numbers of its latest epoch. A batch that is older than the window, or from an
 * earlier epoch, is rejected without being executed, because the replica can no longer tell whether the batch was applied. So an origin must not have
 * more than `WINDOW_BATCHES` outstanding batches, and must not wait for a batch from before its restart.
 *
 * @module
 */
import { mix, mixNumber } from './values/content-hash.ts';

export const WINDOW_BATCHES = 1024;
/** Maximum number of origins. Beyond it, the origin that was silent longest is forgotten. */
export const MAX_ORIGINS = 256;
export const WINDOW_WORDS = WINDOW_BATCHES / 32;

export interface OriginWindow {
  readonly origin: number;
  epoch: number;
  /** Highest sequence number seen. */
  highest: number;
  /** Highest sequence number of a batch with deferred records, from level 10 on. 0 if there is none. */
  highestDeferred: number;
  /** Log index of the origin's last batch. */
  usedAt: number;
  /** Bit `sequence % WINDOW_BATCHES` is set if the sequence number was seen. */
  readonly seen: Uint32Array;
  /** Hash of the window; null if it must be recomputed. */
  hash: number | null;
}

export type Admission = 'new' | 'duplicate';

export class Duplicates {
  readonly #windows = new Map<number, OriginWindow>();

  /** Returns whether the batch is new, and records its sequence number. `index` is its log index. */
  admit(origin: number, epoch: number, sequence: number, index: number): Admission {
    const window = this.#windowOf(origin, epoch, index);
    if (epoch < window.epoch) return 'duplicate';
    if (epoch > window.epoch) restart(window, epoch);
    window.usedAt = index;
    window.hash = null;
    if (sequence > window.highest) advance(window, sequence);
    else if (sequence <= window.highest - WINDOW_BATCHES || isSeen(window, sequence)) {
      return 'duplicate';
    }
    const bit = sequence % WINDOW_BATCHES;
    window.seen[bit >>> 5] = (window.seen[bit >>> 5] ?? 0) | (1 << (bit & 31));
    return 'new';
  }

  /** Returns the latest epoch of the origin, or 0. */
  epochOf(origin: number): number {
    return this.#windows.get(origin)?.epoch ?? 0;
  }

  /** Returns the highest admitted sequence number of this epoch, or 0. */
  highestOf(origin: number, epoch: number): number {
    const window = this.#windows.get(origin);
    return window?.epoch === epoch ? window.highest : 0;
  }

  /** Returns whether the window shows that this batch was admitted. */
  hasSeen(origin: number, epoch: number, sequence: number): boolean {
    const window = this.#windows.get(origin);
    if (window?.epoch !== epoch) return false;
    const isInWindow = sequence <= window.highest && sequence > window.highest - WINDOW_BATCHES;
    return isInWindow && isSeen(window, sequence);
  }

  /** Returns true only if all records of the batch were executed. A batch before one with deferred records counts as incomplete too. */
  isComplete(origin: number, epoch: number, sequence: number): boolean {
    return (
      this.hasSeen(origin, epoch, sequence) && sequence > (this.#windows.get(origin)?.highestDeferred ?? 0)
    );
  }

  /** Records that an admitted batch has deferred records. */
  markDeferred(origin: number, sequence: number): void {
    const window = this.#windows.get(origin);
    if (window === undefined) return;
    window.highestDeferred = Math.max(window.highestDeferred, sequence);
    window.hash = null;
  }

  windows(): IterableIterator<OriginWindow> {
    return this.#windows.values();
  }

  load(windows: readonly OriginWindow[]): void {
    this.#windows.clear();
    for (const window of windows) this.#windows.set(window.origin, window);
  }

  /** Hash of all windows. It does not depend on the order of the origins. */
  hash(): number {
    let sum = 0;
    for (const window of this.#windows.values()) {
      window.hash ??= hashWindow(window);
      sum = (sum + window.hash) | 0;
    }
    return sum;
  }

  #windowOf(origin: number, epoch: number, index: number): OriginWindow {
    const present = this.#windows.get(origin);
    if (present !== undefined) return present;
    if (this.#windows.size >= MAX_ORIGINS) this.#forgetLeastRecent();
    const seen = new Uint32Array(WINDOW_WORDS);
    const window = { origin, epoch, highest: 0, highestDeferred: 0, usedAt: index, seen, hash: null };
    this.#windows.set(origin, window);
    return window;
  }

  #forgetLeastRecent(): void {
    let oldest: OriginWindow | undefined;
    for (const window of this.#windows.values()) {
      if (oldest === undefined || window.usedAt < oldest.usedAt) oldest = window;
    }
    if (oldest !== undefined) this.#windows.delete(oldest.origin);
  }
}

function hashWindow({ origin, epoch, highest, highestDeferred, usedAt, seen }: OriginWindow): number {
  let hash = mixNumber(mixNumber(mixNumber(mixNumber(3, origin), epoch), highest), usedAt);
  for (const word of seen) hash = mix(hash, word);
  return highestDeferred === 0 ? hash : mixNumber(hash, highestDeferred);
}

function restart(window: OriginWindow, epoch: number): void {
  window.epoch = epoch;
  window.highest = 0;
  window.highestDeferred = 0;
  window.seen.fill(0);
}

function isSeen(window: OriginWindow, sequence: number): boolean {
  const bit = sequence % WINDOW_BATCHES;
  return (((window.seen[bit >>> 5] ?? 0) >>> (bit & 31)) & 1) === 1;
}

/** Moves the window up to `sequence` and clears the bits of the skipped sequence numbers. */
function advance(window: OriginWindow, sequence: number): void {
  if (sequence - window.highest >= WINDOW_BATCHES) {
    window.seen.fill(0);
  } else {
    for (let skipped = window.highest + 1; skipped <= sequence; skipped++) {
      const bit = skipped % WINDOW_BATCHES;
      window.seen[bit >>> 5] = (window.seen[bit >>> 5] ?? 0) & ~(1 << (bit & 31));
    }
  }
  window.highest = sequence;
}
