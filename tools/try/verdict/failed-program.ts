/**
 * Judges a program that is no test suite and has failed under a fault. Such a program was written to be tried, so a failure that repeats
 * is a proof. Control runs find its cause.
 *
 * @module
 */

import { BASELINE_RUNS, type CheckRuns, FIRST_ROUNDS } from './check-runs.ts';
import { diagnose } from './diagnosis.ts';
import { exitText } from './exit-text.ts';
import { FailedRun, failedElsewhere, mayShareError } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import { type Evidence, type FaultRun, isUnsteady } from './finding-list.ts';
import { withDifference } from './first-difference.ts';
import { hasErrorReachedCaller, hiddenError, unsettledCall } from './hidden-errors.ts';
import { abandonedReplyIn } from './late-replies.ts';
import { LostWrite } from './lost-replies.ts';
import { repeatedMessage } from './recovery.ts';
import { inconclusive, isProof, type Obstacle, type Ruling } from './rules.ts';
import {
  hasFailed,
  hasHung,
  hungIn,
  longestDelayMs,
  type ObservedRun,
  type RunFaults,
  type Runs,
} from './run.ts';
import { IgnoredError } from './swallowed-errors.ts';
import { failsAfterPause } from './time-controls.ts';

/** The record of such a failure shows no cause. If its repeat shows a failed call, the first record has only hidden that call. */
const WITHOUT_CAUSE: readonly Finding['kind'][] = ['check-failed', 'race'];

const READS_CLOCK = {
  excuse: 'a check that fails whenever time passes',
  remedy: 'The check reads the clock: give it a margin',
} as const;

const programFailed = (finding: Finding): Ruling => ({ rule: 'program-failed', finding });

/** @param schedules the faults that may repeat the run, the most reliable first */
export function* judgeFailedProgram(
  runs: CheckRuns,
  faultRun: FaultRun,
  schedules: readonly RunFaults[],
): Runs<void> {
  const { run } = faultRun;
  const baselines = yield* runs.baselines(faultRun);
  if (runs.isFlaky(faultRun)) return;
  const seen = diagnose(run, baselines);
  const hasFailedCall = seen.rule === 'call-failed';
  const abandoned = longestDelayMs(run) === 0 || hasFailedCall ? null : abandonedReplyIn(run);
  if (abandoned !== null) runs.add(faultRun, abandoned);
  const hold = (): (() => void) =>
    runs.list.hold({ ...faultRun, ...inconclusive(seen.finding, 'unchecked'), again: null });
  const releaseUnexplained = hasFailedCall ? () => {} : hold();
  const isProvenDrop = isProof(seen) && runs.list.hasProvenDroppedCall(seen);
  const isExplained = seen.rule === 'never-recovered' || isProvenDrop;
  const ruling = isExplained ? seen : yield* causeOf(runs, faultRun, seen);
  releaseUnexplained();
  let evidence: Evidence = {
    ...faultRun,
    ...ruling,
    schedule: schedules[0] ?? faultRun.schedule,
    again: null,
  };
  if (isProof(ruling) && !isProvenDrop && runs.isNew(faultRun, ruling)) {
    const releaseUnconfirmed = hold();
    evidence = yield* confirm(runs, evidence, schedules);
    releaseUnconfirmed();
  }
  // A program that fails anyway also looks as if it passed each error on.
  const isOnlyListed = !isProof(evidence) && evidence.rule !== 'inconclusive';
  if (isOnlyListed && runs.controlRuns === 0) yield* runs.passesControl(faultRun);
  if (!runs.isFlaky(faultRun) || seen.rule === 'never-recovered')
    runs.add(evidence, evidence, evidence.again);
}

/** Returns the first cause that a control run supports, or else what the record shows. */
function* causeOf(runs: CheckRuns, faultRun: FaultRun, seen: Ruling): Runs<Ruling> {
  const failed = (): FailedRun => new FailedRun(faultRun.run, runs.known(faultRun));
  if (seen.rule === 'inconclusive') return seen;
  if (seen.rule === 'call-failed')
    return (
      (yield* ignoredError(runs, faultRun)) ??
      (yield* lostReply(runs, faultRun, seen)) ??
      afterFailedCall(failed(), seen)
    );
  if (seen.finding.kind === 'check-failed') {
    if (yield* failsAfterPause(runs, faultRun))
      return { rule: 'harmless', finding: { ...seen.finding, ...READS_CLOCK } };
    // An entry for the failed check must go on accepting it.
    const message = runs.judge(faultRun, seen).status === 'accepted' ? null : repeatedMessage(failed());
    if (message !== null) return programFailed(message);
  }
  // The line that has closed a client is the cause, whichever reply was lost.
  if (seen.atFault !== undefined && runs.judge(faultRun, seen).status !== 'accepted') return seen;
  return (yield* lostReply(runs, faultRun, seen)) ?? seen;
}

/**
 * A program may end with an error of its own after a failed call, and its words do not tell whether it reports the call or a wrong result.
 * Only a failed assertion shows that the program has gone on.
 */
function afterFailedCall(failed: FailedRun, seen: Ruling): Ruling {
  const { hookReport, end } = failed.run;
  if (hookReport === undefined || hasErrorReachedCaller(failed)) return seen;
  const unsettled = unsettledCall(failed, seen.finding);
  if (unsettled !== null) return { rule: 'tolerable-state', finding: unsettled };
  const { rejected, uncaught } = hookReport;
  const hasFailedAssertion = uncaught.some(({ isAssertion }) => isAssertion === true);
  const hasOwnTimeout = rejected.length === 0 && hookReport.unsettled.length > 0;
  const finding = hiddenError(failed, seen.finding);
  if (hasFailedAssertion && !hasOwnTimeout) return programFailed(withDifference(finding, failed));
  // Both findings are observations, so the output only chooses the better description.
  const isReported =
    rejected.length === 0 || rejected.some(({ error }) => error && end.output.includes(error));
  return isReported ? seen : { rule: 'call-failed', finding };
}

/** A program that fails if its write is lost, and passes if only the reply is lost, has ignored the error. */
function* ignoredError(runs: CheckRuns, faultRun: FaultRun): Runs<Ruling | null> {
  const ignoredIn = (run: ObservedRun) => IgnoredError.in(run, runs.known(faultRun), runs.hasServer);
  if (ignoredIn(faultRun.run)?.request.isWrite === false) yield* runs.baselines(faultRun, BASELINE_RUNS);
  const error = ignoredIn(faultRun.run);
  const ruling = error?.ruling() ?? null;
  if (error === null || ruling === null) return null;
  const schedule = error.scheduleLosing('reply');
  if (schedule === null || runs.isListed(faultRun, ruling)) return ruling;
  if (!runs.mayCompare(['execute', error.request.shape])) return null;
  const control = yield* runs.run(faultRun, schedule);
  const isIgnoredAgain = ignoredIn(control)?.request.shape === error.request.shape;
  return isIgnoredAgain && !hasFailed(control) ? ruling : null;
}

/**
 * A program sees the same error whether or not its command was executed. If it passes when the command is lost, it has handled the
 * error, and the executed write is what made it fail. Returns null if the lost reply explains nothing.
 */
function* lostReply(runs: CheckRuns, faultRun: FaultRun, seen: Ruling): Runs<Ruling | null> {
  const { run } = faultRun;
  const baselines = runs.known(faultRun);
  const hasFailedCall = seen.rule === 'call-failed';
  // One broken connection can lose several replies. A place that has a finding already explains the run.
  const write = LostWrite.in(run, baselines, source => runs.list.hasRetryFindingAt(source));
  if (write === null || (hasFailedCall && !write.isVisible)) return null;
  const ruling = programFailed(write.finding(exitText(run.end)));
  // The record lists a lost element before any control run, so that entry does not explain a hang.
  const mayHideHang = hasHung(run) && ruling.finding.kind === 'taken-and-lost';
  if (!mayHideHang && runs.isListed(faultRun, ruling)) return ruling;
  const { withIt, control: withoutWrite } = write.schedules;
  // An outage does more than lose this reply. The reply is only to blame if its loss alone is enough.
  if (write.ownFault === undefined && !hasFailed(yield* runs.run(faultRun, withIt, hungIn(run)))) return null;
  const rounds = hasFailedCall ? FIRST_ROUNDS : 1;
  for (let round = 0; round < rounds; round++) {
    const control = yield* runs.run(faultRun, withoutWrite, hungIn(run));
    if (control.missed.length > run.missed.length) return null;
    if (hasFailedCall && failedElsewhere(run, control)) return null;
    if (!hasFailed(control)) continue;
    const cause = diagnose(control, baselines);
    const showsHiddenCall = cause.rule === 'call-failed' && !hasFailedCall && !hasHung(run);
    if (!showsHiddenCall || !mayShareError(run, control)) return null;
    return { ...cause, finding: { ...cause.finding, calls: seen.finding.calls } };
  }
  return ruling;
}

/** Repeats the failure, and runs the program without faults in between. @param schedules the most reliable first */
function* confirm(runs: CheckRuns, evidence: Evidence, schedules: readonly RunFaults[]): Runs<Evidence> {
  const { finding, rule } = evidence;
  const hung = hungIn(evidence.run);
  const isFirstFailure = runs.controlRuns < FIRST_ROUNDS || runs.list.all.some(isUnsteady);
  const rounds = hung === undefined && isFirstFailure ? FIRST_ROUNDS : 1;
  let obstacle: Obstacle = 'failed-once';
  for (const schedule of schedules) {
    for (let failures = 1; ; failures++) {
      const run = yield* runs.run(evidence, schedule, hung);
      if (!hasFailed(run)) break;
      const cause = diagnose(run, runs.known(evidence));
      const showsHiddenCall = cause.rule === 'call-failed' && WITHOUT_CAUSE.includes(finding.kind);
      if (showsHiddenCall && mayShareError(evidence.run, run)) return { ...evidence, ...cause, run };
      // A client that stays dead may outlive the run, and then fails without faults too.
      const hasPassed = yield* runs.passesControl(evidence, rule === 'never-recovered');
      const showsSameCause = cause.rule === 'never-recovered' && cause.finding.kind === finding.kind;
      if (failures === rounds || !hasPassed || showsSameCause)
        return { ...evidence, schedule, again: { failed: failures, runs: failures } };
      obstacle = 'fails-sometimes';
    }
  }
  return { ...evidence, ...inconclusive(finding, obstacle) };
}
