/**
 * Replaces the timers and clocks of this thread with virtual ones while events run. Gateways and their clients then run in virtual time.
 *
 * @module
 */
import type { EventQueue } from '../event-queue.js';
import { trueUnixMs } from '../nodes/simulated-clock.js';

type Action = (...given: unknown[]) => void;

/** The methods of a timer object, except for clearing it. */
class VirtualTimer {
  isOver = false;

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  hasRef(): boolean {
    return true;
  }
}

type Replaced = 'setTimeout' | 'clearTimeout' | 'setInterval' | 'clearInterval' | 'queueMicrotask';

export class VirtualClock {
  readonly #queue: EventQueue;
  readonly #answered: () => void;
  readonly #own: Readonly<Record<Replaced, unknown>>;
  #undo: (() => void) | null = null;
  #depth = 0;

  constructor(queue: EventQueue, answered: () => void) {
    this.#queue = queue;
    this.#answered = answered;
    const clear = (timer: unknown): void => {
      if (timer instanceof VirtualTimer) timer.isOver = true;
    };
    const { queueMicrotask } = globalThis;
    this.#own = {
      setTimeout: (action: Action, ms = 0, ...given: unknown[]) =>
        this.#after(ms, false, () => action(...given)),
      setInterval: (action: Action, ms = 0, ...given: unknown[]) =>
        this.#after(ms, true, () => action(...given)),
      clearTimeout: clear,
      clearInterval: clear,
      // Events run without a pause, so a microtask would wait until an unrelated event asks for one.
      queueMicrotask: (action: () => void) => {
        answered();
        queueMicrotask(action);
      },
    };
  }

  #after(ms: number, isRepeated: boolean, action: () => void, timer = new VirtualTimer()): VirtualTimer {
    this.#queue.after(Math.max(1, ms), () => {
      if (timer.isOver) return;
      this.#answered();
      action();
      if (isRepeated) this.#after(ms, true, action, timer);
    });
    return timer;
  }

  /** Everything in this thread uses virtual time until `leave` is called. */
  enter(): void {
    this.#depth += 1;
    if (this.#depth > 1) return;
    const real = Object.keys(this.#own).map(name => [name, Reflect.get(globalThis, name)] as const);
    const { now } = Date;
    Object.assign(globalThis, this.#own);
    Date.now = () => Math.floor(trueUnixMs(this.#queue.nowMs));
    Object.defineProperty(performance, 'now', {
      configurable: true,
      writable: true,
      value: () => this.#queue.nowMs,
    });
    this.#undo = () => {
      Object.assign(globalThis, Object.fromEntries(real));
      Date.now = now;
      // Deleting the property makes the method of the prototype visible again.
      Reflect.deleteProperty(performance, 'now');
    };
  }

  leave(): void {
    this.#depth -= 1;
    if (this.#depth > 0) return;
    this.#undo?.();
    this.#undo = null;
  }
}
