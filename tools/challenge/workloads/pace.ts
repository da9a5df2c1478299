/**
 * Rate of the clients: fixed, or as fast as the program can follow. An overloaded program sends no replies, so none of its bugs become
 * visible.
 *
 * @module
 */
import type { NodeCall } from '../checkers/call.ts';
import { isAnswered, quantile } from '../checkers/check-result.ts';

export interface Pace {
  /** Operations per second of all clients together. */
  readonly rate: number;
  record(call: NodeCall): void;
}

export const steadyPace = (rate: number): Pace => ({ rate, record: () => undefined });

const WINDOW_MS = 500;
const FIRST_PER_CLIENT = 10;
const MIN_PER_CLIENT = 2;
const FASTER = 1.5;
const SLOWER = 0.5;
/** Share of replies in a window that may be missing. */
const MISSING_SHARE = 0.1;
/** Factor by which the latency must exceed the best one before requests count as queued. `QUEUE_MS` is added for a busy machine. */
const QUEUE_FACTOR = 4;
const QUEUE_MS = 30;

/** Raises the rate while the latency stays low. Lowers it when replies are missing or the latency grows. */
export class AdaptivePace implements Pace {
  readonly #min: number;
  readonly #max: number;
  readonly #nowMs: () => number;
  #rate: number;
  #windowEndsMs: number;
  #bestMs = Number.POSITIVE_INFINITY;
  #latencies: number[] = [];
  #missing = 0;

  /** @param max maximum number of operations per second of all clients together */
  constructor(clients: number, max: number, nowMs: () => number = () => performance.now()) {
    this.#max = max;
    this.#min = Math.min(max, clients * MIN_PER_CLIENT);
    this.#rate = Math.min(max, clients * FIRST_PER_CLIENT);
    this.#nowMs = nowMs;
    this.#windowEndsMs = nowMs() + WINDOW_MS;
  }

  get rate(): number {
    return this.#rate;
  }

  record(call: NodeCall): void {
    if (isAnswered(call)) this.#latencies.push((call.returnNs - call.callNs) / 1e6);
    else if (call.outcome === 'unknown') this.#missing++;
    if (this.#nowMs() >= this.#windowEndsMs) this.#adapt();
  }

  #adapt(): void {
    const answers = this.#latencies.length;
    if (answers + this.#missing > 0) {
      const medianMs = quantile(
        this.#latencies.sort((a, b) => a - b),
        0.5,
      );
      if (answers > 0) this.#bestMs = Math.min(this.#bestMs, medianMs);
      const isLate = medianMs > this.#bestMs * QUEUE_FACTOR + QUEUE_MS;
      const isDrowning = isLate || this.#missing > (answers + this.#missing) * MISSING_SHARE;
      const next = this.#rate * (isDrowning ? SLOWER : FASTER);
      this.#rate = Math.min(this.#max, Math.max(this.#min, next));
    }
    this.#latencies = [];
    this.#missing = 0;
    this.#windowEndsMs = this.#nowMs() + WINDOW_MS;
  }
}
