/**
 * The side of `explore` in the thread of the store: it executes the runs that the judge asks for.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import { wordText } from '../../../../src/contract/calls/word-text.ts';
import { type HookNote, holdsIn } from '../../hook-notes.ts';
import { scheduleOf } from '../../schedule.ts';
import {
  canStopOperations,
  DATA_FAULTS,
  FAULT_KINDS,
  type FaultKind,
  USUAL_FAULTS,
} from '../../search/fault-kinds.ts';
import { Search } from '../../search/search.ts';
import { SourceFiles } from '../../source-files.ts';
import { acceptanceOf } from '../../verdict/acceptance.ts';
import { lockedJobIn } from '../../verdict/claimed-jobs.ts';
import { expiringKeysIn } from '../../verdict/findings/expiry.ts';
import { Judge, type Plan } from '../../verdict/judge.ts';
import { hasFailed, type ObservedRun, type RunEnd, type RunRequest, type Runs } from '../../verdict/run.ts';
import type { BodyEnd, ExploreSpec, ExploreState } from '../entry/protocol.ts';
import { longestPauseMs } from './early-release.ts';
import { stateOf } from './explore-result.ts';
import { ExploredRun, type ExploredStore, NO_CRASH } from './explored-run.ts';
import { Reconnects } from './reconnects.ts';
import { report } from './report.ts';

/** The first run may differ from all later ones, for example because a client sends each script once as text. */
const BASELINE_RUNS = 2;
const LONGEST_REST_MS = 1_000;
/** A job under a longer lock is not waited for. The verdict is undecided then. */
const LONGEST_LOCK_MS = 60_000;
/** Time for the queue to run a job that it has put back. */
const RECOVERY_MARGIN_MS = 5_000;

/** These take seconds, so only a function that asks for them gets them. */
const SLOW_FAULTS: readonly FaultKind[] = ['node', 'outage', 'loading', 'unblock'];

const DISTURBED =
  'The search has stopped, because a run that has hung may disturb the later ones, for example with a worker that takes their jobs. Give the function a timeout of its own, and close its workers in finally.';

function refuse(text: string): never {
  throw new ControlError('bad-value', text);
}

function kindOf(name: string, { login, hasFollowers }: ExploredStore): FaultKind {
  const known = FAULT_KINDS.filter(each => each !== 'crash').join(', ');
  const kind =
    FAULT_KINDS.find(each => each === name) ?? refuse(`faults: expected some of ${known}; found ${name}`);
  if (kind === 'crash') refuse(`faults: ${NO_CRASH}`);
  if (kind === 'node' && !hasFollowers) refuse('faults: node needs three nodes: startRedis({ nodes: 3 })');
  if (DATA_FAULTS.includes(kind) && login === null) {
    refuse(`faults: ${kind} changes keys, so it needs a server of its own: leave out target, or use spawn`);
  }
  return kind;
}

function runEndOf(end: BodyEnd, elapsedMs: number): RunEnd {
  const about = { elapsedMs, output: '' };
  switch (end.kind) {
    case 'returned':
      return { ...about, how: 'exited', exitCode: 0, hasReturned: true };
    case 'threw':
      return {
        ...about,
        how: 'exited',
        exitCode: 1,
        output: end.text,
        text: `the function threw ${end.text.trim()}`,
      };
    case 'hung':
      return { ...about, how: 'limit', exitCode: 1, text: 'the function did not end within timeoutMs' };
  }
}

export class Exploration {
  readonly #store: ExploredStore;
  readonly #spec: ExploreSpec;
  readonly #kinds: readonly FaultKind[];
  readonly #judge: Judge;
  readonly #reconnects: Reconnects;
  readonly #runs = this.#explore();
  /** The number of each run, from 1 on. */
  readonly #numbers = new WeakMap<RunEnd, number>();
  readonly #files = new SourceFiles();
  #started = 0;
  #hasHung = false;
  /** Whether the current attempt has needed `extraMs`. */
  #hasWaited = false;
  #baseline: ObservedRun | null = null;
  #run: ExploredRun;
  /** The connections at the start of the run. */
  #open: ReadonlySet<string> = new Set();

  /** @throws ControlError `bad-value` */
  constructor(store: ExploredStore, spec: ExploreSpec) {
    this.#store = store;
    this.#spec = spec;
    this.#run = new ExploredRun(store, this.#files);
    this.#reconnects = new Reconnects(store.clients);
    const usual = USUAL_FAULTS.filter(kind => !SLOW_FAULTS.includes(kind));
    this.#kinds = (spec.faults ?? usual).map(name => kindOf(name, store));
    const accepted = spec.accept.map(
      text =>
        acceptanceOf(text) ?? refuse(`accept: expected a kind of finding, such as sent-twice; found ${text}`),
    );
    this.#judge = new Judge({
      accepted,
      isStrict: spec.strict,
      bails: spec.bail,
      mayExpire: this.#kinds.includes('expire') && store.login !== null,
      mayRefuse: canStopOperations(this.#kinds),
      runs: spec.runs ?? undefined,
      isOver: () => this.#isDisturbed,
    });
  }

  /** Prepares the first run. */
  prepare(): Promise<ExploreState> {
    return this.#proceed(this.#runs.next());
  }

  /** Gives the judge the run that has ended, and prepares the next one if there is one. */
  async advance(end: BodyEnd, notes: readonly HookNote[]): Promise<ExploreState> {
    const endedAtMs = Date.now();
    const record = await this.#run.end(notes);
    const run = { ...record, end: runEndOf(end, endedAtMs - record.beganAtMs) };
    this.#numbers.set(run.end, this.#started);
    this.#hasHung ||= end.kind === 'hung';
    if (this.#baseline !== null) {
      // If one branch of the function throws, its other branches go on. They must not reach into the next run.
      if (end.kind === 'threw') await sleep(Math.min(this.#baseline.end.elapsedMs, LONGEST_REST_MS));
      await this.#reconnects.wait(this.#open);
    }
    return this.#proceed(this.#runs.next(run));
  }

  /** Returns the time that a run needs beyond the default limit, because a queue has yet to recover a job. */
  async extraMs(): Promise<number> {
    const job = this.#spec.hasTimeout ? undefined : lockedJobIn([...(await this.#store.clients.calls())]);
    if (job === undefined || job.lockMs > LONGEST_LOCK_MS) return 0;
    const ms = job.dueAtMs + RECOVERY_MARGIN_MS - Date.now();
    if (ms <= 0) return 0;
    this.#hasWaited = true;
    report(
      `explore waits up to ${Math.ceil(ms / 1000)} s more for the job under the lock ${wordText(job.lock)}. To save this time, shorten the lock and the interval of the check for stalled jobs`,
    );
    return ms;
  }

  *#explore(): Runs<ExploreState> {
    const [judge, { schedule, faults }] = [this.#judge, this.#spec];
    for (let count = 1; this.#baseline === null; count++) {
      const run = yield { purpose: 'baseline', schedule: [], seed: 0 };
      if (hasFailed(run)) return { kind: 'broken' };
      judge.checkSlots(run);
      judge.addBaseline(run);
      if (count === BASELINE_RUNS) this.#baseline = run;
    }
    const { events } = this.#baseline;
    this.#reconnects.count(events, this.#open);
    const search = new Search(schedule === null ? this.#kinds : [], events, {
      hasShortDelays: faults === null,
      endedAtMs: this.#baseline.beganAtMs + this.#baseline.end.elapsedMs,
      expiringKeysIn,
      isShared: this.#store.login === null,
      keepsHandshakes: true,
      isOwn: () => true,
    });
    if (schedule === null) yield* judge.probeSecondWrites();
    yield* schedule === null ? judge.search(this.#planOf(search)) : judge.replay(scheduleOf(schedule));
    // These runs take seconds, so only a function that asks for `delay` gets them.
    if (schedule === null && faults?.includes('delay') === true) yield* judge.probeLateReplies();
    const state = stateOf(
      judge.verdict(),
      search.coverage,
      schedule !== null,
      ({ end }) => this.#numbers.get(end) ?? 0,
    );
    if (state.kind !== 'failed' || !this.#isDisturbed) return state;
    return {
      ...state,
      failure: { ...state.failure, explanation: `${state.failure.explanation}\n${DISTURBED}` },
    };
  }

  /** Nobody can end a function that hangs. If runs without faults fail after that, further runs would show nothing. */
  get #isDisturbed(): boolean {
    return this.#hasHung && this.#judge.verdict().findings.some(({ finding }) => finding.kind === 'flaky');
  }

  /** Plans no further faults on top of an attempt that has needed extra time, because each of them would need it again. */
  #planOf(search: Search): Plan {
    return {
      next: () => search.next(),
      doubts: () => search.doubts(),
      report: (attempt, result) => {
        search.report(attempt, this.#hasWaited ? { ...result, events: [] } : result);
        this.#hasWaited = false;
      },
    };
  }

  /** Resets the store and sets the faults of the next run. */
  async #proceed(next: IteratorResult<RunRequest, ExploreState>): Promise<ExploreState> {
    if (next.done) return next.value;
    const { schedule, attempt } = next.value;
    this.#started++;
    this.#run = new ExploredRun(this.#store, this.#files);
    this.#open = await this.#reconnects.open();
    await this.#run.begin(schedule === 'script' ? [] : schedule);
    const pauseMs = attempt?.step?.pauseMs;
    if (pauseMs !== undefined)
      this.#run.releaseEarly(Math.max(pauseMs, longestPauseMs(this.#baseline?.events ?? [])));
    return { kind: 'run', heldMs: this.#run.heldMs, holds: holdsIn(this.#run.faults) };
  }
}
