/**
 * Distributes the status snapshots of one feed to several listeners, each with its own interval.
 *
 * @module
 */

import type { ClusterStatus } from '../../../contract/status/status.ts';
import { runningMs } from '../../common/time/real-time.ts';

interface Subscription {
  readonly listener: (status: ClusterStatus) => void;
  readonly intervalMs: number;
  toldAtMs: number;
}

/** Tolerance for snapshots that arrive slightly early, because timers are not exact. */
const EARLY_MS = 10;

export class Subscriptions {
  readonly #subscriptions = new Set<Subscription>();
  #intervalMs: number | null = null;
  /** Called when the feed needs a different interval. Null means that there are no listeners. */
  onInterval: (intervalMs: number | null) => void = () => {};

  add(listener: (status: ClusterStatus) => void, intervalMs: number): () => void {
    const subscription = { listener, intervalMs, toldAtMs: Number.NEGATIVE_INFINITY };
    this.#subscriptions.add(subscription);
    this.#adjust();
    return () => {
      if (this.#subscriptions.delete(subscription)) this.#adjust();
    };
  }

  publish(status: ClusterStatus): void {
    const nowMs = runningMs();
    for (const subscription of [...this.#subscriptions]) {
      if (nowMs - subscription.toldAtMs < subscription.intervalMs - EARLY_MS) continue;
      subscription.toldAtMs = nowMs;
      subscription.listener(status);
    }
  }

  close(): void {
    this.#subscriptions.clear();
  }

  #adjust(): void {
    const intervals = [...this.#subscriptions].map(({ intervalMs }) => intervalMs);
    const intervalMs = intervals.length === 0 ? null : Math.min(...intervals);
    if (intervalMs === this.#intervalMs) return;
    this.#intervalMs = intervalMs;
    this.onInterval(intervalMs);
  }
}
