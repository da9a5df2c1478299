/**
 * Tells a gateway when a call at another gateway of the process has started a long outage. A client that knows several nodes would otherwise
 * only move to the next one.
 *
 * @module
 */
import type { ClientFault } from '../../../contract/calls/client-fault.ts';

const LOOK_EVERY_MS = 5;

export interface OutageFault {
  readonly fault: ClientFault;
  /** Shared by all gateways: number of calls that have started the outage. */
  readonly hits: Int32Array;
}

export class SharedOutages {
  readonly #begin: (fault: ClientFault) => void;
  #faults: readonly OutageFault[] = [];
  /** The hits of each fault that this gateway has handled. */
  #seen = new Map<number, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(begin: (fault: ClientFault) => void) {
    this.#begin = begin;
  }

  replace(faults: readonly OutageFault[]): void {
    this.#faults = faults;
    this.#seen = new Map(
      faults.map(({ fault: { id }, hits }) => [id, this.#seen.get(id) ?? Atomics.load(hits, 0)]),
    );
    clearInterval(this.#timer);
    if (faults.length > 0) this.#timer = setInterval(() => this.look(), LOOK_EVERY_MS).unref();
  }

  /** Begins the outages that this gateway has not seen yet. */
  look(): void {
    for (const { fault, hits } of this.#faults) {
      const count = Atomics.load(hits, 0);
      if (count === this.#seen.get(fault.id)) continue;
      this.#seen.set(fault.id, count);
      this.#begin(fault);
    }
    if (this.#faults.every(({ fault }) => this.#seen.get(fault.id) === fault.next))
      clearInterval(this.#timer);
  }

  /** Call this when a call at this gateway has started the outage. */
  skip(id: number): void {
    const own = this.#faults.find(({ fault }) => fault.id === id);
    if (own !== undefined) this.#seen.set(id, Atomics.load(own.hits, 0));
  }
}
