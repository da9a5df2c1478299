/**
 * Measures how long this process waits for a processor, by the lateness of a timer. The timers of the nodes cannot show that, because a
 * follower sets hardly any.
 *
 * @module
 */

/** The median covers this time, so that a single long pause does not count. */
const WINDOW_MS = 5_000;
const MIN_PAUSE_MS = 50;
/** The pauses vary by the usual period of a CPU quota. With equal pauses, the timer could always be due just when the process may run. */
const PAUSE_RANGE_MS = 100;
const PAUSE_STEP_MS = 37;

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export class CpuWait {
  readonly #onSample: () => void;
  #samples: readonly { readonly atMs: number; readonly waitMs: number }[] = [];
  #extraMs = 0;
  #timer: NodeJS.Timeout;

  constructor(onSample: () => void) {
    this.#onSample = onSample;
    this.#timer = this.#sampleLater();
  }

  /** Undefined until the first timer has fired. */
  get medianMs(): number | undefined {
    const sorted = this.#samples.map(({ waitMs }) => waitMs).sort((a, b) => a - b);
    return sorted[(sorted.length - 1) >> 1];
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #sampleLater(): NodeJS.Timeout {
    this.#extraMs = (this.#extraMs + PAUSE_STEP_MS) % PAUSE_RANGE_MS;
    const pauseMs = MIN_PAUSE_MS + this.#extraMs;
    const dueMs = performance.now() + pauseMs;
    const usedBeforeMs = usedMs();
    return setTimeout(() => {
      const atMs = performance.now();
      const lateMs = Math.round(atMs - dueMs);
      // Work of this process, such as a long script, also delays the timer. Another leader would have the same work.
      const waitMs = lateMs > usedMs() - usedBeforeMs ? lateMs : 0;
      this.#samples = [...this.#samples.filter(sample => atMs - sample.atMs < WINDOW_MS), { atMs, waitMs }];
      this.#timer = this.#sampleLater();
      this.#onSample();
    }, pauseMs);
  }
}
