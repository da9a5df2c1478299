/**
 * Decides when a node resends numbered messages that got no reply. The timeout follows the measured round trip, in one of two ways:
 *
 * - **No loss is known.** A late reply is then probably only slow. The timer works like that of TCP (RFC 6298): it waits for the smoothed
 *   round trip plus four deviations, and doubles the timeout with each resend. Resent messages are not measured (Karn's algorithm).
 * - **Messages were lost recently** (`LossProbes`). A late reply is then probably lost. Most round trips contain a resend, so only the
 *   shortest recent one shows the real time. The timer waits a little longer than that, and doubles the timeout only after several resends.
 *
 * @module
 */
import type { Exchange } from '../requests/exchange.ts';

const DEVIATIONS = 4;
/** Weights of a new sample in the mean and in the deviation. */
const MEAN_GAIN = 1 / 8;
const DEVIATION_GAIN = 1 / 4;
/** Number of round trips of which the shortest counts. At 40 % loss, one write in ten needs no resend. */
const RECENT_SAMPLES = 32;
/** Timeout under loss, as a multiple of the shortest recent round trip. */
const SHORTEST_MARGIN = 1.25;
/** The recent round trips are outdated if probes suggest this many times the shortest one. */
const OUTDATED_RATIO = 3;
/** The timers of Node.js are not more precise. */
const MIN_UNDER_LOSS_MS = 1;
/** Under loss, the timeout doubles after this many resends in a row, because the peer may be gone. At 60 % loss, one resend in six succeeds. */
const RESENDS_PER_DOUBLING = 12;
const MAX_DOUBLINGS = 16;

/** @param resends number of resends since the last reply */
export function timeoutUnderLossMs(roundTripMs: number, resends: number): number {
  const doublings = Math.min(Math.floor(resends / RESENDS_PER_DOUBLING), MAX_DOUBLINGS);
  return Math.max(MIN_UNDER_LOSS_MS, SHORTEST_MARGIN * roundTripMs) * 2 ** doublings;
}

export interface TimeoutLimits {
  /** Timeout before the first round trip is measured. */
  readonly firstMs: number;
  /** Shortest timeout while no loss is known. */
  readonly minMs: number;
  /** The timeout exceeds this time only if the shortest recent round trip does. */
  readonly usualMaxMs: number;
  readonly maxMs: number;
}

interface Measurement {
  readonly number: number;
  readonly sentMs: number;
  isResent: boolean;
}

export class ResendTimer {
  readonly #limits: TimeoutLimits;
  /** Null until a message was answered without a resend. */
  #meanMs: number | null = null;
  #deviationMs = 0;
  /** The last round trips, each from the first copy of a message to its reply. */
  readonly #recentMs: number[] = [];
  #shortestMs = 0;
  #measurement: Measurement | null = null;
  #sent = 0;
  #answered = 0;
  /** Number of resends since the last reply. */
  #resends = 0;
  /** Number of doublings while no loss is known. They stay until a round trip without a resend is measured. */
  #doublings = 0;
  #dueMs = Number.POSITIVE_INFINITY;
  /** Time that a reply may take in addition to the measured round trip. It applies from the next timeout on. */
  addedMs = 0;

  constructor(limits: TimeoutLimits) {
    this.#limits = limits;
  }

  /** Time of the next resend, on the clock that `isDue` gets. Infinite if nothing waits. */
  get dueMs(): number {
    return this.#dueMs;
  }

  /** Forgets the messages in flight, because another node is now the leader. The measured round trips stay. */
  reset(): void {
    this.#measurement = null;
    this.#resends = 0;
    this.#doublings = 0;
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Call this when the node begins to assume loss. The recent round trips may all contain long timeouts, so `estimateMs` counts as one of them.
   * A running timeout starts again with the new length.
   */
  lossFound(nowMs: number, estimateMs: number): void {
    this.#remember(estimateMs);
    this.#resends = 0;
    if (this.#dueMs !== Number.POSITIVE_INFINITY)
      this.#dueMs = Math.min(this.#dueMs, nowMs + this.#timeoutMs(true));
  }

  /** Forgets the recent round trips if a probe shows that the link has become much slower since. They would cause a storm of resends. */
  probed(estimateMs: number): void {
    if (OUTDATED_RATIO * this.#shortestMs >= estimateMs) return;
    this.#recentMs.length = 0;
    this.#remember(estimateMs);
  }

  /** Returns whether nothing waits and nothing was answered since the last turn. The caller may then skip `isDue`. */
  isIdle({ sent, answered }: Exchange): boolean {
    const isUnchanged = sent === this.#sent && answered === this.#answered;
    return isUnchanged && answered >= sent;
  }

  /** Whether the pause before this resend was that of a doubling timer. Under loss, that holds for the first, second, fourth and so on. */
  hasBackedOff(isLossy: boolean): boolean {
    return !isLossy || Number.isInteger(Math.log2(this.#resends));
  }

  /** Call this at the end of each turn. @returns whether the node must resend now */
  isDue(nowMs: number, { sent, answered }: Exchange, isLossy: boolean): boolean {
    const measurement = this.#measurement;
    if (measurement !== null && answered >= measurement.number) this.#finish(measurement, nowMs);
    const hasProgressed = answered !== this.#answered;
    const hasSent = sent !== this.#sent;
    this.#answered = answered;
    this.#sent = sent;
    if (answered >= sent) {
      this.#measurement = null;
      this.#dueMs = Number.POSITIVE_INFINITY;
      return false;
    }
    if (hasProgressed || this.#dueMs === Number.POSITIVE_INFINITY) {
      this.#resends = 0;
      this.#dueMs = nowMs + this.#timeoutMs(isLossy);
    }
    if (hasSent) this.#measurement ??= { number: sent, sentMs: nowMs, isResent: false };
    if (nowMs < this.#dueMs) return false;
    this.#resends += 1;
    if (!isLossy) this.#doublings = Math.min(this.#doublings + 1, MAX_DOUBLINGS);
    if (this.#measurement !== null) this.#measurement.isResent = true;
    this.#dueMs = nowMs + this.#timeoutMs(isLossy);
    return true;
  }

  #timeoutMs(isLossy: boolean): number {
    const { firstMs, minMs, usualMaxMs, maxMs } = this.#limits;
    const leastMs = SHORTEST_MARGIN * this.#shortestMs;
    let timeoutMs: number;
    if (isLossy) {
      timeoutMs = timeoutUnderLossMs(this.#shortestMs, this.#resends);
    } else {
      const usualMs = this.#meanMs === null ? firstMs : this.#meanMs + DEVIATIONS * this.#deviationMs;
      timeoutMs = Math.max(minMs, usualMs) * 2 ** this.#doublings;
    }
    return this.addedMs + Math.min(maxMs, Math.max(leastMs, Math.min(usualMaxMs, timeoutMs)));
  }

  #remember(roundTripMs: number): void {
    const recent = this.#recentMs;
    const oldestMs = recent.push(roundTripMs) > RECENT_SAMPLES ? recent.shift() : undefined;
    const isShortestGone = recent.length === 1 || oldestMs === this.#shortestMs;
    this.#shortestMs = isShortestGone ? Math.min(...recent) : Math.min(this.#shortestMs, roundTripMs);
  }

  #finish({ sentMs, isResent }: Measurement, nowMs: number): void {
    const tookMs = nowMs - sentMs;
    this.#measurement = null;
    this.#remember(tookMs);
    if (isResent) return;
    this.#doublings = 0;
    if (this.#meanMs === null) {
      this.#meanMs = tookMs;
      this.#deviationMs = tookMs / 2;
      return;
    }
    this.#deviationMs += DEVIATION_GAIN * (Math.abs(tookMs - this.#meanMs) - this.#deviationMs);
    this.#meanMs += MEAN_GAIN * (tookMs - this.#meanMs);
  }
}
