/**
 * The clocks of a node. A fault can change their offset or rate.
 *
 * @module
 */

import { type Clocks, MACHINE_TIME } from '../common/time/cluster-time.ts';
import { Pace } from '../common/time/pace.ts';
import type { ClockFault } from '../control/node-protocol.ts';

/** The clock that determines ticks. */
export interface TickClock {
  /** Milliseconds of a clock that never goes back. */
  monotonicMs(): number;
  /** Milliseconds of this clock per millisecond of the machine's clock. */
  readonly rate: number;
}

export class NodeClock {
  /** Like this clock, but slowed down together with the cluster. All timeouts between nodes use this clock. */
  readonly paced: TickClock;
  readonly #steady: SteadyClock;
  readonly #wallMs: () => number;
  readonly #pace: Pace;
  #lostMs = 0;
  #pacedAtMs = 0;
  #clocksLostMs = 0;
  #keysAtMs = 0;
  #trueAtMs = 0;
  #offsetMs = 0;
  #monotonicAtMs = 0;
  #rate = 1;

  constructor(fault: ClockFault, pace = new Pace(), clocks: MachineClocks = MACHINE_TIME) {
    this.#steady = new SteadyClock(clocks);
    this.#wallMs = clocks.wallMs;
    this.#pace = pace;
    this.#trueAtMs = this.#steady.nowMs();
    this.#clocksLostMs = pace.clocksLostMs;
    const rate = (): number => this.#rate * pace.speed;
    this.paced = {
      monotonicMs: () => this.#pacedMs(),
      get rate() {
        return rate();
      },
    };
    this.set(fault);
  }

  get rate(): number {
    return this.#rate;
  }

  /** Sets the offset of the clock to `offsetMs`. From then on, the clock drifts at `rate`. */
  set(fault: ClockFault): void {
    const monotonicMs = this.monotonicMs();
    this.#pacedAtMs = this.#pacedMs();
    this.#keysAtMs = this.keysMs();
    this.#lostMs = this.#pace.lostMs;
    this.#clocksLostMs = this.#pace.clocksLostMs;
    this.#trueAtMs = this.#steady.nowMs();
    this.#offsetMs = fault.offsetMs;
    this.#monotonicAtMs = monotonicMs;
    this.#rate = fault.rate;
  }

  /** The node's wall clock in milliseconds since 1970. It includes steps of the machine's clock, the fault, and the lag of a slowed cluster. */
  nowMs(): number {
    const driftMs = this.#passedForKeysMs() * (this.#rate - 1);
    return this.#wallMs() - this.#pace.wallLagMs + this.#offsetMs + driftMs;
  }

  /** Never goes back. Runs at the rate of this node's clock. */
  monotonicMs(): number {
    return this.#monotonicAtMs + (this.#steady.nowMs() - this.#trueAtMs) * this.#rate;
  }

  /** Like `monotonicMs`, but slowed down together with the wall clock. Keys expire by this clock. */
  keysMs(): number {
    return this.#keysAtMs + this.#passedForKeysMs() * this.#rate;
  }

  #passedForKeysMs(): number {
    return this.#steady.nowMs() - this.#trueAtMs - (this.#pace.clocksLostMs - this.#clocksLostMs);
  }

  #pacedMs(): number {
    const passedMs = this.#steady.roughlyNowMs() - this.#trueAtMs - (this.#pace.lostMs - this.#lostMs);
    return this.#pacedAtMs + passedMs * this.#rate;
  }
}

type MachineClocks = Pick<Clocks, 'runningMs' | 'wallMs' | 'sinceBootMs'>;

/** Minimum length of a suspension to count. The time since boot is not precise enough for shorter ones. */
const SLEEP_MIN_MS = 50;
/** Running time by which `roughlyNowMs` may notice a suspension late. */
const SLEEP_CHECK_MS = 5;

/**
 * A clock that never goes back and includes the time during which the machine was suspended.
 *
 * On Linux, `performance.now` (CLOCK_MONOTONIC) stops while the machine is suspended. A resumed leader would then still
 * trust an expired lease, and keys would live longer by that time. The time since boot includes suspension but needs a
 * system call. So this clock only reads the time since boot if the wall clock has moved relative to the running clock,
 * as it does after each suspension.
 */
export class SteadyClock {
  readonly #clocks: MachineClocks;
  /** Wall clock and time since boot, each minus the running clock. */
  #wallMs: number;
  readonly #bootMs: number;
  #sleptMs = 0;
  #checkedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clocks: MachineClocks = MACHINE_TIME) {
    this.#clocks = clocks;
    const runningMs = clocks.runningMs();
    this.#wallMs = clocks.wallMs() - runningMs;
    this.#bootMs = clocks.sinceBootMs() - runningMs;
  }

  nowMs(): number {
    const runningMs = this.#clocks.runningMs();
    this.#noticeSleep(runningMs);
    return runningMs + this.#sleptMs;
  }

  /** Like `nowMs`, but cheaper, because it seldom reads the wall clock. Timers may use it; leases must not. */
  roughlyNowMs(): number {
    const runningMs = this.#clocks.runningMs();
    if (runningMs - this.#checkedAtMs >= SLEEP_CHECK_MS) this.#noticeSleep(runningMs);
    return runningMs + this.#sleptMs;
  }

  #noticeSleep(runningMs: number): void {
    this.#checkedAtMs = runningMs;
    const wallMs = this.#clocks.wallMs() - runningMs;
    if (Math.abs(wallMs - this.#wallMs) <= SLEEP_MIN_MS) return;
    this.#wallMs = wallMs;
    const sleptMs = this.#clocks.sinceBootMs() - runningMs - this.#bootMs;
    if (sleptMs > this.#sleptMs + SLEEP_MIN_MS) this.#sleptMs = sleptMs;
  }
}
