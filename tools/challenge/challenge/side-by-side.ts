/**
 * Runs tasks in parallel, as many as the machine can handle.
 *
 * A tested program mostly waits, so that several fit on one processor. The tasks have too much company as soon as processes wait for the
 * processor. The idle share of the machine would be a worse measure: work of other people makes it small, even if no process has to wait.
 *
 * @module
 */
import { cpus, freemem, totalmem } from 'node:os';
import { BusyMeter } from './busy-meter.ts';

const INTERVAL_MS = 2_000;
const FIRST_PER_PROCESSOR = 3;
const MAX_PER_PROCESSOR = 6;
/** If processes wait less than this, there is room for another task. */
const SHORT_WAIT_MS = 40;
/** If processes wait longer than this, an ended task is not replaced, down to the first number of tasks. */
const LONG_WAIT_MS = 150;
const FREE_MEMORY = 0.2;

/**
 * After a task has thrown, no further task starts. The first error is thrown when the running tasks have ended.
 *
 * @param jobs maximum number of parallel tasks, or null to adapt it to the load of the machine
 */
export async function sideBySide<Item>(
  items: readonly Item[],
  jobs: number | null,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const processors = cpus().length;
  const max = jobs ?? MAX_PER_PROCESSOR * processors;
  const first = jobs ?? FIRST_PER_PROCESSOR * processors;
  let allowed = first;
  const waiting = [...items];
  const running = new Set<Promise<void>>();
  const errors: unknown[] = [];
  const start = (): void => {
    while (running.size < allowed && errors.length === 0) {
      const item = waiting.shift();
      if (item === undefined) return;
      const job = work(item)
        .catch((error: unknown) => void errors.push(error))
        .finally(() => {
          running.delete(job);
          start();
        });
      running.add(job);
    }
  };
  let meter = new BusyMeter();
  const adapt = (): void => {
    const waitMs = meter.longWaitMs();
    meter.stop();
    meter = new BusyMeter();
    const hasRoom = waitMs < SHORT_WAIT_MS && freemem() / totalmem() > FREE_MEMORY;
    if (hasRoom && running.size >= allowed && allowed < max) allowed++;
    else if (waitMs > LONG_WAIT_MS && allowed > first) allowed--;
    start();
  };
  const timer = jobs === null ? setInterval(adapt, INTERVAL_MS) : undefined;
  try {
    start();
    while (running.size > 0) await Promise.race(running);
    if (errors.length > 0) throw errors[0];
  } finally {
    clearInterval(timer);
    meter.stop();
  }
}
