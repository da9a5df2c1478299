/**
 * Inputs since the last turn.
 *
 * The input queue is bounded. A frame that does not fit is lost, which Raft repairs. The caller rejects client batches that do not fit. Ticks do
 * not accumulate: a node that could not run for a while has not received messages either, so that time must not count as silence of the
 * other nodes.
 *
 * @module
 */
import type { Frame } from '../wire/frame.ts';

export class InputQueue {
  readonly #frameLimit: number;
  readonly #tickLimit: number;
  #frames: Frame[] = [];
  #ticks = 0;
  /** Frames lost because the input queue was full. */
  overflowed = 0;

  constructor(frameLimit: number, tickLimit: number) {
    this.#frameLimit = frameLimit;
    this.#tickLimit = tickLimit;
  }

  get depth(): number {
    return this.#frames.length;
  }

  put(frame: Frame): boolean {
    if (this.#frames.length >= this.#frameLimit) {
      this.overflowed += 1;
      return false;
    }
    this.#frames.push(frame);
    return true;
  }

  /** Ticks that are reported together are all counted, because the caller knows that the node could have run. */
  tick(count: number): void {
    this.#ticks = Math.max(count, Math.min(this.#ticks + count, this.#tickLimit));
  }

  takeFrames(): readonly Frame[] {
    const frames = this.#frames;
    if (frames.length > 0) this.#frames = [];
    return frames;
  }

  takeTicks(): number {
    const ticks = this.#ticks;
    this.#ticks = 0;
    return ticks;
  }
}
