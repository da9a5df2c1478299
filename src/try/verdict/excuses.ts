/**
 * The observations that excuse a failed check: the read of an expired key, a control run that fails alike, and an error that has reached
 * the caller. The kind of fault, the exit status and the shape of the data excuse nothing.
 *
 * @module
 */
import { printableLine } from '../../base/text/printable.js';
import { expiryOf } from '../../check/calls/client-fault.js';
import type { Finding } from '../../check/calls/finding.js';
import { actorOf } from '../../check/calls/recorded-call.js';
import { isEmptyReply, leavesOf } from '../../check/calls/recorded-reply.js';
import { printDuration } from '../../cluster/chaos/language/argument-reader.js';
import { scheduleOf } from '../schedule.js';
import { callsIn, hasSeveralActors, isSameActor, type ProgramCall } from '../search/calls.js';
import { isTestFile, stackOf, testLineOf } from '../search/own-calls.js';
import { storesIfMissing, takesLock } from '../search/plan-extra-orders.js';
import { clientAddress, heldAddress } from '../search/plan-orders.js';
import { faultLine } from '../search/planned-fault.js';
import { scriptOf } from '../search/sites.js';
import { NOTICE_LOSS, SETTLE_CALLS, struckCallOf } from './causes.js';
import type { Case, CheckRuns } from './check-runs.js';
import { exitText, isFailedAssertion } from './exit-text.js';
import { FailedRun } from './failed-calls.js';
import { commandText } from './findings/describe.js';
import { expiringKeysIn } from './findings/expiry.js';
import {
  isNamed,
  operationsIn,
  type ProgramOperation,
  SUBSCRIBE,
  shareKey,
  waits,
} from './findings/operation.js';
import { afterExpiry } from './findings/replay.js';
import { lateRiskIn } from './late-replies.js';
import { faultAt, placesOf } from './lost-replies.js';
import { hasFailed, hasHung, hungIn, longestDelayMs, type Observation, type Runs, struckIn } from './run.js';

const UNNOTICED =
  'a key expired, and its owner went on as if it had not. That is harmless if the TTL is longer than any pause, and wrong for a lock that must notice its loss';
const CAUGHT =
  'a call failed, and the program then failed with another error. That is right if the code reported the error in its result, and wrong if the code hid it';
const UNSETTLED =
  'the program failed while a call had neither a reply nor an error. That is right after a timeout of its own, and wrong if the client has forgotten the call';
const WHO_IS_FIRST =
  'the test fails if another client is first. That is harmless if only the test relies on this order, and wrong if the program must wait for the call';
const ONLY_SLOW =
  'the test fails if one call is slow. That is harmless if the test waits by the clock, and wrong if the program relies on that time';
const MIN_CONTROL_MS = 20;

function excused({ record, run }: FailedRun, read: ProgramOperation): Finding {
  const text = `${commandText(read)} found that its key had expired: ${exitText(run.end)}`;
  const about = { excuse: 'the read of an expired key', remedy: 'Every key with a TTL ends at some time' };
  return record.finding({ kind: 'check-failed', level: 'risk', text, ...about }, [read]);
}

/** A script or a transaction returns its count in a list. */
function hasOtherNumbers(failed: FailedRun, request: ProgramOperation): boolean {
  const [own, usual] = [request.call, failed.counterpartOf(request)].map(call =>
    leavesOf(call?.reply ?? null).map(leaf => (leaf.type === 'integer' ? leaf.value : leaf.type)),
  );
  return request.call.reply?.type === 'array' && String(own) !== String(usual);
}

/** Returns what the expiry of a key means for a run that has failed. Null if the record shows no call that has met an expired key. */
export function expiryExcuse({ run, unit }: Case, baselines: readonly Observation[]): Finding | null {
  const failed = new FailedRun(run, baselines);
  const fault = struckIn(run).find(expiryOf);
  if (fault === undefined) return unit === undefined ? null : missedByTest(failed);
  const { served, record } = failed;
  const held = failed.requests.find(({ call }) => call.held?.fault === fault.id);
  // After NOSCRIPT, the call that follows with the text of the script meets the key.
  const struck =
    held && [held, ...failed.after(held)].find(each => served.includes(each) && shareKey(each, held));
  // Only the reply to this call can tell the owner that another client has its lock.
  if (held !== undefined && expiryOf(fault) === 'takeover')
    return struck?.isAnswered === true && !failed.isUnusual(struck) && !hasOtherNumbers(failed, struck)
      ? null
      : excused(failed, held);
  const onKey = served.filter(each => struck !== undefined && shareKey(each, struck));
  const at = struck === undefined ? 0 : onKey.indexOf(struck);
  const owner = onKey.slice(0, at).findLast(({ isWrite, call }) => isWrite && !isEmptyReply(call.reply));
  const later = onKey.slice(at);
  // The struck call has met the expired key, also if its reply is too long for the record to show that.
  const read = later.find(
    each => (each === struck && !each.isWrite) || failed.isUnusual(each) || hasOtherNumbers(failed, each),
  );
  if (read === undefined) return null;
  // Requests tell the clients apart only if these share a connection.
  const clientOf = ({ call }: ProgramOperation) =>
    read.call.connection === owner?.call.connection ? actorOf(call) : call.connection;
  const own = owner && later.find(each => clientOf(each) === clientOf(owner));
  // A rival takes a lock with NX or a script, and with the same line as its owner.
  const isTaking =
    read.commands.some(
      ({ command, args }) => command.family === 'scripting' || storesIfMissing([command.name, ...args]),
    ) &&
    onKey.slice(0, at).some(({ call, shape }) => (call.source ?? shape) === (read.call.source ?? read.shape));
  // Another client has taken the key, and the next reply to its owner does not show that.
  if (own === undefined || !isTaking || failed.isUnusual(own) || own === read) return excused(failed, read);
  const text = `${commandText(read)} took an expired key, but ${commandText(own)} of its owner got its usual reply: ${exitText(run.end)}`;
  const about = {
    kind: 'lock-overtime',
    level: 'wrong',
    doubt: UNNOTICED,
    text,
    remedy: NOTICE_LOSS,
  } as const;
  return record.finding(about, [own, read]);
}

/** Tests often use a TTL of a few milliseconds, which ends while a fault lasts. The fault `expire` judges what the program does then. */
function missedByTest(failed: FailedRun): Finding | null {
  const [{ run, served, givenUp }, baseline] = [failed, failed.baselines.at(-1)];
  // The fault `expire` changes nothing if its key has expired by itself.
  const isComplete = run.isRecordComplete || struckIn(run).length === 0;
  if (baseline === undefined || hasHung(run) || !isComplete || givenUp !== undefined) return null;
  const late = new Set([...afterExpiry(operationsIn(run.events))].map(({ call }) => call));
  const first = served.find(
    each => failed.isUnusual(each) || (late.has(each.call) && hasOtherNumbers(failed, each)),
  );
  const same = first && failed.counterpartOf(first);
  const hadKey = same !== undefined && expiringKeysIn(baseline.events).has(same);
  return first !== undefined && hadKey && late.has(first.call) ? excused(failed, first) : null;
}

/** Whether the program has made its usual calls in their usual order, and has waited for no message. Only the time differs then. */
function hasUsualOrder({ served, usual, run }: FailedRun): boolean {
  const isListening = (request: ProgramOperation): boolean => waits(request) || isNamed(request, SUBSCRIBE);
  const isUsual = (same: readonly ProgramOperation[]): boolean =>
    served.every(({ shape }, at) => shape === same[at]?.shape);
  return run.isRecordComplete && !served.some(isListening) && usual.some(isUsual);
}

/** Addresses, ids and times differ in each run. */
const withoutIds = ({ end }: Observation): string => end.output.replace(/(0x)?[\da-f-]{8,}/gi, '');

const failsAlike = (control: Observation, run: Observation): boolean =>
  hasFailed(control) && withoutIds(control) === withoutIds(run);

function hasOtherLastingData(failed: FailedRun): boolean {
  const expiring = new Set(expiringKeysIn(failed.run.events).values());
  return failed.served.some(each => failed.isUnusual(each) && !each.call.args.some(arg => expiring.has(arg)));
}

/** Returns the first call of the operation that a line of the test has started; without such a line, that of the request. */
function firstOfOperation(held: ProgramCall, calls: readonly ProgramCall[]): ProgramCall {
  const own = calls
    .slice(0, calls.indexOf(held) + 1)
    .filter(call => isSameActor(call, held) && call.event.isFixture !== true);
  // The innermost line may be that of a helper, which all operations of the test share.
  const lines = own.map(({ event }) => stackOf(event).findLast(isTestFile));
  const line = lines.findLast(each => each !== undefined);
  const earlier = lines.findLastIndex(each => each !== undefined && each !== line);
  return own[line === undefined ? 0 : lines.indexOf(line, earlier + 1)] ?? held;
}

/** Whether the call is a write after which its code has gone on without waiting for the reply. */
function mayBeForgotten(call: ProgramCall, calls: readonly ProgramCall[]): boolean {
  const { id = '' } = call.event.origin ?? {};
  const hasNotWaited = ({ event: { origin } }: ProgramCall): boolean =>
    origin?.after.includes(id) === true && origin.awaited !== id;
  return call.isWrite && !takesLock(call) && calls.some(hasNotWaited);
}

/** Whether the call may have got a lock: with NX, or with a script that another request sends from the same line. */
function mayHaveLocked(call: ProgramCall, calls: readonly ProgramCall[]): boolean {
  const isRival = (other: ProgramCall): boolean =>
    !isSameActor(other, call) && other.event.source === call.event.source;
  return (
    !isEmptyReply(call.event.reply) && (takesLock(call) || (scriptOf(call) !== '' && calls.some(isRival)))
  );
}

/**
 * An operation may begin at any time. So a test that has failed under a hold is excused if it fails with the same error when the whole
 * operation begins later. The test then relies on the clock or on who is first.
 */
function* lateStartExcuse(runs: CheckRuns, about: Case, seen: Finding): Runs<Finding | null> {
  const { run } = about;
  const recorded = callsIn(run.events);
  const sent = recorded.find(({ event }) => event.held !== undefined);
  // The record lacks a call that was still held when the test ended.
  const calls = sent === undefined ? callsIn(runs.known(about).at(-1)?.events ?? []) : recorded;
  const held = sent ?? run.injections.flatMap(fault => struckCallOf(fault, calls) ?? [])[0];
  if (held === undefined) return null;
  const why = {
    excuse: 'a check that fails whenever one request starts late',
    remedy: 'The check relies on the clock, or on which request is first: wait for a condition instead',
  };
  const finding = { ...seen, ...why, level: 'risk' } as const;
  const first = firstOfOperation(held, calls);
  // The hold is its own control run if the test has started the operation.
  const isLateStart = first === held && testLineOf(held.event) !== undefined && !mayBeForgotten(held, calls);
  // An operation that gets its lock late may go on with what it has checked before, outside the store.
  if (isLateStart && !mayHaveLocked(held, calls)) return finding;
  if (first === held || sent === undefined)
    return {
      ...seen,
      doubt: seen.kind === 'race' || held.event.held?.isOvertaken ? WHO_IS_FIRST : ONLY_SLOW,
    };
  // The gateway would hold the other requests of the connection too.
  const isShared = calls.some(
    call =>
      call.event.connection === held.event.connection &&
      call.event.isFixture !== true &&
      !isSameActor(call, held),
  );
  const address = isShared ? clientAddress(first, run) : heldAddress(first, calls);
  if (address === null) return null;
  const withinMs = Math.max(MIN_CONTROL_MS, Math.ceil(2 * (held.event.held?.forMs ?? 0)));
  const where = isShared ? ({ inClient: true } as const) : {};
  const line = faultLine({ kind: 'hold', until: null, withinMs, ...where }, address);
  const control = yield* runs.run(about, scheduleOf([line]), hungIn(run));
  const isAlike = control.missed.length === 0 && failsAlike(control, run);
  if (isAlike) return finding;
  // No other client went first, so only time has passed.
  return seen.kind === 'check-failed' && !held.event.held?.isOvertaken ? { ...seen, doubt: ONLY_SLOW } : null;
}

/** Excuses a failed check if the program also fails when the same time passes with all its connections intact. */
export function* sameTimeExcuse(runs: CheckRuns, about: Case, seen: Finding): Runs<Finding | null> {
  const { injections } = about.run;
  const isOrder = injections.length > 0 && injections.every(({ effect }) => effect.kind === 'hold');
  if (isOrder && about.unit !== undefined && ['race', 'check-failed', 'hang'].includes(seen.kind))
    return yield* lateStartExcuse(runs, about, seen);
  const failed = new FailedRun(about.run, runs.known(about));
  const isTest = about.unit !== undefined;
  const isCheck =
    seen.kind === 'check-failed' || (isTest && seen.kind === 'missed-message' && !hasHung(about.run));
  // A test that waits by the clock may make other calls after any pause. The fault `order` and the patterns find its races.
  if (!isCheck || !(isTest || hasUsualOrder(failed))) return null;
  // A client that has stopped waiting may have taken the late reply for another.
  if (longestDelayMs(about.run) > 0 && lateRiskIn(about.run) !== null) return null;
  // Another client may have done something else in that time.
  const isShared = hasSeveralActors(callsIn(about.run.events)) && hasOtherLastingData(failed);
  if (isShared && !isTest) return null;
  const why = {
    excuse: 'a check that fails whenever time passes',
    remedy: 'The check reads the clock: give it a margin',
  };
  const finding = { ...seen, ...why, level: 'risk' } as const;
  // A late reply is its own control run.
  if (failed.broken.size === 0)
    return longestDelayMs(about.run) > 0 && failed.givenUp === undefined ? finding : null;
  const [broken] = failed.broken.values();
  const { operations } = failed.record;
  const lost = operations.find(({ call }) => failed.isFailed(call));
  const back = operations.find(({ call }) => call.atMs > (broken?.atMs ?? 0) && !failed.isFailed(call));
  const place = back && placesOf(operations).get(lost ?? back);
  if (place === undefined || back === undefined || broken === undefined) return null;
  const lostMs = Math.max(MIN_CONTROL_MS, Math.ceil(back.call.atMs - broken.atMs));
  const pause = printDuration(lostMs);
  // A restart of a node begins before its connections close.
  const extraMs = Math.ceil(about.run.end.elapsedMs - (failed.baselines.at(-1)?.end.elapsedMs ?? 0));
  // A call that was sent again has also run later, and may have read a shorter TTL.
  const address = { pattern: { name: place.command, key: null }, place: place.place };
  const late = scheduleOf([
    faultLine({ kind: 'hold', until: null, withinMs: Math.max(lostMs, extraMs) }, address),
  ]);
  const hasTtl = expiringKeysIn(about.run.events).size > 0;
  for (const schedule of [faultAt(`delay ${pause}`, place), ...(hasTtl || isTest ? [late] : [])]) {
    const control = yield* runs.run(about, schedule);
    const isAlike = hasFailed(control) && !hasHung(control) && control.missed.length === 0;
    const isUsual =
      failed.givenUp === undefined &&
      !isShared &&
      hasUsualOrder(failed) &&
      hasUsualOrder(new FailedRun(control, failed.baselines));
    if (isAlike && (isUsual || (isTest && failsAlike(control, about.run)))) return finding;
  }
  return null;
}

/** A test that closes a reconnecting client waits in vain for its end, whatever the program does. */
export function closingExcuse({ run, unit }: Case, seen: Finding): Finding | null {
  const { source } = run.sightings?.closedEarly ?? {};
  if (source === undefined || seen.kind !== 'hang' || seen.isDroppedCall === true) return null;
  const remedy = `${source ?? 'A library'} has closed a client while it reconnected. ioredis then neither emits 'end' nor settles its calls: do not wait for them`;
  const isOfTest = unit !== undefined && (source === null || isTestFile(source));
  return isOfTest
    ? { ...seen, level: 'risk', excuse: 'a client that a test has closed too early', remedy }
    : { ...seen, remedy };
}

/** Returns another finding for an error that seems passed on, if the hooks saw that no error came, or that another one ended the program. */
export function unseenError({ run, givenUp, broken }: FailedRun, seen: Finding): Finding | null {
  const { sightings, end } = run;
  if (sightings?.failedWith !== null || (givenUp === undefined && broken.size === 0)) return null;
  // The error of the socket has reached the test, as an `error` event.
  if (end.hasSocketError === true || sightings.uncaught.some(({ isOfSocket }) => isOfSocket)) return null;
  const { rejected, unsettled } = sightings;
  const name = givenUp === undefined ? 'A call' : commandText(givenUp);
  const isWaiting = rejected.length === 0 && unsettled.some(({ id }) => id === givenUp?.call.origin?.id);
  // A program may stop waiting for a silent or absent server. After a single break, its client can answer at once.
  if (isWaiting && struckIn(run).every(({ effect }) => effect.kind === 'break'))
    return {
      ...seen,
      kind: 'hang',
      doubt: UNSETTLED,
      text: `${name} never settled: ${exitText(end)}`,
      remedy: SETTLE_CALLS,
    };
  const isQuoted = rejected.some(({ error }) => error && end.output.includes(error));
  // A listener may have logged the error, so a quote does not explain a failed assertion.
  const isHidden =
    rejected.length > 0
      ? isFailedAssertion(end) || !isQuoted
      : isFailedAssertion(end) && unsettled.length === 0;
  const calls = givenUp === undefined ? run.events : [givenUp.call];
  const hasHttpError =
    calls.some(call => call.kind === 'call' && call.precedesHttpError === true) ||
    rejected.some(({ precedesHttpError }) => precedesHttpError);
  if (!isHidden || hasHttpError) return null;
  // A test runner catches such an error, and may print others after it.
  const [thrown] = sightings.uncaught.filter(({ isErrorEvent }) => !isErrorEvent);
  const harm =
    thrown === undefined ? exitText(end) : `an uncaught error followed: ${printableLine(thrown.text)}`;
  const hasNoError = givenUp === undefined && rejected.length === 0;
  const what = hasNoError
    ? 'A connection broke, and the program failed although no call gave it an error'
    : `${name} failed, and the program then failed without that error`;
  const text = `${what}: ${harm}`;
  const remedy = 'Retry the call, or throw its error, also as the cause of another one';
  return { ...seen, kind: 'error-swallowed', doubt: CAUGHT, text, harm, remedy };
}
