/**
 * Executes the runs that the judge asks for, with one program on one store.
 *
 * @module
 */

import { printError } from '../../../src/base/console/terminal.ts';
import { parseScript, type Script } from '../../../src/cluster/chaos/script/script.ts';
import { type ProgramOptions, runProgram } from '../program.ts';
import { environmentOf } from '../program-environment.ts';
import { linesOf } from '../schedule.ts';
import { blocks, callsIn } from '../search/calls.ts';
import type { SourceFiles } from '../source-files.ts';
import { SourceLines } from '../source-lines.ts';
import { StoreReset } from '../store-reset.ts';
import type { SuiteStore } from '../suite/suite-store.ts';
import { hasUsableTests, STALLED_MS, type SurveyedTest, survey } from '../suite/survey.ts';
import type { TimeLimits } from '../time-limits.ts';
import { runTrial, type SlowRun, type Trial, type TrialOptions } from '../trial.ts';
import { type Compute, hasHung, type ObservedRun, type RunRequest } from '../verdict/run.ts';
import type { TryFlags } from './flags.ts';
import type { TestEnvironment } from './open-environment.ts';

interface RunnerOptions {
  readonly words: readonly string[];
  readonly flags: Pick<TryFlags, 'env' | 'sourceLines' | 'stopAfter' | 'target' | 'serve'>;
  readonly environment: TestEnvironment;
  readonly limits: TimeLimits;
  /** Shared by all jobs. */
  readonly files?: SourceFiles;
  readonly signal: AbortSignal;
  readonly compute?: Compute;
  /** Called if a run under faults takes unusually long. */
  readonly onSlow: (run: SlowRun) => void;
}

const NOTHING: Script = { source: '', nodes: null, seed: null, settings: [], statements: [] };

/** The longest time that a timer can have. */
const NO_LIMIT_MS = 2 ** 31 - 1;

/** The trial behind each postponed run. Another job may take the run up again. */
const postponed = new WeakMap<ObservedRun, Trial>();

/** Returns the first run with its tests. A runner that does not exit counts as failed only if its tests cannot get faults. */
async function surveyed(
  options: TrialOptions,
  sources: SourceLines,
): Promise<{ readonly whole: Trial; readonly tests: readonly SurveyedTest[] }> {
  const { program } = options;
  const { whole, tests } = await survey(sources, stalled => {
    const signal = AbortSignal.any([stalled, program.signal ?? stalled]);
    return runTrial({ ...options, program: { ...program, signal } });
  });
  if (whole.end.how !== 'called-off' || program.signal?.aborted === true) return { whole, tests };
  printError(
    `the test runner has neither gone on nor exited for ${STALLED_MS / 1000} s, so try has ended it`,
  );
  const exitCode = hasUsableTests(tests, whole) ? 0 : 1;
  return { whole: { ...whole, end: { ...whole.end, how: 'exited', exitCode } }, tests };
}

/** Whether more time would change nothing. Another process may still wake a blocking call. */
const cannotRecover = ({ hookReport, events }: Trial): boolean =>
  hookReport?.isStuck === true && !callsIn(events).some(call => blocks(call) && call.event.reply === null);

const WITH_HOOKS = /(?:^|\/)(?:node|npm|npx|pnpm|yarn|tsx|python[\w.-]*|pytest)$/;

export class ProgramRunner {
  readonly environment: TestEnvironment;
  /** Whether the program gets the hooks that note its source lines. */
  usesHooks: boolean;
  /** The tests of the last run that `surveysTests` was set for. */
  tests: readonly SurveyedTest[] = [];
  surveysTests = false;
  readonly #options: RunnerOptions;
  readonly #sources: SourceLines | null;
  readonly #reset: StoreReset;

  constructor(options: RunnerOptions) {
    const { environment, flags } = options;
    this.#options = options;
    this.environment = environment;
    this.usesHooks = flags.sourceLines;
    const isService = flags.stopAfter !== undefined || flags.serve !== undefined;
    this.#sources = flags.sourceLines ? new SourceLines(options.files, isService) : null;
    this.#reset = new StoreReset(environment.cluster, environment.empty);
  }

  async run(request: RunRequest, output: ProgramOptions['output'] = 'kept'): Promise<Trial> {
    const { flags, limits, onSlow } = this.#options;
    const script = this.#scriptFor(request);
    const usualMs =
      request.purpose === 'baseline' ? limits.baselineLimitMs : limits.limitMs(script, request.hung);
    const runOn = request.runOn && { ...request.runOn, forMs: limits.runOnMs(script, request.runOn.forMs) };
    const limitMs = usualMs + (request.extraMs ?? 0) + (runOn?.forMs ?? 0);
    const earlier = request.postponed && postponed.get(request.postponed);
    if (earlier !== undefined && earlier.end.elapsedMs >= limitMs) return earlier;
    const hasEnd = flags.stopAfter === undefined && runOn === undefined;
    const shortMs = request.mayPostpone === true && hasEnd ? limits.postponeMs(script, limitMs) : null;
    const options = { ...this.#trialOptions(script, output, shortMs ?? limitMs), ...(runOn && { runOn }) };
    const isWatched = script !== NOTHING && request.hung === undefined && hasEnd && shortMs === null;
    const run = (): Promise<Trial> =>
      runTrial({ ...options, ...(isWatched ? { slow: { afterMs: limits.slowMs, tell: onSlow } } : {}) });
    await this.#reset.beforeRun(script, request.seed);
    const { sources } = options;
    const { whole, tests } =
      this.surveysTests && sources !== undefined
        ? await surveyed(options, sources)
        : { whole: await run(), tests: [] };
    this.tests = tests;
    await this.#reset.afterRun();
    if (script === NOTHING && runOn === undefined) limits.noteBaseline(whole);
    if (shortMs === null || !hasHung(whole) || cannotRecover(whole)) return whole;
    const stopped = { ...whole, isPostponed: true };
    postponed.set(stopped, whole);
    const { events, faults } = whole;
    const nowMs = whole.beganAtMs + whole.end.elapsedMs;
    onSlow({ elapsedMs: shortMs, limitMs, faults: [...faults.values()], events, nowMs, isPostponed: true });
    return stopped;
  }

  /** Returns this store for the runs of single tests; none without the hooks. */
  forTests(): readonly SuiteStore[] {
    const { sources, login = null, program, cluster } = this.#trialOptions(NOTHING, 'kept', NO_LIMIT_MS);
    if (sources === undefined) return [];
    const runCommand: SuiteStore['runCommand'] = async signal => {
      await this.#reset.beforeRun(NOTHING, 0);
      await runProgram({ ...program, signal });
      await this.#reset.afterRun();
    };
    const observe: SuiteStore['observe'] = async (request, body) => {
      const script = this.#scriptFor(request);
      // The notes so far belong to other tests.
      sources.annotate([]);
      const trial = await runTrial({ ...this.#trialOptions(script, 'kept', NO_LIMIT_MS), body });
      if (script !== NOTHING) await this.#reset.heal(script);
      return trial;
    };
    return [
      { sources, login, runCommand, observe, clients: async () => (await cluster.clients.list()).clients },
    ];
  }

  #trialOptions(script: Script, output: ProgramOptions['output'], limitMs: number): TrialOptions {
    const { words, flags, environment, signal, compute } = this.#options;
    const { cluster, nodes, access, execute } = environment;
    const sources = this.usesHooks ? this.#sources : null;
    const variables = environmentOf(nodes, flags.env, access);
    const [node] = nodes;
    return {
      cluster,
      script,
      execute,
      compute,
      program: {
        words,
        serve: flags.serve,
        guard: environment.guard,
        environment: sources?.preloadedIn(variables) ?? variables,
        output,
        limitMs,
        endAfterMs: flags.stopAfter === undefined ? undefined : 1000 * flags.stopAfter,
        signal,
      },
      ...(sources === null ? {} : { sources }),
      ...(node === undefined
        ? {}
        : { [flags.target === undefined ? 'login' : 'sharedLogin']: { ...access, ...node } }),
    };
  }

  /** The number of calls that the hooks saw in the last run. Null if the program may be in a language without hooks. */
  get notedCalls(): number | null {
    const calls = this.usesHooks ? (this.#sources?.notedCalls ?? null) : null;
    const isWatched = this.tests.length > 0 || WITH_HOOKS.test(this.#options.words[0] ?? '');
    return calls === 0 && !isWatched ? null : calls;
  }

  close(): void {
    this.#sources?.close();
  }

  #scriptFor({ schedule }: RunRequest): Script {
    if (schedule === 'script') return this.environment.script ?? NOTHING;
    return schedule.length === 0 ? NOTHING : parseScript(linesOf(schedule).join('\n'));
  }
}
