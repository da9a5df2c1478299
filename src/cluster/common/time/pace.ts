/**
 * The speed of time between the nodes. In a slowed-down cluster, users can watch an election step by step.
 *
 * All nodes of a process read the speed for their ticks and messages from the same shared memory, so a change takes
 * effect for all of them at the same moment. This time is never faster than the machine's clock. A leader's lease uses
 * the machine's clock, so the lease always expires before the election timeout of any voter, even if the hosts
 * temporarily use different speeds.
 *
 * The clocks by which keys expire slow down too, unless they are set to keep real time. Back at full speed, the wall
 * clocks catch up with the machine's clock, because clients compare them with their own.
 *
 * @module
 */

import { MACHINE_TIME } from './cluster-time.ts';

/** Version counter. An odd value means that a thread is writing the numbers below. */
const VERSION = 0;
/** Event that ends the current step. */
const STOP = 1;
/** 1 if the clocks of keys keep real time. */
const REAL_CLOCKS = 2;
const WORDS = 3;
const WORDS_BYTES = 16;

/** Start of the current speed on the machine's clock, and the time lost until then. */
const SINCE = 0;
const LOST = 1;
const SPEED = 2;
/** Like `LOST` and `SPEED`, for the clocks of keys. */
const CLOCKS_LOST = 3;
const CLOCKS_SPEED = 4;
/** The part of `CLOCKS_LOST` that the wall clocks have caught up. */
const CAUGHT_UP = 5;
const NUMBERS = 6;

/** Events that can stop time. `followed`: a message of the followed command or election. `none`: no event stops it. */
const STOPS = ['none', 'message', 'term', 'followed'] as const;
export type Stop = (typeof STOPS)[number];

/**
 * Minimum and maximum travel time of a message while the cluster is slowed down, as fractions of the shortest election
 * timeout. Messages are slow enough to be seen, but fast enough for heartbeats to arrive in time and for one candidate
 * to win an election.
 */
export const TRAVEL_SHARE = [1 / 15, 1 / 5] as const;

export class Pace {
  readonly shared: SharedArrayBuffer;
  readonly #clockMs: () => number;
  readonly #words: Int32Array;
  readonly #numbers: Float64Array;

  /** @param clockMs milliseconds of a clock that all users of this memory share */
  constructor(shared = createPace(), clockMs: () => number = MACHINE_TIME.sharedMs) {
    this.shared = shared;
    this.#clockMs = clockMs;
    this.#words = new Int32Array(shared, 0, WORDS);
    this.#numbers = new Float64Array(shared, WORDS_BYTES, NUMBERS);
  }

  /** Speed of time between the nodes relative to the machine's clock, from 0 to 1. */
  get speed(): number {
    return this.#numbers[SPEED] ?? 1;
  }

  /** Whether messages have a travel time, so that users can watch them. */
  get isSlowed(): boolean {
    return this.speed < 1 || this.stopsAt !== 'none';
  }

  /** Number of milliseconds by which the time between the nodes lags behind the machine's clock. */
  get lostMs(): number {
    return this.#lostUntilNow(LOST, SPEED);
  }

  /** Number of milliseconds by which the monotonic clocks of keys lag behind the machine's clock. */
  get clocksLostMs(): number {
    return this.#lostUntilNow(CLOCKS_LOST, CLOCKS_SPEED);
  }

  /** Number of milliseconds by which the wall clocks of the nodes lag behind the machine's clock. */
  get wallLagMs(): number {
    return this.clocksLostMs - (this.#numbers[CAUGHT_UP] ?? 0);
  }

  get hasRealClocks(): boolean {
    return Atomics.load(this.#words, REAL_CLOCKS) === 1;
  }

  /** Chooses whether the clocks of keys keep real time, from the next change of the speed on. */
  keepRealClocks(isOn: boolean): void {
    Atomics.store(this.#words, REAL_CLOCKS, Number(isOn));
  }

  /** Sets the wall clocks to the machine's time. @returns false if they already show it */
  catchUp(): boolean {
    if (this.wallLagMs === 0) return false;
    this.#numbers[CAUGHT_UP] = this.clocksLostMs;
    return true;
  }

  #lostUntilNow(lostAt: number, speedAt: number): number {
    // Every turn of a node reads this several times, so it creates no objects.
    for (;;) {
      const version = Atomics.load(this.#words, VERSION);
      const speed = this.#numbers[speedAt] ?? 1;
      const lostMs = this.#numbers[lostAt] ?? 0;
      const sinceMs = this.#numbers[SINCE] ?? 0;
      if ((version & 1) === 1 || Atomics.load(this.#words, VERSION) !== version) continue;
      return speed === 1 ? lostMs : lostMs + Math.max(0, this.#clockMs() - sinceMs) * (1 - speed);
    }
  }

  set(speed: number): void {
    this.#write(speed);
  }

  /** Stops time at the next event of this type. */
  stopAt(stop: Stop): void {
    Atomics.store(this.#words, STOP, STOPS.indexOf(stop));
  }

  get stopsAt(): Stop {
    return STOPS[Atomics.load(this.#words, STOP)] ?? 'none';
  }

  /** Reports that an event has happened. @returns true if this event stops time, which happens once per `stopAt` */
  stopNow(stop: Exclude<Stop, 'none'>): boolean {
    const expected = STOPS.indexOf(stop);
    if (Atomics.compareExchange(this.#words, STOP, expected, 0) !== expected) return false;
    this.#write(0);
    return true;
  }

  /**
   * Writes the speed. There must be no function call between the two version changes, because a killed thread ends at a
   * function call and would leave the version odd.
   */
  #write(next: number): void {
    const nowMs = this.#clockMs();
    const nextOfClocks = this.hasRealClocks ? 1 : next;
    for (;;) {
      const version = Atomics.load(this.#words, VERSION);
      if ((version & 1) === 1) continue;
      if (Atomics.compareExchange(this.#words, VERSION, version, version + 1) === version) break;
    }
    const speed = this.#numbers[SPEED] ?? 1;
    const sinceMs = this.#numbers[SINCE] ?? 0;
    const passedMs = nowMs - sinceMs;
    this.#numbers[LOST] = (this.#numbers[LOST] ?? 0) + passedMs * (1 - speed);
    const clocksSpeed = this.#numbers[CLOCKS_SPEED] ?? 1;
    this.#numbers[CLOCKS_LOST] = (this.#numbers[CLOCKS_LOST] ?? 0) + passedMs * (1 - clocksSpeed);
    this.#numbers[CLOCKS_SPEED] = nextOfClocks;
    this.#numbers[SINCE] = nowMs;
    this.#numbers[SPEED] = next;
    Atomics.add(this.#words, VERSION, 1);
  }
}

function createPace(): SharedArrayBuffer {
  const shared = new SharedArrayBuffer(WORDS_BYTES + NUMBERS * Float64Array.BYTES_PER_ELEMENT);
  const numbers = new Float64Array(shared, WORDS_BYTES, NUMBERS);
  numbers[SPEED] = 1;
  numbers[CLOCKS_SPEED] = 1;
  return shared;
}
