/**
 * Runs as many jobs at the same time as the processors can take.
 *
 * Many test files mostly wait: for an election, a timeout, or a program that they have started. While the processors are idle, more jobs
 * start. On a busy machine there are only as many jobs as processors, but at least two.
 *
 * @module
 */
import { availableParallelism, cpus } from 'node:os';

export const LEAST = Math.max(2, availableParallelism());
/** Waiting jobs wake up together at times. With more jobs, a test in real time would then lose most of its processor. */
export const MOST = 2 * LEAST;
const LOOK_EVERY_MS = 500;
/** One more job starts if the processors were idle for at least this part of the time. */
const IDLE_SHARE = 0.3;

export interface Ticks {
  readonly idle: number;
  readonly all: number;
}

function ticks(): Ticks {
  const times = cpus().map(({ times: each }) => each);
  const idle = times.reduce((sum, each) => sum + each.idle, 0);
  return { idle, all: times.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, idle) };
}

/**
 * @param start starts the next job; returns undefined if there are no more
 * @param look returns how long the processors were idle
 */
export async function fillProcessors(
  start: () => Promise<void> | undefined,
  look: () => Ticks = ticks,
  lookEveryMs = LOOK_EVERY_MS,
): Promise<void> {
  const running = new Set<Promise<void>>();
  const add = (): void => {
    const job = start()?.finally(() => running.delete(job as Promise<void>));
    if (job !== undefined) running.add(job);
  };
  let before = look();
  const timer = setInterval(() => {
    const now = look();
    const idleShare = (now.idle - before.idle) / (now.all - before.all);
    before = now;
    if (idleShare > IDLE_SHARE && running.size < MOST) add();
  }, lookEveryMs);
  for (;;) {
    for (let size = -1; running.size < LEAST && size !== running.size;) {
      size = running.size;
      add();
    }
    if (running.size === 0) break;
    await Promise.race(running);
  }
  clearInterval(timer);
}
