/**
 * The runs of one test inside one process of its runner. Each run begins with the same data, and with the clients connected.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { shorten } from '../../../src/base/text/shorten.ts';
import { type ClientFault, EVENT_MS, isLongOutage } from '../../../src/contract/calls/client-fault.ts';
import { holdsIn } from '../hook-notes.ts';
import { seenCall } from '../hook-report.ts';
import type { ProgramEnd } from '../program.ts';
import type { Trial } from '../trial.ts';
import type { RunRequest } from '../verdict/run.ts';
import { withFirstData } from './first-data.ts';
import { ABANDON, PROBE, type RunnerMessage, type TestBegin, type TestEnd } from './protocol.ts';
import type { Worker } from './runner-link.ts';
import { restoreSnapshot, type StoreSnapshot, takeSnapshot } from './store-snapshot.ts';
import type { SuiteStore } from './suite-store.ts';
import type { SuiteTest } from './suite-test.ts';

export interface VisitOptions {
  readonly store: SuiteStore;
  /** The scripts of the program, by their hashes. */
  readonly scripts: ReadonlyMap<string, string>;
  /** The user's time limit for each run. */
  readonly limitMs: number | undefined;
  /**
   * What the runs of all tests have shown. `hasStuckCall`: a test has waited its full time for a stuck call, so the program has no timeout
   * for such calls. `lastingFaults`: the faults after whose stuck call the next run has hung too, so that they need a new process.
   */
  readonly seen: { hasStuckCall: boolean; readonly lastingFaults: Set<string> };
}

interface RunOptions {
  /** A failure only leads to a new process, so the run need not wait long. */
  readonly isDoubted: boolean;
  readonly skipsPauses: boolean;
}

/** A silent test hangs after this time, or after this multiple of its first run. Once a test has hung, less time is enough. */
const MIN_LIMIT_MS = 10_000;
const LIMIT_FACTOR = 10;
const MIN_LATER_SILENCE_MS = 2_000;
/** A test without a timeout that still calls the store gets this much longer. Job queues look for stalled jobs every 30 s. */
const RECOVERY_MS = 60_000;
const WATCH_EVERY_MS = 80;
/** A client that is not back after this time has given up, or connects only when it is used. */
const RECONNECT_MS = 1_500;
/** Clients that poll never go quiet. */
const LONGEST_REST_MS = 200;
const LOOK_EVERY_MS = 5;
/** A test that never closes its clients gets a new process after this many, because each fault makes all of them reconnect. */
const MAX_LEAKED = 30;
const MIN_EXTRA_MS = 1_000;
/** After a long outage, a client may wait this long before its next attempt. */
const BACKOFF_MS = 5_000;
const MAX_ERROR_TEXT = 160;
const DIED = 'the process of the test ended';

export class TestVisit {
  readonly test: SuiteTest;
  readonly worker: Worker;
  /** Number of runs so far. */
  runs = 0;
  /** Whether the process has ended, has stopped answering, has a client that stays stuck, or has too many clients. */
  isLost = false;
  hasHadFaults = false;
  readonly #begin: TestBegin;
  readonly #options: VisitOptions;
  #snapshot: StoreSnapshot = new Map();
  /** Number of connections that outlast a run without faults. */
  #connections = 0;
  /** Number of connections after the first run. */
  #firstConnections: number | null = null;
  #needsRest = false;
  /** The effects of the faults of the last run, if it has hung on a stuck call. */
  #stuckBy: string | null = null;
  #last: ProgramEnd | null = null;
  /** The errors after which the test has passed again in this process. */
  readonly #harmless = new Set<string>();

  constructor(test: SuiteTest, begin: TestBegin, worker: Worker, options: VisitOptions) {
    this.test = test;
    this.worker = worker;
    this.#begin = begin;
    this.#options = options;
  }

  /** Whether a run without faults must show first that the process still works. Only a search trusts an earlier recovery. */
  needsCheck({ purpose }: RunRequest): boolean {
    if (this.#last === null) return true;
    return (
      this.#last.exitCode !== 0 && !(purpose === 'search' && this.#harmless.has(firstLine(this.#last.output)))
    );
  }

  /** The worker waits for its order. When this resolves, it waits for the reply to its last message. */
  async run(request: RunRequest, { isDoubted, skipsPauses }: RunOptions): Promise<Trial> {
    const { store, scripts, seen, limitMs } = this.#options;
    if (this.runs === 0 && store.login !== null) this.#snapshot = await takeSnapshot(store.login);
    const before = await this.prepare();
    this.runs++;
    const limit = new AbortController();
    let late: Promise<'late' | null> = Promise.resolve(null);
    let last: RunnerMessage | 'late' | null = null;
    const next = async (): Promise<RunnerMessage | 'late' | null> => {
      last = await Promise.race([this.worker.next(), late]);
      return last;
    };
    try {
      const trial = await store.observe(request, async faults => {
        const startedAt = performance.now();
        const extraMs = extraMsFor(faults) + (limitMs === undefined ? (request.extraMs ?? 0) : 0);
        late = this.#watch(request, isDoubted, extraMs, limit.signal).catch(() => null);
        this.worker.reply({ kind: 'extra', holds: holdsIn(faults), skipsPauses, extraMs });
        await next();
        const elapsedMs = performance.now() - startedAt;
        // The test may end with the error of its call, before its client has tried to reconnect.
        if (faults.some(isLongOutage)) await sleep(Math.max(0, RECONNECT_MS - elapsedMs));
        return { ...endAfter(null), elapsedMs };
      });
      const wasStuck = bodyEndOf(last)?.hasStuckCall === true;
      while (bodyEndOf(last) !== null) {
        this.worker.reply(null);
        await next();
      }
      const end = {
        ...endAfter(last),
        elapsedMs: trial.end.elapsedMs,
        // The clean-up of a test may wait for the same client.
        hasStuckCall: hungOnCall(last) || (wasStuck && last === 'late'),
        hasSocketError: endOf(last)?.hasSocketError === true,
      };
      const hasFaults = request.schedule.length > 0;
      if (this.#stuckBy !== null && !hasFaults && end.how === 'limit') seen.lastingFaults.add(this.#stuckBy);
      this.#stuckBy =
        hasFaults && hungOnCall(last) ? JSON.stringify(trial.injections.map(({ effect }) => effect)) : null;
      seen.hasStuckCall ||= this.#stuckBy !== null;
      // The body of a test that has timed out may still go on, and fail a later run. One that waits for a stuck call cannot.
      const mayGoOn = hasFaults && endOf(last)?.hasTimedOut === true && !hungOnCall(last);
      this.isLost =
        last === null || last === 'late' || mayGoOn || seen.lastingFaults.has(this.#stuckBy ?? '');
      if (end.exitCode === 0 && this.#last?.how === 'exited')
        this.#harmless.add(firstLine(this.#last.output));
      this.#last = end;
      this.#needsRest = hasFaults;
      this.hasHadFaults ||= this.#needsRest;
      const open = await store.clients();
      if (!hasFaults) this.#connections = open.filter(({ address }) => before.has(address)).length;
      this.#firstConnections ??= open.length;
      if (hasFaults && open.length > this.#firstConnections + MAX_LEAKED) this.isLost = true;
      // The timer of a client that is not back by now is a fake one, and never fires.
      if (hasFaults && endOf(last)?.hasFakeTimers === true && !(await this.#rest(LONGEST_REST_MS)))
        this.isLost = true;
      const { hookReport } = trial;
      const failedWith = endOf(last)?.failedWith;
      return {
        ...trial,
        ...(hookReport && {
          hookReport: {
            ...hookReport,
            failedWith: failedWith ? seenCall(failedWith) : hookReport.failedWith,
          },
        }),
        end,
        events: withFirstData(trial.events, trial.beganAtMs - 1, this.#snapshot, scripts),
      };
    } finally {
      limit.abort();
    }
  }

  /** Puts the first data back. Returns the addresses of the open connections. */
  async prepare(): Promise<ReadonlySet<string>> {
    const { store } = this.#options;
    if (this.#needsRest) await this.#rest(RECONNECT_MS);
    this.#needsRest = false;
    const open = new Set((await store.clients()).map(({ address }) => address));
    if (this.runs > 0 && store.login !== null && this.test.isRepeatable)
      await restoreSnapshot(store.login, this.#snapshot);
    return open;
  }

  /**
   * Resolves when the process must be ended. A runner ends a test at its own timeout. If that is long, a test is abandoned earlier when no
   * client calls the store or waits in it.
   */
  async #watch(
    { hung }: RunRequest,
    isDoubted: boolean,
    extraMs: number,
    signal: AbortSignal,
  ): Promise<'late'> {
    const { store, limitMs, seen } = this.#options;
    const { timeoutMs, language } = this.#begin;
    const slowMs = (minMs: number): number => Math.max(minMs, LIMIT_FACTOR * this.test.elapsedMs);
    const silenceMs =
      limitMs ?? slowMs(hung === undefined && !isDoubted ? MIN_LIMIT_MS : MIN_LATER_SILENCE_MS);
    const probes = language === 'node' && limitMs === undefined && (isDoubted || seen.hasStuckCall);
    const endMs =
      performance.now() + extraMs + (limitMs ?? slowMs(MIN_LIMIT_MS) + (timeoutMs || RECOVERY_MS));
    let [last, activeAtMs] = ['', performance.now()];
    activeAtMs += extraMs;
    while (performance.now() < Math.min(endMs, activeAtMs + silenceMs)) {
      await sleep(WATCH_EVERY_MS, null, { signal });
      const clients = await store.clients();
      const activity = clients.map(({ address, calls }) => `${address} ${calls}`).join();
      if (activity !== last || clients.some(({ state }) => state === 'waits' || state === 'held'))
        activeAtMs = Math.max(activeAtMs, performance.now());
      else if (probes && clients.every(({ state }) => state === 'idle' || state === 'listens'))
        this.worker.reply(PROBE);
      last = activity;
    }
    signal.throwIfAborted();
    if (language === 'python') return 'late';
    this.worker.reply(ABANDON);
    return sleep(slowMs(MIN_LATER_SILENCE_MS), 'late', { signal });
  }

  /** Waits until the clients are back, and have sent the calls that they had kept. These must not reach into the next run. Returns whether all are back. */
  async #rest(limitMs: number): Promise<boolean> {
    const expected = this.#begin.language === 'node' ? this.#connections : 0;
    let [endMs, isBack] = [performance.now() + limitMs, false];
    for (let last = -1; performance.now() < endMs; await sleep(LOOK_EVERY_MS)) {
      const clients = await this.#options.store.clients();
      const calls = clients.reduce((sum, client) => sum + client.calls, clients.length);
      isBack = clients.length >= expected;
      if (isBack && calls === last && !clients.some(({ state }) => state === 'busy')) break;
      if (isBack) endMs = Math.min(endMs, performance.now() + LONGEST_REST_MS);
      last = calls;
    }
    return isBack;
  }
}

/** Returns the time for which the faults keep the store from a test, beyond the moment that every test can wait. */
function extraMsFor(faults: readonly ClientFault[]): number {
  const times = faults.map(({ effect }) =>
    effect.kind === 'cause' ? (EVENT_MS[effect.event] ?? 0) : effect.kind === 'delay' ? effect.delayMs : 0,
  );
  const ms = Math.max(0, ...times);
  return ms < MIN_EXTRA_MS ? 0 : ms + BACKOFF_MS;
}

const firstLine = (text: string): string => text.trim().split('\n')[0] ?? '';

const bodyEndOf = (message: RunnerMessage | 'late' | null) =>
  message !== 'late' && message?.kind === 'body-end' ? message : null;

const endOf = (message: RunnerMessage | 'late' | null): TestEnd | null =>
  message !== 'late' && message?.kind === 'end' ? message : null;

const hungOnCall = (message: RunnerMessage | 'late' | null): boolean =>
  endOf(message)?.hasTimedOut === true && endOf(message)?.hasStuckCall === true;

function endAfter(
  message: RunnerMessage | 'late' | null,
): Omit<ProgramEnd, 'elapsedMs'> & { readonly text?: string } {
  const failed = (how: 'exited' | 'limit', text: string) => ({
    how,
    exitCode: 1,
    output: text,
    text,
    leftProcesses: false,
  });
  if (message === 'late') return failed('limit', 'the test did not end in time');
  if (message?.kind !== 'end') return failed('exited', DIED);
  if (message.error === null) return { how: 'exited', exitCode: 0, output: '', leftProcesses: false };
  // The first sentence of a timeout has its duration, and the later lines of an assertion have its values.
  if (message.hasTimedOut)
    return failed('limit', `the test timed out (${firstLine(message.error).split('. ')[0]})`);
  const line = message.error.trim().replace(/\s+/g, ' ');
  const text = shorten(line, MAX_ERROR_TEXT);
  return { ...failed('exited', `the test failed with ${text}`), output: message.error };
}
