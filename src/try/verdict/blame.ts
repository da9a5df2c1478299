/**
 * Finds the cause of a run in which the program has failed, and checks with repeats and control runs that the faults are to blame.
 *
 * @module
 */
import type { Finding } from '../../check/calls/finding.js';
import { BASELINE_RUNS, type Case, type CheckRuns, FIRST_ROUNDS, isWeighty } from './check-runs.js';
import { diagnose, STAYS_DEAD } from './diagnosis.js';
import { sameTimeExcuse, unseenError } from './excuses.js';
import { exitText } from './exit-text.js';
import { FailedRun, failedElsewhere } from './failed-calls.js';
import { type Evidence, isUnsteady, NOT_AGAIN, NOT_ALWAYS } from './finding-list.js';
import { lateRiskIn } from './late-replies.js';
import { LostWrite } from './lost-replies.js';
import {
  hasFailed,
  hasHung,
  hungIn,
  longestDelayMs,
  type Observation,
  type RunFaults,
  type Runs,
} from './run.js';
import { IgnoredError } from './swallowed-errors.js';

/** The record of such a failure shows no cause. If its repeat shows an error that was passed on, the first record has only hidden it. */
const BY_RESULT: readonly Finding['kind'][] = ['check-failed', 'race'];
const UNCHECKED = 'the program failed once, and the runs ended before this was checked';

const isPassedOn = ({ kind }: Finding): boolean => kind === 'error-passed-on';

/** @param schedules the faults that may repeat the run, the most reliable first */
export function* blameFailure(runs: CheckRuns, about: Case, schedules: readonly RunFaults[]): Runs<void> {
  const { list } = runs;
  const baselines = yield* runs.baselines(about);
  if (list.isFlaky(about.unit)) return;
  const seen = diagnose(about.run, baselines);
  const risk = longestDelayMs(about.run) === 0 || isPassedOn(seen) ? null : lateRiskIn(about.run);
  if (risk !== null) runs.add(about, risk);
  const pending = list.judge({ ...about, finding: { ...seen, doubt: UNCHECKED }, again: null });
  if (!isPassedOn(seen) && !list.covers(pending)) list.set(pending);
  const isDead = STAYS_DEAD.includes(seen.kind);
  const isProven = isProvenHang(runs, about.run, seen);
  const finding = isDead || isProven ? seen : yield* causeOf(runs, about, seen);
  const schedule = schedules[0] ?? about.schedule;
  const evidence = { ...about, finding, schedule, again: null, needsControl: !isDead };
  list.delete(pending);
  const needsRepeat = !isProven && isWeighty(finding) && runs.isNew(about, finding);
  if (needsRepeat && !list.covers(pending)) list.set(pending);
  const checked = needsRepeat ? yield* confirm(runs, evidence, schedules) : evidence;
  // A program that fails anyway also looks as if it passed each error on.
  if (!isWeighty(checked.finding) && runs.controlsOf(about) === 0) yield* runs.passesControl(about);
  list.delete(pending);
  if (!list.isFlaky(about.unit) || isDead) runs.add(checked, checked.finding, checked.again);
}

/** Returns the first cause that a control run supports, or else what the record shows. */
function* causeOf(runs: CheckRuns, about: Case, seen: Finding): Runs<Finding> {
  if (!isPassedOn(seen))
    return (yield* sameTimeExcuse(runs, about, seen)) ?? (yield* blameLostReply(runs, about, seen));
  const cause = (yield* blameIgnoredError(runs, about)) ?? (yield* blameLostReply(runs, about, seen));
  return cause === seen ? (unseenError(new FailedRun(about.run, runs.known(about)), seen) ?? seen) : cause;
}

/** A stuck call is the doing of the client library. Once such a hang has repeated, the others need no repeat, which costs a process. */
function isProvenHang({ list }: CheckRuns, run: Observation, seen: Finding): boolean {
  const isStuck = ({ end }: Observation, { kind, doubt }: Finding): boolean =>
    end.hasStuckCall === true && kind === 'hang' && doubt === undefined;
  return isStuck(run, seen) && list.all.some(each => each.again !== null && isStuck(each.run, each.finding));
}

/** A program that fails if its write is lost, and passes if only the reply is lost, has ignored the error. */
function* blameIgnoredError(runs: CheckRuns, about: Case): Runs<Finding | null> {
  const ignoredIn = (run: Observation) => IgnoredError.in(run, runs.known(about), runs.hasServer);
  if (ignoredIn(about.run)?.request.isWrite === false) yield* runs.baselines(about, BASELINE_RUNS);
  const error = ignoredIn(about.run);
  const finding = error?.finding(about.unit !== undefined) ?? null;
  const schedule = error?.scheduleLosing('reply') ?? null;
  if (finding === null || schedule === null) return finding;
  if (runs.list.covers(runs.list.judge({ ...about, finding, again: null }))) return finding;
  if (!runs.mayCompare(['execute', about.unit, error?.request.shape])) return null;
  const control = yield* runs.run(about, schedule);
  return ignoredIn(control)?.request.shape === error?.request.shape && !hasFailed(control) ? finding : null;
}

/**
 * A program sees the same error whether or not its command was executed. If it passes when the command is lost, it has handled the
 * error, and the executed write is what made it fail.
 */
function* blameLostReply(runs: CheckRuns, about: Case, seen: Finding): Runs<Finding> {
  const [{ run }, baselines] = [about, runs.known(about)];
  // One broken connection can lose several replies. A place that has a finding already explains the run.
  const write = LostWrite.in(run, baselines, source => runs.list.hasRetryFindingAt(source));
  // A run that was stopped too early has not shown that the program fails.
  if (write === null || seen.doubt !== undefined || (isPassedOn(seen) && !write.isVisible)) return seen;
  const finding = write.finding(exitText(run.end));
  if (runs.list.covers(runs.list.judge({ ...about, finding, again: null }))) return finding;
  const { withIt, control: schedule } = write.schedules;
  // An outage does more than lose this reply. The reply is only to blame if its loss alone is enough.
  if (write.ownFault === undefined && !hasFailed(yield* runs.run(about, withIt, hungIn(run)))) return seen;
  for (let round = isPassedOn(seen) ? 0 : 1; round < FIRST_ROUNDS; round++) {
    const control = yield* runs.run(about, schedule, hungIn(run));
    if (control.missed.length > run.missed.length) return seen;
    if (isPassedOn(seen) && failedElsewhere(run, control)) return seen;
    if (!hasFailed(control)) continue;
    const cause = diagnose(control, baselines);
    return isPassedOn(cause) && !isPassedOn(seen) && !hasHung(run) ? { ...cause, calls: seen.calls } : seen;
  }
  return finding;
}

/** Repeats the failure, and runs the program without faults in between. */
function* confirm(runs: CheckRuns, evidence: Evidence, schedules: readonly RunFaults[]): Runs<Evidence> {
  const { finding, needsControl } = evidence;
  const hung = hungIn(evidence.run);
  const isFirst = runs.controlsOf(evidence) < FIRST_ROUNDS || runs.list.all.some(isUnsteady);
  const rounds = isFirst && hung === undefined ? FIRST_ROUNDS : 1;
  let doubt = NOT_AGAIN;
  for (const schedule of schedules) {
    for (let failed = 1; ; failed++) {
      const run = yield* runs.run(evidence, schedule, hung);
      if (!hasFailed(run)) break;
      const cause = diagnose(run, runs.known(evidence));
      if (isPassedOn(cause) && BY_RESULT.includes(finding.kind)) return { ...evidence, finding: cause, run };
      // A client that stays dead may outlive the run, and then fails without faults too.
      const hasPassed = yield* runs.passesControl(evidence, needsControl !== true);
      // One repeat is enough if its record shows the same cause.
      const isShown = STAYS_DEAD.includes(cause.kind) && cause.kind === finding.kind;
      if (failed === rounds || !hasPassed || isShown)
        return { ...evidence, schedule, again: { failed, runs: failed } };
      doubt = NOT_ALWAYS;
    }
  }
  return { ...evidence, finding: { ...finding, doubt } };
}
