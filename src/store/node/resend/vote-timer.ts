/**
 * Decides when a candidate resends its vote requests. A node campaigns too seldom to measure these round trips, so the timer uses that of the
 * probes (`LossProbes`).
 *
 * The timer runs only for a while after a probe was lost. Otherwise a silent voter is probably dead, cut off or still loyal to its leader.
 *
 * @module
 */
import { timeoutUnderLossMs } from './resend-timer.ts';

export class VoteTimer {
  readonly #memoryMs: number;
  #lossyUntilMs = Number.NEGATIVE_INFINITY;
  #campaign = 0;
  #resends = 0;
  #dueMs = Number.POSITIVE_INFINITY;

  /** @param memoryMs time for which a lost probe counts; it must outlast the election timeout after a leader's crash */
  constructor(memoryMs: number) {
    this.#memoryMs = memoryMs;
  }

  /** Time of the next resend, on the clock that `isDue` gets. Infinite if the timer does not run. */
  get dueMs(): number {
    return this.#dueMs;
  }

  lossFound(nowMs: number): void {
    this.#lossyUntilMs = nowMs + this.#memoryMs;
  }

  stop(): void {
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Call this at the end of each turn of a campaign.
   *
   * @param campaign `Raft.campaigns`
   * @returns whether the node must resend now
   */
  isDue(nowMs: number, campaign: number, roundTripMs: number): boolean {
    if (nowMs > this.#lossyUntilMs) {
      this.stop();
      return false;
    }
    const isNew = campaign !== this.#campaign || this.#dueMs === Number.POSITIVE_INFINITY;
    if (!isNew && nowMs < this.#dueMs) return false;
    this.#campaign = campaign;
    this.#resends = isNew ? 0 : this.#resends + 1;
    this.#dueMs = nowMs + timeoutUnderLossMs(roundTripMs, this.#resends);
    return !isNew;
  }
}
