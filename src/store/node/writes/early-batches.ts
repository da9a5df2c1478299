/**
 * Leader: keeps a forwarded batch out of the log until its predecessors have arrived. A link may lose or reorder messages.
 *
 * This only saves round trips. Every replica would defer such a batch, and the gateway would send its commands again.
 *
 * @module
 */

import { predecessorsOf } from '../../kv/batch/predecessors.ts';
import { shrinkable } from '../../thresholds.ts';
import type { Arrival } from './large-batches.ts';

/** Beyond this number, the oldest batch enters the log without its predecessors. */
let MAX_WAITING = 256;

shrinkable(size => {
  MAX_WAITING = size(MAX_WAITING, 2);
});

const isBatchOf = (batch: Arrival, { from, epoch }: Arrival, sequence: number): boolean =>
  batch.sequence === sequence && batch.from === from && batch.epoch === epoch;

export class EarlyBatches {
  readonly #isInLog: (sender: Arrival, sequence: number) => boolean;
  #waiting: Arrival[] = [];

  /** @param isInLog whether the log has the batch with this sequence number, from the same start of the same node as `sender` */
  constructor(isInLog: (sender: Arrival, sequence: number) => boolean) {
    this.#isInLog = isInLog;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  some(isWanted: (batch: Arrival) => boolean): boolean {
    return this.#waiting.some(isWanted);
  }

  /** Returns the batches that may enter the log now, each after its predecessors. Keeps the others. */
  inOrder(arrivals: readonly Arrival[]): readonly Arrival[] {
    const ready: Arrival[] = [];
    for (const arrival of arrivals) {
      const copy = this.#waiting.findIndex(other => isBatchOf(other, arrival, arrival.sequence));
      // A follower resends all its open batches, oldest first. So it has given up a predecessor that is still missing.
      if (copy >= 0) ready.push(...this.#waiting.splice(copy, 1));
      else if (this.#isEarly(arrival, ready)) this.#waiting.push(arrival);
      else ready.push(arrival);
    }
    if (this.#waiting.length === 0) return ready;
    ready.push(...this.#waiting.splice(0, this.#waiting.length - MAX_WAITING));
    for (const batch of this.#waiting.toSorted((one, other) => one.sequence - other.sequence))
      if (!this.#isEarly(batch, ready)) ready.push(batch);
    this.#waiting = this.#waiting.filter(batch => !ready.includes(batch));
    return ready;
  }

  /** Call this when the node is no longer the leader. The followers send their batches to the next leader. */
  clear(): void {
    this.#waiting.length = 0;
  }

  #isEarly(batch: Arrival, ready: readonly Arrival[]): boolean {
    return predecessorsOf(batch.data).some(
      sequence => !this.#isInLog(batch, sequence) && !ready.some(other => isBatchOf(other, batch, sequence)),
    );
  }
}
