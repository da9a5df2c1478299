/**
 * One run of the whole command, in which each test that the search waits for gets its runs. The other tests run as usual if a later one
 * may depend on them, and are skipped otherwise. Slow ones are skipped until a test has shown that it needs them.
 *
 * A fault can leave a process in a state that no restored data repairs, such as a client that has given up. So a run without faults
 * follows a failure. If that fails too, the rest waits for the next pass, which has new processes. A failed test also skips the rest of its
 * body, so its timers may fail a later run. So a new failure after an earlier one counts only if it repeats.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expiryOf, startsSecondRequest } from '../../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import type { Trial } from '../trial.ts';
import { firedFaultsIn, hasFailed, hasHung, type RunRequest } from '../verdict/run.ts';
import type { RunnerMessage, TestBegin } from './protocol.ts';
import { RunnerLink, type Worker } from './runner-link.ts';
import { giveUp, isSlow, nameOf, type SuiteTest, type WantedRun } from './suite-test.ts';
import { TestVisit, type VisitOptions } from './test-visit.ts';

export interface PassOptions extends VisitOptions {
  readonly tests: ReadonlyMap<string, SuiteTest>;
  /** The pass ends if no runner has sent anything for this time. */
  readonly silenceMs: number;
  readonly signal: AbortSignal;
  /** Whether the search has ended. Failures that were seen are still checked. */
  readonly isOver: () => boolean;
}

/** Time in which the command may clean up after its last wanted test. */
const CLEAN_UP_MS = 1_500;
const HEALTH_CHECK: RunRequest = { purpose: 'baseline', schedule: [], seed: 0 };

const hasFaults = ({ schedule }: RunRequest): boolean => schedule.length > 0;

/** Whether a call of the run got no reply. That explains a failed test, whatever earlier faults have done to its process. */
function hasLostCall(trial: Trial): boolean {
  const broken = new Set(
    trial.events.flatMap(event =>
      event.kind === 'closed' && (event.by === 'fault' || event.by === 'node') ? event.connection : [],
    ),
  );
  const isLost = (event: RecordedEvent): boolean =>
    event.kind === 'call' && event.reply === null && (event.fault !== null || broken.has(event.connection));
  return !hasHung(trial) && trial.events.some(isLost);
}

/** The record lacks a call at which its node was restarted. */
const isExplained = (trial: Trial): boolean =>
  hasLostCall(trial) || firedFaultsIn(trial).some(({ effect }) => effect.kind === 'run');

/** Lets a test run as usual. Returns its last message. */
async function endOfRun(worker: Worker): Promise<RunnerMessage | null> {
  for (;;) {
    const message = await worker.next();
    worker.reply(null);
    if (message?.kind !== 'body-end') return message;
  }
}

export class SuitePass {
  /** Whether the pass has given a run to the search, or has learnt something about a test. */
  hasProgress = false;
  readonly #options: PassOptions;
  readonly #stop = new AbortController();
  /** The tests that this pass has come to. */
  readonly #reached = new Set<SuiteTest>();
  /** The files that a worker can no longer run. */
  readonly #spoiled = new Map<Worker, string>();
  /** The files in which this pass has skipped a slow test. */
  readonly #shortened = new Set<string>();
  #visit: TestVisit | null = null;
  /** Whether all runs so far were like those of the first run of the command. */
  #isClean = true;
  /** The errors of the runs with faults that this pass has given to the search. */
  readonly #errors = new Set<string | undefined>();
  #timer: NodeJS.Timeout | undefined;
  #error: { readonly cause: unknown } | null = null;

  constructor(options: PassOptions) {
    this.#options = options;
  }

  async run(): Promise<void> {
    const { store, signal, silenceMs } = this.#options;
    const stop = (): void => this.#stop.abort(signal.reason);
    const fail = (cause: unknown): void => {
      this.#error ??= { cause };
      this.#stop.abort('SIGTERM');
    };
    const ahead = this.#ahead;
    const files = ahead.some(({ needsAllFiles }) => needsAllFiles)
      ? null
      : [...new Set(ahead.map(({ file }) => file))];
    const link = await RunnerLink.open(
      store.sources.folder,
      (test, worker) => this.#meet(test, worker),
      fail,
    );
    store.sources.planSuite({ files });
    signal.addEventListener('abort', stop, { once: true });
    this.#stopIn(silenceMs);
    try {
      if (!signal.aborted) await store.runCommand(this.#stop.signal);
    } finally {
      await link.close();
      signal.removeEventListener('abort', stop);
      clearTimeout(this.#timer);
      store.sources.planSuite(null);
    }
    if (this.#error !== null && !signal.aborted) throw this.#error.cause;
  }

  /** The tests that the search waits for, and that may still come. */
  get #ahead(): readonly SuiteTest[] {
    return [...this.#options.tests.values()].filter(test => test.wanted !== null && !this.#reached.has(test));
  }

  #stopIn(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#stop.abort('SIGTERM'), ms);
  }

  async #meet(begin: TestBegin, worker: Worker): Promise<void> {
    clearTimeout(this.#timer);
    const { tests, isOver } = this.#options;
    for (const each of isOver() ? tests.values() : []) if (each.wanted?.isOptional === true) giveUp(each);
    const test = tests.get(nameOf(begin));
    if (test !== undefined) this.#reached.add(test);
    const isUsable = this.#spoiled.get(worker) !== begin.file && !this.#stop.signal.aborted;
    const visit = this.#visit?.test === test && this.#visit?.worker === worker ? this.#visit : null;
    const wanted = test?.wanted ?? null;
    if (isUsable && test !== undefined && wanted !== null && this.#mayRun(test, wanted, visit)) {
      this.#visit = visit ?? new TestVisit(test, begin, worker, this.#options);
      await this.#serve(this.#visit, wanted);
      // The search asks for its next run before the runner does.
      await nextTurn();
      worker.reply(null);
      this.#stopIn(this.#options.silenceMs);
      if (this.#visit.isLost) this.#stop.abort('SIGTERM');
      return;
    }
    const ahead = this.#ahead;
    const isQuick = test === undefined || !isSlow(test);
    const needsIt = ({ file, needsAllFiles, needsSlowTests }: SuiteTest): boolean =>
      needsAllFiles || (file === begin.file && (needsSlowTests || isQuick));
    const isNeeded = isUsable && ahead.some(needsIt);
    if (!isQuick && !isNeeded) this.#shortened.add(begin.file);
    if (isNeeded || (isUsable && ahead.some(({ file }) => file === begin.file))) await visit?.prepare();
    const isRun = isNeeded && (visit === null || visit.test.isRepeatable);
    this.#stopIn(ahead.length === 0 ? CLEAN_UP_MS : this.#options.silenceMs);
    worker.reply({ kind: isRun ? 'own' : 'skip', holds: [] });
    const end = isRun ? await endOfRun(worker) : null;
    // A client that a fault has left dead would make each further test wait for its timeout.
    const hasDeadClient = test !== undefined && !this.#isClean && end?.kind === 'end' && end.hasTimedOut;
    if (hasDeadClient) this.#stop.abort('SIGTERM');
  }

  #mayRun(test: SuiteTest, wanted: WantedRun, visit: TestVisit | null): boolean {
    if (!test.isRepeatable && visit !== null) return false;
    if (test.needsSlowTests && this.#shortened.has(test.file)) return false;
    if (wanted.isAlone) return this.#isClean;
    // The test that must run alone gets this pass, or a later one if it has to share it with another such test.
    return !this.#ahead.some(other => other.wanted?.isAlone === true);
  }

  /** Whether an earlier failed run may have caused this failure. A hang costs too much to repeat, and a failure after an expiry or a second request is expected. */
  #mayBeLeftOver({ purpose }: RunRequest, trial: Trial): boolean {
    const isKnown = isExplained(trial) && this.#errors.has(trial.end.text);
    const isExpected = trial.injections.some(fault => expiryOf(fault) !== null || startsSecondRequest(fault));
    if (isKnown || hasHung(trial) || isExpected) return false;
    return purpose === 'search' && this.#errors.size > 0;
  }

  async #serve(visit: TestVisit, wanted: WantedRun): Promise<void> {
    const { test } = visit;
    const isCheck = test.isRepeatable && hasFaults(wanted.request) && visit.needsCheck(wanted.request);
    const request = isCheck ? HEALTH_CHECK : wanted.request;
    const [wasClean, isFirst] = [this.#isClean, visit.runs === 0];
    const skipsPauses = test.skipsPauses && (isCheck || !wanted.keepsPauses);
    const trial = await visit.run(request, { isDoubted: !wasClean && !hasFaults(request), skipsPauses });
    this.#isClean &&= !hasFaults(request);
    // A run that was ended from outside proves nothing.
    if (this.#stop.signal.aborted) return;
    const deliver = (): void => {
      [test.wanted, this.hasProgress] = [null, true];
      wanted.resolve(trial);
    };
    if (!hasFailed(trial)) return isCheck ? undefined : deliver();
    if (skipsPauses && !isExplained(trial)) {
      if (hasFaults(request)) wanted.keepsPauses = true;
      else test.skipsPauses = false;
      this.hasProgress = true;
      return;
    }
    if (hasFaults(request)) {
      if (test.isRepeatable && !wanted.isRetried && this.#mayBeLeftOver(request, trial)) {
        wanted.isRetried = true;
        return;
      }
      this.#errors.add(trial.end.text);
      if (test.isRepeatable || wasClean || hasLostCall(trial)) return deliver();
      [wanted.isAlone, this.hasProgress] = [true, true];
      return;
    }
    if (!isFirst && !visit.hasHadFaults) {
      [test.isRepeatable, this.hasProgress, this.#isClean] = [false, true, false];
      return isCheck ? undefined : deliver();
    }
    this.#spoiled.set(visit.worker, test.file);
    // The hooks of the remaining tests would hang too.
    if (hasHung(trial)) this.#stop.abort('SIGTERM');
    if (!wasClean) return;
    this.hasProgress = true;
    if (test.needsAllFiles) giveUp(test);
    else if (this.#shortened.has(test.file)) test.needsSlowTests = true;
    else test.needsAllFiles = true;
  }
}
