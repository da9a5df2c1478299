/**
 * A fault takes time, and a check that reads the clock fails after any pause. A control run lets the same time pass without a fault.
 * Only a program that is no test suite gets this run, because only its failed check would be a proof.
 *
 * @module
 */

import { printDuration } from '../../../src/cluster/chaos/language/argument-reader.ts';
import { isLongOutage } from '../../../src/contract/calls/client-fault.ts';
import { type FaultSchedule, scheduleOf } from '../schedule.ts';
import { callsIn, hasSeveralActors } from '../search/calls.ts';
import { faultLine } from '../search/planned-fault.ts';
import type { CheckRuns } from './check-runs.ts';
import { FailedRun } from './failed-calls.ts';
import type { FaultRun } from './finding-list.ts';
import { expiringKeysIn } from './findings/expiry.ts';
import { isNamed, type ProgramOperation, SUBSCRIBE, waits } from './findings/operation.ts';
import { abandonedReplyIn } from './late-replies.ts';
import { faultAt, placesOf } from './lost-replies.ts';
import { firedFaultsIn, hasFailed, hasHung, longestDelayMs, type Runs } from './run.ts';

const MIN_PAUSE_MS = 20;

/** Whether the program has made its usual calls in their usual order, and has waited for no message. Only the time differs then. */
function hasUsualOrder({ served, usual, run }: FailedRun): boolean {
  const isListening = (request: ProgramOperation): boolean => waits(request) || isNamed(request, SUBSCRIBE);
  const isUsual = (same: readonly ProgramOperation[]): boolean =>
    served.every(({ shape }, at) => shape === same[at]?.shape);
  return run.isRecordComplete && !served.some(isListening) && usual.some(isUsual);
}

/** Whether another client may have changed lasting data during the pause. */
function hasRivalData(failed: FailedRun): boolean {
  const { events } = failed.run;
  const expiring = new Set(expiringKeysIn(events).values());
  const readsLastingKey = ({ call }: ProgramOperation): boolean => !call.args.some(arg => expiring.has(arg));
  return (
    hasSeveralActors(callsIn(events)) &&
    failed.served.some(each => failed.isUnusual(each) && readsLastingKey(each))
  );
}

/** Returns the faults that make the program wait as long as its broken connection did. */
function pausesFor(failed: FailedRun): readonly FaultSchedule[] {
  const { run, baselines, record } = failed;
  const [broken] = failed.broken.values();
  if (broken === undefined) return [];
  const lost = record.operations.find(({ call }) => failed.isFailed(call));
  const back = record.operations.find(({ call }) => call.atMs > broken.atMs && !failed.isFailed(call));
  const place = back && placesOf(record.operations).get(lost ?? back);
  if (back === undefined || place === undefined) return [];
  const downMs = Math.max(MIN_PAUSE_MS, Math.ceil(back.call.atMs - broken.atMs));
  const lateReply = faultAt(`delay ${printDuration(downMs)}`, place);
  if (expiringKeysIn(run.events).size === 0) return [lateReply];
  // A call that was sent again has also run later, and may have read a shorter TTL.
  const extraMs = Math.ceil(run.end.elapsedMs - (baselines.at(-1)?.end.elapsedMs ?? 0));
  const lateCall = faultLine(
    { kind: 'hold', until: null, withinMs: Math.max(downMs, extraMs) },
    { pattern: { name: place.command, key: null }, place: place.place },
  );
  return [lateReply, scheduleOf([lateCall])];
}

/** Whether the program also fails when the same time passes with all its connections intact. */
export function* failsAfterPause(runs: CheckRuns, faultRun: FaultRun): Runs<boolean> {
  const { run } = faultRun;
  const failed = new FailedRun(run, runs.known(faultRun));
  const hasLateReply = longestDelayMs(run) > 0;
  // A program that gives up after seconds stops early, and so makes other calls.
  const hasLongOutage = firedFaultsIn(run).some(isLongOutage);
  const differsOnlyInTime = hasUsualOrder(failed) && !hasRivalData(failed);
  if (!differsOnlyInTime && !hasLongOutage) return false;
  // A client that has stopped waiting may have taken the late reply for another.
  if (hasLateReply && abandonedReplyIn(run) !== null) return false;
  const hasAllReplies = failed.givenUp === undefined;
  // A late reply is its own control run.
  if (failed.broken.size === 0) return hasLateReply && hasAllReplies;
  for (const schedule of pausesFor(failed)) {
    const control = yield* runs.run(faultRun, schedule);
    if (!hasFailed(control) || hasHung(control) || control.missed.length > 0) continue;
    if (hasLongOutage && (control.hookReport?.rejected.length ?? 0) === 0) return true;
    if (differsOnlyInTime && hasAllReplies && hasUsualOrder(new FailedRun(control, failed.baselines)))
      return true;
  }
  return false;
}
