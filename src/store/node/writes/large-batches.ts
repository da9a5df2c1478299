/**
 * Queue of large batches for the leader's log. One batch at a time enters the log, in parts. Small batches
 * pass the waiting ones, unless one of those is their predecessor.
 *
 * @module
 */
import type { RaftId } from '../../raft/types/ids.ts';

/** A batch that another node has sent. */
export interface Arrival {
  readonly from: RaftId;
  readonly epoch: number;
  readonly sequence: number;
  readonly data: Uint8Array;
}

export class LargeBatches {
  #waiting: Arrival[] = [];
  #isOwnNext = false;

  get count(): number {
    return this.#waiting.length;
  }

  arrive(arrival: Arrival): void {
    this.#waiting.push(arrival);
  }

  has(from: RaftId, sequence: number): boolean {
    return this.#waiting.some(batch => batch.from === from && batch.sequence === sequence);
  }

  /** Takes the next batch. This node's own batches and those of other nodes take turns. Returns null if no batch waits. */
  take<Own>(own: Own | undefined): { readonly own: Own } | { readonly arrival: Arrival } | null {
    const isOwn = own !== undefined && (this.#isOwnNext || this.#waiting.length === 0);
    this.#isOwnNext = !isOwn;
    if (isOwn) return { own };
    const arrival = this.#waiting.shift();
    return arrival === undefined ? null : { arrival };
  }

  /** Removes and returns all waiting batches, because this node is no longer the leader. */
  takeAll(): readonly Arrival[] {
    return this.#waiting.splice(0);
  }
}
