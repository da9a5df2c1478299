/**
 * Names the cause of a run in which the program has failed, if no pattern in the record proves a mistake.
 *
 * @module
 */

import { textOfBytes } from '../../base/stored-text.js';
import type { Finding, FindingKind } from '../../check/calls/finding.js';
import { actorOf } from '../../check/calls/recorded-call.js';
import { wordText } from '../../check/calls/word-text.js';
import { callsIn } from '../search/calls.js';
import { overlapsIn } from '../search/overlap.js';
import { isTestFile } from '../search/own-calls.js';
import { racedCallIn } from '../search/race.js';
import { awaitedText, causeOf, MAKE_ATOMIC, struckCallOf } from './causes.js';
import { lockedJobIn } from './claimed-jobs.js';
import { exitText } from './exit-text.js';
import { FailedRun } from './failed-calls.js';
import { ALSO_WITHOUT } from './finding-list.js';
import {
  missedMessage,
  neverExpiresAfterCrash,
  neverReconnected,
  neverReloaded,
  neverResubscribed,
  workerStopped,
} from './recovery.js';
import { type Request, requestText, subjectOf, waits } from './requests.js';
import { hasHung, type Observation, struckIn } from './run.js';

const PASSED_ON = 'That is right if the caller can retry. To hide the fault from the caller, retry the call';

/** A fault costs time, so a run that was stopped before this multiple of its usual time may only have been slow. */
const MIN_HANG_FACTOR = 2;
const TIGHT_LIMIT =
  'the time limit is less than twice the time without faults, so the program may only have been slow: raise the limit';

/** The kinds whose cause the record shows, and which also spoil later runs in the same process. */
export const STAYS_DEAD: readonly FindingKind[] = [
  'never-reloaded',
  'never-reconnected',
  'never-resubscribed',
  'worker-stopped',
];

/** Node.js exits with this status if its top-level `await` waits for something that can no longer happen. */
const UNSETTLED_AWAIT = 13;

/** Returns a finding if a client has emitted `error` without a listener. That ends a process, although a test runner may survive it. */
export function crashIn({ sightings }: Observation): Finding | null {
  const crashes = sightings?.uncaught.filter(({ isErrorEvent }) => isErrorEvent) ?? [];
  const crash = crashes.find(({ client }) => !isTestFile(client ?? '')) ?? crashes[0];
  if (crash === undefined) return null;
  const { client, text } = crash;
  const isOfTest = isTestFile(client ?? '');
  return {
    kind: 'process-died',
    ...(isOfTest ? { level: 'risk', excuse: 'a client that a test has made' } : { level: 'wrong' }),
    text: `The client${client === null ? '' : ` made at ${client}`} has no 'error' listener, so a broken connection ends its process: ${text}`,
    harm: "the client has no 'error' listener",
    remedy: "Add client.on('error', …) where the client is made, also after duplicate()",
    atMs: 0,
    calls: [],
    aim: { names: [], keys: [], ...(client === null ? {} : { source: client }) },
  };
}

export function diagnose(run: Observation, baselines: readonly Observation[]): Finding {
  const failed = new FailedRun(run, baselines);
  const dead =
    neverReloaded(failed) ??
    neverReconnected(failed) ??
    workerStopped(failed) ??
    neverExpiresAfterCrash(failed);
  if (dead !== null) return dead;
  const { givenUp } = failed;
  // No error has reached a program whose call is still waiting.
  const isWaiting =
    run.end.exitCode === UNSETTLED_AWAIT ||
    (run.sightings?.hasStrandedCall === true &&
      baselines.every(({ sightings }) => !sightings?.hasStrandedCall)) ||
    (run.end.hasStuckCall === true && run.sightings?.rejected.length === 0 && failed.broken.size > 0);
  if (hasHung(run) || isWaiting)
    return (
      neverResubscribed(failed) ?? withLockedJob(failed, neverReturned(failed, givenUp) ?? overtime(failed))
    );
  if (givenUp !== undefined) return passedOn(failed, givenUp, 'failed');
  const lost = neverResubscribed(failed) ?? missedMessage(failed);
  if (lost !== null) return lost;
  const { timedOut } = failed;
  if (timedOut !== undefined) return passedOn(failed, timedOut, 'took too long');
  const finding = unexplained(failed);
  const hasSocketError = run.end.hasSocketError === true && failed.broken.size > 0;
  const hasUnsentCall = (run.sightings?.failedWith != null && failed.broken.size > 0) || failed.hasUnsentCall;
  if (!hasUnsentCall && !hasSocketError)
    return finding.kind === 'check-failed' ? (overlapped(failed) ?? finding) : finding;
  return { ...finding, kind: 'error-passed-on', level: 'risk', remedy: PASSED_ON };
}

/** Describes a run without faults in which the program has failed, although it has passed in another. */
export const flakyFinding = ({ end }: Observation): Finding => ({
  kind: 'flaky',
  level: 'wrong',
  doubt: ALSO_WITHOUT,
  text: `In a run without faults, ${exitText(end)}`,
  remedy:
    'Make the program pass every time: each run must find its files and ports as the first did, and its clients connected',
  atMs: 0,
  calls: [],
});

function passedOn({ record, run }: FailedRun, request: Request, how: string): Finding {
  const { call } = request;
  const text = `${requestText(request)} ${how} ${record.momentOf(call)}${record.faultOf(call)}, and the program passed the error on: ${exitText(run.end)}`;
  return record.finding({ kind: 'error-passed-on', level: 'risk', text, remedy: PASSED_ON }, [
    subjectOf(request),
  ]);
}

export function neverReturned(failed: FailedRun, request: Request | undefined): Finding | null {
  if (request === undefined) return missedMessage(failed);
  const { record, run } = failed;
  const { call } = request;
  const sent = `${requestText(request)}, sent ${record.momentOf(call)}`;
  const isLast = call.reply === null && (waits(request) || failed.after(request).length === 0);
  const isSilent = !failed.broken.has(call.connection);
  const about = isLast
    ? {
        text: `${sent}, got no reply${record.faultOf(call)}, and this call never returned`,
        remedy: isSilent
          ? 'Give each call a timeout, and reconnect after it'
          : 'When a connection breaks, reject or resend every call that waits on it. If the program has seen the error, close its clients',
      }
    : {
        text: `${sent}, failed${record.faultOf(call)}, and the program did not retry it`,
        remedy: 'Retry the call, or stop waiting for what depends on it',
      };
  const text = `${about.text}: ${exitText(run.end)}`;
  return record.finding({ kind: 'hang', level: 'wrong', text, remedy: about.remedy }, [subjectOf(request)]);
}

/** A hang proves nothing if the run was stopped before its queue could recover a job. */
function withLockedJob({ run, endMs }: FailedRun, hang: Finding): Finding {
  const job = lockedJobIn(run.events);
  if (job === undefined || job.dueAtMs <= endMs) return hang;
  const doubt = `a lost reply left a job under the lock ${wordText(job.lock)} for ${job.lockMs / 1000} s, and the run was stopped before a queue would put the job back`;
  const remedy = `Raise the time limit to over ${Math.ceil((job.dueAtMs - run.beganAtMs) / 1000)} s, or shorten the lock and the interval of the check for stalled jobs`;
  return { ...hang, doubt, remedy };
}

/** Describes a run that was stopped, although every call got a result. */
function overtime(failed: FailedRun): Finding {
  const isTight = failed.baselines.some(
    ({ end }) => failed.run.end.elapsedMs < MIN_HANG_FACTOR * end.elapsedMs,
  );
  return { ...unexplained(failed), ...(isTight ? { doubt: TIGHT_LIMIT } : {}) };
}

/** A fault that breaks connections makes requests wait, and they go on together. A late reply has an explanation of its own. */
function overlapped({ record, run, requests, baselines, broken }: FailedRun): Finding | null {
  const isUsual = baselines.some(({ events }) => overlapsIn(callsIn(events)).length > 0);
  if (isUsual || broken.size === 0 || !run.isRecordComplete) return null;
  const [overlap] = overlapsIn(callsIn(run.events));
  const [read, other, write] = [overlap?.read, overlap?.other, overlap?.write].map(each =>
    requests.find(({ call }) => call === each?.event),
  );
  if (read === undefined || other === undefined || write === undefined) return null;
  const text = `Requests overlapped after a connection broke. ${requestText(write)} followed ${requestText(read)}, but another client had sent ${requestText(other)} in between: ${exitText(run.end)}`;
  const about = { kind: 'race', level: 'wrong', text, remedy: MAKE_ATOMIC } as const;
  return record.finding(about, [write, read, other].map(subjectOf));
}

/** Every call got a result, so only the fault itself explains the failure. */
function unexplained({ record, run, requests }: FailedRun): Finding {
  const calls = callsIn(run.events);
  const struck = struckIn(run);
  const raced = racedCallIn(calls, run.injections)?.event;
  const held = requests.find(({ call }) => call === raced);
  const fault =
    struck.find(({ id }) => id === held?.call.held?.fault) ?? struck.at(-1) ?? run.injections.at(-1);
  const event = fault && struckCallOf(fault, calls)?.event;
  const request = held ?? requests.find(({ call }) => call === event);
  const cause = fault && causeOf(fault.effect);
  const name = request === undefined ? fault && awaitedText(fault) : requestText(request);
  const what =
    held !== undefined
      ? `Another client went first while ${name} was on its way`
      : (cause?.text(name ?? '') ?? 'The faults of the script struck');
  const kind = hasHung(run) ? 'hang' : held === undefined ? 'check-failed' : 'race';
  const remedy = cause?.advice ?? 'Retry calls that fail while the store has no leader';
  const rivals = held === undefined ? [] : rivalsOf(held, requests);
  const subjects = (request === undefined ? [] : [request, ...rivals]).map(subjectOf);
  const finding = record.finding(
    { kind, level: 'wrong', text: `${what}: ${exitText(run.end)}`, remedy },
    subjects,
  );
  const { name: command = null, key = null } = fault?.commands ?? {};
  if (request !== undefined || command === null) return finding;
  return { ...finding, aim: { names: [command], keys: key === null ? [] : [textOfBytes(key) ?? key] } };
}

const MAX_RIVALS = 4;

/** Returns the previous call of the held call's client, and the calls of others on their keys that came in between. */
function rivalsOf(held: Request, requests: readonly Request[]): readonly Request[] {
  const earlier = requests.slice(0, requests.indexOf(held));
  const previous = earlier.findLast(({ call }) => actorOf(call) === actorOf(held.call));
  const keys = [held, previous].flatMap(request => request?.operation?.keys ?? []);
  const sentAtMs = held.call.atMs - (held.call.held?.forMs ?? 0);
  const between = earlier.filter(
    ({ call, operation }) =>
      call.atMs >= sentAtMs && (operation?.keys.some(key => keys.includes(key)) ?? true),
  );
  return [...new Set([...(previous === undefined ? [] : [previous]), ...between.slice(-MAX_RIVALS)])];
}
