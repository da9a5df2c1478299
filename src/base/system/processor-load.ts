/**
 * Measures whether the processors limit this process.
 *
 * @module
 */
import { availableParallelism } from 'node:os';

/** Share of all cores from which they count as the limit. Clients and the kernel need the rest. */
const BUSY_SHARE = 0.6;

export class ProcessorLoad {
  readonly #cores = availableParallelism();
  #sinceMs = Number.NEGATIVE_INFINITY;
  #usedBeforeMs = 0;

  /** Returns whether the processors were the limit since the last call. @param nowMs time of a clock that never goes back */
  wasLimit(nowMs: number): boolean {
    const { user, system } = process.cpuUsage();
    const usedMs = (user + system) / 1000;
    const wasLimit = usedMs - this.#usedBeforeMs >= BUSY_SHARE * this.#cores * (nowMs - this.#sinceMs);
    this.#sinceMs = nowMs;
    this.#usedBeforeMs = usedMs;
    return wasLimit;
  }
}
