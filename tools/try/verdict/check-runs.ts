/**
 * The runs with which the judge checks a suspicion: runs without faults, repeats and control runs. Also adds the findings to the list.
 *
 * @module
 */
import { expiryOf, startsSecondRequest } from '../../../src/contract/calls/client-fault.ts';
import { scheduleOf } from '../schedule.ts';
import { flakyFinding } from './diagnosis.ts';
import type { Evidence, FaultRun, FindingList, JudgedFinding } from './finding-list.ts';
import { expiryRulings } from './findings/expiry.ts';
import { racesIn, rulingsIn } from './findings/find.ts';
import type { CallErrors, RecordOptions } from './findings/record.ts';
import { KnownScripts } from './known-scripts.ts';
import { inconclusive, isProof, isProofOrRisk, type Ruling } from './rules.ts';
import { firedFaultsIn, hasFailed, type ObservedRun, type RunFaults, type RunOn, type Runs } from './run.ts';

export type Origin = Pick<FaultRun, 'seed' | 'unit'>;

/** Counts and results are only compared with at least this many runs without faults, because they may differ in each run. */
export const BASELINE_RUNS = 2;
const MAX_BASELINES = 3;
/** Number of repeats, and of control runs, for the first failure of a program. One of each is enough for the later ones. */
export const FIRST_ROUNDS = 2;
/** Number of comparisons that may find nothing, for each shape of a write and for late replies. */
const MAX_COMPARISONS = 3;

function callErrorsOf({ hookReport }: ObservedRun): CallErrors {
  const { rejected = [], passedToTest = [], failedWith = null } = hookReport ?? {};
  const passedOn = failedWith === null ? passedToTest : [...passedToTest, failedWith];
  return { rejected: rejected.map(({ id }) => id), passedOn: passedOn.map(({ id }) => id) };
}

/** Returns the findings in the record of a run. */
export function patternsIn(
  run: ObservedRun,
  baselines: readonly ObservedRun[],
  known: Pick<RecordOptions, 'endsAsUsual' | 'isSuite'> = {},
): readonly Ruling[] {
  const passesOwnChecks = !hasFailed(run);
  if (run.injections.some(expiryOf))
    return expiryRulings(run.events, firedFaultsIn(run), { ...run, passesOwnChecks });
  // The record does not explain the data if a fault has changed keys, or if the program has run twice.
  if (!run.isRecordComplete) return [];
  const baseline = baselines.map(({ events }) => events);
  const options = { ...run, ...known, passesOwnChecks, baseline, callErrors: callErrorsOf(run) };
  return (run.injections.some(startsSecondRequest) ? racesIn : rulingsIn)(run.events, options);
}

export class CheckRuns {
  readonly list: FindingList;
  /** Whether the calls come from a server, whose responses only a hook can see. */
  readonly hasServer: boolean;
  /** Whether the whole command is a test suite. */
  isSuite = false;
  readonly #tell: (finding: JudgedFinding) => void;
  readonly #baselines = new Map<string | undefined, readonly ObservedRun[]>();
  /** The units that have failed in a run without faults. */
  readonly #flaky = new Set<string | undefined>();
  readonly #comparisons = new Map<string, number>();
  readonly #scripts = new KnownScripts();
  #controlRuns = 0;

  constructor(list: FindingList, hasServer: boolean, tell: (finding: JudgedFinding) => void) {
    this.list = list;
    this.hasServer = hasServer;
    this.#tell = tell;
  }

  /** Whether the result of the run is that of a test suite, which was written for the path without faults. */
  isTest({ unit }: Pick<Origin, 'unit'>): boolean {
    return this.isSuite || unit !== undefined;
  }

  isFlaky({ unit }: Pick<Origin, 'unit'>): boolean {
    return this.#flaky.has(unit);
  }

  add(faultRun: FaultRun, ruling: Ruling, again: Evidence['again'] = null): void {
    const entry = this.judge(faultRun, ruling, again);
    if (this.list.add(entry)) this.#tell(entry);
  }

  /** Returns the finding as it would be listed. */
  judge(faultRun: FaultRun, { rule, finding, atFault, obstacle }: Ruling, again: Evidence['again'] = null) {
    return this.list.judge({ ...faultRun, rule, finding, atFault, obstacle, again });
  }

  /** Whether the list has this finding already. */
  isListed(faultRun: FaultRun, ruling: Ruling): boolean {
    return this.list.covers(this.judge(faultRun, ruling));
  }

  /** Whether the finding could change the verdict or the list, so that further runs are worth their time. */
  isNew(faultRun: FaultRun, ruling: Ruling): boolean {
    const entry = this.judge(faultRun, ruling);
    return entry.status !== 'accepted' && !this.list.covers(entry);
  }

  /** Takes a run without faults. Clients can race without any fault, so its record is searched too. */
  addBaseline(given: ObservedRun, unit: string | undefined): void {
    const run = this.#scripts.complete(given);
    const withoutFaults = { run, schedule: [], seed: 0, unit, site: null };
    const others = this.known({ unit });
    const harms = patternsIn(run, others).filter(isProofOrRisk);
    for (const harm of harms) this.add(withoutFaults, harm);
    if (!hasFailed(run)) {
      this.#baselines.set(unit, [...others, run].slice(-MAX_BASELINES));
      return;
    }
    this.#flaky.add(unit);
    if (!this.isTest({ unit })) this.list.withdrawFailures();
    if (harms.some(isProof)) return;
    const finding = flakyFinding(run);
    if (this.isTest({ unit })) this.add(withoutFaults, { rule: 'test-failed', finding });
    else this.add(withoutFaults, inconclusive(finding, 'fails-without-faults'));
  }

  /** Returns the runs without faults so far. */
  known({ unit }: Pick<Origin, 'unit'>): readonly ObservedRun[] {
    return this.#baselines.get(unit) ?? [];
  }

  /** Returns at least this many runs without faults, unless one of them fails. */
  *baselines(origin: Origin, count = 1): Runs<readonly ObservedRun[]> {
    while (this.known(origin).length < count && !this.isFlaky(origin))
      yield* this.passesWithoutFaults(origin);
    return this.known(origin);
  }

  /** @param mayFail a failure says nothing about the program, because a dead client of an earlier run may be its cause */
  *passesWithoutFaults({ seed, unit }: Origin, mayFail = false): Runs<boolean> {
    const run = yield { purpose: 'baseline', schedule: [], seed, unit };
    if (!hasFailed(run) || !mayFail) this.addBaseline(run, unit);
    return !hasFailed(run);
  }

  /** Runs a program that has failed once more without faults. */
  *passesControl(origin: Origin, mayFail = false): Runs<boolean> {
    this.#controlRuns++;
    return yield* this.passesWithoutFaults(origin, mayFail);
  }

  /** Number of calls of `passesControl`. */
  get controlRuns(): number {
    return this.#controlRuns;
  }

  /**
   * @param hung an earlier run that has hung, so that this one need not wait as long
   * @param extraMs time that a test gets beyond its timeout
   */
  *run({ seed, unit }: Origin, schedule: RunFaults, hung?: ObservedRun, extraMs = 0): Runs<ObservedRun> {
    return this.#scripts.complete(yield { purpose: 'check', schedule, seed, unit, hung, extraMs });
  }

  /** Lets a service run beyond its usual end. */
  *runOn({ seed }: Origin, schedule: RunFaults, runOn: RunOn): Runs<ObservedRun> {
    return this.#scripts.complete(yield { purpose: 'check', schedule, seed, runOn });
  }

  /** Uses up one comparison. Returns false if none is left. */
  mayCompare(subject: readonly unknown[], max = MAX_COMPARISONS): boolean {
    const id = JSON.stringify(subject);
    const count = this.#comparisons.get(id) ?? 0;
    this.#comparisons.set(id, count + 1);
    return count < max;
  }

  /** If the store had a script before the first run, an empty script cache makes the program send its text. */
  *withScripts(faultRun: FaultRun): Runs<FaultRun> {
    const complete = (run: ObservedRun): ObservedRun => this.#scripts.complete(run);
    const hash = this.#scripts.unknownIn(complete(faultRun.run));
    if (hash !== undefined && this.mayCompare([hash], 1)) {
      yield* this.run(faultRun, scheduleOf(['clients cause noscript at next evalsha']));
      for (const [unit, runs] of this.#baselines) this.#baselines.set(unit, runs.map(complete));
    }
    return { ...faultRun, run: complete(faultRun.run) };
  }
}
