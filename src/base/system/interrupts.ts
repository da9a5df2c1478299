/**
 * The signals that ask a command to stop. SIGHUP counts like SIGINT, unless the command runs under `nohup`.
 *
 * @module
 */
import { basename } from 'node:path';
import { isatty } from 'node:tty';
import { readProc } from './proc-files.ts';

/** GNU's `nohup` replaces a terminal as standard input with `/dev/null`, opened for writing only. The commands of a script inherit that. */
const hasWriteOnlyInput = (): boolean => /^flags:\s*[0-7]*1$/m.test(readProc('self/fdinfo/0'));

/** `nohup` ignores SIGHUP for its program, but Node.js resets all signals when it starts. So only its other traces remain. */
function isUnderNohup(): boolean {
  if ([0, 1, 2].some(isatty)) return false;
  // Shells put the program that they start into this variable.
  const isStartedByNohup = basename(process.env._ ?? '') === 'nohup';
  return isStartedByNohup || hasWriteOnlyInput();
}

let ignoresHangup = false;

/** Does what `nohup` has asked for. Call this when the program starts. */
export function honourNohup(): void {
  ignoresHangup = isUnderNohup();
  if (ignoresHangup) process.on('SIGHUP', () => {});
}

export const stopSignals = (): readonly NodeJS.Signals[] =>
  ignoresHangup ? ['SIGINT', 'SIGTERM'] : ['SIGINT', 'SIGTERM', 'SIGHUP'];

const stopListeners = new Set<() => void>();

/** Calls `listener` when a command of this thread gets a signal to stop. Handles no signal itself. @returns a function that removes the listener */
export function whenAskedToStop(listener: () => void): () => void {
  stopListeners.add(listener);
  return () => void stopListeners.delete(listener);
}

function announceStop(): void {
  for (const listener of [...stopListeners]) listener();
}

/** `npx` and `timeout` pass a signal on to a program that has already got it with its process group. */
const SAME_SIGNAL_MS = 250;

/**
 * Like `onInterrupt`, for a command that stops in stages. Only a signal after the last stage ends the program.
 *
 * @param advance returns whether another stage remains
 */
export function onEachInterrupt(advance: () => boolean): () => void {
  const signals = stopSignals();
  let lastAtMs: number | null = null;
  let hasStage = true;
  const release = (): void => {
    for (const signal of signals) process.off(signal, handle);
  };
  const handle = (signal: NodeJS.Signals): void => {
    if (lastAtMs !== null && (signal === 'SIGHUP' || performance.now() - lastAtMs < SAME_SIGNAL_MS)) return;
    announceStop();
    if (hasStage) hasStage = advance();
    else {
      release();
      process.kill(process.pid, signal);
    }
    lastAtMs = performance.now();
  };
  for (const signal of signals) process.on(signal, handle);
  return release;
}

/**
 * Calls `cancel` at a signal that asks to stop. A second SIGINT or SIGTERM ends the program. A second SIGHUP does not, because a closing
 * terminal and its shell each send one.
 *
 * @returns a function that removes the handlers
 */
export function onInterrupt(cancel: () => void): () => void {
  const signals = stopSignals();
  const handle = (): void => {
    announceStop();
    cancel();
  };
  for (const signal of signals) {
    if (signal === 'SIGHUP') process.on(signal, handle);
    else process.once(signal, handle);
  }
  return () => {
    for (const signal of signals) process.off(signal, handle);
  };
}
