/**
 * The one deadline of everything that a test does after its load. It moves on while the store answers, so a slow store gets all the time
 * that it needs. A store that is dead or frozen, or Ctrl-C after the load, ends the test in two stages: first `waiting`, then `working` and `checking`.
 *
 * @module
 */
import { setMaxListeners } from 'node:events';
import type { TestControls } from '../contract/faults/controls.ts';

/** The time for the clean-up and the check, after the test has given the store up. */
const WORK_AFTER_SILENCE_MS = 4_000;
const WAIT_AFTER_INTERRUPT_MS = 1_500;
const WORK_AFTER_INTERRUPT_MS = 3_500;
/** The clean-up goes on while its replies are at most this far apart. */
const WORK_AFTER_REPLY_MS = 2_000;

/** Resolves like `work`, or with null as soon as the signal is aborted. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result | null> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => resolve(null);
    if (signal.aborted) giveUp();
    signal.addEventListener('abort', giveUp);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', giveUp));
  });
}

/** Aborts its signal at a time that can change. */
class Alarm {
  readonly #controller = new AbortController();
  readonly signal = this.#controller.signal;
  #atMs = Number.POSITIVE_INFINITY;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    // Each open connection listens.
    setMaxListeners(0, this.signal);
  }

  get leftMs(): number {
    return this.#atMs - performance.now();
  }

  set(ms: number): void {
    this.clear();
    this.#atMs = performance.now() + ms;
    this.#timer = setTimeout(() => this.#controller.abort(), Math.max(0, ms));
  }

  clear(): void {
    clearTimeout(this.#timer);
    this.#atMs = Number.POSITIVE_INFINITY;
  }
}

export class Deadline {
  readonly #waiting = new Alarm();
  readonly #working = new Alarm();
  readonly #checking = new Alarm();
  /** Ends the open calls, the wait for the nodes to converge, and the final reads. */
  readonly waiting: AbortSignal = this.#waiting.signal;
  /** Ends the check. The test then reports what it knows. */
  readonly checking: AbortSignal = this.#checking.signal;
  /** Ends the clean-up at the same time, unless the store keeps answering. */
  readonly working: AbortSignal = this.#working.signal;
  /** Whether the store's silence has ended the wait. After Ctrl-C, a missing reply says nothing about the store. */
  hasGivenUp = false;
  /** The failed tries of a final read since the store last served a call. */
  failedTries = 0;
  #state: 'idle' | 'patient' | 'ending' | 'closed' = 'idle';
  #patienceMs = 0;
  #maxPatienceMs = Number.POSITIVE_INFINITY;

  constructor() {
    this.waiting.addEventListener('abort', () => {
      if (this.#state !== 'patient') return;
      this.#state = 'ending';
      this.hasGivenUp = true;
      this.#endWithin(WORK_AFTER_SILENCE_MS);
    });
  }

  /** Has no effect if the deadline runs already. @param patienceMs the longest time without a useful reply */
  start(patienceMs: number): void {
    if (this.#state !== 'idle') return;
    this.#state = 'patient';
    this.#patienceMs = Math.min(patienceMs, this.#maxPatienceMs);
    this.extend();
  }

  /** Shortens the patience from now on, also for later calls of `start`. */
  hurry(patienceMs: number): void {
    this.#maxPatienceMs = patienceMs;
    this.#patienceMs = Math.min(this.#patienceMs, patienceMs);
    this.extend();
  }

  /** Call this when the store has served a call. */
  extend(): void {
    this.failedTries = 0;
    if (this.#state === 'patient') this.#waiting.set(this.#patienceMs);
    if (this.#state === 'ending') this.#working.set(Math.max(this.#working.leftMs, WORK_AFTER_REPLY_MS));
  }

  /** Call this when the test needs no further reply. The check of a long history may then take its time. */
  release(): void {
    if (this.#state !== 'patient') return;
    this.#state = 'idle';
    this.#waiting.clear();
  }

  interrupt(): void {
    this.#state = 'ending';
    this.#waiting.set(Math.min(this.#waiting.leftMs, WAIT_AFTER_INTERRUPT_MS));
    this.#endWithin(WORK_AFTER_INTERRUPT_MS);
  }

  #endWithin(ms: number): void {
    for (const alarm of [this.#working, this.#checking]) alarm.set(Math.min(alarm.leftMs, ms));
  }

  close(): void {
    this.#state = 'closed';
    for (const alarm of [this.#waiting, this.#working, this.#checking]) alarm.clear();
  }

  /** Returns controls whose calls end with `working`. */
  limit(controls: TestControls): TestControls {
    const ask = async <Result>(call: () => Promise<Result>): Promise<Result | null> =>
      this.working.aborted ? null : unlessAborted(call(), this.working);
    return {
      changeOf: line => controls.changeOf(line),
      status: () => ask(() => controls.status()),
      execute: async line => {
        const answer = await ask(() => controls.execute(line));
        // A cluster without a majority takes commands too, so these replies extend only the clean-up.
        if (answer?.ok === true && this.#state === 'ending') this.extend();
        return answer ?? { ok: false, text: 'the cluster has not answered in time' };
      },
    };
  }
}
