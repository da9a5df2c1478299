/**
 * Sliding window of the AppendEntries messages in flight to one follower.
 *
 * A message is in flight until the follower acknowledges its last entry. The window is full when it holds `maxMessages`, or when their
 * payload has reached `maxBytes`. The caller may scale both limits up for a long link.
 *
 * @module
 */
import { assert } from '../types/assert.ts';

const LARGE_MESSAGE_BYTES = 512 * 1024;

export class Inflights {
  readonly #maxMessages: number;
  readonly #maxBytes: number;
  /** Index of the last entry of each message, in ascending order. The first valid element is at `#head`. */
  #lastIndexes: number[] = [];
  #sizes: number[] = [];
  #head = 0;
  #bytes = 0;
  #scale = 1;
  #isStarting = false;

  constructor(maxMessages: number, maxBytes: number) {
    this.#maxMessages = maxMessages;
    this.#maxBytes = maxBytes;
  }

  get count(): number {
    return this.#lastIndexes.length - this.#head;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get isFull(): boolean {
    if (this.#isStarting && (this.#sizes[this.#head] ?? 0) >= LARGE_MESSAGE_BYTES) return true;
    return this.count >= this.#scale * this.#maxMessages || this.#bytes >= this.#scale * this.#maxBytes;
  }

  /** If the next message is large, it fills the window until it is acknowledged. The speed of the link is unknown until then. */
  startSlowly(): void {
    this.#isStarting = true;
  }

  /** One call at most doubles the limits, so that the leader does not read a large window from its disk in one go. */
  scaleTowards(scale: number): void {
    this.#scale = Math.max(1, Math.min(scale, 2 * this.#scale));
  }

  add(lastIndex: number, bytes: number): void {
    assert(!this.isFull, 'message added to a full window');
    this.#lastIndexes.push(lastIndex);
    this.#sizes.push(bytes);
    this.#bytes += bytes;
  }

  /** Removes all messages whose last entry is at or before `index`. */
  freeTo(index: number): void {
    for (;;) {
      const first = this.#lastIndexes[this.#head];
      if (first === undefined || first > index) break;
      this.#bytes -= this.#sizes[this.#head] ?? 0;
      this.#head += 1;
      this.#isStarting = false;
    }
    if (this.count === 0) this.clear();
    else if (this.#head >= 64 && this.#head * 2 >= this.#lastIndexes.length) this.#compact();
  }

  clear(): void {
    this.#isStarting = false;
    this.#head = 0;
    this.#bytes = 0;
    if (this.#lastIndexes.length === 0) return;
    this.#lastIndexes.length = 0;
    this.#sizes.length = 0;
  }

  #compact(): void {
    this.#lastIndexes = this.#lastIndexes.slice(this.#head);
    this.#sizes = this.#sizes.slice(this.#head);
    this.#head = 0;
  }
}
