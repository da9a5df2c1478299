/**
 * Applies the rules of `rules.ts` to one run under faults: first what the hook saw, then the record, and last the result of the program.
 *
 * @module
 */
import { expiryOf, startsSecondRequest } from '../../../src/contract/calls/client-fault.ts';
import { linesOf, scheduleOf } from '../schedule.ts';
import { replayFaults } from '../search/replay-faults.ts';
import { acceptanceFor, accepts } from './acceptance.ts';
import { BASELINE_RUNS, type CheckRuns, type Origin, patternsIn } from './check-runs.ts';
import { crashesIn, hasCrashed } from './crashes.ts';
import { diagnose } from './diagnosis.ts';
import { judgeEarlyEnd, ruleOnEarlyEnd } from './early-end.ts';
import { ruleOnExpiry } from './expired-keys.ts';
import { FailedRun } from './failed-calls.ts';
import { judgeFailedProgram } from './failed-program.ts';
import { judgeFailedTest } from './failed-test.ts';
import type { Finding } from './finding.ts';
import type { FaultRun } from './finding-list.ts';
import { hiddenError } from './hidden-errors.ts';
import { checkLateReply, lateSuspectIn, probesFor } from './late-replies.ts';
import { LostWrite } from './lost-replies.ts';
import { otherDataIn } from './other-data.ts';
import { compareWithUsual } from './other-result.ts';
import { differencesOf, differenceText, endsAsUsual, outcomeOf, type RunResult } from './outcome.ts';
import { repeatedMessage } from './recovery.ts';
import { isProof, isProofOrRisk, levelOf, type Ruling } from './rules.ts';
import { hasFailed, hasHung, hungIn, longestDelayMs, type RunFaults, type Runs } from './run.ts';
import { RunningService } from './running-service.ts';
import { ruleOnScriptReload, testsScriptReload } from './script-reload.ts';
import { IgnoredError } from './swallowed-errors.ts';

/** These only say that a call was not retried. In a run that has failed, the diagnosis says more. */
const LEFT_OPEN: readonly Finding['kind'][] = ['given-up', 'unconfirmed'];

export class Examiner {
  readonly #runs: CheckRuns;
  readonly #service: RunningService;

  constructor(runs: CheckRuns, hasLongLimit: boolean) {
    this.#runs = runs;
    this.#service = new RunningService(runs, hasLongLimit);
  }

  get hasUnjudgedRecovery(): boolean {
    return this.#service.hasSkippedRun;
  }

  /**
   * Returns whether the program has failed.
   *
   * @param isPlanned the search has set the faults, so that lines which wait longer repeat them more reliably
   */
  *examine(given: FaultRun, isPlanned: boolean): Runs<boolean> {
    const runs = this.#runs;
    const faultRun = yield* runs.withScripts(given);
    const { run } = faultRun;
    if (testsScriptReload(run)) {
      const ruling = ruleOnScriptReload(run, yield* runs.baselines(faultRun));
      if (ruling !== null) runs.add(faultRun, ruling);
      return ruling !== null;
    }
    if (run.injections.some(startsSecondRequest)) {
      // A test does not expect to run twice at once, so only the record counts.
      const races = patternsIn(run, yield* runs.baselines(faultRun));
      for (const race of races) runs.add(faultRun, race);
      return races.some(isProofOrRisk);
    }
    for (const crash of crashesIn(run)) runs.add(faultRun, crash);
    if (hasCrashed(run)) return true;
    const patterns = yield* this.#addPatterns(faultRun, isPlanned);
    const proofs = patterns.filter(isProof);
    if (proofs.length > 0 && !(yield* this.#hangsWithoutLoss(faultRun, proofs))) return true;
    if (yield* this.#hasCrossedReply(faultRun)) return true;
    if (hasFailed(run)) {
      yield* this.#judgeFailure(faultRun, isPlanned);
      return true;
    }
    if (run.injections.some(expiryOf)) return false;
    if (!runs.isTest(faultRun) && (yield* this.#service.judge(faultRun))) return true;
    if (!runs.isTest(faultRun) && (yield* judgeEarlyEnd(runs, faultRun))) return true;
    if (patterns.some(isProofOrRisk)) return false;
    return yield* compareWithUsual(runs, faultRun, other => this.examine(other, false));
  }

  *#judgeFailure(faultRun: FaultRun, isPlanned: boolean): Runs<void> {
    const runs = this.#runs;
    const expiry = ruleOnExpiry(faultRun.run, yield* runs.baselines(faultRun));
    const schedules = schedulesOf(faultRun, isPlanned);
    if (expiry !== null) runs.add(faultRun, expiry);
    else if (runs.isTest(faultRun)) yield* judgeFailedTest(runs, faultRun, schedules[0] ?? faultRun.schedule);
    else yield* judgeFailedProgram(runs, faultRun, schedules);
  }

  *probeLateReplies(origin: Origin, isOver: () => boolean): Runs<void> {
    const runs = this.#runs;
    const baseline = (yield* runs.baselines(origin)).at(-1);
    for (const place of baseline === undefined ? [] : probesFor(baseline)) {
      const result = isOver() ? null : yield* checkLateReply(runs, origin, place);
      if (result === null) continue;
      runs.add({ ...origin, ...result, site: null }, result, result.again);
    }
  }

  /** Runs the schedule, and returns whether it shows the same finding: the same cause at the same command and keys. */
  *repeats(evidence: FaultRun & Ruling, schedule: RunFaults): Runs<boolean> {
    const { finding, rule } = evidence;
    const run = yield* this.#runs.run(evidence, schedule, hungIn(evidence.run));
    const baselines = this.#runs.known(evidence);
    const isSame = (other?: Finding | null): boolean =>
      other != null && accepts(acceptanceFor(finding), other);
    if (testsScriptReload(run)) return isSame(ruleOnScriptReload(run, baselines)?.finding);
    if (finding.kind === 'other-data') return isSame(otherDataIn(run, baselines)?.finding);
    const visible = [...crashesIn(run), ...patternsIn(run, baselines, { isSuite: this.#runs.isSuite })];
    if (visible.some(other => other.rule === rule && isSame(other.finding))) return true;
    // The failure of the run belongs to another bug then.
    if (visible.some(other => isProof(other) && !isSame(other.finding))) return false;
    if (!hasFailed(run))
      return this.#service.shows(run, isSame) || isSame(ruleOnEarlyEnd(run, baselines)?.finding);
    const failed = new FailedRun(run, baselines);
    const seen = diagnose(run, baselines);
    return [
      seen.finding,
      seen.rule === 'call-failed' ? hiddenError(failed, seen.finding) : null,
      repeatedMessage(failed),
      LostWrite.in(run, baselines)?.finding(''),
      IgnoredError.in(run, baselines, this.#runs.hasServer)?.ruling()?.finding,
    ].some(isSame);
  }

  /** Lists the findings in the record, and returns them. They need no control run. */
  *#addPatterns(faultRun: FaultRun, isPlanned: boolean): Runs<readonly Ruling[]> {
    const runs = this.#runs;
    const { run } = faultRun;
    const { isSuite } = runs;
    let patterns = patternsIn(run, yield* runs.baselines(faultRun), { isSuite });
    if (patterns.some(isProofOrRisk)) {
      const baselines = yield* runs.baselines(faultRun, BASELINE_RUNS);
      const usual = baselines.map(outcomeOf);
      const isUsual = !hasFailed(run) && endsAsUsual(outcomeOf(run), usual);
      patterns = patternsIn(run, baselines, { isSuite, endsAsUsual: isUsual });
      if (!hasFailed(run)) patterns = patterns.map(each => withOtherOutput(each, outcomeOf(run), usual));
    }
    for (const ruling of patterns) {
      if (hasFailed(run) && LEFT_OPEN.includes(ruling.finding.kind)) continue;
      const needsScript = isProof(ruling) && runs.isNew(faultRun, ruling);
      const [steady, planned] = needsScript ? schedulesOf(faultRun, isPlanned) : [];
      const hasChoice = steady !== undefined && planned !== undefined;
      const isSteady = hasChoice && (yield* this.repeats({ ...faultRun, ...ruling }, steady));
      runs.add(isSteady ? { ...faultRun, schedule: steady } : faultRun, ruling);
    }
    return patterns;
  }

  /** A program that also hangs if the lost element stays in the store has a second bug. */
  *#hangsWithoutLoss(faultRun: FaultRun, proofs: readonly Ruling[]): Runs<boolean> {
    const { run } = faultRun;
    if (!hasHung(run) || proofs.some(({ finding }) => finding.kind !== 'taken-and-lost')) return false;
    const write = LostWrite.in(run, this.#runs.known(faultRun));
    if (write === null || !this.#runs.mayCompare(['hang', write.operation.shape], 1)) return false;
    return hasHung(yield* this.#runs.run(faultRun, write.schedules.control, run));
  }

  *#hasCrossedReply(faultRun: FaultRun): Runs<boolean> {
    const runs = this.#runs;
    const delayMs = longestDelayMs(faultRun.run);
    const place = delayMs === 0 ? null : yield* lateSuspectIn(runs, faultRun);
    if (place === null || !runs.mayCompare(['late reply'])) return false;
    const result = yield* checkLateReply(runs, faultRun, place, delayMs);
    if (result === null || !isProofOrRisk(result)) return false;
    runs.add({ ...faultRun, ...result }, result, result.again);
    return true;
  }
}

/** Adds a changed line of output to a risk. The user needs that line to decide whether the risk is harmless. */
function withOtherOutput(ruling: Ruling, outcome: RunResult, usual: readonly RunResult[]): Ruling {
  const { finding } = ruling;
  const { harm, text } = finding;
  if (levelOf(ruling) !== 'risk' || harm === undefined || usual[0] === undefined) return ruling;
  const lines = differencesOf(outcome, usual).filter(({ subject }) => subject.kind === 'line');
  if (lines.length === 0) return ruling;
  const output = `, and ${differenceText(lines, outcome, usual[0])}`;
  return { ...ruling, finding: { ...finding, text: text + output, harm: harm + output } };
}

/** Returns the schedules that may repeat the run, the most reliable first. */
function schedulesOf({ run, schedule }: FaultRun, isPlanned: boolean): readonly RunFaults[] {
  const steady = isPlanned ? scheduleOf(replayFaults(run.injections, run.events)) : schedule;
  const lines = [steady, schedule].map(each => (each === 'script' ? each : linesOf(each).join()));
  return lines[0] === lines[1] || steady.length === 0 ? [schedule] : [steady, schedule];
}
