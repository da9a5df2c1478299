/**
 * Serves connections in turn, within a small share of the thread's time. The thread also carries messages between the nodes, and anybody
 * may connect to a sentinel port.
 *
 * @module
 */

const SHARE = 0.1;
/** Time that the queue may use at once after a rest. */
const BURST_MS = 50;
/** Time after which the thread handles its other events. */
const SLICE_MS = 2;

export interface Served {
  /** Does a small piece of work. Returns whether more is left. */
  serve(): boolean;
}

export class FairQueue {
  readonly #waiting = new Set<Served>();
  #creditMs = BURST_MS;
  #countedAtMs = performance.now();
  #isScheduled = false;

  add(served: Served): void {
    this.#waiting.add(served);
    this.#schedule();
  }

  delete(served: Served): void {
    this.#waiting.delete(served);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    if (this.#creditMs > 0) setImmediate(() => this.#run());
    else setTimeout(() => this.#run(), -this.#creditMs / SHARE).unref();
  }

  #run(): void {
    const beganMs = performance.now();
    for (const served of this.#waiting) {
      this.#waiting.delete(served);
      if (served.serve()) this.#waiting.add(served);
      if (performance.now() - beganMs >= SLICE_MS) break;
    }
    const nowMs = performance.now();
    const earnedMs = Math.min(BURST_MS, this.#creditMs + SHARE * (nowMs - this.#countedAtMs));
    // A slice that a freeze has stretched must not stop the port for long.
    this.#creditMs = Math.max(-BURST_MS, earnedMs - (nowMs - beganMs));
    this.#countedAtMs = nowMs;
    this.#isScheduled = false;
    this.#schedule();
  }
}
