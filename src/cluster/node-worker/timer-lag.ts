/**
 * Notices that a node's thread keeps missing its timers, because it gets too little processor time.
 *
 * @module
 */

/** A single delay can be a garbage collection or a suspended machine. */
const MISSES = 3;
const WINDOW_MS = 10_000;
/** Shorter delays also happen on an idle machine. */
const MISS_MIN_MS = 50;

export class TimerLag {
  readonly #missMs: number;
  readonly #windowMs: number;
  readonly #now: () => number;
  /** The newest misses, oldest first. */
  readonly #misses: { readonly atMs: number; readonly lateMs: number }[] = [];

  /** A timer counts as missed if it is late by more than one heartbeat interval. */
  constructor(heartbeatMs: number, now: () => number) {
    this.#missMs = Math.max(heartbeatMs, MISS_MIN_MS);
    this.#windowMs = Math.max(WINDOW_MS, 10 * heartbeatMs);
    this.#now = now;
  }

  add(lateMs: number): void {
    if (lateMs <= this.#missMs) return;
    this.#misses.push({ atMs: this.#now(), lateMs });
    if (this.#misses.length > MISSES) this.#misses.shift();
  }

  /** The longest of the newest delays. Undefined unless the node has recently missed several timers. */
  get lagMs(): number | undefined {
    const oldest = this.#misses.at(-MISSES);
    if (oldest === undefined || this.#now() - oldest.atMs > this.#windowMs) return undefined;
    return Math.round(Math.max(...this.#misses.map(({ lateMs }) => lateMs)));
  }
}
