/**
 * What a node's thread is doing, in shared memory. A thread that is blocked sends no report, and the runtime must still tell a long script
 * from a disk that does not answer.
 *
 * @module
 */

/** Counts the beginnings and the ends of work. An odd value means that the node works. */
const WORK = 0;
/** Number of writes and syncs in progress. */
const DISK_CALLS = 1;
const DISK_WAITS_ENDED = 2;
/** 1 while the thread itself is within a call of the disk. */
const BLOCKED = 3;
export const ACTIVITY_WORDS = 4;

/** Maximum time between two turns, even if the node's clock stands still. Status reports are sent during turns. */
export const LONGEST_SLEEP_MS = 10_000;

/** Two samples have the same number only if the same wait or the same work has lasted from one to the other. */
export interface ActivitySample {
  /** Changes whenever work begins or ends. */
  readonly turns: number;
  /** Null if the node is between two turns, and has no unfinished entry. */
  readonly work: number | null;
  /** Null if no write or sync of the log is in progress. */
  readonly diskWait: number | null;
  readonly isBlocked: boolean;
}

export class NodeActivity {
  readonly #words: Int32Array;

  constructor(words: Int32Array = new Int32Array(ACTIVITY_WORDS)) {
    this.#words = words;
  }

  setWorking(isWorking: boolean): void {
    if ((Atomics.load(this.#words, WORK) & 1) !== Number(isWorking)) Atomics.add(this.#words, WORK, 1);
  }

  diskCallBegins(): void {
    Atomics.add(this.#words, DISK_CALLS, 1);
    Atomics.store(this.#words, BLOCKED, 1);
  }

  /** A sync may go on in the background. */
  diskCallReturns(): void {
    Atomics.store(this.#words, BLOCKED, 0);
  }

  /** A write only reaches the page cache, so it says nothing about a sync that is still in progress. */
  diskCallEnds(call: 'write' | 'sync'): void {
    this.diskCallReturns();
    const isLast = Atomics.sub(this.#words, DISK_CALLS, 1) === 1;
    if (isLast || call === 'sync') Atomics.add(this.#words, DISK_WAITS_ENDED, 1);
  }

  sample(): ActivitySample {
    const work = Atomics.load(this.#words, WORK);
    const ended = Atomics.load(this.#words, DISK_WAITS_ENDED);
    return {
      turns: work,
      work: (work & 1) === 1 ? work : null,
      diskWait: Atomics.load(this.#words, DISK_CALLS) === 0 ? null : ended,
      isBlocked: Atomics.load(this.#words, BLOCKED) === 1,
    };
  }
}
