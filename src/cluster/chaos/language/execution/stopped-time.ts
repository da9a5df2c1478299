/**
 * Ends a line of a script that waits for the nodes while time stands still. Only a later line could let time go on.
 *
 * @module
 */
import type { ExecutionContext } from './execution-context.ts';
import type { SessionClients } from './session-clients.ts';

/** A node answers some commands by itself, such as PING. This time is enough for that on a busy machine. */
const LOCAL_REPLY_MS = 2_000;

/** The line has no answer, so it is no evidence against the cluster. */
export class TimeStandsStill extends Error {
  override readonly name = 'TimeStandsStill';
  readonly code = 'time-stands-still';
}

/** @param remedy how the script can continue @throws TimeStandsStill */
export async function unlessTimeStandsStill<Result>(
  work: Promise<Result>,
  remedy: string,
  { control, sleep }: ExecutionContext,
  clients: SessionClients,
): Promise<Result> {
  const ended = work.then(() => true);
  if ((await Promise.race([ended, sleep(LOCAL_REPLY_MS)])) === true || control.status().speed !== 0)
    return work;
  void clients.close('awaited', 'time stands still');
  // The abandoned call records its outcome first.
  await sleep(0);
  throw new TimeStandsStill(`outcome unknown: this line cannot end, because time stands still. ${remedy}`);
}
