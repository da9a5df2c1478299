/**
 * Detects that no status arrives from a cluster any more. If a remote cluster dies, it sends no message, and the last
 * status would look like the current state.
 *
 * @module
 */
const TICK_MS = 1_000;
/** Minimum number of seconds without a status. A shorter gap may only mean that the machine is busy. */
const SILENT_TICKS = 3;

export class Silence {
  readonly #timer: NodeJS.Timeout;
  /**
   * Seconds without a status. They are counted instead of measured, so that the cluster can still reply after this
   * program itself was suspended.
   */
  #ticks = 0;

  /** `tell` is called every second while no status arrives. */
  constructor(notify: (seconds: number) => void) {
    this.#timer = setInterval(() => {
      this.#ticks++;
      if (this.#ticks >= SILENT_TICKS) notify(this.#ticks);
    }, TICK_MS);
    this.#timer.unref();
  }

  heard(): void {
    this.#ticks = 0;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
