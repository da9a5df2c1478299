/**
 * Decides what one run under faults shows, and asks for the repeats and control runs that this needs.
 *
 * @module
 */
import { expiryOf } from '../../check/calls/client-fault.js';
import type { Finding } from '../../check/calls/finding.js';
import { type FaultSchedule, linesOf, scheduleOf } from '../schedule.js';
import { replayFaults } from '../search/replay.js';
import { acceptanceFor, accepts } from './acceptance.js';
import { diagnose, flakyFinding, STAYS_DEAD } from './diagnosis.js';
import { exitText } from './exit-text.js';
import { hasMissedExpiredKey } from './expired-reads.js';
import { failedElsewhere } from './failed-calls.js';
import {
  type Evidence,
  type FindingList,
  isUnsteady,
  type JudgedFinding,
  NOT_AGAIN,
  NOT_ALWAYS,
} from './finding-list.js';
import { expiryFindings } from './findings/expiry.js';
import { findingsIn } from './findings/find.js';
import { shapeOf } from './findings/operation.js';
import { KnownScripts } from './known-scripts.js';
import { checkLateReply, lateRiskIn, lateSuspectIn, probesFor } from './late-replies.js';
import { type Checks, compareResults, LostWrite, type Proof } from './lost-replies.js';
import { otherDataIn } from './other-data.js';
import { endsAsUsual, outcomeOf } from './outcome.js';
import {
  hasFailed,
  hasHung,
  longestDelayMs,
  type Observation,
  type RunFaults,
  type RunRequest,
  type Runs,
  struckIn,
} from './run.js';
import { IgnoredError } from './swallowed-errors.js';

/** A run under faults. */
export type Case = Omit<Evidence, 'finding' | 'again'>;
type Origin = Pick<Case, 'seed' | 'unit'>;

/** Counts and results are only compared with at least this many runs without faults, because they may differ in each run. */
const BASELINE_RUNS = 2;
const MAX_BASELINES = 3;
/** Number of repeats, and of control runs, for the first failure of a unit. One of each is enough for the later ones. */
const FIRST_ROUNDS = 2;
/** Number of comparisons that may find nothing, for each shape of a write and for late replies. */
const MAX_COMPARISONS = 3;
/** These risks only say that a call was not retried. In a run that has failed, the diagnosis says more. */
const LEFT_OPEN: readonly Finding['kind'][] = ['given-up', 'unconfirmed'];
/** The record of such a failure shows no cause. If its repeat shows an error that was passed on, the first record has only hidden it. */
const BY_RESULT: readonly Finding['kind'][] = ['check-failed', 'race'];
const UNCHECKED = 'the program failed once, and the runs ended before this was checked';

const isPassedOn = ({ kind }: Finding): boolean => kind === 'error-passed-on';
const isWeighty = ({ level, doubt }: Finding): boolean => level === 'wrong' || doubt !== undefined;

export class Examiner {
  readonly #list: FindingList;
  readonly #hasServer: boolean;
  readonly #tell: (finding: JudgedFinding) => void;
  readonly #baselines = new Map<string | undefined, readonly Observation[]>();
  /** Number of control runs without faults, by unit. */
  readonly #controls = new Map<string | undefined, number>();
  readonly #comparisons = new Map<string, number>();
  readonly #scripts = new KnownScripts();

  constructor(list: FindingList, hasServer: boolean, tell: (finding: JudgedFinding) => void) {
    this.#list = list;
    this.#hasServer = hasServer;
    this.#tell = tell;
  }

  /** Takes a run without faults. Clients can race without any fault, so its record is searched too. */
  addBaseline(given: Observation, unit: string | undefined): void {
    const run = this.#scripts.complete(given);
    const others = this.#baselines.get(unit) ?? [];
    const proven = this.#patternsIn(run, others).filter(({ level }) => level === 'wrong');
    if (hasFailed(run)) this.#list.noteFlaky(unit);
    else this.#baselines.set(unit, [...others, run].slice(-MAX_BASELINES));
    for (const finding of hasFailed(run) && proven.length === 0 ? [flakyFinding(run)] : proven)
      this.#add({ finding, run, schedule: [], seed: 0, unit, site: null, again: null });
  }

  /**
   * Returns whether the program has failed.
   *
   * @param isPlanned the search has set the faults, so that lines which wait longer repeat them more reliably
   */
  *examine(given: Case, isPlanned: boolean): Runs<boolean> {
    const about = yield* this.#withScripts(given);
    const { run, schedule } = about;
    const replay = (): readonly RunFaults[] => {
      const steady = isPlanned ? scheduleOf(replayFaults(run.injections, run.events)) : schedule;
      const lines = [steady, schedule].map(each => (each === 'script' ? each : linesOf(each).join()));
      return lines[0] === lines[1] || steady.length === 0 ? [schedule] : [steady, schedule];
    };
    const patterns = yield* this.#withoutSignals(about, yield* this.#patterns(about));
    for (const finding of patterns) {
      if (hasFailed(run) && LEFT_OPEN.includes(finding.kind)) continue;
      const evidence = { ...about, finding, again: null };
      this.#add(finding.level === 'wrong' ? yield* this.#withSchedule(evidence, replay()) : evidence);
    }
    // The record explains the run, also if the user has accepted its finding.
    if (patterns.some(({ level }) => level === 'wrong')) return true;
    // A test that misses a key after its expiry shows no bug.
    if (run.injections.some(expiryOf)) return false;
    if (yield* this.#checkDelay(about)) return true;
    const isTest = about.unit !== undefined && hasFailed(run);
    if (isTest && hasMissedExpiredKey(run, (yield* this.#usual(about, 1)).at(-1))) return true;
    if (hasFailed(run)) yield* this.#explain(about, replay());
    if (hasFailed(run) || patterns.some(isWeighty)) return hasFailed(run);
    if ((yield* this.#loseIgnoredWrite(about)) || (yield* this.#compare(about))) return true;
    yield* this.#compareData(about);
    return false;
  }

  *probeLateReplies(origin: Origin, isOver: () => boolean): Runs<void> {
    const baseline = (yield* this.#usual(origin, 1)).at(-1);
    for (const place of baseline === undefined ? [] : probesFor(baseline)) {
      const proof = isOver() ? null : yield* checkLateReply(place, this.#checks(origin));
      if (proof !== null) this.#add({ ...origin, ...proof, site: null });
    }
  }

  /** Runs the schedule, and returns whether it shows the same finding: the same cause at the same command and keys. */
  *repeats({ finding, seed, unit, run: first, needsControl }: Evidence, schedule: RunFaults): Runs<boolean> {
    const hung = hasHung(first) ? first : undefined;
    const run = yield* this.#run({ purpose: 'check', schedule, seed, unit, hung });
    const baselines = this.#baselines.get(unit) ?? [];
    const patterns = this.#patternsIn(run, baselines).filter(({ level }) => level === finding.level);
    const isSame = (other?: Finding | null): boolean =>
      other != null && accepts(acceptanceFor(finding), other);
    if (finding.kind === 'other-data') return isSame(otherDataIn(run, baselines)?.finding);
    if (needsControl === undefined) return patterns.some(isSame);
    if (!hasFailed(run) || patterns.some(other => other.level === 'wrong' && !isSame(other))) return false;
    const cause = diagnose(run, baselines);
    const others = [LostWrite.in(run, baselines)?.finding(''), this.#ignoredIn(run, baselines)?.finding()];
    return [cause, ...others].some(isSame);
  }

  *#run(request: RunRequest): Runs<Observation> {
    return this.#scripts.complete(yield request);
  }

  /** If the store had a script before the first run, an empty script cache makes the program send its text. */
  *#withScripts(about: Case): Runs<Case> {
    const { seed, unit } = about;
    const run = this.#scripts.complete(about.run);
    const hash = this.#scripts.unknownIn(run);
    if (hash === undefined || !this.#mayCompare(hash, 1)) return { ...about, run };
    const schedule = scheduleOf(['clients cause noscript at next evalsha']);
    yield* this.#run({ purpose: 'check', schedule, seed, unit });
    for (const [each, runs] of this.#baselines)
      this.#baselines.set(
        each,
        runs.map(baseline => this.#scripts.complete(baseline)),
      );
    return { ...about, run: this.#scripts.complete(run) };
  }

  #add(evidence: Evidence): void {
    const entry = this.#list.judge(evidence);
    if (this.#list.covers(entry)) return;
    this.#list.set(entry);
    this.#tell(entry);
  }

  /** Whether the finding could change the verdict or the list, so that further runs are worth their time. */
  #isNew(evidence: Evidence): boolean {
    const entry = this.#list.judge(evidence);
    return entry.status !== 'accepted' && !this.#list.covers(entry);
  }

  #patternsIn(run: Observation, baselines: readonly Observation[], isUsual = false): readonly Finding[] {
    if (run.injections.some(expiryOf))
      return expiryFindings(run.events, struckIn(run), { ...run, passesOwnChecks: !hasFailed(run) });
    // The record does not explain the data if a fault has changed keys, or if the program has run twice.
    if (!run.isRecordComplete) return [];
    const baseline = baselines.map(({ events }) => events);
    return findingsIn(run.events, {
      ...run,
      baseline,
      passesOwnChecks: !hasFailed(run),
      endsAsUsual: isUsual,
    });
  }

  /** Returns the findings in the record. */
  *#patterns(about: Case): Runs<readonly Finding[]> {
    const { run } = about;
    const found = this.#patternsIn(run, yield* this.#usual(about, 1));
    if (!found.some(isWeighty)) return found;
    const baselines = yield* this.#usual(about, BASELINE_RUNS);
    const isUsual = !hasFailed(run) && endsAsUsual(outcomeOf(run), baselines.map(outcomeOf));
    return this.#patternsIn(run, baselines, isUsual);
  }

  /** A program that also hangs if the element stays in the store does not miss it. Its hang has another cause. */
  *#withoutSignals(about: Case, patterns: readonly Finding[]): Runs<readonly Finding[]> {
    const { run, seed, unit } = about;
    const taken = patterns.find(({ kind, level }) => kind === 'taken-and-lost' && level === 'wrong');
    if (taken === undefined || !hasHung(run) || !this.#isNew({ ...about, finding: taken, again: null }))
      return patterns;
    const write = LostWrite.in(run, yield* this.#usual(about, 1));
    if (write?.hasTakenNumber !== true) return patterns;
    const schedule = write.schedules.control;
    const control = yield* this.#run({ purpose: 'check', schedule, seed, unit, hung: run });
    return hasHung(control) ? patterns.filter(each => each !== taken) : patterns;
  }

  /** The record proves the finding. This only chooses the schedule that repeats it. */
  *#withSchedule(evidence: Evidence, [steady, planned]: readonly RunFaults[]): Runs<Evidence> {
    if (steady === undefined || planned === undefined || !this.#isNew(evidence)) return evidence;
    return (yield* this.repeats(evidence, steady)) ? { ...evidence, schedule: steady } : evidence;
  }

  *#usual(origin: Origin, count: number): Runs<readonly Observation[]> {
    const known = (): readonly Observation[] => this.#baselines.get(origin.unit) ?? [];
    while (known().length < count && !this.#list.isFlaky(origin.unit)) yield* this.#runWithoutFaults(origin);
    return known();
  }

  /** Returns whether the program has passed. @param isExcused a failure says nothing about the program */
  *#runWithoutFaults({ seed, unit }: Origin, isExcused = false): Runs<boolean> {
    const run = yield { purpose: 'baseline', schedule: [], seed, unit };
    if (!hasFailed(run) || !isExcused) this.addBaseline(run, unit);
    return !hasFailed(run);
  }

  *#control(origin: Origin, isExcused = false): Runs<boolean> {
    this.#controls.set(origin.unit, (this.#controls.get(origin.unit) ?? 0) + 1);
    return yield* this.#runWithoutFaults(origin, isExcused);
  }

  /** @param seen receives each run with its faults */
  #checks(origin: Origin, seen?: (run: Observation, schedule: FaultSchedule) => void): Checks {
    const { seed, unit } = origin;
    const scripts = this.#scripts;
    return {
      baselines: count => this.#usual(origin, count),
      *run(schedule) {
        const run = scripts.complete(yield { purpose: 'check', schedule, seed, unit });
        seen?.(run, schedule);
        return run;
      },
    };
  }

  /** Uses up one comparison. Returns false if none is left. */
  #mayCompare(subject: string, max = MAX_COMPARISONS): boolean {
    const count = this.#comparisons.get(subject) ?? 0;
    this.#comparisons.set(subject, count + 1);
    return count < max;
  }

  /** Returns whether a delayed reply has reached the wrong call. */
  *#checkDelay(about: Case): Runs<boolean> {
    const delayMs = longestDelayMs(about.run);
    const place = delayMs === 0 ? null : lateSuspectIn(about.run, yield* this.#usual(about, 1));
    if (place === null || !this.#mayCompare('late reply')) return false;
    const proof = yield* checkLateReply(place, this.#checks(about), delayMs);
    if (proof?.finding.level !== 'wrong') return false;
    this.#add({ ...about, ...proof });
    return true;
  }

  #ignoredIn(run: Observation, baselines: readonly Observation[]): IgnoredError | null {
    return IgnoredError.in(run, baselines, this.#hasServer);
  }

  /** For a program that has passed its checks, although a write got an error: returns whether it fails if that write is lost. */
  *#loseIgnoredWrite(about: Case): Runs<boolean> {
    const { seed, unit } = about;
    const baselines = yield* this.#usual(about, 1);
    const error = LostWrite.in(about.run, baselines) && this.#ignoredIn(about.run, baselines);
    const schedule = error?.request.call.outcome === 'done' ? error.scheduleLosing('command') : null;
    if (schedule === null || !this.#mayCompare(JSON.stringify(['lose', unit, error?.request.shape])))
      return false;
    const run = yield* this.#run({ purpose: 'check', schedule, seed, unit });
    return hasFailed(run) && (yield* this.examine({ ...about, run, schedule }, false));
  }

  /** For a program that seems to have passed an error on: returns another finding if it has ignored the error. */
  *#blameIgnoredError(about: Case): Runs<Finding | null> {
    const { run, seed, unit } = about;
    const isRead = this.#ignoredIn(run, yield* this.#usual(about, 1))?.request.operation?.isWrite === false;
    const baselines = yield* this.#usual(about, isRead ? BASELINE_RUNS : 1);
    const error = this.#ignoredIn(run, baselines);
    const finding = error?.finding(unit !== undefined) ?? null;
    const schedule = error?.scheduleLosing('reply') ?? null;
    if (finding === null || schedule === null) return finding;
    if (this.#list.covers(this.#list.judge({ ...about, finding, again: null }))) return finding;
    if (!this.#mayCompare(JSON.stringify(['execute', unit, error?.request.shape]))) return null;
    const control = yield* this.#run({ purpose: 'check', schedule, seed, unit });
    const isIgnored = this.#ignoredIn(control, baselines)?.request.shape === error?.request.shape;
    return isIgnored && !hasFailed(control) ? finding : null;
  }

  /** For a program that has passed its checks: returns whether a lost reply has given it another result. */
  *#compare(about: Case): Runs<boolean> {
    const baselines = yield* this.#usual(about, 1);
    const write = LostWrite.in(about.run, baselines);
    if (write === null || write.differencesFrom(baselines).length === 0) return false;
    const usual = yield* this.#usual(about, BASELINE_RUNS);
    const facts = write.differencesFrom(usual);
    if (facts.length === 0) return false;
    const expected = { ...about, finding: write.findingFor(facts, usual), again: null };
    if (!this.#isNew(expected)) {
      this.#add(expected);
      return true;
    }
    if (!this.#mayCompare(JSON.stringify([about.unit, shapeOf(write.operation)]))) return false;
    const failures: Case[] = [];
    const note = (run: Observation, schedule: FaultSchedule): void => {
      if (hasFailed(run)) failures.push({ ...about, run, schedule });
    };
    const proof: Proof | null = yield* compareResults(write, this.#checks(about, note));
    if (proof !== null) this.#add({ ...about, ...proof });
    for (const failure of failures) yield* this.examine(failure, false);
    return proof !== null;
  }

  /** For a program that has passed its checks: lists data that differs after a retry, if repeats and control runs agree. */
  *#compareData(about: Case): Runs<void> {
    const { schedule, seed, unit } = about;
    if (otherDataIn(about.run, yield* this.#usual(about, 1)) === null) return;
    const seen = otherDataIn(about.run, yield* this.#usual(about, BASELINE_RUNS));
    if (seen === null || this.#list.isFlaky(unit)) return;
    const evidence = { ...about, finding: seen.finding, again: null };
    if (!this.#isNew(evidence)) return this.#add(evidence);
    if (!this.#mayCompare(JSON.stringify(['data', unit, seen.shape]))) return;
    for (let round = 0; round < FIRST_ROUNDS; round++) {
      const run = yield* this.#run({ purpose: 'check', schedule, seed, unit });
      if (hasFailed(run)) return void (yield* this.examine({ ...about, run }, false));
      // The control run comes last, so that data which depends on the clock differs in it too.
      if (!(yield* this.#runWithoutFaults(about))) return;
      if (otherDataIn(run, this.#baselines.get(unit) ?? [])?.shape !== seen.shape) return;
    }
    this.#add({ ...evidence, again: { failed: FIRST_ROUNDS, runs: FIRST_ROUNDS } });
  }

  /** Finds the cause of the program's own failure, and checks that the faults are to blame. */
  *#explain(about: Case, schedules: readonly RunFaults[]): Runs<void> {
    const baselines = yield* this.#usual(about, 1);
    if (this.#list.isFlaky(about.unit)) return;
    const seen = diagnose(about.run, baselines);
    const risk = longestDelayMs(about.run) === 0 || isPassedOn(seen) ? null : lateRiskIn(about.run);
    if (risk !== null) this.#add({ ...about, finding: risk, again: null });
    const isDead = STAYS_DEAD.includes(seen.kind);
    const pending = this.#list.judge({ ...about, finding: { ...seen, doubt: UNCHECKED }, again: null });
    if (!isPassedOn(seen) && !this.#list.covers(pending)) this.#list.set(pending);
    const ignored = isPassedOn(seen) ? yield* this.#blameIgnoredError(about) : null;
    const isProven = this.#isProvenHang(about.run, seen);
    const finding =
      isDead || isProven ? seen : (ignored ?? (yield* this.#blameLostReply(about, seen, baselines)));
    const evidence = {
      ...about,
      finding,
      schedule: schedules[0] ?? about.schedule,
      again: null,
      needsControl: !isDead,
    };
    const checked =
      isProven || !isWeighty(finding) || !this.#isNew(evidence)
        ? evidence
        : yield* this.#confirm(evidence, schedules);
    // A program that fails anyway also looks as if it passed each error on.
    if (!isWeighty(checked.finding) && !this.#controls.has(about.unit)) yield* this.#control(about);
    this.#list.delete(pending);
    if (!this.#list.isFlaky(about.unit) || isDead) this.#add(checked);
  }

  /** A stuck call is the doing of the client library. Once such a hang has repeated, the others need no repeat, which costs a process. */
  #isProvenHang(run: Observation, seen: Finding): boolean {
    const isStuck = ({ end }: Observation, { kind, doubt }: Finding): boolean =>
      end.hasStuckCall === true && kind === 'hang' && doubt === undefined;
    return (
      isStuck(run, seen) &&
      this.#list.all.some(each => each.again !== null && isStuck(each.run, each.finding))
    );
  }

  /**
   * A program sees the same error whether or not its command was executed. If it passes when the command is lost, it has handled the
   * error, and the executed write is what made it fail.
   */
  *#blameLostReply(about: Case, seen: Finding, baselines: readonly Observation[]): Runs<Finding> {
    const { run, seed, unit } = about;
    const write = LostWrite.in(run, baselines);
    // A run that was stopped too early has not shown that the program fails.
    if (write === null || seen.doubt !== undefined || (isPassedOn(seen) && !write.isVisible)) return seen;
    const finding = write.finding(exitText(run.end));
    if (this.#list.covers(this.#list.judge({ ...about, finding, again: null }))) return finding;
    const { withIt, control: schedule } = write.schedules;
    const hung = hasHung(run) ? run : undefined;
    // An outage does more than lose this reply. The reply is only to blame if its loss alone is enough.
    if (
      write.ownFault === undefined &&
      !hasFailed(yield* this.#run({ purpose: 'check', schedule: withIt, seed, unit, hung }))
    )
      return seen;
    for (let round = isPassedOn(seen) ? 0 : 1; round < FIRST_ROUNDS; round++) {
      const control = yield* this.#run({ purpose: 'check', schedule, seed, unit, hung });
      if (control.missed.length > run.missed.length) return seen;
      if (isPassedOn(seen) && failedElsewhere(run, control)) return seen;
      if (!hasFailed(control)) continue;
      const cause = diagnose(control, baselines);
      return isPassedOn(cause) && !isPassedOn(seen) && !hasHung(run) ? { ...cause, calls: seen.calls } : seen;
    }
    return finding;
  }

  /** Repeats the failure, and runs the program without faults in between. */
  *#confirm(evidence: Evidence, schedules: readonly RunFaults[]): Runs<Evidence> {
    const { finding, run: first, seed, unit, needsControl } = evidence;
    const hung = hasHung(first) ? first : undefined;
    const isFirst = (this.#controls.get(unit) ?? 0) < FIRST_ROUNDS || this.#list.all.some(isUnsteady);
    const rounds = isFirst && hung === undefined ? FIRST_ROUNDS : 1;
    const left = [...schedules];
    let doubt = NOT_AGAIN;
    for (let failed = 0; left[0] !== undefined; ) {
      const schedule: RunFaults = left[0];
      const run = yield* this.#run({ purpose: 'check', schedule, seed, unit, hung });
      if (!hasFailed(run)) {
        left.shift();
        failed = 0;
        continue;
      }
      const cause = diagnose(run, this.#baselines.get(unit) ?? []);
      if (isPassedOn(cause) && BY_RESULT.includes(finding.kind)) return { ...evidence, finding: cause, run };
      // A client that stays dead may outlive the run, and then fails without faults too.
      const hasPassed = yield* this.#control(evidence, needsControl !== true);
      // One repeat is enough if its record shows the same cause.
      const isShown = STAYS_DEAD.includes(cause.kind) && cause.kind === finding.kind;
      if (++failed === rounds || !hasPassed || isShown)
        return { ...evidence, schedule, again: { failed, runs: failed } };
      doubt = NOT_ALWAYS;
    }
    return { ...evidence, finding: { ...finding, doubt } };
  }
}
