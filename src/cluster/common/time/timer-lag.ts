/**
 * Measures how starved of CPU a thread is, by the lateness of its timers.
 *
 * @module
 */

/** A single delay can be a garbage collection or a suspended machine. */
const MISSES = 3;
const WINDOW_MS = 10_000;
/** Shorter delays also happen on an idle machine. */
const MISS_MIN_MS = 50;
const TYPICAL_WINDOW_MS = 5_000;
/** The oldest sample is dropped first. */
const MAX_SAMPLES = 100;

export class TimerLag {
  readonly #missMs: number;
  readonly #windowMs: number;
  readonly #now: () => number;
  readonly #samples: { readonly atMs: number; readonly lateMs: number }[] = [];

  constructor(now: () => number, heartbeatMs = 0) {
    this.#missMs = Math.max(heartbeatMs, MISS_MIN_MS);
    this.#windowMs = Math.max(WINDOW_MS, 10 * heartbeatMs);
    this.#now = now;
  }

  add(lateMs: number): void {
    if (this.#samples.push({ atMs: this.#now(), lateMs }) > MAX_SAMPLES) this.#samples.shift();
  }

  /** For frequent timers: counts only one that is late by more than a heartbeat interval. */
  addIfMissed(lateMs: number): void {
    if (lateMs > this.#missMs) this.add(lateMs);
  }

  /** The longest of the newest delays. Undefined unless there were several recently. */
  get lagMs(): number | undefined {
    const newest = this.#within(this.#windowMs).slice(-MISSES);
    return newest.length < MISSES ? undefined : Math.round(Math.max(...newest));
  }

  /** The median of the last seconds, so that a single long pause does not count. */
  get typicalMs(): number | undefined {
    const sorted = this.#within(TYPICAL_WINDOW_MS).sort((a, b) => a - b);
    return sorted[(sorted.length - 1) >> 1];
  }

  #within(ms: number): number[] {
    const sinceMs = this.#now() - ms;
    return this.#samples.filter(({ atMs }) => atMs > sinceMs).map(({ lateMs }) => lateMs);
  }
}
