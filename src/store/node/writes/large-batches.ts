/**
 * Queue of large batches for the leader's log. One batch at a time enters the log, in parts if the cluster's level allows it. The next one
 * follows when that batch is applied. Small batches pass the waiting ones.
 *
 * @module
 */
import type { RaftId } from '../../raft/types/ids.js';

/** A batch that another node has sent. */
export interface Arrival {
  readonly from: RaftId;
  readonly epoch: number;
  readonly sequence: number;
  readonly data: Uint8Array;
}

export class LargeBatches {
  #waiting: Arrival[] = [];
  /** Last batch of each node that was appended in `#term`. */
  readonly #appended = new Map<RaftId, Arrival>();
  #term = 0;
  #isOwnNext = false;

  get count(): number {
    return this.#waiting.length;
  }

  /** Queues a batch. Ignores copies of a batch that already waits or is in the log of this term: its sender has only retried after a timeout. */
  arrive(arrival: Arrival, term: number): void {
    if (term !== this.#term) this.#appended.clear();
    this.#term = term;
    const last = this.#appended.get(arrival.from);
    const known = last === undefined ? this.#waiting : [...this.#waiting, last];
    if (!known.some(other => isCopy(other, arrival))) this.#waiting.push(arrival);
  }

  /** Takes the next batch. This node's own batches and those of other nodes take turns. Returns null if no batch waits. */
  take<Own>(own: Own | undefined): { readonly own: Own } | { readonly arrival: Arrival } | null {
    if (own !== undefined && (this.#isOwnNext || this.#waiting.length === 0)) return { own };
    const arrival = this.#waiting.shift();
    return arrival === undefined ? null : { arrival };
  }

  /** Records that the batch from `take` is in the log. `arrival` is null if it was this node's own batch. */
  appended(arrival: Arrival | null): void {
    this.#isOwnNext = arrival !== null;
    if (arrival !== null) this.#appended.set(arrival.from, { ...arrival, data: NO_BYTES });
  }

  /** Removes and returns all waiting batches, because this node is no longer the leader. */
  takeAll(): readonly Arrival[] {
    return this.#waiting.splice(0);
  }
}

const NO_BYTES = new Uint8Array(0);

const isCopy = (one: Arrival, other: Arrival): boolean =>
  one.from === other.from && one.epoch === other.epoch && one.sequence === other.sequence;
