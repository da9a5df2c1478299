/**
 * Spaces the starts of probes, so that they do not crowd out the load on a slow store. Two starts are the time of some writes apart. While no
 * probe ends, each start doubles the distance.
 *
 * @module
 */
import type { ProbeSite } from './probe.ts';

const WRITES_APART = 3;
const FIRST_SPACING_MS = 150;
const MAX_SPACING_MS = 2_000;
/** The fastest of these last writes counts, because a fault may slow one node only. */
const SAMPLES = 3;
const STEP_MS = 20;

export class Pacer {
  readonly #site: Pick<ProbeSite, 'sleep' | 'nowNs' | 'isStopping'>;
  #writesMs: readonly number[] = [];
  #lastTurn: Promise<void> = Promise.resolve();
  #startedMs: number;
  #endedMs: number;

  constructor(site: Pick<ProbeSite, 'sleep' | 'nowNs' | 'isStopping'>) {
    this.#site = site;
    this.#startedMs = this.#nowMs();
    this.#endedMs = this.#startedMs;
  }

  /** Resolves when the caller may start a probe. Callers take turns. */
  turn(): Promise<void> {
    this.#lastTurn = this.#lastTurn.then(async () => {
      while (this.#leftMs() >= 1 && !this.#site.isStopping())
        await this.#site.sleep(Math.min(STEP_MS, this.#leftMs()));
      this.#startedMs = this.#nowMs();
    });
    return this.#lastTurn;
  }

  /** @param writeMs duration of the probe's last write */
  ended(writeMs: number): void {
    this.#writesMs = [...this.#writesMs, writeMs].slice(-SAMPLES);
    this.#endedMs = this.#nowMs();
  }

  #leftMs(): number {
    const usualMs =
      this.#writesMs.length === 0 ? FIRST_SPACING_MS : WRITES_APART * Math.min(...this.#writesMs);
    const spacingMs = Math.min(MAX_SPACING_MS, Math.max(usualMs, this.#startedMs - this.#endedMs));
    return this.#startedMs + spacingMs - this.#nowMs();
  }

  #nowMs(): number {
    return this.#site.nowNs() / 1e6;
  }
}
