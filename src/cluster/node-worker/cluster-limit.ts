/**
 * The data limit of the whole cluster. Every node holds all data, so the node with the least room decides.
 *
 * @module
 */
import type { DataLimit } from '../../store/kv/limits.js';
import type { NodeAddress } from '../control/node-protocol.js';
import type { DataLimit as NodeLimit } from './data-limit.js';

export class ClusterLimit {
  readonly #own: Pick<NodeLimit, 'isReached' | 'room'>;
  readonly #countedBytes: () => number;
  #others: readonly NodeAddress[] = [];
  #isOtherFull = false;
  /** The least limit of the other nodes. A node that is down counts too, because it must be able to return. */
  #othersLimitBytes = Number.POSITIVE_INFINITY;

  constructor(own: Pick<NodeLimit, 'isReached' | 'room'>, countedBytes: () => number) {
    this.#own = own;
    this.#countedBytes = countedBytes;
  }

  setOthers(others: readonly NodeAddress[]): void {
    this.#others = others.filter(({ isUp }) => isUp === true);
    this.#isOtherFull = this.#others.some(({ isFull }) => isFull === true);
    this.#othersLimitBytes = Math.min(...others.flatMap(({ room }) => room?.limitBytes ?? []));
  }

  /** True if no data may be added. */
  get isReached(): boolean {
    return this.#own.isReached || this.#isOtherFull || this.#countedBytes() >= this.#othersLimitBytes;
  }

  /** Returns the limit for the header of a batch. */
  forBatch(): DataLimit {
    const isFull = this.isReached;
    const own = this.#own.room;
    let bytes = Math.min(this.#othersLimitBytes, own?.limitBytes ?? Number.POSITIVE_INFINITY);
    if (bytes === Number.POSITIVE_INFINITY) return { bytes: 0, isFull };
    if (!isFull) return { bytes, isFull };
    const rooms = [own, ...this.#others.map(({ room }) => room)];
    // The value 0 would mean that there is no limit.
    bytes = Math.max(1, Math.min(bytes, ...rooms.flatMap(room => room?.fullAtBytes ?? [])));
    return rooms.some(room => room?.isReserveSpent)
      ? { bytes, isFull, isReserveSpent: true }
      : { bytes, isFull };
  }
}
