/**
 * Decides how long reads wait for an expiry to enter the log.
 *
 * Replicas remove keys only according to the log, so that no key reappears. A read that has seen a key after its deadline therefore waits for
 * an entry with a later time. Later reads wait behind that read, because they may belong to the same connection. If the log stands still, the
 * wait ends: reads of expired keys then fail at once, and all other reads pass.
 *
 * @module
 */
export class ExpiryWait {
  readonly #patienceTicks: number;
  /** Log time of the replica when a read last began to wait. */
  #logTimeMs = -1;
  #untilTick = 0;

  constructor(readTimeoutTicks: number) {
    this.#patienceTicks = readTimeoutTicks / 2;
  }

  /** Starts the wait, unless a read has already waited at this log time. */
  begin(logTimeMs: number, nowTick: number): void {
    if (logTimeMs === this.#logTimeMs) return;
    this.#logTimeMs = logTimeMs;
    this.#untilTick = nowTick + this.#patienceTicks;
  }

  /** Returns false once the log has a later time, or has stood still for too long. */
  lasts(logTimeMs: number, nowTick: number): boolean {
    return logTimeMs === this.#logTimeMs && nowTick < this.#untilTick;
  }

  extend(): void {
    this.#untilTick += 1;
  }
}
