/**
 * Leases on stopped or slowed time. When the last holder is gone, the cluster returns to the speed that it had before the first one came.
 * So a terminal UI that is killed leaves no server frozen.
 *
 * @module
 */
import { ControlError } from '../../../common/rpc/control-error.ts';
import { type LeaseClock, LOOK_EVERY_MS, MAX_LEASES } from './fault-leases.ts';

interface Lease {
  /** The speed that the holder has asked for. */
  readonly speed: number;
  readonly durationMs: number;
  endsAtMs: number;
}

export interface LeasedSpeed {
  readonly get: () => number;
  readonly set: (speed: number) => Promise<unknown>;
}

export class SpeedLeases {
  readonly #speed: LeasedSpeed;
  readonly #clock: LeaseClock;
  readonly #leases = new Map<string, Lease>();
  #speedBefore = 1;
  #isWatching = false;

  constructor(speed: LeasedSpeed, clock: LeaseClock) {
    this.#speed = speed;
    this.#clock = clock;
  }

  has(name: string): boolean {
    return this.#leases.has(name);
  }

  /** The holder calls this before it sets `speed`, so that its death at any moment is safe. @throws ControlError `refused` */
  begin(name: string, durationMs: number, speed: number): void {
    if (this.#leases.size >= MAX_LEASES && !this.has(name))
      throw new ControlError('refused', `${MAX_LEASES} leases are in use already`);
    const current = this.#speed.get();
    // A holder that lets stopped time go on slowly must not leave it stopped.
    if (this.#leases.size === 0 || this.#speedBefore === 0)
      this.#speedBefore = current === 0 && speed > 0 ? 1 : current;
    this.#leases.set(name, { speed, durationMs, endsAtMs: this.#clock.now() + durationMs });
    if (!this.#isWatching) void this.#watch();
  }

  renew(name: string): void {
    const lease = this.#leases.get(name);
    if (lease !== undefined) lease.endsAtMs = this.#clock.now() + lease.durationMs;
  }

  /** Ends the lease, and leaves the speed as it is. */
  end(name: string): void {
    this.#leases.delete(name);
  }

  endAll(): void {
    this.#leases.clear();
  }

  async expire(name: string): Promise<void> {
    const wasLast = this.#leases.delete(name) && this.#leases.size === 0;
    if (wasLast && this.#speedBefore > 0) await this.#speed.set(this.#speedBefore);
  }

  /** A speed that a holder has not asked for ends its lease, because the speed then belongs to somebody else. */
  speedWasSet(speed: number): void {
    for (const [name, lease] of this.#leases) if (lease.speed !== speed) this.#leases.delete(name);
  }

  async #watch(): Promise<void> {
    const { now, sleep } = this.#clock;
    this.#isWatching = true;
    while (this.#leases.size > 0) {
      await sleep(LOOK_EVERY_MS);
      for (const [name, { endsAtMs }] of this.#leases) if (endsAtMs <= now()) await this.expire(name);
    }
    this.#isWatching = false;
  }
}
