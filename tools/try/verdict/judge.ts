/**
 * The one judge of `raftkv try` and `explore`. It knows no process, socket or clock: it asks for runs, and returns the verdict.
 *
 * Its evidence is the record of calls, the report of the hook, and the program's own result. `rules.ts` has the table of verdicts.
 *
 * @module
 */

import { minimize } from '../../../src/base/minimize.ts';
import { type FaultSchedule, scheduleOf } from '../schedule.ts';
import type { IsOwnCall } from '../search/own-calls.ts';
import type { Attempt, AttemptResult } from '../search/search.ts';
import type { Acceptance } from './acceptance.ts';
import { CheckRuns } from './check-runs.ts';
import { crossSlotCalls } from './cross-slot.ts';
import { diagnose } from './diagnosis.ts';
import { Examiner } from './examiner.ts';
import { FailedRun } from './failed-calls.ts';
import { observationOf } from './failed-test.ts';
import { FindingList, isUnsteady, type JudgedFinding, type ListOptions } from './finding-list.ts';
import { refuseEachLine, refuseSecondWrites } from './refusals.ts';
import { inconclusive } from './rules.ts';
import {
  firedFaultsIn,
  hasFallenSilent,
  hasHung,
  type ObservedRun,
  type RunRequest,
  type Runs,
} from './run.ts';
import { LISTED } from './status.ts';

/** Chooses the faults of the runs. `Search` is one. */
export interface Plan {
  next(): Attempt | null;
  report(attempt: Attempt, result: AttemptResult): void;
  /** Draws several faults that the program has survived. */
  combination?(seed: number): Attempt | null;
  /** Why a search without a finding proves too little. */
  doubts?(): readonly string[];
}

export interface JudgeOptions extends ListOptions {
  /** Ends the search at the first failure. */
  readonly bails?: boolean;
  /** Whether the program is a server with a script that sends it requests. */
  readonly hasServer?: boolean;
  /** Whether the user has given a time limit that is no shorter than the usual one. Every back-off of the program then fits into it. */
  readonly hasLongLimit?: boolean;
  /** Whether the user has chosen the fault `expire`, and the store allows it. */
  readonly mayExpire?: boolean;
  /** Whether the user has chosen a fault that can stop an operation between two of its writes. */
  readonly mayRefuse?: boolean;
  /** Seed of the first run under faults. */
  readonly seed?: number;
  /** Maximum number of runs under faults. Checks do not count. */
  readonly runs?: number | undefined;
  /** If the plan needs fewer runs and finds nothing, random combinations of its faults fill up to this number. */
  readonly minRuns?: number;
  /** Returns true if no further search may start. A failure that was seen is still checked. */
  readonly isOver?: () => boolean;
  /** Returns true while there is time to postpone a slow run, so that a hang does not keep the other faults waiting. */
  readonly mayPostpone?: () => boolean;
  /** Called for each new finding, as soon as its status is known. */
  readonly onFinding?: (finding: JudgedFinding) => void;
}

export interface Verdict {
  readonly verdict: 'pass' | 'fail' | 'undecided';
  /** Why the verdict is `undecided`; otherwise null. */
  readonly doubt: string | null;
  /** The worst first. */
  readonly findings: readonly JudgedFinding[];
  /** The acceptances that no finding has needed. */
  readonly unused: readonly Acceptance[];
  /** Number of runs under faults, without checks. */
  readonly runs: number;
  readonly hasFaultFired: boolean;
}

type SearchRequest = RunRequest & { readonly attempt: Attempt };

const NO_FAULT = 'no fault struck, so the runs show nothing about the program';
/** Number of runs in a row that must fail before a shorter schedule is accepted. */
const RUNS_TO_BELIEVE = 2;
const RUNS_AT_THE_END = 3;

const isHarmless = ({ rule, status }: JudgedFinding): boolean => rule === 'harmless' && status === LISTED;

export class Judge {
  readonly #options: JudgeOptions;
  readonly #list: FindingList;
  readonly #checks: CheckRuns;
  readonly #examiner: Examiner;
  #started = 0;
  #runs = 0;
  #hasFaultFired = false;
  /** A run of a confirmed or accepted hang. Later runs need not wait as long. */
  #hung: ObservedRun | undefined;
  readonly #slow = new Map<Attempt, JudgedFinding>();
  /** The units that the search has given a run. `--runs` may end it before the others. */
  readonly #searched = new Set<string | undefined>();
  readonly #plans = new Set<Plan>();
  readonly #postponed: SearchRequest[] = [];

  constructor(options: JudgeOptions) {
    this.#options = options;
    this.#list = new FindingList(options);
    this.#checks = new CheckRuns(this.#list, options.hasServer === true, entry => {
      if (hasHung(entry.run) && entry.status !== 'undecided') this.#hung ??= entry.run;
      options.onFinding?.(entry);
    });
    this.#examiner = new Examiner(this.#checks, options.hasLongLimit === true);
  }

  /** Number of runs under faults that have begun. */
  get started(): number {
    return this.#started;
  }

  /** Gives the judge a run without faults. Otherwise the judge asks for one when it needs it. */
  addBaseline(run: ObservedRun, unit?: string): void {
    this.#checks.addBaseline(run, unit);
  }

  /** Lists the calls that a Redis Cluster would refuse. @param run a run of the whole program without faults */
  checkSlots(run: ObservedRun): void {
    const withoutFaults = { run, schedule: [], seed: 0, site: null };
    for (const ruling of crossSlotCalls(run)) this.#checks.add(withoutFaults, ruling);
  }

  /** Call this if the whole program is a test suite. Its failures then count as those of a test. */
  noteSuite(): void {
    this.#checks.isSuite = true;
  }

  get isSuite(): boolean {
    return this.#checks.isSuite;
  }

  /** Refuses the second of two writes that belong together. One run decides each such pair, so call this before the search. */
  *probeSecondWrites(unit?: string): Runs<void> {
    const { mayRefuse = false, mayExpire = false, seed = 1 } = this.#options;
    if (!mayRefuse || this.#started === this.#options.runs) return;
    const refused = yield* refuseSecondWrites(this.#checks, { seed, unit }, () => this.isOver, mayExpire);
    this.#hasFaultFired ||= refused > 0;
  }

  /** Runs the attempts of the plan. Several searches may share a plan, one for each job. */
  *search(plan: Plan): Runs<void> {
    this.#plans.add(plan);
    for (let next = this.#next(plan); next !== undefined; next = this.#next(plan)) {
      const { attempt } = next;
      const request = { ...next, hung: this.#hung };
      const run = yield request;
      // A suite hangs as a single test does: after some seconds without a call.
      if (run.isPostponed === true && !(this.isSuite && hasFallenSilent(run))) {
        this.#noteSlow(request, run);
        this.#postponed.push({ ...next, mayPostpone: false, postponed: run });
        continue;
      }
      this.#slow.delete(attempt);
      this.#searched.add(attempt.unit);
      const hasFailed = yield* this.examine(request, run);
      plan.report(attempt, {
        events: run.events,
        wasInjected: run.missed.length === 0,
        hasFailed,
        isUnsteady:
          hasFailed && this.#list.all.some(entry => entry.seed === request.seed && isUnsteady(entry)),
      });
    }
  }

  /** Refuses one call of each line in a test. Call this after its search, because many such runs hang. */
  *probeLines(unit: string, isOwn: IsOwnCall): Runs<void> {
    const { mayRefuse = false, seed = 1 } = this.#options;
    if (!mayRefuse || !this.#searched.has(unit)) return;
    yield* refuseEachLine(this.#checks, { seed, unit }, isOwn, () => this.isOver);
  }

  /** A run that was stopped stays undecided until its repeat has had the whole time limit. */
  #noteSlow({ schedule, seed, unit, attempt }: SearchRequest, run: ObservedRun): void {
    const baselines = this.#checks.known({ unit });
    const { finding } = diagnose(run, baselines);
    const ruling = this.#checks.isTest({ unit })
      ? observationOf(finding, new FailedRun(run, baselines))
      : inconclusive(finding, 'postponed');
    const site = attempt.step?.site ?? null;
    this.#slow.set(attempt, this.#checks.judge({ run, schedule, seed, unit, site }, ruling));
  }

  /** The postponed runs follow the plan, or interrupt it when the time gets short. */
  #next(plan: Plan): SearchRequest | undefined {
    if (this.#started === this.#options.runs || this.isOver) {
      // Without its repeat, a slow run of a plain program would leave the verdict undecided.
      return (this.isSuite && this.isOver) || this.#list.has('fail') ? undefined : this.#postponed.shift();
    }
    const mayPostpone = this.#options.mayPostpone?.() === true;
    const attempt = mayPostpone || this.#postponed.length === 0 ? plan.next() : null;
    if (attempt === null && this.#postponed.length > 0) return this.#postponed.shift();
    const seed = (this.#options.seed ?? 1) + this.#started;
    const mayCombine = this.#started < (this.#options.minRuns ?? 0) && this.#list.all.every(isHarmless);
    const chosen = attempt ?? (mayCombine ? (plan.combination?.(seed) ?? null) : null);
    if (chosen === null) return undefined;
    this.#started++;
    const plainLine = this.#list.knowsDroppedCalls ? chosen.step?.plainLine : undefined;
    const lines = plainLine === undefined ? chosen.lines : chosen.lines.with(-1, plainLine);
    return {
      purpose: 'search',
      schedule: scheduleOf(lines),
      seed,
      unit: chosen.unit,
      attempt: { ...chosen, lines },
      mayPostpone: mayPostpone || this.isSuite,
    };
  }

  /** Runs faults that the user has chosen, once or until they show a finding. */
  *replay(schedule: RunRequest['schedule'], seed = 1, unit?: string): Runs<void> {
    const isOpen = (): boolean => !this.#list.has('fail') && !this.#list.has('undecided');
    while (this.#started < (this.#options.runs ?? 1) && isOpen()) {
      this.#started++;
      const request = { purpose: 'search', schedule, seed, unit } as const;
      yield* this.examine(request, yield request);
    }
  }

  /** Judges a run under faults, and asks for the runs that this needs. Returns whether the program has failed in it. */
  *examine({ schedule, seed, unit, attempt }: RunRequest, run: ObservedRun): Runs<boolean> {
    this.#runs++;
    this.#hasFaultFired ||= firedFaultsIn(run).length + (run.otherFaults ?? 0) > 0;
    const site = attempt?.step?.site ?? null;
    return yield* this.#examiner.examine({ run, schedule, seed, unit, site }, attempt !== undefined);
  }

  /** Delays single replies for longer than most programs wait, to see whether one of them reaches the wrong call. */
  *probeLateReplies(unit?: string): Runs<void> {
    yield* this.#examiner.probeLateReplies({ seed: this.#options.seed ?? 1, unit }, () => this.isOver);
  }

  /** Removes the faults that a failure does not need, and counts how often the rest repeats it. */
  *shorten(entry: JudgedFinding, isOver: () => boolean): Runs<void> {
    const { schedule, again } = entry;
    if (schedule === 'script' || schedule.length === 0 || (schedule.length === 1 && again !== null)) return;
    let shortest: FaultSchedule = schedule;
    const candidates = minimize(schedule);
    for (let next = candidates.next(); !next.done && schedule.length > 1 && !isOver();) {
      let isEnough = next.value.length > 0;
      for (let run = 0; run < RUNS_TO_BELIEVE && isEnough; run++)
        isEnough = yield* this.#examiner.repeats(entry, next.value);
      if (isEnough) shortest = next.value;
      this.#list.set({ ...entry, schedule: shortest });
      next = candidates.next(isEnough);
    }
    const counts = { failed: 0, runs: 0 };
    while (counts.runs < RUNS_AT_THE_END && !isOver()) {
      if (yield* this.#examiner.repeats(entry, shortest)) counts.failed++;
      counts.runs++;
      this.#list.set({ ...entry, schedule: shortest, again: { ...counts } });
    }
  }

  /** Returns the verdict on the runs so far. */
  verdict(): Verdict {
    const { unused } = this.#list;
    const findings = this.#list.with([...this.#slow.values()]);
    const [worst] = findings;
    const counts = { findings, unused, runs: this.#runs, hasFaultFired: this.#hasFaultFired };
    if (worst?.status === 'fail') return { ...counts, verdict: 'fail', doubt: null };
    const open = findings.filter(({ status }) => status === 'undecided');
    const doubt =
      open[0]?.finding.doubt ??
      [...this.#plans].flatMap(plan => plan.doubts?.() ?? [])[0] ??
      (this.#hasFaultFired ? null : NO_FAULT);
    return { ...counts, verdict: doubt === null ? 'pass' : 'undecided', doubt };
  }

  /** Whether a script has kept the judge from deciding if the program recovers. */
  get hasUnjudgedRecovery(): boolean {
    return this.#examiner.hasUnjudgedRecovery;
  }

  /** Whether no further search may start. */
  get isOver(): boolean {
    return (this.#options.bails === true && this.#list.has('fail')) || this.#options.isOver?.() === true;
  }
}
