/**
 * Searches a test suite: each fault goes to the cheapest test that reaches its call site, and that test is repeated inside its runner.
 * The sites that no test covers get their faults with the whole command.
 *
 * @module
 */
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { callsIn } from '../search/calls.ts';
import { type CallState, type Coverage, stepsLeft } from '../search/coverage.ts';
import { canStopOperations, type FaultKind } from '../search/fault-kinds.ts';
import { Ledger } from '../search/ledger.ts';
import { type IsOwnCall, ownCallTest } from '../search/own-calls.ts';
import { handshakeIn } from '../search/plan-connections.ts';
import { type PlannedFault, RANK } from '../search/planned-fault.ts';
import { Search, type SuiteScope } from '../search/search.ts';
import { type Site, Sites } from '../search/sites.ts';
import type { Trial } from '../trial.ts';
import { expiringKeysIn } from '../verdict/findings/expiry.ts';
import type { Judge, Plan } from '../verdict/judge.ts';
import { secondWriteRefusals } from '../verdict/refusals.ts';
import { type Compute, drive, hasFailed, type RunRequest, type Runs } from '../verdict/run.ts';
import { scriptsIn } from './first-data.ts';
import { SuiteRunner } from './suite-runner.ts';
import type { SuiteStore } from './suite-store.ts';
import { isSlow, type SuiteTest } from './suite-test.ts';
import type { SurveyedTest } from './survey.ts';
import { compareTexts, hasIdlePauses, inOrderOfCost, lacksCalls } from './test-order.ts';

export interface SuiteOptions {
  /** The first run of the command, and its tests. */
  readonly whole: Trial;
  readonly tests: readonly SurveyedTest[];
  /** Only the tests whose names contain this text get faults. */
  readonly only: string | undefined;
  readonly kinds: readonly FaultKind[];
  /** Number of nodes of each store. */
  readonly nodes: number;
  /** One for each job. */
  readonly stores: readonly SuiteStore[];
  readonly limitMs: number | undefined;
  /** The time for the whole search. */
  readonly searchMs: number;
  readonly signal: AbortSignal;
  readonly isOver: () => boolean;
  readonly compute: Compute;
  /** Called after each run. The next one does not wait for it. */
  readonly onRun: (request: RunRequest, trial: Trial) => Promise<void>;
}

interface LeftOutTest {
  readonly test: string;
  readonly reason: string;
}

export interface TestCost {
  readonly test: string;
  readonly runs: number;
  readonly runMs: number;
}

export interface SuiteSummary {
  /** Number of tests that ran, and of those that get faults. */
  readonly tests: number;
  readonly struck: number;
  readonly leftOut: readonly LeftOutTest[];
}

/** A runner that sends nothing for this time, plus twice the time of the whole command, has stalled. */
const SILENCE_MS = 10_000;
/** A test whose runs take this long together waits for the others, so that it cannot use up the time of the search before them. */
const COSTLY_MS = 60_000;
/** A run needs about this much beyond its test: for the data, for clients that reconnect, and for the checks of a failure. */
const RUN_OVERHEAD_MS = 300;
const LONG_SEARCH_MS = 90_000;
/** Hangs and checks can make a search this many times longer than expected. */
const SAFETY_FACTOR = 4;
const BASELINE: RunRequest = { purpose: 'baseline', schedule: [], seed: 0 };

/** Chooses the steps that all tests get before any test gets its later ones. */
type Stage = (step: PlannedFault, search: Search) => boolean;

const DECISIVE: Stage = (step, search) => search.isDecisive(step);
/** Lost replies of writes find much, and rarely wait for a hang. */
const LOST_WRITES: Stage = ({ kind, rank }) => kind === 'reply' && rank <= RANK.promising;
const PROMISING: Stage = ({ kind, rank }) => kind !== 'reply' && rank <= RANK.promising;

const runsLeft = ({ steps }: Search): number =>
  [...steps.values()].filter(result => result === 'left').length;

const totalMs = ({ runs, runMs }: TestCost): number => runs * runMs;

export class SuiteSearch {
  readonly #leftOut: LeftOutTest[];
  readonly #options: SuiteOptions;
  readonly #isOwn: IsOwnCall;
  readonly #sites = new Sites(true);
  readonly #shared: Required<Pick<SuiteScope, 'sites' | 'ledger' | 'handshake'>>;
  /** The site of each call of the program in the first run, by its event. */
  readonly #siteOf: ReadonlyMap<RecordedEvent, Site>;
  readonly #hasOwnCalls: boolean;
  /** The sites for which a test has had a step. */
  readonly #planned = new Set<Site>();
  #rest: Search | null = null;
  /** The test that gets the steps with each aim. */
  readonly #owners = new Map<string, string>();
  readonly #searches = new Map<string, Search>();
  /** The tests in which the store refuses the second of two writes. */
  readonly #withWritePairs = new Set<string>();
  /** The tests that get faults, each with the runner of its job. */
  readonly #chosen = new Map<string, { readonly test: SuiteTest; readonly runner: SuiteRunner }>();
  readonly #runners: readonly SuiteRunner[];
  #told: Promise<void> = Promise.resolve();

  /** Returns null if no passing test makes a call that can get a fault. The command then counts as a whole. @throws OperationFailed instead, if `only` is given */
  static of(options: SuiteOptions): SuiteSearch | null {
    const search = new SuiteSearch(options);
    const { only, tests } = options;
    if (search.#hasOwnCalls) return search;
    if (only === undefined) return null;
    const [first] = search.#leftOut;
    if (first !== undefined) throw new OperationFailed(`--test: ${first.test} ${first.reason}`);
    if (tests.length === 0)
      throw new OperationFailed(
        '--test needs node:test, Vitest, Jest, Mocha, AVA or pytest, and works with neither --serve, --stop-after, --no-source-lines nor the fault crash',
      );
    const isNamed = tests.some(({ name }) => name.includes(only));
    throw new OperationFailed(
      `--test: no test ${isNamed ? `with ${only} in its name calls Redis` : `has ${only} in its name`}`,
    );
  }

  private constructor(options: SuiteOptions) {
    const { tests, only, stores, whole } = options;
    this.#options = options;
    const exact = tests.filter(({ name }) => name === only);
    const named = exact.length > 0 ? exact : tests.filter(({ name }) => name.includes(only ?? ''));
    this.#leftOut = named.flatMap(({ name, error }) =>
      error === null ? [] : { test: name, reason: `fails without faults: ${error.trim().split('\n')[0]}` },
    );
    const passed = inOrderOfCost(named.filter(({ error }) => error === null));
    const calls = passed.flatMap(({ events }) => callsIn(events));
    this.#isOwn = ownCallTest(calls);
    this.#hasOwnCalls = calls.some(this.#isOwn);
    const recorded = callsIn(whole.events);
    const sites = this.#sites.of(recorded.filter(this.#isOwn));
    this.#siteOf = new Map([...sites].map(([{ event }, site]) => [event, site]));
    this.#shared = {
      sites: this.#sites,
      ledger: new Ledger(recorded, sites),
      handshake: handshakeIn(whole.events),
    };
    const scripts = scriptsIn(whole.events);
    const silenceMs = SILENCE_MS + 2 * whole.end.elapsedMs;
    // The tests of a file share a job, because a test may need the earlier ones.
    const files = [...new Set(tests.map(({ file }) => file))];
    const seen = { hasStuckCall: false, lastingFaults: new Set<string>() };
    const jobs = stores.map(store => {
      const own = new Map<string, SuiteTest>();
      return {
        own,
        store,
        runner: new SuiteRunner({ ...options, store, tests: own, scripts, silenceMs, seen }),
      };
    });
    this.#runners = jobs.map(({ runner }) => runner);
    for (const surveyed of passed) {
      const { name, file, elapsedMs, events, endedAtMs } = surveyed;
      this.#plan(surveyed, events, endedAtMs);
      const job = jobs[files.indexOf(file) % jobs.length];
      if (job === undefined) continue;
      const test = {
        name,
        file,
        elapsedMs,
        isRepeatable: surveyed.isRepeatable && job.store.login !== null,
        needsSlowTests: !tests
          .slice(0, tests.indexOf(surveyed))
          .some(other => other.file === file && isSlow(other)),
        needsAllFiles: false,
        skipsPauses: hasIdlePauses(surveyed),
        wanted: null,
      };
      job.own.set(name, test);
      this.#chosen.set(name, { test, runner: job.runner });
    }
    for (const site of this.#uncovered)
      this.#shared.ledger.excluded.set(site, this.#whyUncovered ?? 'notReached');
  }

  get coverage(): Coverage {
    const [first = new Search([], []), ...others] = [
      ...this.#searches.values(),
      ...(this.#rest === null ? [] : [this.#rest]),
    ];
    return Search.coverageOf([first, ...others]);
  }

  get summary(): SuiteSummary {
    return {
      tests: this.#options.tests.length,
      struck: this.#testsWithFaults.length,
      leftOut: this.#leftOut,
    };
  }

  /** The sites of the first run that no usable test reaches, or whose faults have all missed there. */
  get #uncovered(): ReadonlySet<Site> {
    const leftOut = new Set(this.#leftOut.map(({ test }) => test));
    const sitesIn = ({ events }: SurveyedTest): readonly Site[] =>
      events.flatMap(event => this.#siteOf.get(event) ?? []);
    const chosen = this.#options.tests.filter(({ name }) => this.#chosen.has(name));
    const steps = [...this.#searches.values()].flatMap(({ steps }) => [...steps]);
    const covered = new Set(steps.flatMap(([{ site }, result]) => (result === 'missed' ? [] : site)));
    const inTests = new Set(chosen.filter(({ name }) => !leftOut.has(name)).flatMap(sitesIn));
    const isOpen = (site: Site): boolean => this.#planned.has(site) || !inTests.has(site);
    const current = new Set(this.#sites.all);
    return new Set(
      [...new Set(this.#siteOf.values())].filter(
        site => current.has(site) && !covered.has(site) && isOpen(site),
      ),
    );
  }

  /** Null if the whole command can get the faults of the uncovered sites. */
  get #whyUncovered(): CallState | null {
    const { only, whole } = this.#options;
    return only !== undefined ? 'notChosen' : hasFailed(whole) ? 'failingTest' : null;
  }

  /** Call this after `search`. Returns the search of the whole command for the sites that no test has covered; null if there is none. */
  planRest(): Search | null {
    const [uncovered, why, { ledger }] = [this.#uncovered, this.#whyUncovered, this.#shared];
    ledger.excluded.clear();
    if (why !== null) for (const site of uncovered) ledger.excluded.set(site, why);
    if (why !== null || uncovered.size === 0) return null;
    const { kinds, whole, stores } = this.#options;
    // The tests have covered the life of a connection.
    this.#rest = new Search(
      kinds.filter(kind => kind !== 'outage' && kind !== 'loading'),
      whole.events,
      {
        suite: { ...this.#shared, claim: () => true, isSearched: site => uncovered.has(site) },
        endedAtMs: whole.beganAtMs + whole.end.elapsedMs,
        keepsHandshakes: true,
        isShared: stores.some(({ login }) => login === null),
        isOwn: this.#isOwn,
        expiringKeysIn,
      },
    );
    return this.#rest;
  }

  /** The time that the runs which are left will probably take. */
  get expectedMs(): number {
    return (
      this.#costs.reduce((sum, { runs, runMs }) => sum + runs * (runMs + RUN_OVERHEAD_MS), 0) +
      2 * this.#options.whole.end.elapsedMs
    );
  }

  /** The test whose runs will take longest together. */
  get costliest(): TestCost | undefined {
    return this.#costs.toSorted((a, b) => totalMs(b) - totalMs(a))[0];
  }

  get #costs(): readonly TestCost[] {
    return [...this.#searches].map(([test, search]) => ({
      test,
      runs: runsLeft(search),
      runMs: this.#chosen.get(test)?.test.elapsedMs ?? 0,
    }));
  }

  /** Names of the tests that get faults, by file. Runners choose the order of the files anew each time. */
  get #testsWithFaults(): readonly string[] {
    const owners = new Set(this.#owners.values());
    return this.#options.tests
      .toSorted((a, b) => compareTexts(a.file, b.file))
      .flatMap(({ name }) => (owners.has(name) ? name : []));
  }

  /** Runs the search of each test. A long search may not reach its end, so all its tests get their promising faults first. */
  async search(judge: Judge): Promise<void> {
    const names = this.#testsWithFaults;
    const costly = this.#costs.flatMap(cost => (totalMs(cost) >= COSTLY_MS ? cost.test : []));
    const cheap = names.filter(name => !costly.includes(name));
    /** Null for a test that is left out. */
    const begun = new Map<string, Search | null>();
    const searchTest = async (name: string, stage?: Stage): Promise<void> => {
      const search = begun.has(name) ? begun.get(name) : await this.#begin(name, judge);
      begun.set(name, search ?? null);
      if (search == null) return;
      const isDone =
        (await this.#drive(judge.probeSecondWrites(name), name)) !== null &&
        (await this.#drive(judge.search(this.#planOf(search, stage)), name)) !== null;
      if (!isDone) begun.set(name, null);
      if (!isDone && runsLeft(search) > 0) this.#leaveOut(name, 'did not pass again after a fault');
      if (!isDone || stage !== undefined) return;
      await this.#drive(judge.probeLines(name, this.#isOwn), name);
      if (name === names.at(-1) && this.#options.kinds.includes('delay'))
        await this.#drive(judge.probeLateReplies(name), name);
    };
    // Each stage starts the command once more, which a search that has time to spare can save.
    const isShort = this.expectedMs < Math.min(LONG_SEARCH_MS, this.#options.searchMs / SAFETY_FACTOR);
    const early = isShort ? [] : [DECISIVE, LOST_WRITES, PROMISING];
    const rounds = [
      ...early.map(stage => ({ stage, tests: names.filter(name => this.#isPromising(name, stage)) })),
      { stage: undefined, tests: cheap },
      ...[DECISIVE, LOST_WRITES, undefined].map(stage => ({ stage, tests: costly })),
    ];
    for (const { tests, stage } of rounds)
      if (!this.#options.signal.aborted && !this.#options.isOver())
        await this.#forEach(tests, name => searchTest(name, stage));
  }

  /** Whether the test has steps of this stage, and these alone are not costly. */
  #isPromising(name: string, stage: Stage): boolean {
    const search = this.#searches.get(name);
    if (search === undefined) return false;
    const steps = [...search.steps.keys()].filter(step => stage(step, search));
    const length = steps.length + Number(stage === DECISIVE && this.#withWritePairs.has(name));
    return length > 0 && length * (this.#chosen.get(name)?.test.elapsedMs ?? 0) < COSTLY_MS;
  }

  /** Returns the search of a test, planned on a new run without faults. Null if the test is left out. */
  async #begin(name: string, judge: Judge): Promise<Search | null> {
    const baseline = await this.#baseline(name, judge);
    const surveyed = this.#options.tests.find(each => each.name === name);
    if (baseline === null || surveyed === undefined) return null;
    const endedAtMs = baseline.beganAtMs + baseline.end.elapsedMs;
    return this.#options.compute(baseline, () => this.#plan(surveyed, baseline.events, endedAtMs));
  }

  /** Gives the faults of the user's script to the cheapest test that `only` names. */
  async replay(judge: Judge, seed: number): Promise<void> {
    await this.#forEach([...this.#chosen.keys()].slice(0, 1), async name => {
      if ((await this.#baseline(name, judge)) !== null)
        await this.#drive(judge.replay('script', seed, name), name);
    });
  }

  /** Random combinations only fill up a short search, so they wait until no test has a step left. */
  #planOf(search: Search, stage?: Stage): Plan {
    return {
      next: () => search.next(stage && (step => stage(step, search))),
      report: (attempt, result) => search.report(attempt, result),
      doubts: () => search.doubts(),
      combination: seed => (stepsLeft(this.coverage) === 0 ? search.combination(seed) : null),
    };
  }

  async #forEach(names: readonly string[], work: (name: string) => Promise<unknown>): Promise<void> {
    const ends = await Promise.allSettled(names.map(work));
    await Promise.allSettled(this.#runners.map(runner => runner.idle()));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
    await this.#told;
  }

  #drive(runs: Runs<void>, name: string): Promise<unknown> {
    return drive(
      runs,
      request => this.#run(name, request, request.purpose === 'search'),
      this.#options.compute,
    );
  }

  async #run(name: string, request: RunRequest, isOptional: boolean): Promise<Trial | null> {
    const { test, runner } = this.#chosen.get(name) ?? {};
    const trial = test === undefined ? null : ((await runner?.run(test, request, isOptional)) ?? null);
    if (trial !== null) this.#told = this.#told.then(() => this.#options.onRun(request, trial));
    this.#told.catch(() => {});
    return trial;
  }

  #plan({ name, hasFixedTimeout }: SurveyedTest, events: SurveyedTest['events'], endedAtMs: number): Search {
    const claim = (aim: string): boolean => {
      if (!this.#owners.has(aim)) this.#owners.set(aim, name);
      return this.#owners.get(aim) === name;
    };
    const suite = { ...this.#shared, unit: name, claim };
    const kinds = this.#options.kinds.filter(kind => kind !== 'outage' || !hasFixedTimeout);
    const isShared = this.#options.stores.some(({ login }) => login === null);
    const search = new Search(kinds, events, {
      suite,
      endedAtMs,
      isShared,
      nodes: this.#options.nodes,
      isOwn: this.#isOwn,
      expiringKeysIn,
    });
    const refusals = canStopOperations(kinds)
      ? secondWriteRefusals(events, kinds.includes('expire') && !isShared)
      : [];
    if (refusals.filter(({ id }) => claim(id)).length > 0) this.#withWritePairs.add(name);
    this.#searches.set(name, search);
    for (const { site } of search.steps.keys()) this.#planned.add(site);
    return search;
  }

  /**
   * Runs a test twice without faults. Returns the run on which its faults are planned, or null if it is left out. The second run may lack
   * calls that the program makes only once in a process; each fault then needs a new process.
   */
  async #baseline(name: string, judge: Judge): Promise<Trial | null> {
    const { test } = this.#chosen.get(name) ?? {};
    const surveyed = this.#options.tests.find(each => each.name === name);
    const runs: Trial[] = [];
    do {
      const trial = await this.#run(name, { ...BASELINE, unit: name }, true);
      if (trial === null) {
        this.#leaveOut(name, 'did not run again under this name, or failed then');
        return null;
      }
      const isHurried = test !== undefined && (test.skipsPauses || !test.needsSlowTests);
      if (isHurried && runs.length === 0 && this.#lacksCalls(trial, surveyed)) {
        [test.skipsPauses, test.needsSlowTests] = [false, true];
        return this.#baseline(name, judge);
      }
      if (!hasFailed(trial)) runs.push(trial);
    } while (runs.length === 1 && test?.isRepeatable === true);
    const [first, second] = runs;
    if (test !== undefined && second !== undefined && this.#lacksCalls(second, first)) {
      test.isRepeatable = false;
      runs.pop();
    }
    for (const trial of runs) judge.addBaseline(trial, name);
    return runs.at(-1) ?? null;
  }

  #lacksCalls(run: Pick<Trial, 'events'>, earlier: Pick<Trial, 'events'> | undefined): boolean {
    const [now = [], before = []] = [run, earlier].map(each =>
      callsIn(each?.events ?? []).filter(this.#isOwn),
    );
    return lacksCalls(now, before);
  }

  #leaveOut(test: string, reason: string): void {
    if (this.#options.signal.aborted || this.#options.isOver()) return;
    this.#leftOut.push({ test, reason });
    this.#searches.get(test)?.abandon();
  }
}
