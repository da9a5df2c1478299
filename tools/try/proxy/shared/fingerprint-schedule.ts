/**
 * Decides when the keys that the program has written get their fingerprints. Without MONITOR, that happens at once, because only the
 * fingerprint tells the program's writes from those of others. With MONITOR, fingerprints matter only after a crash, and give way to the program.
 *
 * @module
 */
import type { Copier } from './copier.ts';

/** While the program goes on writing, a pause follows each pass. It is this many times as long as the pass, within the two limits. */
const PAUSE_FACTOR = 20;
const MIN_PAUSE_MS = 10;
const MAX_PAUSE_MS = 500;
const KEYS_PER_PASS = 200;

export class FingerprintSchedule {
  readonly #copier: Copier;
  readonly #inTurn: (work: () => Promise<void>) => Promise<void>;
  #isPlanned = false;
  #isStopped = false;
  /** No pass begins before this time, by `performance.now`, unless the program has stopped writing. */
  #pauseEndMs = 0;
  #lastWriteAtMs = 0;

  /** @param inTurn runs work when no other work of the copier runs */
  constructor(copier: Copier, inTurn: (work: () => Promise<void>) => Promise<void>) {
    this.#copier = copier;
    this.#inTurn = inTurn;
  }

  /** Must be called when a key has become due. */
  written(): void {
    this.#lastWriteAtMs = performance.now();
    this.#plan();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #plan(): void {
    if (this.#isPlanned || this.#isStopped || this.#copier.due.size === 0) return;
    const nowMs = performance.now();
    const waitMs = Math.min(this.#pauseEndMs, this.#lastWriteAtMs + MIN_PAUSE_MS) - nowMs;
    this.#isPlanned = true;
    if (waitMs > 0 && this.#copier.isMonitored) {
      setTimeout(() => {
        this.#isPlanned = false;
        this.#plan();
      }, waitMs).unref();
    } else void this.#inTurn(() => this.#pass());
  }

  async #pass(): Promise<void> {
    const copier = this.#copier;
    const startedAtMs = performance.now();
    await copier
      .takeFingerprints(() => true, copier.isMonitored ? KEYS_PER_PASS : Number.POSITIVE_INFINITY)
      .catch(() => {
        // A key without a fingerprint is named instead of restored.
      });
    const nowMs = performance.now();
    this.#pauseEndMs =
      nowMs + Math.min(Math.max(PAUSE_FACTOR * (nowMs - startedAtMs), MIN_PAUSE_MS), MAX_PAUSE_MS);
    this.#isPlanned = false;
    this.#plan();
  }
}
