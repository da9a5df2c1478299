/**
 * Ends the wait for a command of a script at Ctrl-C.
 *
 * @module
 */
import type { CommandResult } from '../../control/handle.ts';

/** The line has no answer, so it is no evidence against the cluster. */
const INTERRUPTED: CommandResult = {
  kind: 'failed',
  code: 'interrupted',
  text: 'interrupted',
  isUndecided: true,
};

/** A command may wait for minutes, but Ctrl-C must not. */
export function untilAbort(
  execute: () => Promise<CommandResult>,
  signal: AbortSignal | undefined,
): Promise<CommandResult> {
  if (signal === undefined) return execute();
  if (signal.aborted) return Promise.resolve(INTERRUPTED);
  return new Promise((resolve, reject) => {
    const abort = (): void => resolve(INTERRUPTED);
    signal.addEventListener('abort', abort);
    execute()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', abort));
  });
}

export const isInterrupted = (result: CommandResult): boolean => result === INTERRUPTED;
