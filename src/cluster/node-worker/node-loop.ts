/**
 * Schedules the turns of a node, in its thread or in the simulator. A turn runs soon after an input and handles all inputs of the same event
 * loop round together.
 *
 * @module
 */
import { ticksToTake } from '../../store/raft/ticks-to-take.ts';
import { MACHINE_TIME, type Timers } from '../common/time/cluster-time.ts';
import type { NodeFlags } from '../router/node-flags.ts';
import type { TickClock } from './node-clock.ts';

export interface LoopHooks {
  /** Called before each turn, for messages that have arrived without a call of `heard`. */
  readonly collect?: () => void;
  /** Does all work that is due. Returns true if there is more to do. */
  readonly turn: () => boolean;
  readonly tick: (count: number) => void;
  /** Number of ticks that may be counted together, because nothing can happen before the last of them. At least 1. */
  readonly quietTicks: () => number;
  /**
   * Time on the node's clock at which a turn is needed even without a tick. `nowMs` is the current time of this clock.
   * Infinity if no turn is needed.
   */
  readonly turnDueMs: (nowMs: number) => number;
  /**
   * Time on the node's clock since the last heartbeat that arrived without waking the node. Null if there was none
   * since the last call.
   */
  readonly heardAgoMs: () => number | null;
  /** Called before a paused thread goes to sleep. */
  readonly onPaused: () => void;
  /** Absent if the node competes with nobody for the processor. */
  readonly starvation?: StarvationHooks;
}

interface StarvationHooks {
  readonly ticksUntilElection: () => number;
  /** Called before a turn, whenever the time that no tick has counted adds up to the grace period. */
  readonly onLostTime: () => void;
  /** Reports how long the node has waited for a tick that was due, on the machine's clock. Its own turns do not count. */
  readonly onLate: (lateMs: number) => void;
}

/** How other threads pause and wake the node. */
export type LoopFlags = Pick<NodeFlags, 'isPaused' | 'sleepWhilePaused' | 'sleep'>;

/** Interval for checking a clock that stands still (rate 0). */
const STOPPED_CLOCK_POLL_MS = 100;

export class NodeLoop {
  readonly #hooks: LoopHooks;
  readonly #flags: LoopFlags;
  readonly #clock: TickClock;
  readonly #tickMs: number;
  readonly #graceTicks: number;
  readonly #timers: Timers;
  readonly #takeTurn = (): void => this.#turn();
  #isScheduled = false;
  /** Null until the loop has started. */
  #cancelTimer: (() => void) | null = null;
  /** All times here are on the node's clock. */
  #nextTickAtMs = 0;
  #timerDueMs = 0;
  #turnDueMs = Number.POSITIVE_INFINITY;
  /** Number of ticks that may be counted together, according to the last turn. Any further ticks mean that the node is late. */
  #plannedTicks = 1;
  #plannedAtMs = 0;
  /** Time that no tick has counted since the last call of `onLostTime`. */
  #lostMs = 0;
  /** True if a message from another node has arrived since the last turn. */
  #hasHeard = false;
  #isHeld = false;
  #isStopped = false;

  /**
   * @param graceTicks number of ticks that stay until the timeout when the node is late, so that it can handle the
   *   waiting messages first
   */
  constructor(
    flags: LoopFlags,
    clock: TickClock,
    tickMs: number,
    graceTicks: number,
    hooks: LoopHooks,
    timers: Timers = MACHINE_TIME,
  ) {
    this.#flags = flags;
    this.#clock = clock;
    this.#tickMs = tickMs;
    this.#graceTicks = graceTicks;
    this.#hooks = hooks;
    this.#timers = timers;
  }

  /**
   * Starts the ticks. The first tick comes after `phase` (0–1) of a tick interval, so that the nodes do not tick at the
   * same time.
   */
  start(phase: number): void {
    this.#nextTickAtMs = this.#clock.monotonicMs() + phase * this.#tickMs;
    this.#setTimer();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  /** Stops the turns of this node until `goOn`. Other nodes in this thread continue. */
  hold(): void {
    this.#isHeld = true;
    this.#cancelTimer?.();
  }

  /** Ends `hold`. For the node, at most `countedMs` have passed in between. */
  goOn(countedMs = 0): void {
    this.#isHeld = false;
    this.#nextTickAtMs = Math.max(this.#nextTickAtMs, this.#clock.monotonicMs() - countedMs);
    if (this.#cancelTimer !== null) this.#setTimer();
    this.wake();
  }

  get isTurnDue(): boolean {
    return this.#isScheduled;
  }

  /** Schedules a turn. */
  wake(): void {
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    this.#timers.soon(this.#takeTurn);
  }

  /**
   * Schedules a turn for client commands. The turn runs right after the current callback, because all commands of this
   * event loop round have already been collected.
   */
  called(): void {
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    this.#timers.next(this.#takeTurn);
  }

  /**
   * Runs a turn right after the current callback if a tick is overdue. Call this from callbacks that come by the thousand, because no timer
   * fires between them.
   */
  turnIfLate(): void {
    if (this.#clock.monotonicMs() > this.#tickDueMs() + this.#tickMs) this.#timers.next(this.#takeTurn);
  }

  /** Schedules a turn because a message from another node has arrived. */
  heard(): void {
    this.#hasHeard = true;
    this.wake();
  }

  /** Recalculates the timer after the clock was set or has changed its speed. */
  clockChanged(): void {
    if (this.#cancelTimer !== null) this.#setTimer();
  }

  /** Blocks the thread while the node is paused. For the node, no time has passed when it resumes. */
  checkPause(): void {
    if (!this.#flags.isPaused) return;
    this.#flags.sleepWhilePaused(this.#hooks.onPaused);
    this.#nextTickAtMs = Math.max(this.#nextTickAtMs, this.#clock.monotonicMs());
  }

  #turn(): void {
    if (this.#isStopped) return;
    this.#hooks.collect?.();
    this.#isScheduled = false;
    if (this.#isHeld) return;
    if (this.#flags.isPaused) {
      this.checkPause();
      // Handle the messages that arrived during the pause before any elapsed time counts.
      this.wake();
      return;
    }
    this.#takeTicks();
    const hasMore = this.#hooks.turn();
    this.#timers.turned?.();
    if (hasMore) this.wake();
    if (this.#cancelTimer !== null) this.#plan();
  }

  #takeTicks(): void {
    if (this.#cancelTimer === null) return;
    const nowMs = this.#clock.monotonicMs();
    // Timers may fire a little early.
    const passed = Math.floor((nowMs + 1 - this.#nextTickAtMs) / this.#tickMs) + 1;
    const hasHeard = this.#hasHeard;
    this.#hasHeard = false;
    const heardAgoMs = this.#hooks.heardAgoMs();
    if (passed < 1) return;
    const { starvation } = this.#hooks;
    const lateMs = nowMs - Math.max(this.#tickDueMs(), this.#plannedAtMs);
    // A node that has heard a heartbeat without waking has slept longer on purpose. That delay is no sign of a starved processor.
    if (heardAgoMs === null && this.#clock.rate > 0) starvation?.onLate(lateMs / this.#clock.rate);
    const ticks = ticksToTake({
      untilElection: starvation?.ticksUntilElection() ?? 0,
      passed,
      planned: this.#plannedTicks,
      grace: this.#graceTicks,
      hasHeard,
      sinceLeader: heardAgoMs === null ? null : Math.floor(heardAgoMs / this.#tickMs),
    });
    this.#nextTickAtMs += ticks * this.#tickMs;
    this.#skipTo(nowMs);
    if (ticks > 0) this.#hooks.tick(ticks);
    if (this.#lostMs < this.#graceTicks * this.#tickMs) return;
    this.#lostMs = 0;
    starvation?.onLostTime();
  }

  /** Postpones the next tick, so that the time until `atMs` does not count. */
  #skipTo(atMs: number): void {
    if (atMs <= this.#nextTickAtMs) return;
    this.#lostMs += atMs - this.#nextTickAtMs;
    this.#nextTickAtMs = atMs;
  }

  #plan(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#plannedAtMs = nowMs;
    this.#forgetBusyTicks(nowMs);
    this.#plannedTicks = Math.max(1, this.#hooks.quietTicks());
    this.#turnDueMs = this.#hooks.turnDueMs(nowMs);
    this.#rest(nowMs);
  }

  /**
   * Skips ticks that became due during a turn longer than the grace period. The node could not receive messages during
   * this turn, and messages may still be waiting.
   */
  #forgetBusyTicks(nowMs: number): void {
    const behindMs = nowMs - this.#nextTickAtMs;
    const busyTicks = Math.floor(behindMs / this.#tickMs) - this.#graceTicks;
    this.#skipTo(this.#nextTickAtMs + busyTicks * this.#tickMs);
  }

  /**
   * Waits for the next due time. For a long sleep, the node relies on the `SleepWatch` if there is one. Otherwise it
   * needs its own timer. A timer that fires too early is cheaper than resetting it each time, so it is only reset if
   * something is due earlier.
   */
  #rest(nowMs: number): void {
    const dueMs = this.#dueMs();
    const { rate } = this.#clock;
    const isWoken = this.#flags.sleep(rate > 0 ? (dueMs - nowMs) / rate : 0);
    if (!isWoken && dueMs < this.#timerDueMs) this.#setTimer();
  }

  #tickDueMs(): number {
    return this.#nextTickAtMs + (this.#plannedTicks - 1) * this.#tickMs;
  }

  #dueMs(): number {
    return Math.min(this.#tickDueMs(), this.#turnDueMs);
  }

  #setTimer(): void {
    if (this.#isStopped || this.#isHeld) return;
    this.#cancelTimer?.();
    const { rate } = this.#clock;
    this.#timerDueMs = this.#dueMs();
    const ownMs = Math.max(0, this.#timerDueMs - this.#clock.monotonicMs());
    const delayMs = rate > 0 ? ownMs / rate : STOPPED_CLOCK_POLL_MS;
    this.#cancelTimer = this.#timers.later(() => this.#onTimer(), delayMs);
  }

  #onTimer(): void {
    this.#timerDueMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs + 1 < this.#dueMs()) this.#rest(nowMs);
    // The turn counts the ticks and sets the timer again.
    else this.wake();
  }
}
