/**
 * Makes calls on a fixed schedule that no slow reply moves. A due call goes to the client that has been idle for the longest time. If all
 * clients are busy, the call leaves late, and its latency counts from the moment at which it was due.
 *
 * @module
 */

/** The calls that were due, but had not left when the load ended. */
export interface Backlog {
  /** Estimated from the rate. */
  readonly calls: number;
  readonly longestWaitMs: number;
}

/** Tries one call. The client calls `leave` when the call leaves, and gets the time since the call was due. Without a connection, the call stays due. */
export type Caller = (leave: () => number) => Promise<unknown>;

export interface OpenLoop {
  readonly callsPerSecond: number;
  /** Returns the random time between two calls. */
  readonly gapMs: () => number;
  /** End of the load, on the clock of `performance.now`. */
  readonly endsAtMs: number;
  readonly isStopped: () => boolean;
  readonly clients: readonly Caller[];
}

/** A sleeping loop notices within this time that the load was stopped. */
const MAX_SLEEP_MS = 100;
/** A timer of Node.js fires up to this much late. That is no fault of the store, so it does not count as latency. */
const TIMER_ERROR_MS = 2;

/** @returns null if the clients have kept up */
export const runOpenLoop = (loop: OpenLoop): Promise<Backlog | null> => new Dispatcher(loop).run();

class Dispatcher {
  readonly #loop: OpenLoop;
  readonly #idle: Caller[];
  /** Due times of the calls whose client got no connection. They leave first, so there is at most one for each client. */
  readonly #returned: number[] = [];
  #nextDueMs: number;
  /** The last moment at which the loop stopped waiting for a call to become due. */
  #wokeAtMs = performance.now();
  #wake = (): void => {};
  #failure: { readonly error: unknown } | null = null;

  constructor(loop: OpenLoop) {
    this.#loop = loop;
    this.#idle = [...loop.clients];
    this.#nextDueMs = this.#wokeAtMs + loop.gapMs();
  }

  async run(): Promise<Backlog | null> {
    const { endsAtMs, isStopped, clients } = this.#loop;
    while (performance.now() < endsAtMs && !isStopped() && this.#failure === null) await this.#dispatch();
    const endMs = Math.min(performance.now(), endsAtMs);
    while (this.#idle.length < clients.length) await this.#sleep(MAX_SLEEP_MS);
    if (this.#failure !== null) throw this.#failure.error;
    return this.#backlogAt(endMs);
  }

  /** Sends one call, or waits for a due call or an idle client. */
  async #dispatch(): Promise<void> {
    const earlyMs = Math.min(this.#returned[0] ?? this.#nextDueMs, this.#loop.endsAtMs) - performance.now();
    if (earlyMs > 0 && this.#idle.length > 0) {
      await this.#sleep(Math.min(earlyMs, MAX_SLEEP_MS));
      this.#wokeAtMs = performance.now();
      return;
    }
    const client = this.#idle.shift();
    if (client === undefined) await this.#sleep(MAX_SLEEP_MS);
    else void this.#send(client, this.#returned.shift() ?? this.#takeNext());
  }

  #takeNext(): number {
    const dueMs = this.#nextDueMs;
    this.#nextDueMs += this.#loop.gapMs();
    return Math.max(dueMs, Math.min(this.#wokeAtMs, dueMs + TIMER_ERROR_MS));
  }

  async #send(client: Caller, dueMs: number): Promise<void> {
    let hasLeft = false;
    try {
      await client(() => {
        hasLeft = true;
        return performance.now() - dueMs;
      });
    } catch (error) {
      this.#failure ??= { error };
    }
    if (!hasLeft) this.#returned.push(dueMs);
    this.#idle.push(client);
    this.#wake();
  }

  /** Ends early when a client becomes idle. */
  #sleep(ms: number): Promise<void> {
    return new Promise(resolve => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  #backlogAt(endMs: number): Backlog | null {
    const longestWaitMs = endMs - Math.min(this.#nextDueMs, ...this.#returned);
    if (longestWaitMs <= 0) return null;
    const behindMs = endMs - this.#nextDueMs;
    const untaken = behindMs > 0 ? 1 + Math.round((behindMs * this.#loop.callsPerSecond) / 1000) : 0;
    return { calls: this.#returned.length + untaken, longestWaitMs };
  }
}

export const unsentCalls = (backlogs: readonly Backlog[]): number =>
  backlogs.reduce((sum, { calls }) => sum + calls, 0);

/** A few calls are always due at the end. From this share on, the clients have not kept up with their rate. */
const BEHIND_SHARE = 0.05;

export const isBehind = (sent: number, unsent: number): boolean => unsent > BEHIND_SHARE * (sent + unsent);
