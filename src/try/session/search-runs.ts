/**
 * Runs the steps of the search on a program until one of them shows a bug, or the budget is used up.
 *
 * @module
 */
import type { ProgressLine } from '../../base/console/progress-line.js';
import { plainCount } from '../../base/text/count.js';
import type { Campaign, CheckedTrial } from '../campaign.js';
import type { ProgramOptions } from '../program.js';
import { type FaultSchedule, linesOf, scheduleOf } from '../schedule.js';
import { stepsLeft } from '../search/coverage.js';
import { replayFaults } from '../search/replay.js';
import type { Attempt, Search } from '../search/search.js';
import { isLeftOpen, type Symptom, symptomOf } from '../search/symptom.js';
import { type TryFlags, USUAL_MINUTES, USUAL_RUNS } from './flags.js';
import type { FailedSite } from './try-result.js';

interface SearchRunsOptions {
  /** One for each run that may go on at the same time, each with a store of its own. */
  readonly campaigns: readonly Campaign[];
  readonly search: Search;
  readonly flags: Pick<TryFlags, 'runs' | 'seed'>;
  readonly output: ProgramOptions['output'];
  readonly progress: ProgressLine;
  readonly signal: AbortSignal;
  /** Called after each run, while the cluster still knows its calls. */
  readonly onRun: (checked: CheckedTrial) => Promise<void>;
}

export interface SearchedRun {
  readonly checked: CheckedTrial;
  readonly seed: number;
  readonly schedule: FaultSchedule;
}

export class SearchRuns {
  /** Number of runs under faults, without those that repeated a failure. */
  runs = 0;
  /** Whether any fault has struck. */
  hasInjected = false;
  /** Runs that failed once, but not again with the same faults. */
  readonly unsteady: SearchedRun[] = [];
  /** The first run in which the error of the fault reached the caller. The search goes on, because that proves no bug. */
  raised: SearchedRun | null = null;
  /** Runs with a finding that leaves the verdict undecided. The search goes on, because it may find a bug. */
  readonly undecided: SearchedRun[] = [];
  readonly #failedSites = new Map<string, FailedSite>();
  readonly #options: SearchRunsOptions;
  #started = 0;
  #last: SearchedRun | null = null;
  /** The first run in which the program ignored an error and then failed. The search goes on, because a finding explains more. */
  #ignored: SearchedRun | null = null;
  #failed: SearchedRun | null = null;
  #isBroken = false;

  constructor(options: SearchRunsOptions) {
    this.#options = options;
  }

  /** Each symptom once for each site. */
  get failedSites(): readonly FailedSite[] {
    return [...this.#failedSites.values()];
  }

  /** Returns the run with the worst failure, or else the last run. Null if there was none. */
  async run(): Promise<SearchedRun | null> {
    const { campaigns, flags } = this.#options;
    const endMs =
      performance.now() + (flags.runs === undefined ? USUAL_MINUTES * 60_000 : Number.POSITIVE_INFINITY);
    const ends = await Promise.allSettled(
      campaigns.map(async campaign => {
        try {
          await this.#work(campaign, endMs);
        } catch (error) {
          this.#isBroken = true;
          throw error;
        }
      }),
    );
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
    return this.#failed ?? this.#ignored ?? this.raised ?? this.#last;
  }

  /** Runs one attempt after the other on the store of this campaign. */
  async #work(campaign: Campaign, endMs: number): Promise<void> {
    const { search, flags, signal, onRun } = this.#options;
    const isOver = (): boolean =>
      this.#failed !== null || this.#isBroken || signal.aborted || performance.now() > endMs;
    while (this.#started !== flags.runs && !isOver()) {
      const seed = flags.seed + this.#started;
      const hasRunsLeft =
        (this.raised ?? this.#ignored) === null &&
        this.undecided.length === 0 &&
        this.#started < (flags.runs ?? USUAL_RUNS);
      const attempt = search.next() ?? (hasRunsLeft ? search.combination(seed) : null);
      if (attempt === null) return;
      this.#started++;
      const run = await this.#attempt(attempt, seed, campaign);
      // A run that was interrupted from outside proves nothing.
      if (run === null) return;
      await onRun(run.checked);
      if (run.checked.undecided !== undefined) this.undecided.push(run);
      if (run.symptom === null) this.#last = run;
      else if (run.symptom === 'error') this.raised ??= run;
      else if (run.mayFindBetter) this.#ignored ??= run;
      else this.#failed ??= run;
    }
  }

  async #attempt(
    attempt: Attempt,
    seed: number,
    campaign: Campaign,
  ): Promise<(SearchedRun & { readonly symptom: Symptom | null; readonly mayFindBetter: boolean }) | null> {
    const { search, output, signal } = this.#options;
    this.#showProgress(attempt);
    const checked = await campaign.runUnder(scheduleOf(attempt.lines), seed, output);
    if (signal.aborted) return null;
    this.runs++;
    const { events, missed, faults } = checked.trial;
    const hasInjected = missed.length === 0;
    this.hasInjected ||= missed.length < faults.size;
    search.report(attempt, { events, wasInjected: hasInjected, hasFailed: checked.failure !== null });
    const replay = checked.failure === null ? null : replayFaults(checked.trial.injections, events);
    const first = {
      checked,
      seed,
      schedule: checked.proof?.schedule ?? scheduleOf(replay ?? attempt.lines),
    };
    const run =
      symptomIn(checked) === 'error' ? first : await this.#seenAgain(first, campaign, attempt.lines);
    const symptom = symptomIn(run.checked);
    // If the order did not occur, the clients may have raced by chance. Another order then gives a script that repeats the race.
    const isByChance = attempt.step?.kind === 'order' && run.checked.trial.missed.length > 0;
    if (symptom !== null && attempt.step !== null && !isByChance) {
      const { label: site, source } = attempt.step.site;
      const id = JSON.stringify([site, source, symptom]);
      if (!this.#failedSites.has(id))
        this.#failedSites.set(id, { site, source, symptom, faults: attempt.lines });
    }
    const mayFindBetter = isByChance || (attempt.step?.kind !== 'noscript' && hasIgnoredError(run.checked));
    return { ...run, symptom, mayFindBetter };
  }

  /**
   * Repeats a run whose only evidence is the program's exit. On a busy machine one such failure proves little, while recorded calls are
   * sufficient evidence.
   *
   * @param lines the faults as the search has set them; they get a run too if the schedule for the replay differs and does not fail
   */
  async #seenAgain(first: SearchedRun, campaign: Campaign, lines?: readonly string[]): Promise<SearchedRun> {
    const { flags, output, signal } = this.#options;
    const { failure, proof } = first.checked;
    const isByEnd = failure?.kind === 'exit' || failure?.kind === 'limit';
    if (!isByEnd || proof !== null || flags.runs === 1 || signal.aborted) return first;
    const hung = failure.kind === 'limit' ? first.checked.trial : undefined;
    const checked = await campaign.runUnder(first.schedule, first.seed, output, hung);
    if (signal.aborted) return first;
    if (checked.failure === null && lines !== undefined && lines.join() !== linesOf(first.schedule).join()) {
      return this.#seenAgain({ ...first, schedule: scheduleOf(lines) }, campaign);
    }
    if (checked.failure === null) this.unsteady.push(first);
    return { ...first, checked, schedule: checked.proof?.schedule ?? first.schedule };
  }

  #showProgress({ step }: Attempt): void {
    const { search, flags, progress } = this.#options;
    const total = flags.runs ?? Math.max(USUAL_RUNS, this.runs + stepsLeft(search.coverage));
    if (total === 1) return;
    const what = step === null ? 'a random combination' : `${step.kind} at ${step.site.label}`;
    const { size } = this.#failedSites;
    const failed = size === 0 ? '' : `; failed at ${plainCount(size, 'site')} so far`;
    progress.update(this.runs / total, `run ${this.#started} of ${total}: ${what}${failed}`);
  }
}

const hasIgnoredError = ({ failure, findings }: CheckedTrial): boolean =>
  failure?.kind === 'exit' && findings.some(isLeftOpen);

function symptomIn({ failure, trial, findings }: CheckedTrial): Symptom | null {
  if (failure === null) return null;
  if (failure.kind === 'limit') return 'hang';
  return failure.kind === 'exit' ? symptomOf(trial.end.output, findings, trial.events) : 'wrong';
}
