/**
 * The durations of a node's syncs: percentiles of the recent ones for the status, and totals for the metrics.
 *
 * @module
 */
import { DurationCounter, type Durations } from '../../contract/status/durations.ts';
import { LatencyHistogram, LatencySum } from '../../store/engine/latency-histogram.ts';

/** The percentiles cover this many reports with syncs. */
const MAX_SAMPLES = 20;
/** Older samples expire, because an idle node would otherwise show its last slow sync forever. */
const MAX_AGE_MS = 60_000;

export class SyncTimes {
  readonly #sinceStart = new DurationCounter();
  readonly #sinceReport = new LatencyHistogram();
  readonly #samples: { readonly atMs: number; readonly counts: Uint32Array }[] = [];
  readonly #recent = new LatencySum();

  record(durationMs: number): void {
    this.#sinceStart.record(durationMs);
    this.#sinceReport.record(durationMs);
  }

  totals(): Durations {
    return this.#sinceStart.totals();
  }

  /** Returns the recent syncs. Call this once for each report. */
  sample(nowMs: number): Pick<LatencySum, 'percentileMs'> {
    const samples = this.#samples;
    const counts = this.#sinceReport.take();
    if (counts !== null) {
      samples.push({ atMs: nowMs, counts });
      this.#recent.add(counts);
    }
    while (samples[0] && (samples.length > MAX_SAMPLES || nowMs - samples[0].atMs > MAX_AGE_MS)) {
      this.#recent.add(samples[0].counts, -1);
      samples.shift();
    }
    return this.#recent;
  }
}
