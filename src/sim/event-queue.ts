/**
 * The queue of future events: a binary heap sorted by time, and by order of scheduling for equal times.
 *
 * @module
 */
const EPOCH_MS = Date.UTC(2026, 0, 1);

/** Returns the true time in milliseconds since 1970 for a time of the queue. */
export const trueUnixMs = (queueMs: number): number => EPOCH_MS + queueMs;

/** A simulated process. It owns all events, sockets and servers that its code creates. */
export interface VirtualProcess {
  readonly address: string;
  /** No event of a process runs after its end. */
  hasEnded: boolean;
}

export interface ScheduledEvent {
  readonly process: VirtualProcess | null;
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
  isCancelled: boolean;
}

export class EventQueue {
  /** The process whose code runs now. Null: the simulator itself. */
  process: VirtualProcess | null = null;
  readonly #heap: ScheduledEvent[] = [];
  #scheduled = 0;
  #nowMs = 0;

  /** Time of the current or last event, in milliseconds since the run began. */
  get nowMs(): number {
    return this.#nowMs;
  }

  get size(): number {
    return this.#heap.length;
  }

  /** Number of events that will still run. */
  get pending(): number {
    return this.#heap.filter(event => !isVoid(event)).length;
  }

  /** Number of events scheduled since the run began. */
  get scheduled(): number {
    return this.#scheduled;
  }

  at(atMs: number, run: () => void, process = this.process): ScheduledEvent {
    this.#scheduled += 1;
    const event = {
      atMs: Math.max(atMs, this.#nowMs),
      order: this.#scheduled,
      run,
      process,
      isCancelled: false,
    };
    const heap = this.#heap;
    let child = heap.length;
    heap.push(event);
    while (child > 0) {
      const parent = (child - 1) >> 1;
      const above = heap[parent] as ScheduledEvent;
      if (!isBefore(event, above)) break;
      heap[child] = above;
      child = parent;
    }
    heap[child] = event;
    return event;
  }

  after(delayMs: number, run: () => void, process = this.process): ScheduledEvent {
    return this.at(this.#nowMs + delayMs, run, process);
  }

  /** Runs the next event if it is due by `untilMs`. Otherwise sets the time to `untilMs` and returns false. */
  runNext(untilMs: number): boolean {
    while (isVoid(this.#heap[0])) this.#removeFirst();
    const first = this.#heap[0];
    if (first === undefined || first.atMs > untilMs) {
      this.#nowMs = Math.max(this.#nowMs, untilMs);
      return false;
    }
    this.#removeFirst();
    this.#nowMs = first.atMs;
    this.process = first.process;
    first.run();
    return true;
  }

  /** Frees the cancelled events, as Node.js does at once. They otherwise stay until their time. */
  dropCancelled(): void {
    const pending = this.#heap.splice(0).filter(event => !isVoid(event));
    // A sorted array is a heap.
    for (const event of pending.sort((a, b) => (isBefore(a, b) ? -1 : 1))) this.#heap.push(event);
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop() as ScheduledEvent;
    const size = heap.length;
    if (size === 0) return;
    let parent = 0;
    for (;;) {
      let child = 2 * parent + 1;
      if (child >= size) break;
      const right = child + 1;
      if (right < size && isBefore(heap[right] as ScheduledEvent, heap[child] as ScheduledEvent))
        child = right;
      const below = heap[child] as ScheduledEvent;
      if (!isBefore(below, last)) break;
      heap[parent] = below;
      parent = child;
    }
    heap[parent] = last;
  }
}

const isVoid = (event: ScheduledEvent | undefined): boolean =>
  event !== undefined && (event.isCancelled || event.process?.hasEnded === true);

const isBefore = (a: ScheduledEvent, b: ScheduledEvent): boolean =>
  a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
