/**
 * Notices that nobody uses the screen or its cluster: a minute has passed without a key, an event or a client's call.
 *
 * @module
 */
import type { ClusterStatus } from '../../src/contract/status/status.ts';

const IDLE_AFTER_MS = 60_000;

export class IdleDetector {
  readonly #onChange: (isIdle: boolean) => void;
  #usedAtMs = performance.now();
  #mark = '';
  #isIdle = false;

  constructor(onChange: (isIdle: boolean) => void) {
    this.#onChange = onChange;
  }

  wake(): void {
    this.#usedAtMs = performance.now();
    this.#set(false);
  }

  /** @param isInUse whether something runs that the user may watch without pressing a key */
  onStatus({ nodes, events, speed = 1 }: ClusterStatus, isInUse: boolean): void {
    const calls = nodes.filter(({ state }) => state === 'up').map(({ gateway }) => gateway?.lastCallAtMs);
    const mark = `${events.at(-1)?.sequence} ${calls}`;
    // Another program does not report its calls, so it may have clients at any time.
    if (isInUse || speed < 1 || mark !== this.#mark || calls.includes(undefined)) this.wake();
    else this.#set(performance.now() - this.#usedAtMs >= IDLE_AFTER_MS);
    this.#mark = mark;
  }

  #set(isIdle: boolean): void {
    if (isIdle === this.#isIdle) return;
    this.#isIdle = isIdle;
    this.#onChange(isIdle);
  }
}
