/**
 * Measures how long this program waits for the processor. If the nodes had to wait too, their latencies say nothing about the program.
 *
 * @module
 */
import { quantile } from '../checkers/check-result.ts';

const INTERVAL_MS = 20;
/** If one in a hundred waits is this long, the waits add up over the hops of a message. */
const LONG_WAIT_MS = 50;

/** Number of processes that handle a message until all nodes have it. Each of them may have to wait. */
const WAITS_ON_THE_WAY = 4;
/** Shorter waits happen on an idle machine, too. */
const STALL_MS = 20;

const longWaitIn = (waitsMs: readonly number[]): number =>
  quantile(
    [...waitsMs].sort((a, b) => a - b),
    0.99,
  );

/**
 * Returns why the latencies say nothing about the program, or null if they do.
 *
 * @param excessMs by how much the longest latency exceeds its limit; null if other latencies exceed theirs, too
 */
export function excuseIn(waitsMs: readonly number[], excessMs: number | null): string | null {
  const waitMs = longWaitIn(waitsMs);
  if (waitMs >= LONG_WAIT_MS) {
    return `this machine was too busy to measure latencies: in 1 % of the measurements a process had to wait ${Math.round(waitMs)} ms or longer`;
  }
  const stallMs = waitsMs.reduce((longest, wait) => Math.max(longest, wait), 0);
  if (excessMs === null || stallMs < STALL_MS || excessMs > WAITS_ON_THE_WAY * stallMs) return null;
  return `this machine was too busy to measure the longest latency: a process had to wait ${Math.round(stallMs)} ms`;
}

export class BusyMeter {
  readonly #waits: number[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor() {
    let due = performance.now() + INTERVAL_MS;
    this.#timer = setInterval(() => {
      const nowMs = performance.now();
      this.#waits.push(Math.max(0, nowMs - due));
      due = nowMs + INTERVAL_MS;
    }, INTERVAL_MS).unref();
  }

  /** Returns the 99th percentile of the waits. */
  longWaitMs(): number {
    return longWaitIn(this.#waits);
  }

  /** Returns the share of the measured time that was spent in waits longer than this. */
  shareOfWaitsOver(minMs: number): number {
    const sum = (waitsMs: readonly number[]): number => waitsMs.reduce((all, wait) => all + wait, 0);
    const allMs = sum(this.#waits) + INTERVAL_MS * this.#waits.length;
    return allMs === 0 ? 0 : sum(this.#waits.filter(wait => wait > minMs)) / allMs;
  }

  /** See `excuseIn`. */
  excuse(excessMs: number | null): string | null {
    return excuseIn(this.#waits, excessMs);
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
