/**
 * The call with which the test's thread waits during a run of an explored function. The store answers it when the time of the run is
 * up, or to learn that this thread is responsive.
 *
 * @module
 */
import type { RunNews } from '../entry/protocol.ts';

export class RunWait {
  #timer: NodeJS.Timeout | null = null;
  #isOver = false;
  /** Answers the waiting call. Null while the test's thread has not sent one. */
  #answer: ((news: RunNews) => void) | null = null;
  #onCall = (): void => {};

  /** @param extraMs asked once, when the time is up; returns how much longer the run may take */
  next(limitMs: number, extraMs: () => Promise<number>): Promise<RunNews> {
    if (this.#timer === null) {
      this.#isOver = false;
      const extend = (ms: number): void => {
        if (this.#timer === timer) this.#timer = setTimeout(() => this.#finish(), ms);
      };
      const timer = setTimeout(() => void extraMs().then(extend, () => extend(0)), limitMs);
      this.#timer = timer;
    }
    this.#onCall();
    return this.#isOver ? Promise.resolve('over') : new Promise(resolve => (this.#answer = resolve));
  }

  /** Resolves with the next call of the test's thread, or with the end of the run. */
  ping(): Promise<void> {
    this.#answer?.('ping');
    this.#answer = null;
    return new Promise(resolve => (this.#onCall = resolve));
  }

  end(): void {
    clearTimeout(this.#timer ?? undefined);
    this.#timer = null;
    this.#finish();
    this.#onCall();
  }

  #finish(): void {
    this.#isOver = true;
    this.#answer?.('over');
    this.#answer = null;
  }
}
