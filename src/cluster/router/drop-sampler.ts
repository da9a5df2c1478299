/**
 * Reports a sample of the messages that the router drops. Thousands of drops per second must not flood the event log.
 *
 * @module
 */
import type { LossDetail } from '../../contract/status/event-detail.ts';
import type { Drop } from './router-options.ts';

/** Minimum time between two reports. */
const INTERVAL_MS = 5_000;

export class DropSampler {
  readonly #now: () => number;
  readonly #report: (loss: LossDetail) => void;
  readonly #cutFrom: (node: number) => readonly number[];
  #count = 0;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  /** @param cutFrom returns the receivers of a node's cut links */
  constructor(
    now: () => number,
    report: (loss: LossDetail) => void,
    cutFrom: (node: number) => readonly number[],
  ) {
    this.#cutFrom = cutFrom;
    this.#now = now;
    this.#report = report;
  }

  add(drop: Drop): void {
    // The status already shows that the node is down, and the link counts the dropped messages.
    if (drop.reason === 'node-down') return;
    this.#count++;
    const nowMs = this.#now();
    if (nowMs - this.#reportedAtMs < INTERVAL_MS) return;
    this.#reportedAtMs = nowMs;
    const { kind, from, to, reason } = drop;
    const cut = reason === 'drop' ? this.#cutFrom(from) : [];
    this.#report({
      code: 'message-lost',
      message: kind ?? 'frame',
      from,
      to,
      reason,
      ...(cut.length > 1 && cut.includes(to) && { cut }),
      others: this.#count - 1,
    });
    this.#count = 0;
  }
}
