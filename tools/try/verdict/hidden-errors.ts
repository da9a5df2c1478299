/**
 * Tells from the report of the hook whether the error of a failed call has reached the caller of the program.
 *
 * @module
 */
import { printableLine } from '../../../src/base/text/printable.ts';
import { SETTLE_CALLS } from './causes.ts';
import { exitText } from './exit-text.ts';
import { type FailedRun, hasPassedToTest } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import { commandText } from './findings/describe.ts';
import { missedMessage } from './recovery.ts';
import { firedFaultsIn } from './run.ts';
import { atCatchingLine } from './swallowed-errors.ts';

const OWN_TIMEOUT =
  'the program failed while a call had neither a reply nor an error. That is right after a timeout of its own, and wrong if the client has forgotten the call';

/** Whether the error has ended the program, reached a line of a test, or led to an HTTP error. Without a hook, it counts as passed on. */
export function hasErrorReachedCaller({ run, givenUp, broken, baselines }: FailedRun): boolean {
  const { hookReport, end } = run;
  if (hookReport === undefined || hookReport.failedWith !== null) return true;
  // The program has stopped waiting for a late reply.
  if (givenUp === undefined && broken.size === 0) return true;
  const hasSocketError = end.hasSocketError === true || hookReport.uncaught.some(each => each.isOfSocket);
  const calls = givenUp === undefined ? run.events.filter(event => event.kind === 'call') : [givenUp.call];
  const hasHttpError = [...calls, ...hookReport.rejected].some(call => call.precedesHttpError === true);
  return hasSocketError || hasHttpError || hasPassedToTest(run, baselines);
}

/** Returns a risk if the program has failed while its call still waited, although its client could have answered at once. */
export function unsettledCall({ run, givenUp }: FailedRun, seen: Finding): Finding | null {
  const { rejected = [], unsettled = [] } = run.hookReport ?? {};
  const isWaiting = rejected.length === 0 && unsettled.some(({ id }) => id === givenUp?.call.origin?.id);
  // A program may stop waiting for a silent or absent server.
  const isAfterBreak = firedFaultsIn(run).every(({ effect }) => effect.kind === 'break');
  if (givenUp === undefined || !isWaiting || !isAfterBreak) return null;
  const text = `${commandText(givenUp)} never settled: ${exitText(run.end)}`;
  return { ...seen, kind: 'hang', doubt: OWN_TIMEOUT, text, remedy: SETTLE_CALLS };
}

/** Describes a run that has failed with something else than the error of its failed call. */
export function hiddenError(failed: FailedRun, seen: Finding): Finding {
  const { run, givenUp } = failed;
  const { rejected = [], uncaught = [] } = run.hookReport ?? {};
  // A test runner catches such an error, and may print others after it.
  const thrown = uncaught.find(({ isErrorEvent, isAssertion }) => !isErrorEvent && isAssertion !== true);
  const harm =
    thrown === undefined ? exitText(run.end) : `an uncaught error followed: ${printableLine(thrown.text)}`;
  if (givenUp === undefined && rejected.length === 0) {
    const text = `A connection broke, and the program failed although no call gave it an error: ${harm}`;
    const remedy = 'While the client reconnects, wait for it or throw an error';
    return missedMessage(failed) ?? { ...seen, kind: 'error-swallowed', text, harm, remedy };
  }
  const name = givenUp === undefined ? 'A call' : commandText(givenUp);
  const text = `${name} failed, and the program then failed without that error: ${harm}`;
  const remedy = 'Retry the call, or throw its error, also as the cause of another one';
  const finding = { ...seen, kind: 'error-swallowed', text, harm, remedy } as const;
  return givenUp === undefined ? finding : atCatchingLine(finding, givenUp, run);
}
