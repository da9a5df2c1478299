/**
 * Decides when the next batch leaves. **A batch may wait for the processor or the disk, but not for the network.**
 *
 * Every batch has a fixed cost at every node, and a segment that waits a little shares that cost with others. So while batches are in flight, the
 * next one waits until it is as large as all of them together. The wait ends `BATCH_INTERVAL_MS` after the previous batch has left.
 *
 * While writes share rounds, a small batch also waits for the clients that were just answered, for at most the same interval.
 *
 * @module
 */
import { shrinkable } from '../../../store/thresholds.ts';

/** About the time of a commit on one busy host. If a reply takes longer, the node has time for another batch. */
export const BATCH_INTERVAL_MS = 2;

/** From this size on, the content of a batch costs more than the batch itself. Half the size of the batches in flight is then enough. */
export let LARGE_BATCH_BYTES = 16 * 1024;

/**
 * A batch of several segments stays below this size. The leader would split a larger one into parts, which every node joins again.
 */
export let FULL_BATCH_BYTES = 240 * 1024;
/**
 * Full batches gain nothing by waiting, so only a window of bytes limits how many are in flight. The window begins at this size. It grows while
 * replies come in time, and shrinks while they are late, because the timeout of a request runs only in flight.
 */
export let FULL_IN_FLIGHT_BYTES = 3 * 1024 * 1024;
const MAX_WINDOW_BYTES = 32 * 1024 * 1024;

/** A batch of this many segments waits for no further client. */
const ENOUGH_SEGMENTS = 8;

shrinkable(size => {
  LARGE_BATCH_BYTES = size(LARGE_BATCH_BYTES, 64);
  FULL_BATCH_BYTES = size(FULL_BATCH_BYTES, 120);
  FULL_IN_FLIGHT_BYTES = size(FULL_IN_FLIGHT_BYTES, 2048);
});

interface Sized {
  readonly segment: { readonly bytes: number };
}

/** Waiting segments and batches in flight of one kind. */
export class Lane<T extends Sized> {
  waiting: T[] = [];
  /** Time at which the last batch has left. */
  leftAtMs = Number.NEGATIVE_INFINITY;
  /** Time of the answer with which the wait for clients has begun. */
  answeredAtMs = Number.NEGATIVE_INFINITY;
  /** Number of segments that will wait if all clients of that batch call again. */
  #expected = 0;
  #waitingBytes = 0;
  #batches = 0;
  #bytes = 0;
  #windowBytes = FULL_IN_FLIGHT_BYTES;

  get isIdle(): boolean {
    return this.#batches === 0 && this.waiting.length === 0;
  }

  add(submitter: T): void {
    this.waiting.push(submitter);
    this.#waitingBytes += submitter.segment.bytes;
  }

  /** Queues segments before all others. */
  addFirst(submitters: readonly T[]): void {
    this.waiting = [...submitters, ...this.waiting];
    for (const { segment } of submitters) this.#waitingBytes += segment.bytes;
  }

  /** Whether segments are waiting and fewer than `depth` batches are in flight. */
  hasRoom(depth: number): boolean {
    return this.waiting.length > 0 && this.#batches < depth;
  }

  /**
   * Whether the next batch may be sent now.
   *
   * @param depth the maximum number of batches in flight
   * @param isDue whether `BATCH_INTERVAL_MS` have passed since `leftAtMs`
   */
  mayLeave(depth: number, isDue = false): boolean {
    if (this.#bytes >= this.#windowBytes) return false;
    if (depth > 1 && this.#waitingBytes >= FULL_BATCH_BYTES) return true;
    if (!this.hasRoom(depth)) return false;
    if (isDue || this.#batches === 0) return true;
    const isLarge = this.#waitingBytes >= LARGE_BATCH_BYTES;
    return this.#waitingBytes * (isLarge ? 2 : 1) >= this.#bytes;
  }

  /** Whether the next batch is small, and more clients will probably call at once. */
  expectsMore(nowMs: number): boolean {
    const isSmall = this.waiting.length < this.#expected && this.#waitingBytes < LARGE_BATCH_BYTES;
    return isSmall && nowMs - this.answeredAtMs < BATCH_INTERVAL_MS;
  }

  /** Called when a batch is answered. @param segments those of its segments whose clients have waited for the reply */
  answered(segments: number, nowMs: number): void {
    // A later answer must not prolong a wait that has begun.
    if (this.#expected === 0 || this.waiting.length === 0) this.answeredAtMs = nowMs;
    this.#expected = Math.min(ENOUGH_SEGMENTS, this.waiting.length + segments);
  }

  /** Called when a batch is sent. `rest` contains the segments that continue to wait. */
  leave(rest: T[], bytes: number): void {
    this.waiting = rest;
    this.#expected = 0;
    this.#waitingBytes -= bytes;
    this.#batches++;
    this.#bytes += bytes;
  }

  /** Called when the outcome of a batch is known. @param isLate whether a longer queue could make batches time out */
  arrive(bytes: number, isLate = false): void {
    if (isLate) this.#windowBytes = Math.max(FULL_IN_FLIGHT_BYTES, this.#windowBytes - bytes);
    else if (2 * this.#bytes >= this.#windowBytes)
      this.#windowBytes = Math.min(MAX_WINDOW_BYTES, this.#windowBytes + bytes);
    this.#batches--;
    this.#bytes -= bytes;
  }
}
