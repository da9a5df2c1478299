/**
 * A program may fail after a failed call because it passes the error on, or because it goes on with a wrong value. Only the hook can tell
 * the two apart, so a result lists such a failure if the hook has not seen the client.
 *
 * @module
 */
import type { JudgedFinding } from './finding-list.ts';
import { LISTED } from './status.ts';

const CHECK_THE_ERROR =
  'Without the hook, try cannot tell whether the program has passed the error on. Check that it retries the call or reports the error';

export const isUnseenError = ({ status, run }: JudgedFinding): boolean =>
  status === 'passed-on' && run.hookReport === undefined;

/** Returns the findings that a result lists. An error that was certainly passed on is not among them. */
export function listedIn(judged: readonly JudgedFinding[]): readonly JudgedFinding[] {
  return judged.flatMap(entry => {
    if (isUnseenError(entry))
      return { ...entry, status: LISTED, finding: { ...entry.finding, remedy: CHECK_THE_ERROR } };
    return entry.status === 'passed-on' ? [] : entry;
  });
}
