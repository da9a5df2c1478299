/**
 * Wakes sleeping nodes when their timeouts expire, with one shared timer instead of one timer per thread.
 *
 * A follower receives heartbeats continually, and each heartbeat postpones its election timeout. The timers of Node.js
 * still fire at the time that was set first, so a timer in the follower's thread would wake the thread for nothing.
 * Therefore, a node that goes to sleep for longer than `intervalMs` stores its wake-up time in its flags. The watch
 * checks these flags at least every `intervalMs`, so it finds every wake-up time early enough, and then wakes the node
 * exactly at that time.
 *
 * @module
 */
import type { SetTimer } from '../router/message-tap.ts';
import type { NodeFlags } from '../router/node-flags.ts';

export interface Sleeper {
  readonly flags: NodeFlags;
  readonly wake: () => void;
}

export class SleepWatch {
  readonly #intervalMs: number;
  readonly #schedule: SetTimer;
  readonly #sleepers = new Set<Sleeper>();
  #cancel: (() => void) | null = null;

  constructor(intervalMs: number, schedule: SetTimer) {
    this.#intervalMs = intervalMs;
    this.#schedule = schedule;
  }

  /** Starts to watch a node. From then on, the node does not need its own timer for long sleeps. */
  add(sleeper: Sleeper): void {
    this.#sleepers.add(sleeper);
    sleeper.flags.promiseWake(this.#intervalMs);
    if (this.#cancel === null) this.#lookIn(this.#intervalMs);
  }

  /** Stops watching a node whose thread has ended. */
  remove(sleeper: Sleeper): void {
    this.#sleepers.delete(sleeper);
  }

  dispose(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#sleepers.clear();
  }

  #lookIn(delayMs: number): void {
    this.#cancel = this.#schedule(() => this.#look(), delayMs);
  }

  #look(): void {
    this.#cancel = null;
    if (this.#sleepers.size === 0) return;
    let nextMs = this.#intervalMs;
    for (const { flags, wake } of this.#sleepers) {
      const dueInMs = flags.wakeDueInMs(this.#intervalMs);
      if (dueInMs === null) continue;
      if (dueInMs > 0) nextMs = Math.min(nextMs, dueInMs);
      else if (flags.takeWake()) wake();
    }
    this.#lookIn(nextMs);
  }
}
