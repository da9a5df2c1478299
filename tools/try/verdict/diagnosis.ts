/**
 * Names the cause of a run in which the program has failed, if no pattern in the record proves a mistake.
 *
 * @module
 */

import { textOfBytes } from '../../../src/base/stored-text.ts';
import { expiryOf } from '../../../src/contract/calls/client-fault.ts';
import { wordText } from '../../../src/contract/calls/word-text.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import type { SeenCall } from '../hook-report.ts';
import { callsIn, type ProgramCall } from '../search/calls.ts';
import { overlapsIn } from '../search/overlap.ts';
import { conflictsOf, previousOf, racedCallIn } from '../search/race.ts';
import {
  awaitedText,
  CHECK_OUTCOME,
  causeOf,
  MAKE_ATOMIC,
  RESTORE_STATE,
  SETTLE_CALLS,
  TIME_OUT,
  targetCallOf,
} from './causes.ts';
import { lockedJobIn, polledDeadlineIn } from './claimed-jobs.ts';
import { exitText } from './exit-text.ts';
import { FailedRun, hasPassedToTest } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import { commandText } from './findings/describe.ts';
import { alikeIn, type ProgramOperation, waits } from './findings/operation.ts';
import { withDifference } from './first-difference.ts';
import {
  missedMessage,
  neverExpiresAfterCrash,
  neverReconnected,
  neverReloaded,
  neverResubscribed,
  workerStopped,
} from './recovery.ts';
import { inconclusive, type Ruling } from './rules.ts';
import { firedFaultsIn, hasHung, type ObservedRun } from './run.ts';

const PASSED_ON = 'That is right if the caller can retry. To hide the fault from the caller, retry the call';
const DROPPED_CALL =
  'Upgrade the client, or give each call a timeout. The client has reconnected and dropped the call, as ioredis before 5.3.1 does if a proxy closes its next connection too';
const READ_AGAIN =
  'After a lost reply, repeat the read from the same position (for XREAD, an id instead of $), and restore WATCH and SELECT';
const STOP_WAITING =
  'Retry the call, or pass its error to whoever waits for the operation. A program that ends after the error must close its clients';

/** A fault costs time, so a run that was stopped before this multiple of its usual time may only have been slow. */
const MIN_HANG_FACTOR = 2;
/** A run that has had this long has had its chance to recover. The timeout of a test is usually shorter. */
const LONG_RUN_MS = 100_000;
const TIGHT_LIMIT =
  'the time limit is less than twice the time without faults, so the program may only have been slow: raise the limit';

/** Node.js exits with this status if its top-level `await` waits for something that can no longer happen. */
const UNSETTLED_AWAIT = 13;

const programFailed = (finding: Finding): Ruling => ({ rule: 'program-failed', finding });
const neverRecovered = (finding: Finding | null): Ruling | null =>
  finding && { rule: 'never-recovered', finding };
const callFailed = (finding: Finding): Ruling => ({ rule: 'call-failed', finding });

/** Whether the program has ended while a call still waited, so that no error can have reached it. */
function isStranded({ run, baselines, broken }: FailedRun): boolean {
  const { end, hookReport } = run;
  const isUsual = baselines.some(each => each.hookReport?.hasStrandedCall === true);
  const hasStuckCall = end.hasStuckCall === true && hookReport?.rejected.length === 0 && broken.size > 0;
  return (
    end.exitCode === UNSETTLED_AWAIT || (hookReport?.hasStrandedCall === true && !isUsual) || hasStuckCall
  );
}

/** Returns the rule that this one run suggests. A proof still needs a repeat, and `program-failed` needs a program that is no test. */
export function diagnose(run: ObservedRun, baselines: readonly ObservedRun[]): Ruling {
  const failed = new FailedRun(run, baselines);
  const deadClient = neverRecovered(
    neverReloaded(failed) ?? neverReconnected(failed) ?? workerStopped(failed),
  );
  if (deadClient !== null) return deadClient;
  const lastingKey = neverExpiresAfterCrash(failed);
  if (lastingKey !== null) return programFailed(lastingKey);
  const { givenUp } = failed;
  // A test that has got the error may wait in vain for the result.
  const hasTestGotError = hasPassedToTest(run, baselines) && run.hookReport?.unsettled.length === 0;
  if ((hasHung(run) && !hasTestGotError) || isStranded(failed))
    return neverRecovered(neverResubscribed(failed)) ?? diagnoseHang(failed);
  if (givenUp !== undefined) return callFailed(passedOn(failed, givenUp, 'failed'));
  const deadSubscriber = neverRecovered(neverResubscribed(failed));
  if (deadSubscriber !== null) return deadSubscriber;
  const message = missedMessage(failed);
  if (message !== null) return programFailed(message);
  const { timedOut } = failed;
  if (timedOut !== undefined) return callFailed(passedOn(failed, timedOut, 'took too long'));
  if (failed.hasUnsentCall || hasTestGotError)
    return callFailed({ ...faultAndEnd(failed), kind: 'error-passed-on', remedy: PASSED_ON });
  const finding = unexplained(failed);
  return programFailed(finding.kind === 'check-failed' ? (overlapped(failed) ?? finding) : finding);
}

function diagnoseHang(failed: FailedRun): Ruling {
  const { givenUp, run, baselines } = failed;
  const hang = neverReturned(failed, givenUp);
  const isTight = baselines.some(({ end }) => run.end.elapsedMs < MIN_HANG_FACTOR * end.elapsedMs);
  if (hang === null && isTight) return inconclusive(unexplained(failed), 'time-limit', TIGHT_LIMIT);
  const ruling = hang ?? programFailed(unexplained(failed));
  if (ruling.finding.isDroppedCall === true) return ruling;
  return withLockedJob(failed, ruling.finding) ?? closedTooEarly(run, ruling.finding) ?? ruling;
}

/** Whoever closes a reconnecting client waits in vain for its end. That line is the place of the hang, whichever call got the fault. */
function closedTooEarly({ hookReport }: ObservedRun, hang: Finding): Ruling | null {
  if (hookReport?.closedEarly === undefined || hang.kind !== 'hang') return null;
  const { source, isByTest = false } = hookReport.closedEarly;
  const finding = {
    ...hang,
    text: `${source ?? 'A library'} has closed a client while it reconnected. ${hang.text}`,
    harm: 'a client was closed while it reconnected, and the program then hung',
    remedy: "ioredis then neither emits 'end' nor settles its calls: do not wait for them",
  };
  if (source === null || isByTest) return programFailed(finding);
  const aim = { names: [], keys: [], source };
  return { rule: 'call-never-settled', finding: { ...finding, calls: [], aim }, atFault: hang };
}

/** Describes a run without faults in which the program has failed, although it has passed in another. */
export const flakyFinding = ({ end }: ObservedRun): Finding => ({
  kind: 'flaky',
  lacksCause: true,
  text: `In a run without faults, ${exitText(end)}`,
  remedy:
    'Make the program pass every time: each run must find its files and ports as the first did, and its clients connected',
  atMs: 0,
  calls: [],
});

function passedOn({ record, run }: FailedRun, request: ProgramOperation, how: string): Finding {
  const { call } = request;
  const reaction = run.hookReport === undefined ? 'did not retry it' : 'passed the error on';
  const text = `${commandText(request)} ${how} ${record.momentOf(call)}${record.faultOf(call)}, and the program ${reaction}: ${exitText(run.end)}`;
  return record.finding({ kind: 'error-passed-on', text, remedy: PASSED_ON }, [request]);
}

/** Whether as many connections have opened as the fault has closed. A client that is still away may settle its calls later. */
function haveClientsReconnected({ broken, record }: FailedRun): boolean {
  const [first] = broken.values();
  const opened = record.connections.filter(
    ({ kind, atMs }) => kind === 'opened' && atMs >= (first?.atMs ?? 0),
  );
  return opened.length >= broken.size;
}

/** Explains a hang by the call that has failed, or else by a lost message. Returns null if there is neither. */
export function neverReturned(failed: FailedRun, request: ProgramOperation | undefined): Ruling | null {
  if (request === undefined) {
    const message = missedMessage(failed);
    return message && programFailed(message);
  }
  const { record, run } = failed;
  const { call } = request;
  const sent = `${commandText(request)}, sent ${record.momentOf(call)}`;
  const { rejected = [], unsettled = [] } = run.hookReport ?? {};
  const isOwn = ({ id }: SeenCall): boolean => id === call.origin?.id;
  // The record may have a call that the client has made itself: EVAL after NOSCRIPT, or one that it dropped in an earlier run.
  const isDropped = ({ isConnected, words: [name = ''] }: SeenCall): boolean =>
    isConnected === true && commandNamed(name)?.waiting === undefined;
  const waiting = unsettled.find(isOwn) ?? unsettled.find(isDropped);
  // A blocking call that the client has sent again waits by design.
  const isResent = waits(request) && alikeIn(failed.after(request), request).length > 0;
  const mayWait =
    waiting !== undefined ||
    (!rejected.some(isOwn) && (waits(request) || failed.after(request).length === 0));
  const hang = (what: string, harm: string, remedy: string): Finding => {
    const end = exitText(run.end);
    const text = `${sent}, ${what}: ${end}`;
    return record.finding({ kind: 'hang', text, harm: `${harm}: ${end}`, remedy }, [request]);
  };
  if (call.reply !== null || !mayWait) {
    const what = `failed${record.faultOf(call)}, and the program did not retry it`;
    return programFailed(hang(what, 'the call failed and was not retried', STOP_WAITING));
  }
  const stuck = (remedy: string): Finding =>
    hang(
      `got no reply${record.faultOf(call)}, and this call never returned`,
      'the call never returned',
      remedy,
    );
  // A connection that stays open without replies needs a timeout, which few clients have by default.
  if (!failed.broken.has(call.connection))
    return {
      rule: waiting === undefined ? 'program-failed' : 'call-never-settled',
      finding: stuck(TIME_OUT),
    };
  if (waiting === undefined)
    return programFailed(stuck(`${SETTLE_CALLS}. If the program has seen the error, close its clients`));
  if (waiting.isConnected === true && !isResent)
    return { rule: 'call-never-settled', finding: { ...stuck(DROPPED_CALL), isDroppedCall: true } };
  const isForgotten = haveClientsReconnected(failed) && !isResent;
  return { rule: isForgotten ? 'call-never-settled' : 'program-failed', finding: stuck(SETTLE_CALLS) };
}

/** A hang proves nothing if the run was stopped before its queue could recover a job. */
function withLockedJob({ run, endMs }: FailedRun, hang: Finding): Ruling | null {
  const polled = run.end.elapsedMs < LONG_RUN_MS ? polledDeadlineIn(run.events, endMs) : undefined;
  if (polled !== undefined) {
    const doubt = `a job in ${wordText(polled)} is due after the end of the run, and the program still polls that key, so it may recover later`;
    const remedy = 'Raise the time limit, or let the queue take jobs back sooner';
    return inconclusive({ ...hang, remedy }, 'time-limit', doubt);
  }
  const job = lockedJobIn(run.events);
  if (job === undefined || job.dueAtMs <= endMs) return null;
  const doubt = `a lost reply left a job under the lock ${wordText(job.lock)} for ${job.lockMs / 1000} s, and the run was stopped before a queue would put the job back`;
  const remedy = `Raise the time limit to over ${Math.ceil((job.dueAtMs - run.beganAtMs) / 1000)} s, or shorten the lock and the interval of the check for stalled jobs`;
  return inconclusive({ ...hang, remedy }, 'time-limit', doubt);
}

/** A fault that breaks connections makes requests wait, and they go on together. A late reply has an explanation of its own. */
function overlapped(failed: FailedRun): Finding | null {
  const { record, run, baselines, broken } = failed;
  const isUsual = baselines.some(({ events }) => overlapsIn(callsIn(events)).length > 0);
  if (isUsual || broken.size === 0 || !run.isRecordComplete) return null;
  const [overlap] = overlapsIn(callsIn(run.events));
  const [write, read, other] = requestsFor(failed, [overlap?.write, overlap?.read, overlap?.other]);
  if (read === undefined || other === undefined || write === undefined) return null;
  const text = `Requests overlapped after a connection broke. ${commandText(write)} followed ${commandText(read)}, but another client had sent ${commandText(other)} in between: ${exitText(run.end)}`;
  return record.finding({ kind: 'race', text, remedy: MAKE_ATOMIC }, [write, read, other]);
}

const requestsFor = ({ requests }: FailedRun, calls: readonly (ProgramCall | undefined)[]) =>
  calls.flatMap(each => requests.find(({ call }) => call === each?.event) ?? []);

const MAX_RIVALS = 4;

/** Every call got a result, so only the fault itself explains the failure. The first difference says where to look. */
function unexplained(failed: FailedRun): Finding {
  const finding = faultAndEnd(failed);
  return { ...(finding.kind === 'race' ? finding : withDifference(finding, failed)), lacksCause: true };
}

/** Says which call has got the fault, and how the program has ended. */
function faultAndEnd(failed: FailedRun): Finding {
  const { record, run } = failed;
  const calls = callsIn(run.events);
  const fired = firedFaultsIn(run);
  // A hold before a takeover only decides who gets the lock first.
  const held = fired.some(each => expiryOf(each) === 'takeover')
    ? undefined
    : racedCallIn(calls, run.injections);
  const fault =
    fired.find(({ id }) => id === held?.event.held?.fault) ?? fired.at(-1) ?? run.injections.at(-1);
  const subjects = requestsFor(
    failed,
    held
      ? [held, previousOf(held, calls), ...conflictsOf(held, calls).slice(-MAX_RIVALS)]
      : [fault && targetCallOf(fault, calls)],
  );
  const cause = fault && causeOf(fault.effect);
  const name = subjects[0] === undefined ? fault && awaitedText(fault) : commandText(subjects[0]);
  const what = held
    ? `Another client went first while ${name} was on its way`
    : (cause?.text(name ?? '') ?? 'The faults of the script struck');
  const kind = hasHung(run) ? 'hang' : held === undefined ? 'check-failed' : 'race';
  const [subject] = subjects;
  const isLostRead = cause?.advice === CHECK_OUTCOME && subject?.isWrite === false;
  const afterRead = subject?.commands.length === 0 ? RESTORE_STATE : READ_AGAIN;
  const remedy = isLostRead
    ? afterRead
    : (cause?.advice ?? 'Retry calls that fail while the store has no leader');
  const finding = record.finding({ kind, text: `${what}: ${exitText(run.end)}`, remedy }, subjects);
  const { name: command = null, key = null } = fault?.commands ?? {};
  if (subjects.length > 0 || command === null) return finding;
  return { ...finding, aim: { names: [command], keys: key === null ? [] : [textOfBytes(key) ?? key] } };
}
