/**
 * Counts durations since a node's start, for the histograms of Prometheus.
 *
 * @module
 */

/** The inclusive upper bound of each bucket. */
export const DURATION_BOUNDS_MS: readonly number[] = [
  0.1,
  0.25,
  0.5,
  1,
  2.5,
  5,
  10,
  25,
  50,
  100,
  250,
  500,
  1000,
  2500,
  5000,
  10_000,
  Number.POSITIVE_INFINITY,
];

export interface Durations {
  /** The number of durations in each bucket, without those of the lower buckets. */
  readonly counts: readonly number[];
  readonly sumMs: number;
}

/** Times of executed commands, from the arrival of their pipeline segment to its outcome. */
export interface CallDurations {
  readonly write: Durations;
  readonly read: Durations;
}

export interface NodeDurations extends CallDurations {
  readonly sync: Durations;
}

export class DurationCounter {
  readonly #counts = new Float64Array(DURATION_BOUNDS_MS.length);
  #sumMs = 0;

  record(durationMs: number, times = 1): void {
    let bucket = 0;
    while (durationMs > (DURATION_BOUNDS_MS[bucket] ?? Number.POSITIVE_INFINITY)) bucket++;
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + times;
    this.#sumMs += durationMs * times;
  }

  totals(): Durations {
    return { counts: Array.from(this.#counts), sumMs: this.#sumMs };
  }
}
