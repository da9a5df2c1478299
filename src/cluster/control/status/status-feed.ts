/**
 * Sends status snapshots to the main thread at an interval. The next snapshot is only sent after the main thread has
 * received the previous one.
 *
 * @module
 */
import type { MessagePort } from 'node:worker_threads';
import type { ClusterStatus } from '../../../contract/status/status.ts';

/** Minimum interval, which allows at most 20 snapshots per second. */
export const MIN_STATUS_INTERVAL_MS = 50;

export class StatusFeed {
  readonly #port: MessagePort;
  readonly #status: () => ClusterStatus;
  #timer: NodeJS.Timeout | null = null;
  #isTaken = true;

  constructor(port: MessagePort, status: () => ClusterStatus) {
    this.#port = port;
    this.#status = status;
    port.on('message', () => {
      this.#isTaken = true;
    });
  }

  /** Starts the feed with an immediate first snapshot. Null stops the feed. */
  watch(intervalMs: number | null): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    if (intervalMs === null) return;
    this.#send();
    const interval = Math.max(MIN_STATUS_INTERVAL_MS, intervalMs);
    this.#timer = setInterval(() => this.#send(), interval);
  }

  #send(): void {
    if (!this.#isTaken) return;
    this.#isTaken = false;
    this.#port.postMessage(this.#status());
  }
}
