/**
 * Runs code with timers, promises and sockets in virtual time. After each event, all code that the event has woken continues before the next
 * event runs. So the order of events is always the same.
 *
 * @module
 */
import net from 'node:net';
import type { ClusterTime } from '../../cluster/common/time/cluster-time.ts';
import { EventQueue, trueUnixMs } from '../event-queue.ts';
import { type Random, randomFor } from '../random.ts';
import { MemoryNetwork } from './memory-network.ts';
import { overflowed, type Replacement, VirtualClock } from './virtual-clock.ts';

/** Resolves after all code that waited for resolved promises has continued. */
export type NextRound = () => Promise<void>;

const nextTick = process.nextTick;
/** Much faster than a round of the event loop, but a browser lacks it. */
export const afterMicrotasks: NextRound = () => new Promise(nextTick);

/** Timers fire this much later, so that a rounding error between two clocks cannot make them fire too early. */
const ROUNDING_MS = 0.001;

export class VirtualTime {
  readonly queue = new EventQueue();
  /** `Math.random` draws from it too. */
  readonly random: Random;
  readonly sockets: MemoryNetwork;
  readonly clock: VirtualClock;
  readonly #nextRound: NextRound;

  /** @param more what else is replaced in virtual time */
  constructor(seed: number, nextRound = afterMicrotasks, more: readonly Replacement[] = []) {
    const random = randomFor(seed, 'nodes');
    this.random = random;
    this.sockets = new MemoryNetwork(this.queue, random);
    const { connect, createServer } = this.sockets;
    // As microtasks, these callbacks have the same order in Node.js and in a browser.
    const asMicrotask = (action: (...given: unknown[]) => void, ...given: unknown[]): void =>
      queueMicrotask(() => action(...given));
    this.#nextRound = nextRound;
    this.clock = new VirtualClock(this.queue, [
      [Math, { random: () => random.unit() }],
      [net, { connect, createConnection: connect, createServer }],
      [globalThis.process, { nextTick: asMicrotask }],
      ...more,
    ]);
  }

  readonly now = (): number => this.queue.nowMs;

  readonly sleep = (ms: number): Promise<void> => new Promise(resolve => this.queue.after(ms, resolve));

  /** The clocks and timers for a runtime and its nodes. */
  readonly ofCluster: ClusterTime = {
    later: (action, delayMs) => {
      const event = this.queue.after(overflowed(delayMs) + ROUNDING_MS, action);
      return () => {
        event.isCancelled = true;
      };
    },
    soon: action => void this.queue.after(0, action),
    next: action => void this.queue.after(0, action),
    runningMs: this.now,
    sharedMs: this.now,
    sinceBootMs: this.now,
    wallMs: () => trueUnixMs(this.queue.nowMs),
  };

  /** Until `work` ends, all timers, clocks and sockets of this thread are virtual. */
  async within<Result>(work: () => Promise<Result>): Promise<Result> {
    this.clock.enter();
    try {
      return await work();
    } finally {
      await this.settle();
      this.clock.leave();
    }
  }

  /** Waits until all code waits for an event. */
  async settle(): Promise<void> {
    // Only a tick that a microtask schedules runs after all other microtasks.
    await Promise.resolve();
    await this.#nextRound();
  }

  /** Runs the events up to a time. Returns false if `isEnough`, which is asked after each event, has stopped them earlier. */
  async runUntil(untilMs: number, isEnough: () => boolean): Promise<boolean> {
    await this.settle();
    while (this.queue.runNext(untilMs)) {
      await this.#nextRound();
      this.queue.process = null;
      if (isEnough()) return false;
    }
    return true;
  }

  /** Runs events until `work` has ended. It must not wait for anything outside, such as another thread or an `import()`. */
  async finish<Result>(work: Promise<Result>, limitMs = Number.POSITIVE_INFINITY): Promise<Result> {
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    work.then(end, end);
    await this.settle();
    if (!isOver && (await this.runUntil(this.now() + limitMs, () => isOver)))
      throw new Error('the work waits for something that does not happen in virtual time');
    return work;
  }
}
