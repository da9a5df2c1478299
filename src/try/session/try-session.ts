/**
 * Runs `raftkv try` on a running cluster: first without faults, then under faults until the program fails or all runs are done.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { OperationFailed } from '../../base/console/cli-error.js';
import { progressLine, SILENT } from '../../base/console/progress-line.js';
import { print } from '../../base/console/terminal.js';
import { shellCommand } from '../../base/text/shell.js';
import type { Script } from '../../cluster/chaos/script/script.js';
import { acceptanceFor } from '../acceptance.js';
import { type TracedFinding, withLives } from '../call-lives.js';
import { Campaign, type CheckedTrial } from '../campaign.js';
import type { ProgramOptions } from '../program.js';
import { environmentOf } from '../program-environment.js';
import { refusalIn } from '../refusal.js';
import { type FaultSchedule, linesOf, scriptOf } from '../schedule.js';
import { causesIn } from '../search/causes.js';
import { raceIn } from '../search/race.js';
import { Search } from '../search/search.js';
import { isLeftOpen } from '../search/symptom.js';
import { SourceLines } from '../source-lines.js';
import { TimeLimits } from '../time-limits.js';
import { struckIn } from '../trial.js';
import { acceptancesFor, doubtfulRun } from './doubts.js';
import type { TryFlags } from './flags.js';
import { runBaselines } from './job-baselines.js';
import type { TestEnvironment } from './open-environment.js';
import { repeatCommand } from './repeat-command.js';
import { RunProgress } from './run-progress.js';
import { type SearchedRun, SearchRuns } from './search-runs.js';
import { hintOn, refusedText, unusedStoreText } from './start-problems.js';
import { baselineText, findingText, foundText, type TryResult } from './try-result.js';
import { watch, writeReport } from './write-report.js';

type Baseline = TryResult['calm'];

/** A run under faults, with the attempts to repeat it. */
interface LastRun {
  readonly checked: CheckedTrial;
  readonly seed: number;
  readonly runs: number;
  readonly faults: readonly string[];
  /** Null if the faults come from a script. */
  readonly schedule: FaultSchedule | null;
  readonly again: TryResult['again'];
  readonly script: string | null;
  /** Why the failure of this run proves no bug. */
  readonly doubt?: string;
}

const NO_FAULT = 'no fault struck, so the runs show nothing about the program';
const INTERRUPTED = 'the runs were interrupted before the program failed';

export class TrySession {
  readonly #words: readonly string[];
  readonly #flags: TryFlags;
  readonly #environment: TestEnvironment;
  readonly #signal: AbortSignal;
  readonly #campaign: Campaign;
  readonly #progress: RunProgress;
  readonly #limits: TimeLimits;
  /** Findings in runs that did not fail, once for each command. */
  readonly #risks = new Map<string, TracedFinding>();
  readonly #sources: SourceLines[] = [];
  /** Campaigns on the further stores of `--jobs`. */
  readonly #otherCampaigns: readonly Campaign[];
  /** Null before the search, and with a script. */
  #searching: { readonly search: Search; readonly runs: SearchRuns } | null = null;
  /** Whether a fault of the script has struck in any run. */
  #hasScriptInjected = false;
  #hasReported = false;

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
    this.#limits = new TimeLimits(flags.timeLimit);
    this.#progress = new RunProgress(flags.json || flags.quiet ? null : process.stderr);
    this.#campaign = this.#campaignOn(environment);
    this.#otherCampaigns = others.map(other => this.#campaignOn(other));
  }

  #campaignOn(environment: TestEnvironment): Campaign {
    const [words, flags, signal] = [this.#words, this.#flags, this.#signal];
    const sources = flags.sourceLines ? new SourceLines() : null;
    if (sources !== null) this.#sources.push(sources);
    const variables = environmentOf(environment.nodes, flags.env, environment.access);
    const [node] = environment.nodes;
    return new Campaign({
      cluster: environment.cluster,
      ...(environment.empty === undefined ? {} : { empty: environment.empty }),
      program: {
        words,
        environment: sources?.preloadedIn(variables) ?? variables,
        signal,
        ...(flags.stopAfter === undefined ? {} : { endAfterMs: 1000 * flags.stopAfter }),
      },
      limits: this.#limits,
      onSlow: run => this.#progress.tellSlowRun(run, this.#limits.baselineMs ?? 0),
      verdict: { accepted: flags.accept, isStrict: flags.strict === true, limits: this.#limits },
      how: {
        execute: environment.execute,
        ...(sources === null ? {} : { sources }),
        ...(node === undefined || flags.target !== undefined
          ? {}
          : { login: { ...environment.access, ...node } }),
        ...(flags.report === undefined ? {} : { watch: () => watch(environment.cluster) }),
      },
    });
  }

  close(): void {
    this.#progress.end();
    for (const sources of this.#sources) sources.close();
  }

  /** Whether the findings are already printed. */
  get hasReported(): boolean {
    return this.#hasReported;
  }

  /**
   * Runs the program. If this is interrupted, returns the findings so far.
   *
   * @throws OperationFailed if the program does not use the store or is rejected there; the signal's reason if it was interrupted in the
   *   run without faults
   */
  async run(): Promise<TryResult> {
    const startedAt = performance.now();
    this.#progress.update(null, 'run without faults');
    const baseline = await runBaselines(this.#campaign, this.#otherCampaigns);
    this.#progress.end();
    this.#signal.throwIfAborted();
    const { profiles } = this.#campaign;
    const calls = profiles.reduce((sum, profile) => sum + profile.calls, 0);
    const about: Baseline = { elapsedMs: baseline.trial.end.elapsedMs, calls, commands: profiles };
    const refusal = refusalIn(baseline.trial.events);
    if (refusal !== null) throw new OperationFailed(refusedText(refusal, this.#command));
    if (baseline.failure !== null) return this.#finish(about, baseline, null, startedAt);
    if (calls === 0)
      throw new OperationFailed(unusedStoreText(baseline.trial, this.#command, this.#environment));
    if (!this.#flags.json) print(baselineText({ calm: about }));
    const { script } = this.#environment;
    const last = await (script === null ? this.#search(baseline) : this.#runScripts(script));
    this.#progress.end();
    const campaigns = [this.#campaign, ...this.#otherCampaigns];
    const open =
      this.#searching === null
        ? null
        : doubtfulRun(this.#searching.runs, last?.checked, campaigns, this.#flags);
    if (open !== null) {
      const doubtful = { ...this.#lastOf(open.run), doubt: open.doubt };
      return this.#finish(about, doubtful.checked, { ...doubtful, script: this.#save(doubtful) }, startedAt);
    }
    if (last === null) return this.#finish(about, baseline, null, startedAt);
    if (last.checked.failure === null || this.#flags.runs === 1) {
      return this.#finish(about, last.checked, last, startedAt);
    }
    // The findings are printed now, so that the user has them even if the program is killed later.
    const kept = { ...last, script: last.script ?? this.#save(last) };
    const found = await this.#finish(about, kept.checked, kept, startedAt);
    if (!this.#flags.json) print(foundText(found));
    this.#hasReported = true;
    const shortest = await this.#shorten(kept);
    return this.#finish(about, shortest.checked, shortest, startedAt);
  }

  /** Returns null if no run under faults has ended. */
  async #search(baseline: CheckedTrial): Promise<LastRun | null> {
    const search = new Search(this.#flags.faults, baseline.trial.events);
    const runs = new SearchRuns({
      campaigns: [this.#campaign, ...this.#otherCampaigns],
      search,
      flags: this.#flags,
      output: this.#output,
      progress: this.#progress,
      signal: this.#signal,
      onRun: checked => this.#remember(checked),
    });
    this.#searching = { search, runs };
    const crossed = this.#flags.runs === 1 ? null : await this.#probeLateReplies();
    if (crossed !== null) return crossed;
    const last = await runs.run();
    return last === null ? null : this.#lastOf(last);
  }

  #lastOf({ checked, seed, schedule }: SearchedRun): LastRun {
    const runs = this.#searching?.runs.runs ?? 0;
    return {
      checked,
      seed,
      runs,
      faults: linesOf(schedule),
      schedule,
      again: checked.proof?.again ?? null,
      script: null,
    };
  }

  /** Returns null if it was interrupted before the end of the first run. */
  async #runScripts(script: Script): Promise<LastRun | null> {
    let last: LastRun | null = null;
    for (
      let run = 1;
      run <= (this.#flags.runs ?? 1) && (last?.checked.failure ?? last?.checked.undecided) === undefined;
      run++
    ) {
      const next = await this.#runScript(script, run);
      // A run that was interrupted from outside proves nothing.
      if (this.#signal.aborted) break;
      last = next;
      this.#hasScriptInjected ||= next.faults.some(line => !next.checked.trial.missed.includes(line));
      await this.#remember(last.checked);
    }
    return last;
  }

  /** Returns null unless the program fails because a late reply reaches the wrong call. */
  async #probeLateReplies(): Promise<LastRun | null> {
    if (!this.#flags.faults.includes('delay')) return null;
    this.#progress.update(null, 'runs with late replies');
    const checked = await this.#campaign.probeLateReplies();
    if (checked?.proof == null || this.#signal.aborted) return null;
    await this.#remember(checked);
    if (checked.failure === null) return null;
    const { schedule, again } = checked.proof;
    return {
      checked,
      seed: this.#flags.seed,
      runs: 1,
      faults: linesOf(schedule),
      schedule,
      again,
      script: null,
    };
  }

  async #runScript(script: Script, run: number): Promise<LastRun> {
    const seed = script.seed ?? this.#flags.seed;
    const checked = await this.#campaign.run(script, seed, this.#output);
    // The seed is not a fault; it only makes the faults repeatable.
    const faults = checked.trial.steps
      .filter(({ action }) => action.kind !== 'seed')
      .map(({ command }) => command);
    return {
      checked,
      seed,
      runs: run,
      faults,
      schedule: null,
      again: null,
      script: this.#flags.script ?? null,
    };
  }

  async #remember({ findings, trial, cluster, failure }: CheckedTrial): Promise<void> {
    for (const finding of findings) {
      // The verdict lists the site of such a call.
      if (failure?.kind === 'exit' && isLeftOpen(finding)) continue;
      const name =
        finding.doubt === undefined
          ? `${finding.kind} ${finding.calls[0]?.names[0]}`
          : acceptanceFor(finding);
      if (this.#risks.has(name)) continue;
      const [traced] = await withLives([finding], trial, cluster);
      if (traced !== undefined) this.#risks.set(name, traced);
    }
  }

  /** Shortens the schedule. Failures proven by runs with a single fault are already short. */
  async #shorten(last: LastRun): Promise<LastRun> {
    const { schedule, checked, seed } = last;
    const limitMs = 1000 * this.#flags.shorten;
    if (schedule === null || checked.proof !== null || limitMs === 0) return last;
    // Not even one run of a program that hangs would end in time.
    if (checked.failure?.kind === 'limit' && this.#limits.fullMs >= limitMs) return last;
    const startedAt = performance.now();
    const say = this.#flags.json ? SILENT : progressLine(process.stderr);
    const isOver = (): boolean => {
      say.update(null, `searching for the shortest script that still fails; Ctrl-C stops the search`);
      return this.#signal.aborted || performance.now() - startedAt > limitMs;
    };
    const reduced = await this.#campaign.reduce(schedule, seed, checked, isOver);
    say.end();
    const shortest = {
      ...last,
      checked: reduced.checked,
      schedule: reduced.schedule,
      faults: linesOf(reduced.schedule),
      again: reduced.again,
    };
    return { ...shortest, script: this.#save(shortest) };
  }

  /** Saves the faults as a script. Returns null if there are none, or if they come from a script already. */
  #save({ schedule, checked, seed }: LastRun): string | null {
    if (schedule === null || schedule.length === 0) return null;
    const path = this.#flags.save ?? `try-${seed}.chaos`;
    const reason = checked.findings.filter(({ level }) => level === 'wrong').map(findingText);
    const comment = [
      this.#repeat(path),
      ...(reason.length > 0 ? reason : [(checked.failure ?? checked.undecided)?.text ?? '']),
    ].join('\n');
    writeFileSync(path, scriptOf(schedule, { nodes: this.#environment.nodes.length, seed, comment }));
    return path;
  }

  /** @param last null if no run under faults has ended */
  async #finish(
    baseline: Baseline,
    checked: CheckedTrial,
    last: LastRun | null,
    startedAt: number,
  ): Promise<TryResult> {
    const result = await this.#result(baseline, checked, last, startedAt);
    if (this.#flags.report !== undefined) writeReport(this.#flags.report, result, checked.trial);
    return result;
  }

  async #result(
    baseline: Baseline,
    checked: CheckedTrial,
    last: LastRun | null,
    startedAt: number,
  ): Promise<TryResult> {
    const { failure, findings, trial } = checked;
    const { seed = null, runs = 0, faults = [], again = null, script = null } = last ?? {};
    const { search, runs: searched } = this.#searching ?? {};
    const unsteady = searched?.unsteady ?? [];
    const doubt =
      last?.doubt ?? checked.undecided?.doubt ?? (failure === null ? this.#doubtWithoutFailure : null);
    // The output of a test that saw a connection error is long, and says only that.
    const isReporting = failure !== null && (doubt === null || searched?.raised?.checked !== checked);
    const verdict = doubt !== null ? 'undecided' : failure === null ? 'pass' : 'fail';
    return {
      ok: verdict === 'pass',
      verdict,
      doubt,
      coverage: search?.coverage ?? null,
      failedSites: searched?.failedSites ?? [],
      missed: searched === undefined ? trial.missed : [],
      causes: isReporting ? causesIn(struckIn(trial), trial.events) : [],
      race: failure === null ? [] : raceIn(trial.events),
      failure:
        failure === null || doubt !== null
          ? null
          : `${failure.text}${last === null ? hintOn(trial.end, baseline.calls, this.#environment) : ''}`,
      command: this.#command,
      nodes: this.#environment.nodes.length,
      runs,
      seed,
      calledOff: this.#signal.aborted,
      unsteady: unsteady.map(run => `seed ${run.seed}: ${run.checked.failure?.text}`),
      exitCode: trial.end.how === 'ended' ? 0 : trial.end.exitCode,
      elapsedMs: performance.now() - startedAt,
      calm: baseline,
      faults,
      findings: isReporting ? await withLives(findings, trial, checked.cluster) : [...this.#risks.values()],
      script,
      again,
      repeat: this.#repeat(script),
      accept: acceptancesFor(checked, searched?.undecided ?? []),
      output: isReporting && trial.end.exitCode !== 0 ? trial.end.output : '',
    };
  }

  get #doubtWithoutFailure(): string | null {
    if (this.#signal.aborted) return INTERRUPTED;
    return (this.#searching?.runs.hasInjected ?? this.#hasScriptInjected) ? null : NO_FAULT;
  }

  #repeat(script: string | null): string {
    return repeatCommand(process.argv.slice(process.argv.indexOf('try', 2) + 1), this.#words, script);
  }

  get #command(): string {
    return shellCommand(this.#words);
  }

  /** With several runs, the program's output is not shown, because it would be too much. */
  get #output(): ProgramOptions['output'] {
    const isOne =
      this.#flags.runs === 1 || (this.#flags.runs === undefined && this.#environment.script !== null);
    if (!isOne || this.#flags.quiet) return 'kept';
    return this.#flags.json ? 'errors' : 'shown';
  }
}
