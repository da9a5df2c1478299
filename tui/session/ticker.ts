/**
 * The clock of everything that moves between two statuses, such as messages and the progress of jobs.
 *
 * @module
 */

/** Interval in which the ticker looks whether something has begun to move. */
const RESTING_MS = 200;

export class Ticker {
  #timer: NodeJS.Timeout;

  /** @param gapMs returns the time between two ticks; null: nothing moves */
  constructor(gapMs: () => number | null, tick: () => void) {
    const turn = (): void => {
      const waitMs = gapMs();
      this.#timer = setTimeout(turn, waitMs ?? RESTING_MS).unref();
      if (waitMs !== null) tick();
    };
    this.#timer = setTimeout(turn, RESTING_MS).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
