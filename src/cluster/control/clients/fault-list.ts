/**
 * The current client faults and the counters that the gateways of this process share.
 *
 * @module
 */

import { deriveSeed } from '../../../base/random.ts';
import type { ClientFault, ClientFaultRequest } from '../../../contract/calls/client-fault.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import { checkRequest } from './check-request.ts';
import type { ClientFaultStatus } from './client-api.ts';
import type { SharedClientFault } from './node-clients.ts';

/**
 * Maximum number of faults. At this limit, the oldest fault that cannot take effect any more is removed. If there is
 * none, new faults are rejected.
 */
const MAX_FAULTS = 1000;
/** Separates these random numbers from those of other parts with the same seed. */
const SEED_PART = 0xc11e;

export interface FaultListOptions {
  readonly seed: number;
  /** Called when the duration of a fault is over. */
  readonly onExpired: () => void;
}

export class FaultList {
  readonly #options: FaultListOptions;
  readonly #faults = new Map<number, SharedClientFault>();
  readonly #timers = new Map<number, NodeJS.Timeout>();
  /** At most `MAX_FAULTS`; the oldest is forgotten first. */
  readonly #endedWithoutHit: number[] = [];
  #lastId = 0;

  constructor(options: FaultListOptions) {
    this.#options = options;
  }

  get shared(): readonly SharedClientFault[] {
    return [...this.#faults.values()];
  }

  get unused(): readonly number[] {
    return [...this.#endedWithoutHit, ...this.shared.filter(isUnused).map(({ fault }) => fault.id)];
  }

  get faults(): readonly ClientFault[] {
    return this.shared.map(({ fault }) => fault);
  }

  /** @throws ControlError `refused` if there are too many faults; `bad-value` */
  add(request: ClientFaultRequest): ClientFault {
    checkRequest(request);
    if (this.#faults.size >= MAX_FAULTS) this.#forgetSpent();
    const fault = { ...request, id: ++this.#lastId, setAtMs: Date.now() };
    this.#enter(fault);
    return fault;
  }

  /** @param id fault to end; default: all @throws ControlError `bad-value` if there is no fault with this id */
  heal(id?: number): void {
    if (id === undefined) for (const each of [...this.#faults.keys()]) this.#remove(each);
    else if (!this.#remove(id))
      throw new ControlError('bad-value', `no fault of clients has the number ${id}`);
  }

  /** Adopts the faults of another host. Faults that are already known keep their counters. */
  replace(faults: readonly ClientFault[]): void {
    // Two hosts may have assigned the same id at the same time, so compare the whole faults.
    const reported = new Set(faults.map(fault => JSON.stringify(fault)));
    for (const fault of this.faults) if (!reported.has(JSON.stringify(fault))) this.#remove(fault.id);
    for (const fault of faults) if (!this.#faults.has(fault.id)) this.#enter(fault);
    this.#lastId = Math.max(this.#lastId, ...faults.map(({ id }) => id));
  }

  status(): readonly ClientFaultStatus[] {
    return this.shared.map(({ fault, counts }) => ({
      ...fault,
      hits: countIn(counts.hits),
      left: fault.next === null ? null : Math.min(fault.next, countIn(counts.left)),
      ...(countIn(counts.passed) > 0 ? { isOvertaken: true } : {}),
    }));
  }

  dispose(): void {
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
  }

  #enter(fault: ClientFault): void {
    const { seed, onExpired } = this.#options;
    const injections = (fault.next ?? 0) + (fault.after ?? 0);
    const [left, hits, pending, draws] = [count(injections), count(), count(), count()];
    const counts = { left, hits, pending, draws, passed: count(), matched: count(), touched: count() };
    this.#faults.set(fault.id, { fault, counts, seed: deriveSeed(seed ^ SEED_PART, fault.id) });
    if (fault.forMs === null) return;
    const expire = (): void => {
      this.#remove(fault.id);
      onExpired();
    };
    this.#timers.set(fault.id, setTimeout(expire, fault.forMs));
  }

  #remove(id: number): boolean {
    const ended = this.#faults.get(id);
    if (ended !== undefined && isUnused(ended)) this.#endedWithoutHit.push(id);
    if (this.#endedWithoutHit.length > MAX_FAULTS) this.#endedWithoutHit.shift();
    clearTimeout(this.#timers.get(id));
    this.#timers.delete(id);
    return this.#faults.delete(id);
  }

  #forgetSpent(): void {
    const spent = this.status().find(({ left }) => left === 0);
    if (spent === undefined) {
      throw new ControlError('refused', `${MAX_FAULTS} faults of clients are set: clients heal ends them`);
    }
    this.#remove(spent.id);
  }
}

const isUnused = ({ counts }: SharedClientFault): boolean =>
  countIn(counts.hits) + countIn(counts.touched) === 0;

function count(from = 0): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(4);
  new Int32Array(memory)[0] = from;
  return memory;
}

const countIn = (memory: SharedArrayBuffer): number => Atomics.load(new Int32Array(memory), 0);
