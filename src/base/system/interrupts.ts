/**
 * The signals that ask a command to stop. SIGHUP counts like SIGINT, unless the command runs under `nohup`.
 *
 * @module
 */
import { constants } from 'node:os';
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

const stopSignals = (): readonly NodeJS.Signals[] =>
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
const SAME_SIGNAL_MS = 500;

// The simulator replaces the global timers.
const { setTimeout: realTimeout, setImmediate: realImmediate } = globalThis;

const ownHandlers = new WeakSet<object>();

interface SignalOptions {
  readonly signals?: readonly NodeJS.Signals[];
  /** Time after a signal in which another one counts as its copy. */
  readonly sameMs?: number;
}

/**
 * Calls `listener` for each signal that asks to stop, but not for a quick repeat. A later SIGHUP is a repeat too, because a closing terminal
 * and its shell each send one.
 *
 * @param listener returns whether it wants the next signal. If not, that signal ends the program
 * @returns a function that removes the listener. A quick repeat of an earlier signal still has no effect
 */
export function onStopSignal(
  listener: (signal: NodeJS.Signals) => boolean,
  { signals = stopSignals(), sameMs = SAME_SIGNAL_MS }: SignalOptions = {},
): () => void {
  let state: 'waiting' | 'recent' | 'signalled' = 'waiting';
  let wantsMore = true;
  let isReleased = false;
  const removeIdleHandlers = (): void => {
    if (state === 'recent') return;
    for (const signal of signals)
      if (isReleased || (!wantsMore && signal !== 'SIGHUP')) process.off(signal, handle);
  };
  const settle = (): void => {
    state = 'signalled';
    removeIdleHandlers();
  };
  const handle = (signal: NodeJS.Signals): void => {
    if (state === 'recent' || (state === 'signalled' && signal === 'SIGHUP')) return;
    state = 'recent';
    // After a long turn, a copy may still wait. The event loop delivers it between its timers and its immediates.
    realTimeout(() => realImmediate(settle), sameMs).unref();
    wantsMore = listener(signal);
  };
  ownHandlers.add(handle);
  for (const signal of signals) process.on(signal, handle);
  return () => {
    isReleased = true;
    removeIdleHandlers();
  };
}

/** Ends the program as if it did not handle the signal. */
export function endBySignal(signal: NodeJS.Signals): void {
  for (const handle of process.listeners(signal)) if (ownHandlers.has(handle)) process.off(signal, handle);
  process.kill(process.pid, signal);
}

/** Returns the exit code of a program that a signal has stopped. */
export const exitCodeOf = (signal: NodeJS.Signals): number => 128 + constants.signals[signal];

/** Resolves at the first signal. A later one ends the program. */
export const untilStopSignal = (options?: SignalOptions): Promise<NodeJS.Signals> =>
  new Promise(resolve => {
    onStopSignal(signal => {
      resolve(signal);
      return false;
    }, options);
  });

/**
 * Like `onInterrupt`, for a command that stops in stages. Only a signal after the last stage ends the program.
 *
 * @param advance returns whether another stage remains
 */
export const onEachInterrupt = (advance: () => boolean): (() => void) =>
  onStopSignal(() => {
    announceStop();
    return advance();
  });

/** Calls `cancel` at a signal that asks to stop. A later one ends the program. @returns a function that removes the handlers */
export const onInterrupt = (cancel: () => void): (() => void) =>
  onEachInterrupt(() => {
    cancel();
    return false;
  });
