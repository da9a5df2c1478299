/**
 * Detects the end of typed or pasted input. Input may arrive in pieces, and late on a busy machine. Only a pause of the
 * expected length shows that the last piece has arrived.
 *
 * @module
 */
import { setTimeout as delay, setImmediate as turn } from 'node:timers/promises';

/** Length of the pause. It is shorter than the time a person needs to press the next key after Enter. */
const PAUSE_MS = 150;
/** Maximum delay of the timer. A longer delay means that the machine was busy, so the pause proves nothing. */
const MAX_LATE_MS = 40;
/** Maximum number of pauses, so that the keys work again even on a machine that is always busy. */
const MAX_PAUSES = 12;

export class QuietInput {
  #heard = 0;
  #isWaiting = false;

  /** Call this for every input. */
  heard(): void {
    this.#heard++;
  }

  /** Calls `tell` once after input has stopped. Further calls during the wait have no effect. */
  async wait(notify: () => void): Promise<void> {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    for (let pauses = 0; pauses < MAX_PAUSES; pauses++) {
      const heard = this.#heard;
      const startMs = performance.now();
      await delay(PAUSE_MS);
      const lateMs = performance.now() - startMs - PAUSE_MS;
      // Read the input that has already arrived.
      await turn();
      await turn();
      if (heard !== this.#heard) pauses = 0;
      else if (lateMs <= MAX_LATE_MS) break;
    }
    this.#isWaiting = false;
    notify();
  }
}
