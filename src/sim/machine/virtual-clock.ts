/**
 * Replaces the timers and clocks of this thread with virtual ones while events run. Production code and client libraries then run unchanged.
 *
 * @module
 */

import { syncBuiltinESMExports } from 'node:module';
import promisedTimers from 'node:timers/promises';
import { type EventQueue, type ScheduledEvent, trueUnixMs } from '../event-queue.ts';
import { PROMISED_TIMERS } from './promised-timers.ts';

/** Time of one round of the event loop. Commands that reach a gateway within it form one batch. */
const EVENT_LOOP_MS = 0.2;

const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** As in Node.js, a timer fires after 1 ms if its delay overflows or is no number. */
export const overflowed = (delayMs: number): number => (delayMs <= LONGEST_TIMER_MS ? delayMs : 1);

type Action = (...given: unknown[]) => void;

class VirtualTimer {
  readonly #schedule: () => ScheduledEvent;
  #event: ScheduledEvent;

  constructor(queue: EventQueue, delayMs: number, action: () => void) {
    this.#schedule = () => queue.after(delayMs, action);
    this.#event = this.#schedule();
  }

  close(): void {
    this.#event.isCancelled = true;
  }

  refresh(): this {
    this.close();
    this.#event = this.#schedule();
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

/** An object, and the properties that it has in virtual time. */
export type Replacement = readonly [owner: object, properties: Readonly<Record<string, unknown>>];

function timersOf(queue: EventQueue): Replacement {
  const clearWith = (clearReal: (timer: never) => void) => (timer: unknown) =>
    timer instanceof VirtualTimer ? timer.close() : clearReal(timer as never);
  const timers = {
    // As in Node.js, a timer takes at least 1 ms.
    setTimeout: (action: Action, ms = 0, ...given: unknown[]) =>
      new VirtualTimer(queue, Math.max(1, overflowed(ms)), () => action(...given)),
    setInterval: (action: Action, ms = 0, ...given: unknown[]) => {
      const timer = new VirtualTimer(queue, Math.max(1, overflowed(ms)), () => {
        timer.refresh();
        action(...given);
      });
      return timer;
    },
    setImmediate: (action: Action, ...given: unknown[]) =>
      new VirtualTimer(queue, EVENT_LOOP_MS, () => action(...given)),
    clearTimeout: clearWith(clearTimeout),
    clearInterval: clearWith(clearInterval),
    clearImmediate: clearWith(globalThis.clearImmediate ?? clearTimeout),
  };
  return [globalThis, timers];
}

function clocksOf(queue: EventQueue): Replacement[] {
  const nowNs = (): number => Math.round(queue.nowMs * 1e6);
  const hrtime = Object.assign(() => [Math.floor(nowNs() / 1e9), nowNs() % 1e9], {
    bigint: () => BigInt(nowNs()),
  });
  return [
    [Date, { now: () => Math.floor(trueUnixMs(queue.nowMs)) }],
    [performance, { now: () => queue.nowMs }],
    [globalThis.process, { hrtime }],
  ];
}

export class VirtualClock {
  readonly #virtual: readonly Replacement[];
  #real: readonly Replacement[] = [];
  #depth = 0;

  /** @param more what else is replaced while the clock is virtual */
  constructor(queue: EventQueue, more: readonly Replacement[] = []) {
    this.#virtual = [timersOf(queue), [promisedTimers, PROMISED_TIMERS], ...clocksOf(queue), ...more];
  }

  /** Everything in this thread uses virtual time until `leave` is called. */
  enter(): void {
    if (++this.#depth === 1) this.#real = replace(this.#virtual);
  }

  leave(): void {
    if (--this.#depth === 0) replace(this.#real);
  }
}

/** Returns the replacements that undo these. */
function replace(replacements: readonly Replacement[]): Replacement[] {
  const before = replacements.map(([owner, properties]): Replacement => {
    const old = Object.keys(properties).map(name => [name, Reflect.get(owner, name)]);
    Object.assign(owner, properties);
    return [owner, Object.fromEntries(old)];
  });
  syncBuiltinESMExports();
  return before.reverse();
}
