/**
 * Queue for the turns of nodes that share a thread.
 *
 * If one node sends a message to another, both turns run in the same round of the event loop. A write therefore passes
 * through all nodes it needs before the thread checks its sockets again. After `ROUND_MS`, the thread checks its
 * sockets in any case, so that busy nodes do not delay clients.
 *
 * During a turn, the clocks stand still: a node reads them dozens of times per write, and each reading would cost more
 * than the function that needs it. `turned` reads them again.
 *
 * @module
 */
import type { ClusterTime } from '../../common/time/cluster-time.ts';

/** Too short for clients to notice, but many times longer than a write takes. */
const ROUND_MS = 2;

export class TurnQueue implements ClusterTime {
  readonly later: ClusterTime['later'];
  readonly sharedMs: ClusterTime['sharedMs'];
  readonly sinceBootMs: ClusterTime['sinceBootMs'];
  readonly #time: ClusterTime;
  #waiting: (() => void)[] = [];
  #isRunning = false;
  #isPlanned = false;
  /** Both clocks as of the last reading. Valid only while a turn runs. */
  #runningMs = 0;
  #wallMs = 0;
  /** True if the clocks were read at the end of the current turn, so that the next turn can use this reading. */
  #isRead = false;

  constructor(time: ClusterTime) {
    this.#time = time;
    this.later = time.later;
    this.sharedMs = time.sharedMs;
    this.sinceBootMs = time.sinceBootMs;
  }

  readonly runningMs = (): number => (this.#isRunning ? this.#runningMs : this.#time.runningMs());

  readonly wallMs = (): number => (this.#isRunning ? this.#wallMs : this.#time.wallMs());

  readonly turned = (): void => {
    if (this.#isRunning) this.#read();
  };

  readonly soon = (action: () => void): void => {
    this.#waiting.push(action);
    if (!this.#isRunning && !this.#isPlanned) this.#plan();
  };

  readonly next = (action: () => void): void => {
    this.#waiting.push(action);
    if (!this.#isRunning) this.#time.next(this.#takeAll);
  };

  #plan(): void {
    this.#isPlanned = true;
    this.#time.soon(this.#takeAll);
  }

  readonly #takeAll = (): void => this.#run();

  #run(): void {
    if (this.#isRunning || this.#waiting.length === 0) return;
    this.#isRunning = true;
    this.#read();
    const endMs = this.#runningMs + ROUND_MS;
    // The action may add further actions to the list.
    let taken = 0;
    try {
      for (let action = this.#waiting[0]; action !== undefined; action = this.#waiting[taken]) {
        taken++;
        this.#isRead = false;
        action();
        if (!this.#isRead) this.#read();
        if (this.#runningMs >= endMs) break;
      }
    } finally {
      this.#waiting = this.#waiting.slice(taken);
      this.#isRunning = false;
      this.#isPlanned = false;
      if (this.#waiting.length > 0) this.#plan();
    }
  }

  #read(): void {
    this.#runningMs = this.#time.runningMs();
    this.#wallMs = this.#time.wallMs();
    this.#isRead = true;
  }
}
