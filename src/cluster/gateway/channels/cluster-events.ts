/**
 * Polls the cluster for events and reports them to subscribers. The polling runs only while there are subscribers.
 *
 * @module
 */

import type { ClusterEvent } from '../../../contract/status/status.ts';
import type { ClusterHandle } from '../../control/handle.ts';

const POLL_INTERVAL_MS = 200;

export type StatusSource = Pick<ClusterHandle, 'status'>;

export class ClusterEvents {
  readonly #cluster: StatusSource | null;
  readonly #notify: (event: ClusterEvent) => void;
  #poll: NodeJS.Timeout | null = null;
  #lastSequence = -1;
  #polling = false;

  /** @param cluster null if there is no cluster; then no events are reported */
  constructor(cluster: StatusSource | null, notify: (event: ClusterEvent) => void) {
    this.#cluster = cluster;
    this.#notify = notify;
  }

  listen(isListening: boolean): void {
    if (isListening && this.#poll === null && this.#cluster !== null) {
      this.#lastSequence = -1;
      this.#poll = setInterval(() => void this.#look(), POLL_INTERVAL_MS);
      this.#poll.unref();
      void this.#look();
    } else if (!isListening && this.#poll !== null) {
      clearInterval(this.#poll);
      this.#poll = null;
    }
  }

  /** Reports the events since the last poll. The first poll only records the current position. */
  async #look(): Promise<void> {
    if (this.#cluster === null || this.#polling) return;
    this.#polling = true;
    try {
      const { events } = await this.#cluster.status();
      const last = this.#lastSequence;
      this.#lastSequence = events.at(-1)?.sequence ?? Math.max(last, 0);
      for (const event of events) if (last >= 0 && event.sequence > last) this.#notify(event);
    } catch {
      // The runtime is closed or busy, so there are no events to report.
    } finally {
      this.#polling = false;
    }
  }
}
