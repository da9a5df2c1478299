/**
 * Explains why a program fails without faults, or does not use the store.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import type { ProgramEnd } from '../program.ts';
import type { Trial } from '../trial.ts';
import { hasFailed } from '../verdict/run.ts';
import { profilesIn } from './command-profile.ts';
import { hasOtherRedis, type TestEnvironment } from './open-environment.ts';
import type { Refusal } from './refusal.ts';

/** Only chooses a hint. No verdict depends on it. */
const CONNECTION_ERROR = /ECONNRE|EPIPE|connect|socket|MaxRetries/i;

/** Returns a hint why a program may fail only here. */
export function hintOn({ how, output }: ProgramEnd, calls: number, environment: TestEnvironment): string {
  if (calls === 0 && CONNECTION_ERROR.test(output))
    return `; it sent no command to ${addressText(environment)}`;
  if (how === 'limit') return '; for a server or worker, use --stop-after';
  return /\b(tty|terminal)\b/i.test(output) ? '; raftkv try gives the program no terminal' : '';
}

export function refusedText({ cause, error }: Refusal, command: string): string {
  const hint =
    cause === 'connections'
      ? 'the proxy needs one connection for itself, and one for each of the program'
      : 'REDIS_URL and REDIS_PASSWORD contain the password of this cluster';
  return `the store refused every command of ${command}: ${error}; ${hint}`;
}

export const MAY_HAVE_USED_SOURCE =
  'If its code names the server of --from, this run may have changed that server';

export function unusedStoreText(
  { end, events }: Trial,
  command: string,
  environment: TestEnvironment,
): string {
  const after = end.how === 'exited' ? `ended after ${(end.elapsedMs / 1000).toFixed(1)} s` : 'was ended';
  return events.some(({ kind }) => kind === 'call')
    ? `${command} ${after}; it connected to the store, but no command of it read or wrote data, so there is nothing to test`
    : `${command} ${after} without sending a command to ${addressText(environment)}`;
}

/**
 * Returns the cause if the program has left the data of the store alone, and has used another Redis or may have. Null otherwise.
 *
 * @param notedCalls the number of calls that the hooks saw in the program's clients; null if they may have missed them
 */
export async function otherRedisText(
  trial: Trial,
  notedCalls: number | null,
  environment: TestEnvironment,
): Promise<string | null> {
  if (profilesIn(trial.events).length > 0) return null;
  const elsewhere = (notedCalls ?? 0) - trial.events.filter(({ kind }) => kind === 'call').length;
  const isTaken = trial.events.length === 0 && (await hasOtherRedis(environment));
  const stopped = 'so try has stopped after one run';
  if (elsewhere > 0 && (isTaken || !hasFailed(trial)))
    return `the program made ${plainCount(elsewhere, 'call')} to another Redis${isTaken ? ', probably the one at port 6379' : ''}, ${stopped}`;
  return isTaken && notedCalls === null
    ? `the program may have used another Redis, because port 6379 is in use, ${stopped}`
    : null;
}

export const addressText = ({ nodes: [first] }: TestEnvironment): string =>
  `the store at ${first?.host}:${first?.port}; the address is in REDIS_URL, REDIS_HOST and REDIS_PORT, ` +
  '--env NAME={url} sets other variables, and --port chooses another port';
