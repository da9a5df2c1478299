/**
 * The signals of a running server.
 *
 * @module
 */
import { untilStopSignal } from '../../base/system/interrupts.ts';
import { log } from './server-log.ts';

/**
 * Resolves at the first signal that stops the server. A later one ends the program at once.
 *
 * Node.js resets ignored signals when it starts, so `nohup` has no effect on it. But `nohup` also detaches the output from the terminal. SIGHUP
 * therefore stops only a server that writes to a terminal.
 */
export function untilSignal(): Promise<NodeJS.Signals> {
  const hasTerminal = process.stdout.isTTY || process.stderr.isTTY;
  const stopping: readonly NodeJS.Signals[] = hasTerminal
    ? ['SIGINT', 'SIGTERM', 'SIGHUP']
    : ['SIGINT', 'SIGTERM'];
  // Without a listener, SIGUSR1 opens the debugger of Node.js, which gives every local user the data and the passwords.
  for (const signal of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) {
    if (!stopping.includes(signal)) process.on(signal, () => log(`${signal}: ignored`));
  }
  return untilStopSignal({ signals: stopping });
}
