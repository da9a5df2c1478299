/**
 * A proxy such as nutcracker has no error for a command that it lacks. It closes the connection instead.
 *
 * @module
 */
import type { CommandOutcome } from '../../base/client/connection.ts';
import { ClientError } from '../../base/client/index.ts';

const isHangUp = (outcome: CommandOutcome | null): boolean =>
  outcome?.kind === 'unknown' && outcome.error.code === 'closed';

/**
 * Turns two hang-ups in a row into the error for an unknown command. A single hang-up may be a crash.
 *
 * @param send sends the command over an open connection; the command must be harmless if it runs twice
 */
export async function withHangUpAsError<Outcome extends CommandOutcome | null>(
  [name]: readonly string[],
  send: () => Promise<Outcome>,
): Promise<Outcome | CommandOutcome> {
  const first = await send();
  const outcome = isHangUp(first) ? await send() : first;
  if (!isHangUp(outcome)) return outcome;
  const message = `ERR unknown command '${name}': the server closes the connection`;
  return { kind: 'failed', error: new ClientError('reply', message) };
}
