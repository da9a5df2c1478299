/**
 * Lets Ctrl-C end a long computation. Node.js calls the handler of a signal only between two turns of its event loop.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import type { Compute } from '../verdict/run.ts';

/** The judge needs less than a second for a record of this size, so Ctrl-C can wait for it. */
const LARGE_RECORD = 2_000;

/**
 * Returns null if Ctrl-C has come before the work or during it. The handlers of the signal have been called then.
 *
 * @param signal aborted by one of these handlers
 */
export async function interruptibly<Result>(work: () => Result, signal: AbortSignal): Promise<Result | null> {
  // `breakOnSigint` removes the handlers, which drops a signal that waits for them. The event loop polls for signals between two turns.
  await nextTurn();
  await nextTurn();
  if (signal.aborted) return null;
  try {
    return runInNewContext('work()', { work }, { breakOnSigint: true }) as Result;
  } catch (error) {
    // The error belongs to the new context, so it is no instance of this context's `Error`.
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
    process.emit('SIGINT', 'SIGINT');
    return null;
  }
}

/** @param hasTarget Node.js removes the handlers of SIGINT for a moment, which the keys of a shared server must not risk */
export const interruptibleCompute =
  (signal: AbortSignal, hasTarget: boolean): Compute =>
  async ({ events }, work) =>
    events.length < LARGE_RECORD || hasTarget ? work() : interruptibly(work, signal);
