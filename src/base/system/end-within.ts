/**
 * Terminates a program whose threads do not end in time.
 *
 * @module
 */
import { endBySignal } from './interrupts.ts';
import { isWindows } from './windows.ts';

/**
 * Sends the process a signal if it is still running after the limit. A thread that is still starting cannot be terminated, and the process waits for
 * all threads. The signal ends the process immediately. The data of the nodes survives this like any
 * crash.
 */
export function endWithin(limitMs: number, signal: NodeJS.Signals): void {
  // Windows reports SIGHUP when the console closes, but cannot send it.
  setTimeout(() => endBySignal(isWindows() ? 'SIGKILL' : signal), limitMs).unref();
}
