/**
 * Finds the log time until which the reply of a read stays true: the earliest deadline of the keys and fields that the read has seen alive.
 * The horizon is no part of the replicated state.
 *
 * @module
 */
export class ReadHorizon {
  #afterMs = Number.POSITIVE_INFINITY;
  #untilMs = Number.POSITIVE_INFINITY;

  get isOpen(): boolean {
    return this.#afterMs !== Number.POSITIVE_INFINITY;
  }

  /** Call this before a read of the state at `logTimeMs`. */
  open(logTimeMs: number): void {
    this.#afterMs = logTimeMs;
    this.#untilMs = Number.POSITIVE_INFINITY;
  }

  /** Ignores a deadline that has passed, because the read takes that key for missing. */
  saw(deadlineMs: number): void {
    if (deadlineMs > this.#afterMs && deadlineMs < this.#untilMs) this.#untilMs = deadlineMs;
  }

  /** For keys or fields of which only the earliest deadline is known. If that one has passed, the next may follow at any time. */
  sawGroup(earliestMs: number | null): void {
    if (earliestMs !== null) this.saw(Math.max(earliestMs, this.#afterMs + 1));
  }

  /** Returns infinity if the read has seen nothing that expires. */
  close(): number {
    this.#afterMs = Number.POSITIVE_INFINITY;
    return this.#untilMs;
  }
}
