/**
 * Runs the course's own tests on a lab, in rounds, and decides what each failure proves.
 *
 * A failure in virtual time is certain if no timing excuses it, if its RPCs prove a forbidden step, or if the test also fails in real time.
 * One certain failure decides a part. The other failures of that part then count without a run in real time.
 *
 * @module
 */
import { availableParallelism } from 'node:os';
import { sideBySide } from '../challenge/side-by-side.ts';
import type { TestBuild } from '../course/build-lab.ts';
import type { SceneResult } from '../scenes/challenge-result.ts';
import { INTERRUPTED } from '../scenes/scene-cluster.ts';
import { progressOf } from './progress/progress.ts';
import type { FailedRun, TestRun } from './test-process.ts';
import { checkResult, failedBy, isFailed, isProof, type TestsRun } from './test-results.ts';
import { type RunRequest, type TestRunner, TIMEOUT_S } from './test-runner.ts';
import type { CourseTest } from './test-suite.ts';

export interface TestsOptions {
  readonly tests: readonly CourseTest[];
  readonly rounds: number;
  /** The seed of the first round. Each further round has the next number. */
  readonly seed: number;
  readonly isVirtual: boolean;
  readonly signal: AbortSignal;
  readonly onNotice: (text: string) => void;
}

const CORES = availableParallelism();
/** In real time a test mostly sleeps, unless the Raft loops without waiting. */
const REAL_JOBS = Math.max(8, 4 * CORES);
/** A failure is tried with this many seeds, to learn how rare it is. */
const SAMPLE = 20;
/** The runs in real time are enough to expect three failures, within these limits. */
const CONFIRMATION = { expected: 3, fewest: 4, most: 64 } as const;
/** Without `--rounds`, a part waits about this long for runs in real time. A failure that needs more of them stays undecided. */
const PATIENCE_S = 60;
const PROGRESS_MS = 5_000;
const SHOWN_SEEDS = 5;
const SHOWN_WARNINGS = 5;
const SHOWN_TESTER_WARNINGS = 10;

const times = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

/** In a Raft that has sent RPCs in another run, a run without any is an ordinary failure. */
function withoutSilence(run: TestRun): TestRun {
  if (!isFailed(run) || run.failure.kind !== 'silence') return run;
  const message = `${run.failure.complaint} (no node sent an RPC in this run)`;
  return { ...run, failure: { kind: 'complaint', message, isProof: false } };
}

/** What the runs in real time say about a failure. */
type Confirmation =
  { readonly kind: 'failed'; readonly run: FailedRun } | { readonly kind: 'passed' | 'timed out' };

/** A test that has failed in virtual time. */
interface Suspect {
  readonly test: CourseTest;
  /** Its result if the failure counts. */
  readonly failed: SceneResult;
  /** Its result otherwise. */
  readonly passed: SceneResult;
  readonly example: FailedRun;
  readonly isCertain: boolean;
  /** The number of runs in real time in which its failure should show. */
  readonly neededRuns: number;
  readonly seconds: number;
}

export class CourseTests {
  readonly #runner: TestRunner;
  readonly #options: TestsOptions;
  readonly #notes: string[] = [];
  readonly #warnings = new Set<string>();
  /** The first test that has printed each warning of the tester. */
  readonly #testerWarnings = new Map<string, CourseTest>();
  readonly #results = new Map<CourseTest, SceneResult>();
  /** The student's line at which virtual time first got stuck. */
  #stuckPlace: string | null = null;
  #hasSeenRpc = false;
  #progressToldAtMs = performance.now();

  constructor(runner: TestRunner, options: TestsOptions) {
    this.#runner = runner;
    this.#options = options;
  }

  /** @throws OwnNodeError if the tests do not compile with the Raft */
  async run(): Promise<TestsRun & { readonly needsRealTime: boolean }> {
    const { tests, isVirtual } = this.#options;
    const obstacle = isVirtual && tests.length > 0 ? await this.#runner.obstacleToVirtualTime() : null;
    const virtual = await this.#runRounds(isVirtual && obstacle === null ? tests : [], 'virtual', CORES);
    this.#noteVirtualTime(virtual);
    const others = tests.filter(test => !virtual.has(test));
    this.#noteRealTime(others, obstacle);
    // Tests that keep the processor busy cannot share it.
    const real = await this.#runRounds(others, 'real', isVirtual && obstacle === null ? CORES : REAL_JOBS);
    await sideBySide([...real], CORES, ([test, runs]) => this.#judgeReal(test, runs));
    await this.#judgeVirtual(virtual);
    return {
      results: tests.flatMap(test => this.#results.get(test) ?? []),
      notes: [...this.#notes, ...this.#testerNotes(), ...[...this.#warnings].sort().slice(0, SHOWN_WARNINGS)],
      notRun: [],
      needsRealTime: others.length > 0,
    };
  }

  async #run(test: CourseTest, request: RunRequest): Promise<TestRun> {
    const run = await this.#runner.run(test, request);
    this.#hasSeenRpc ||= run.hasCalled;
    for (const warning of run.testerWarnings)
      if (!this.#testerWarnings.has(warning)) this.#testerWarnings.set(warning, test);
    return this.#hasSeenRpc ? withoutSilence(run) : run;
  }

  /** The warnings of the course's own code come first. The others may be the Raft's log. */
  #testerNotes(): readonly string[] {
    const rank = (warning: string): number => Number(!/^(?:labgob|warning: term changed)/.test(warning));
    return [...this.#testerWarnings]
      .sort(([one], [other]) => rank(one) - rank(other))
      .slice(0, SHOWN_TESTER_WARNINGS)
      .map(([warning, { name }]) => `${name} printed: ${warning}`);
  }

  /** A quick run prints no progress. */
  #tellProgress(text: string): void {
    if (performance.now() - this.#progressToldAtMs < PROGRESS_MS) return;
    this.#progressToldAtMs = performance.now();
    this.#options.onNotice(text);
  }

  /** Prints a new warning at once. A Raft with such a habit is slow, so its verdict can take minutes. */
  #warn(warning: string): void {
    if (this.#warnings.has(warning)) return;
    this.#warnings.add(warning);
    if (this.#warnings.size <= SHOWN_WARNINGS) this.#options.onNotice(warning);
  }

  #noteVirtualTime(virtual: ReadonlyMap<CourseTest, readonly TestRun[]>): void {
    if (virtual.size === 0) return;
    const { rounds } = this.#options;
    const seconds = [...virtual.values()].flat().reduce((sum, run) => sum + run.seconds, 0);
    this.#notes.push(
      `${virtual.size} of the course’s tests ran in ${rounds} ${rounds === 1 ? 'round' : 'rounds'}, for ${Math.round(seconds)} s of virtual time.`,
    );
  }

  #noteRealTime(tests: readonly CourseTest[], obstacle: string | null): void {
    if (tests.length === 0) return;
    const { isVirtual, onNotice } = this.#options;
    const place = this.#stuckPlace === null ? '' : ` near ${this.#stuckPlace}`;
    const reason = isVirtual ? `, because ${obstacle ?? `the Raft keeps the processor busy${place}`}` : '';
    const names =
      tests.length > 3 ? `${tests.length} of the course’s tests` : tests.map(({ name }) => name).join(', ');
    const note = `Real time is used for ${names}${reason}. A seed does not repeat such a run.`;
    this.#notes.push(note);
    onNotice(note);
  }

  /** Returns the runs of each test. A test in which virtual time does not pass is missing. */
  async #runRounds(
    tests: readonly CourseTest[],
    build: TestBuild,
    jobs: number,
  ): Promise<ReadonlyMap<CourseTest, TestRun[]>> {
    const { rounds, seed, signal } = this.#options;
    const runs = new Map(tests.map((test): [CourseTest, TestRun[]] => [test, []]));
    const work = times(rounds).flatMap(round => tests.map(test => ({ test, round })));
    const progress = { done: 0, failed: 0 };
    this.#progressToldAtMs = performance.now();
    await sideBySide(work, jobs, async ({ test, round }) => {
      // A Raft that stops the clock in the first tests does so in all.
      const isAlwaysStuck = progress.done === 0 && tests.length - runs.size >= 2;
      if (isAlwaysStuck) runs.delete(test);
      if (signal.aborted || !runs.has(test)) return;
      const run = await this.#run(test, { build, seed: seed + round });
      for (const warning of run.warnings) this.#warn(warning);
      if (run.status === 'interrupted') return;
      if (run.status === 'stuck') {
        this.#stuckPlace ??= run.place;
        runs.delete(test);
        return;
      }
      runs.get(test)?.push(run);
      progress.done++;
      if (isFailed(run)) progress.failed++;
      if (progress.done === work.length) return;
      this.#tellProgress(
        `${progress.done} of ${work.length} runs of the course’s tests, ${progress.failed} failed`,
      );
    });
    return this.#hasSeenRpc ? new Map([...runs].map(([test, own]) => [test, own.map(withoutSilence)])) : runs;
  }

  /** Runs a test in real time until it fails. A busy machine can cause a timeout, so a timeout confirms no other kind of failure. */
  async #repeatInRealTime(
    test: CourseTest,
    { failure }: FailedRun,
    count: number,
    jobs: number,
  ): Promise<Confirmation> {
    const decided = new AbortController();
    const signal = AbortSignal.any([this.#options.signal, decided.signal]);
    const failedRuns: FailedRun[] = [];
    const confirms = (run: FailedRun): boolean => !run.failure.isTimeout || failure.isTimeout === true;
    await sideBySide(times(count), jobs, async () => {
      if (signal.aborted || failedRuns.length > 0) return;
      const run = await this.#run(test, { build: 'real', signal });
      if (!isFailed(run)) return;
      failedRuns.push(run);
      if (confirms(run)) decided.abort();
    });
    const run = failedRuns.find(confirms);
    if (run !== undefined) return { kind: 'failed', run };
    return { kind: failedRuns.length > 0 ? 'timed out' : 'passed' };
  }

  /** Tests that run side by side can fail for lack of processor time. So a failure must happen again with little company. */
  async #judgeReal(test: CourseTest, runs: readonly TestRun[]): Promise<void> {
    const result = this.#resultOf(test, runs, []);
    this.#results.set(test, result);
    const first = runs.find(isFailed);
    if (first === undefined) return;
    const proof = runs.find(isProof);
    if (proof !== undefined) {
      this.#results.set(test, failedBy(result, proof));
      return;
    }
    const text = `failed in real time beside other tests (${first.failure.message})`;
    this.#options.onNotice(`${test.name} ${text}. Up to 2 more runs check that.`);
    const again = await this.#repeatInRealTime(test, first, 2, 1);
    const reason = `${text}, but ${again.kind === 'passed' ? 'passed twice' : 'timed out'} afterwards`;
    this.#results.set(
      test,
      again.kind === 'failed' ? failedBy(result, again.run) : this.#undecided(result, reason),
    );
  }

  async #judgeVirtual(virtual: ReadonlyMap<CourseTest, readonly TestRun[]>): Promise<void> {
    const failedParts = new Set(
      [...this.#results.values()].filter(one => one.status === 'failed').map(one => one.part),
    );
    for (const [test, runs] of virtual) {
      this.#results.set(test, this.#resultOf(test, runs, []));
      if (runs.some(isProof)) failedParts.add(test.part);
    }
    const suspects: Suspect[] = [];
    const failing = [...virtual].filter(([, runs]) => runs.some(isFailed));
    await sideBySide(failing, CORES, async ([test, runs]) => {
      suspects.push(
        await this.#examine(test, failedParts.has(test.part) ? runs : await this.#sample(test, runs)),
      );
    });
    for (const { test, failed, isCertain } of suspects) {
      this.#results.set(test, failed);
      if (isCertain) failedParts.add(test.part);
    }
    const openParts = new Set(suspects.map(({ test }) => test.part).filter(part => !failedParts.has(part)));
    const jobs = Math.floor(REAL_JOBS / openParts.size);
    await sideBySide([...openParts], openParts.size, part =>
      this.#confirm(
        suspects.filter(({ test }) => test.part === part),
        jobs,
      ),
    );
  }

  /** Tries further seeds, until a run proves the failure or its frequency is roughly known. */
  async #sample(test: CourseTest, rounds: readonly TestRun[]): Promise<readonly TestRun[]> {
    const { seed, signal } = this.#options;
    const runs = [...rounds];
    const isKnown = (): boolean =>
      runs.some(isProof) || runs.filter(isFailed).length >= CONFIRMATION.expected;
    while (runs.length < SAMPLE && !isKnown() && !signal.aborted) {
      this.#tellProgress(`${test.name} failed. Further seeds show how often it fails.`);
      const run = await this.#run(test, { build: 'virtual', seed: seed + runs.length });
      if (run.status === 'stuck' || run.status === 'interrupted') break;
      runs.push(run);
    }
    return runs;
  }

  /** Chooses the clearest failed run, and looks for its cause. */
  async #examine(test: CourseTest, runs: readonly TestRun[]): Promise<Suspect> {
    const failedRuns = runs
      .filter(isFailed)
      .sort(
        (one, other) => Number(other.failure.isProof) - Number(one.failure.isProof) || one.seed - other.seed,
      );
    const example = await this.#recorded(test, failedRuns[0] as FailedRun);
    const seeds = failedRuns.map(({ seed }) => seed);
    const passed = this.#resultOf(test, runs, seeds);
    const failed = failedBy(passed, example);
    const neededRuns = Math.ceil((CONFIRMATION.expected * runs.length) / failedRuns.length);
    return {
      test,
      failed,
      passed,
      example,
      isCertain: example.failure.isProof || failed.failure?.diagnosis.isProven === true,
      neededRuns: Math.max(CONFIRMATION.fewest, neededRuns),
      seconds: runs.reduce((longest, { seconds }) => Math.max(longest, seconds), 1),
    };
  }

  /** Repeats a failed run and records its RPCs. A deadlock, a hang or an empty skeleton needs no recording. */
  async #recorded(test: CourseTest, run: FailedRun): Promise<FailedRun> {
    const needsTraffic = run.failure.kind === 'complaint' || run.failure.kind === 'panic';
    if (!needsTraffic) return run;
    this.#tellProgress(`${test.name} failed with seed ${run.seed}. A recorded run looks for the cause.`);
    const again = await this.#run(test, { build: 'virtual', seed: run.seed, records: true });
    if (isFailed(again)) {
      const { message } = run.failure;
      const progress = again.failure.message === message ? progressOf(message, again.events) : [];
      return { ...run, events: again.events, progress };
    }
    if (again.status === 'passed')
      this.#notes.push(
        `Seed ${run.seed} did not repeat the failure of ${test.name}. A seed does not fix math/rand/v2 and the order of large maps; try --rounds.`,
      );
    return run;
  }

  /** Runs the suspects of one part in real time until one fails, the most frequent and shortest failure first. */
  async #confirm(suspects: readonly Suspect[], jobs: number): Promise<void> {
    const { rounds, onNotice } = this.#options;
    const sorted = suspects.toSorted(
      (one, other) =>
        one.neededRuns - other.neededRuns ||
        one.seconds - other.seconds ||
        one.test.name.localeCompare(other.test.name),
    );
    const textOf = ({ seed, failure }: FailedRun): string =>
      `failed in virtual time with seed ${seed} (${failure.message})`;
    for (const { test, example } of sorted) onNotice(`${test.name} ${textOf(example)}.`);
    let patienceS = rounds === 1 ? PATIENCE_S : Number.POSITIVE_INFINITY;
    for (const suspect of sorted) {
      const { test, passed, example, neededRuns, seconds } = suspect;
      const batches = patienceS > 0 ? Math.max(1, Math.floor(patienceS / seconds)) : 0;
      const count = Math.min(neededRuns, CONFIRMATION.most, batches * jobs);
      patienceS -= Math.ceil(count / jobs) * seconds;
      if (count > 0) onNotice(`Up to ${count} runs of ${test.name} in real time check that.`);
      const { kind } = await this.#repeatInRealTime(test, example, count, jobs);
      if (kind === 'failed') return;
      const text = textOf(example);
      if (kind === 'passed' && count >= neededRuns && !this.#options.signal.aborted) {
        this.#notes.push(`${test.name} ${text}, but passed ${count} runs in real time.`);
        this.#results.set(test, passed);
        continue;
      }
      const advice = rounds === 1 ? '; --rounds 100 takes more time to decide' : '';
      const reason =
        kind === 'timed out'
          ? `${text}; in real time it ran into the time limit, which confirms nothing`
          : `${text}, but passed ${count} runs in real time, which are too few for so rare a failure${advice}`;
      // A timeout has used up minutes.
      if (kind === 'timed out') patienceS -= TIMEOUT_S;
      const logFile = example.logFile === null ? {} : { logFile: example.logFile };
      this.#results.set(test, { ...this.#undecided(passed, reason), ...logFile });
    }
  }

  #undecided(result: SceneResult, reason: string): SceneResult {
    return { ...result, status: 'not reached', reason: this.#options.signal.aborted ? INTERRUPTED : reason };
  }

  #resultOf({ name, part }: CourseTest, runs: readonly TestRun[], seeds: readonly number[]): SceneResult {
    const result: SceneResult = {
      ...checkResult(name, part),
      isCourseTest: true,
      runs: { count: runs.length, failed: runs.filter(isFailed).length, seeds: seeds.slice(0, SHOWN_SEEDS) },
    };
    return runs.length < this.#options.rounds ? this.#undecided(result, INTERRUPTED) : result;
  }
}
