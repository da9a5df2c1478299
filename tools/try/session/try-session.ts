/**
 * Runs `raftkv try` on running stores: first without faults, then the runs that the judge asks for.
 *
 * @module
 */

import { existsSync } from 'node:fs';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { print, printError } from '../../../src/base/console/terminal.ts';
import { plainCount } from '../../../src/base/text/count.ts';
import { shellCommand } from '../../../src/base/text/shell.ts';
import {
  ignoredLines,
  skippedText,
  unreachedLines,
} from '../../../src/cluster/chaos/script/skipped-lines.ts';
import { isInterrupted } from '../../../src/cluster/chaos/script/until-abort.ts';
import type { ProgramOptions } from '../program.ts';
import { callsIn } from '../search/calls.ts';
import { stepsLeft } from '../search/coverage.ts';
import { canStopOperations } from '../search/fault-kinds.ts';
import { unhookedIn } from '../search/ledger.ts';
import { Search } from '../search/search.ts';
import { SourceFiles } from '../source-files.ts';
import { SuiteSearch } from '../suite/suite-search.ts';
import { hasUsableTests } from '../suite/survey.ts';
import { TimeLimits } from '../time-limits.ts';
import type { Trial } from '../trial.ts';
import type { Acceptance } from '../verdict/acceptance.ts';
import { exitText } from '../verdict/exit-text.ts';
import { expiringKeysIn } from '../verdict/findings/expiry.ts';
import { Judge, type Plan } from '../verdict/judge.ts';
import {
  type Compute,
  drive,
  hasFailed,
  hasHung,
  type ObservedRun,
  type RunRequest,
  type Runs,
  USUAL_LIMIT_S,
} from '../verdict/run.ts';
import { failsJob } from '../verdict/status.ts';
import { listedIn } from '../verdict/unseen-errors.ts';
import { codeReader, entryText, isRefuted, readAccepted, updateAccepted } from './accepted-file.ts';
import { profilesIn } from './command-profile.ts';
import { FindingOutput } from './finding-output.ts';
import { firstRuns } from './first-runs.ts';
import { ACCEPTED_FILE, readersOf, searchMsOf, type TryFlags, USUAL_RUNS } from './flags.ts';
import { interruptibleCompute } from './interruptible.ts';
import type { TestEnvironment } from './open-environment.ts';
import { ProgramRunner } from './program-runner.ts';
import { refusalIn } from './refusal.ts';
import { repeatCommand } from './repeat-command.ts';
import { RunProgress } from './run-progress.ts';
import { hintOn, MAY_HAVE_USED_SOURCE, refusedText, unusedStoreText } from './start-problems.ts';
import { costText, planText, restText, slowTestText, unhookedText } from './suite-text.ts';
import { isTestCommand } from './test-command.ts';
import { resultOf, type TryResult } from './try-result.ts';
import { baselineText } from './verdict-text.ts';
import { writeReport } from './write-report.ts';

const LONG_FIRST_RUN_MS = 60_000;
/** After `--search-time`, the check of a failure may go on for this share of that time. */
const OVERTIME_SHARE = 0.1;

const RECOVERY_NOT_JUDGED =
  'recovery was not judged, because the script may have left the store unusable: end each fault with `next`, or with a `for` of at most a minute';

export class TrySession {
  readonly #words: readonly string[];
  readonly #flags: TryFlags;
  readonly #environment: TestEnvironment;
  readonly #signal: AbortSignal;
  /** Aborted when `--search-time` is used up. */
  readonly #overtime = new AbortController();
  /** Ends the running program, for either reason. */
  readonly #runSignal: AbortSignal;
  readonly #progress: RunProgress;
  /** One for each job. */
  readonly #runners: readonly [ProgramRunner, ...ProgramRunner[]];
  readonly #runnerOf = new WeakMap<ObservedRun['end'], ProgramRunner>();
  readonly #compute: Compute;
  readonly #judge: Judge;
  readonly #output: FindingOutput;
  /** The entries of the file of accepted findings. */
  readonly #entries: readonly Acceptance[];
  readonly #files = new SourceFiles();
  readonly #codeAt = codeReader();
  #search: Search | SuiteSearch | null = null;
  /** Null if the faults go to the whole command. */
  #suite: SuiteSearch | null = null;
  #endMs = Number.POSITIVE_INFINITY;
  /** Set once a run has been slow or has hung. The check of a plain program then goes on after `--search-time`. */
  #maySeeHang = false;
  /** The last run under faults. */
  #last: { readonly trial: Trial; readonly seed: number } | null = null;
  /** The run that has ended the session without a finding. */
  #broken: { readonly trial: Trial; readonly text: string; readonly isUndecided?: boolean } | null = null;
  /** Set if a job has thrown an error. */
  #hasThrown = false;
  #reported: readonly ObservedRun[] = [];

  constructor(
    words: readonly string[],
    flags: TryFlags,
    environment: TestEnvironment,
    signal: AbortSignal,
    others: readonly TestEnvironment[],
  ) {
    this.#words = words;
    this.#flags = flags;
    this.#environment = environment;
    this.#signal = signal;
    this.#runSignal = AbortSignal.any([signal, this.#overtime.signal]);
    const files = this.#files;
    const isRequired = flags.accepted !== undefined && flags.acceptAll === undefined;
    this.#entries = isRequired || existsSync(this.#acceptedPath) ? readAccepted(this.#acceptedPath) : [];
    this.#progress = new RunProgress(flags.json || flags.quiet ? null : process.stderr);
    const limits = new TimeLimits(flags.timeLimit);
    this.#compute = interruptibleCompute(signal, flags.target !== undefined);
    const runnerOn = (store: TestEnvironment): ProgramRunner =>
      new ProgramRunner({
        words,
        flags,
        environment: store,
        limits,
        files,
        signal: this.#runSignal,
        compute: this.#compute,
        onSlow: run => {
          this.#maySeeHang = true;
          this.#progress.tellSlowRun(run, limits.baselineMs ?? 0);
        },
      });
    this.#runners = [runnerOn(environment), ...others.map(runnerOn)];
    this.#output = new FindingOutput({
      flags,
      nodes: environment.nodes.length,
      clusterOf: ({ end }) => (this.#runnerOf.get(end)?.environment ?? environment).cluster,
      repeat: (script, test) => this.#repeat(script, test),
      clearLine: () => this.#progress.end(),
    });
    this.#judge = new Judge({
      accepted: [...flags.accept, ...this.#entries],
      codeAt: this.#codeAt,
      compiledLineOf: files.compiledLineOf,
      hasAcceptedFile: flags.acceptAll === true || existsSync(this.#acceptedPath),
      mayRefuse: canStopOperations(flags.faults),
      isStrict: flags.strict === true,
      bails: flags.bail === true,
      hasServer: flags.serve !== undefined,
      hasLongLimit: (flags.timeLimit ?? 0) >= USUAL_LIMIT_S,
      mayExpire: flags.faults.includes('expire') && flags.target === undefined,
      seed: flags.seed,
      runs: flags.runs,
      minRuns: flags.runs ?? USUAL_RUNS,
      isOver: () => performance.now() > this.#endMs,
      mayPostpone: () => this.#mayPostpone(limits),
      onFinding: entry => this.#output.add(entry),
    });
  }

  /** One hang must not use up the user's time. A run is postponed only while its repeat still fits into the search. */
  #mayPostpone({ fullMs }: TimeLimits): boolean {
    return Number.isFinite(this.#endMs) && performance.now() + fullMs < this.#endMs;
  }

  #startClock(): void {
    const searchMs = searchMsOf(this.#flags);
    this.#endMs = performance.now() + searchMs;
    const endRuns = (): void => {
      // A hang decides the verdict only with its whole time limit. A shorter one would accuse a program that recovers late.
      const needsHang = this.#maySeeHang && !this.#judge.isSuite && this.#judge.verdict().verdict !== 'fail';
      if (!needsHang) this.#overtime.abort('SIGTERM');
    };
    if (this.#flags.searchTime !== undefined) setTimeout(endRuns, searchMs * (1 + OVERTIME_SHARE)).unref();
  }

  close(): void {
    this.#progress.end();
    for (const runner of this.#runners) runner.close();
  }

  /**
   * Runs the program. If this is interrupted, returns the findings so far.
   *
   * @throws OperationFailed if the program does not use the store or is rejected there; the signal's reason if it was interrupted in the
   *   run without faults
   */
  async run(): Promise<TryResult> {
    const startedAt = performance.now();
    const { baseline, failed } = await this.#runFirst();
    this.#progress.end();
    this.#signal.throwIfAborted();
    const commands = profilesIn(baseline.events);
    const calls = commands.reduce((sum, profile) => sum + profile.calls, 0);
    const calm = { elapsedMs: baseline.end.elapsedMs, calls, commands };
    const refusal = refusalIn(baseline.events);
    if (refusal !== null) throw new OperationFailed(refusedText(refusal, this.#command));
    const unhooked = this.#runners[0].usesHooks ? unhookedIn(callsIn(baseline.events)).length : 0;
    if (unhooked > 0 && !this.#flags.quiet) printError(unhookedText(unhooked));
    this.#suite = await this.#compute(baseline, () => this.#suiteIn(baseline));
    this.#signal.throwIfAborted();
    if (this.#suite !== null) {
      if (!this.#flags.json) print(baselineText({ calm }));
      await this.#investigateSuite(this.#suite, baseline);
      this.#progress.end();
    } else if (hasFailed(baseline)) {
      const text = `${exitText(baseline.end)}${hintOn(baseline.end, calls, this.#environment)}`;
      this.#broken = { trial: baseline, text };
    } else {
      if (calls === 0) {
        const source =
          this.#flags.from === undefined || this.#environment.guard?.kind === 'fence'
            ? ''
            : `. ${MAY_HAVE_USED_SOURCE}`;
        throw new OperationFailed(unusedStoreText(baseline, this.#command, this.#environment) + source);
      }
      if (!this.#flags.json) print(baselineText({ calm }));
      if (this.#isSuite(baseline)) this.#judge.noteSuite();
      this.#judge.checkSlots(baseline);
      this.#judge.addBaseline(baseline);
      if (failed !== undefined) this.#judge.addBaseline(failed);
      await this.#investigate(baseline);
      this.#progress.end();
    }
    return this.#finish(baseline, calm, startedAt);
  }

  /** The script of `--serve` is a plain program, whichever library it uses. */
  #isSuite(baseline: Trial): boolean {
    if (this.#flags.serve !== undefined) return false;
    if (hasUsableTests(this.#runners[0].tests, baseline) || this.#files.hasTestLibrary) return true;
    return unhookedIn(callsIn(baseline.events)).length > 0 && isTestCommand(this.#words);
  }

  /** Writes the files of `--report` for the result of `run`. */
  writeReport(result: TryResult): void {
    if (this.#flags.report !== undefined)
      writeReport(this.#flags.report, result, this.#reported, readersOf(this.#flags));
  }

  async #runFirst(): ReturnType<typeof firstRuns> {
    const { serve, stopAfter } = this.#flags;
    const [first] = this.#runners;
    first.surveysTests = (serve ?? stopAfter) === undefined;
    this.#progress.update(null, 'run without faults');
    const notice = setTimeout(() => this.#progress.tellLongFirstRun(), LONG_FIRST_RUN_MS);
    try {
      return await firstRuns(this.#runners, this.#signal);
    } finally {
      clearTimeout(notice);
      first.surveysTests = false;
    }
  }

  /** Returns null if the faults go to the whole command. @throws OperationFailed if `--test` names no test that can get faults */
  #suiteIn(whole: Trial): SuiteSearch | null {
    const flags = this.#flags;
    // A crash would end the runner, and a script without a test counts the calls of the whole command.
    const needsWholeCommand =
      flags.faults.includes('crash') || (flags.script !== undefined && flags.test === undefined);
    const tests = needsWholeCommand ? [] : this.#runners[0].tests;
    if (flags.test === undefined && !hasUsableTests(tests, whole)) return null;
    return SuiteSearch.of({
      whole,
      tests,
      only: flags.test,
      kinds: flags.faults,
      nodes: this.#environment.nodes.length,
      stores: this.#runners.flatMap(runner => runner.forTests()),
      limitMs: flags.timeLimit === undefined ? undefined : 1000 * flags.timeLimit,
      searchMs: searchMsOf(flags),
      signal: this.#runSignal,
      isOver: () => this.#judge.isOver,
      compute: this.#compute,
      onRun: (request, trial) => {
        if (request.purpose === 'search') this.#last = { trial, seed: request.seed };
        if (request.purpose === 'search') this.#showProgress(request);
        if (request.purpose === 'search') this.#noteFailedLine(trial);
        return this.#output.flush();
      },
    });
  }

  async #investigateSuite(suite: SuiteSearch, whole: Trial): Promise<void> {
    const [judge, flags, { script }] = [this.#judge, this.#flags, this.#environment];
    judge.noteSuite();
    judge.checkSlots(whole);
    if (script === null) {
      this.#search = suite;
      if (!flags.json)
        print(planText(suite.summary, stepsLeft(suite.coverage), suite.expectedMs / this.#runners.length));
      const cost = slowTestText(suite.costliest);
      if (cost !== null) printError(cost);
      this.#startClock();
      await suite.search(judge);
      const rest = suite.planRest();
      if (rest !== null && rest.steps.size > 0 && !judge.isOver && !this.#signal.aborted) {
        this.#progress.end();
        if (!flags.json) print(restText(rest.steps.size, whole.end.elapsedMs));
        await this.#drive(judge.probeSecondWrites());
        await this.#searchWhole({
          next: () => rest.next(),
          doubts: () => rest.doubts(),
          report: (attempt, result) => rest.report(attempt, result),
        });
      }
    } else await suite.replay(judge, script.seed ?? flags.seed);
    await this.#output.flush();
  }

  async #investigate(baseline: Trial): Promise<void> {
    const [judge, flags, { script }] = [this.#judge, this.#flags, this.#environment];
    if (script !== null) return this.#drive(judge.replay('script', script.seed ?? flags.seed));
    const search = await this.#compute(
      baseline,
      () =>
        new Search(flags.faults, baseline.events, {
          endedAtMs: baseline.beganAtMs + baseline.end.elapsedMs,
          expiringKeysIn,
          isShared: flags.target !== undefined,
          nodes: this.#environment.nodes.length,
        }),
    );
    if (search === null) return;
    const runs = Math.min(flags.runs ?? Number.POSITIVE_INFINITY, stepsLeft(search.coverage));
    const cost = costText(runs, baseline.end.elapsedMs, this.#runners.length, searchMsOf(flags));
    if (cost !== null) printError(cost);
    this.#search = search;
    this.#startClock();
    await this.#drive(judge.probeSecondWrites(), undefined, 'runs with a refused second write');
    await this.#searchWhole(search);
    if (flags.runs === 1) return;
    if (flags.faults.includes('delay'))
      await this.#drive(judge.probeLateReplies(), undefined, 'runs with late replies');
    const [first] = judge.verdict().findings;
    if (first?.status !== 'fail' || flags.acceptAll) return;
    const untilMs = performance.now() + 1000 * flags.shorten;
    const what = 'searching for the shortest script that still fails; Ctrl-C stops the search';
    await this.#drive(
      judge.shorten(first, () => performance.now() >= untilMs),
      undefined,
      what,
    );
  }

  async #searchWhole(plan: Plan): Promise<void> {
    const ends = await Promise.allSettled(
      this.#runners.map(runner => this.#drive(this.#judge.search(plan), runner)),
    );
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  /** @param what the text of the progress line for runs that are no part of the search */
  async #drive(runs: Runs<void>, runner = this.#runners[0], what?: string): Promise<void> {
    try {
      await drive(runs, request => this.#execute(request, runner, what), this.#compute);
      await this.#output.flush();
    } catch (error) {
      this.#hasThrown = true;
      throw error;
    }
  }

  /** Returns null if the session is over. A run that was interrupted from outside proves nothing. */
  async #execute(request: RunRequest, runner: ProgramRunner, what?: string): Promise<ObservedRun | null> {
    await this.#output.flush();
    if (this.#runSignal.aborted || this.#hasThrown || this.#broken !== null) return null;
    const isSearch = request.purpose === 'search';
    if (request.runOn !== undefined)
      this.#progress.update(null, 'a longer run, to see whether the program recovers');
    else if (what === undefined) this.#showProgress(request);
    else this.#progress.update(null, what);
    this.#maySeeHang ||= request.runOn !== undefined;
    const trial = await runner.run(request, isSearch ? this.#programOutput : 'kept');
    if (!this.#runnerOf.has(trial.end)) this.#runnerOf.set(trial.end, runner);
    if (this.#runSignal.aborted) return null;
    this.#maySeeHang ||= hasHung(trial);
    if (isSearch) this.#last = { trial, seed: request.seed };
    if (isSearch) this.#noteFailedLine(trial);
    return this.#broken === null ? trial : null;
  }

  /** Only the user's script can fail the session. A generated line, or a line of a control run, must not replace a finding. */
  #noteFailedLine(trial: Trial): void {
    const { failure, verdict } = trial.scriptReport;
    if (this.#environment.script === null || failure === null || isInterrupted(failure.result)) return;
    const { line, command, result } = failure;
    this.#broken ??= {
      trial,
      text: `line ${line}: ${command}: ${result.text}`,
      isUndecided: verdict === 'UNDECIDED',
    };
  }

  #showProgress({ attempt }: RunRequest): void {
    if (this.#search === null || this.#flags.runs === 1) return;
    const { runs, findings } = this.#judge.verdict();
    const total =
      this.#flags.runs ??
      Math.max(this.#suite === null ? USUAL_RUNS : 0, runs + stepsLeft(this.#search.coverage));
    const { step } = attempt ?? {};
    const what =
      step === undefined
        ? 'checking the result'
        : step === null
          ? 'a random combination'
          : `${step.kind} at ${step.site.label}`;
    const { length } = findings.filter(failsJob);
    const found = length === 0 ? '' : `; ${plainCount(length, 'finding')} so far`;
    this.#progress.update(runs / total, `run ${this.#judge.started} of ${total}: ${what}${found}`);
  }

  async #finish(baseline: Trial, calm: TryResult['calm'], startedAt: number): Promise<TryResult> {
    const verdict = this.#judge.verdict();
    const coverage = this.#search?.coverage ?? null;
    const calledOff = this.#signal.aborted;
    const unused = verdict.unused.filter(entry => this.#entries.includes(entry));
    const open = verdict.findings.filter(failsJob);
    const acceptsAll =
      this.#flags.acceptAll === true && this.#broken === null && verdict.hasFaultFired && !calledOff;
    const isComplete =
      coverage !== null && stepsLeft(coverage) === 0 && !calledOff && this.#flags.test === undefined;
    const gone =
      isComplete && coverage !== null ? unused.filter(entry => isRefuted(entry, coverage, this.#codeAt)) : [];
    if (acceptsAll) {
      updateAccepted(
        this.#acceptedPath,
        open.map(({ acceptance }) => acceptance),
        gone,
      );
    }
    const judged = acceptsAll
      ? verdict.findings.map(entry => (failsJob(entry) ? ({ ...entry, status: 'accepted' } as const) : entry))
      : verdict.findings;
    const [first] = judged.filter(failsJob);
    if (first !== undefined) this.#output.putFirst(first);
    const listed = listedIn(judged);
    const findings = [];
    for (const entry of listed) findings.push(await this.#output.describe(entry));
    const shown = this.#broken?.trial ?? listed[0]?.run ?? this.#last?.trial ?? baseline;
    this.#reported = [
      shown,
      ...judged
        .filter(failsJob)
        .slice(1)
        .map(({ run }) => run),
    ];
    return resultOf({
      verdict: acceptsAll ? { ...verdict, verdict: 'pass', doubt: null, findings: judged } : verdict,
      findings,
      broken: this.#broken,
      last: this.#last,
      repeat: (script, test) => this.#repeat(script, test),
      about: {
        command: this.#command,
        nodes: this.#environment.nodes.length,
        coverage,
        suite: this.#suite?.summary ?? null,
        notes: [
          ...this.#skippedLines(this.#broken?.trial ?? this.#last?.trial),
          ...(this.#judge.hasUnjudgedRecovery ? [RECOVERY_NOT_JUDGED] : []),
        ],
        calledOff,
        calm,
        elapsedMs: performance.now() - startedAt,
        acceptedFile:
          acceptsAll || this.#entries.length > 0
            ? {
                path: this.#acceptedPath,
                unused: unused.map(entryText),
                gone: gone.map(entryText),
                added: acceptsAll ? open.length : null,
                isComplete,
              }
            : null,
      },
      script: this.#flags.script ?? null,
    });
  }

  #skippedLines(trial: Trial | undefined): readonly string[] {
    const { script, nodes } = this.#environment;
    if (script === null || trial === undefined) return [];
    const { failure, unreached } = trial.scriptReport;
    const isRedis = this.#flags.target !== undefined || this.#flags.spawn !== undefined;
    return [
      ...Array.from(ignoredLines(script, nodes.length, isRedis), skippedText),
      ...new Set(
        trial.steps
          .filter(({ result }) => result.kind === 'done' && result.hasFailed === true)
          .map(({ line, command, result }) => `line ${line}: ${command}: ${result.text}`),
      ),
      ...(failure !== null && isInterrupted(failure.result)
        ? [`line ${failure.line}: the program ended before \`${failure.command}\` had a result`]
        : []),
      ...unreachedLines(unreached).map(skippedText),
    ];
  }

  #repeat(script: string | null, test?: string): string {
    return repeatCommand(process.argv.slice(process.argv.indexOf('try', 2) + 1), this.#words, script, test);
  }

  get #acceptedPath(): string {
    return this.#flags.accepted ?? ACCEPTED_FILE;
  }

  get #command(): string {
    return shellCommand(this.#words);
  }

  /** With several runs, the program's output is not shown, because it would be too much. */
  get #programOutput(): ProgramOptions['output'] {
    const isOne =
      this.#flags.runs === 1 || (this.#flags.runs === undefined && this.#environment.script !== null);
    if (!isOne || this.#flags.quiet) return 'kept';
    return this.#flags.json ? 'errors' : 'shown';
  }
}
