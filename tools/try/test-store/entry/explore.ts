/**
 * The side of `explore` in the thread of the test: it runs the function as often as the store asks for it.
 *
 * @module
 */

import { bugText } from '../../../../src/base/text/bug-text.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { FaultKind } from '../../search/fault-kinds.ts';
import type { Symptom } from '../../verdict/status.ts';
import { watchClients } from './client-hooks.ts';
import type { BodyEnd, ExploreCoverage, ExploreFailure } from './protocol.ts';
import type { StoreThread } from './store-thread.ts';

export interface ExploreOptions {
  /** Kinds of fault; default `reply`, `connect`, `order`, `noscript`, `expire`, and a `delay` that lasts only as long as the function runs. */
  readonly faults?: readonly Exclude<FaultKind, 'crash'>[];
  /** Maximum number of runs under faults. Default: one for each fault and order. */
  readonly runs?: number;
  /** Replays the `schedule` of an `ExploreError` instead of searching. */
  readonly schedule?: readonly string[];
  /** Findings that are no failure, as in `raftkv try --accept`: `sent-twice`, or `sent-twice:xadd:events`. */
  readonly accept?: readonly string[];
  /** Treats risks and observations as failures, such as an error that the function only passes on. */
  readonly strict?: boolean;
  /** Ends the search at the first failure. Default: the search goes on, and the error lists all findings. */
  readonly bail?: boolean;
  /** Real time after which a run counts as hung, beyond the time for which a fault holds a call. Default: 10 s, and longer while a job queue recovers a locked job. */
  readonly timeoutMs?: number;
}

/** A fault made the function fail, or the result is undecided: no fault struck, or the failure is not reliable. `cause` is the error of the function, if it threw one. */
export class ExploreError extends Error {
  override readonly name = 'ExploreError';
  readonly code: 'explore-failed' | 'explore-undecided';
  /** Null if no fault struck. */
  readonly symptom: Symptom | null;
  /** Lines of the command language. `explore(body, { schedule })` replays them. */
  readonly schedule: readonly string[];
  readonly coverage: ExploreCoverage;

  constructor(failure: ExploreFailure | null, coverage: ExploreCoverage, cause?: unknown) {
    const explanation =
      failure?.explanation ?? 'no fault struck, so the runs show nothing; does the function use this server?';
    super(`${explanation}\n${coverage.text}`, cause === undefined ? {} : { cause });
    this.code = failure?.isProven === true ? 'explore-failed' : 'explore-undecided';
    this.symptom = failure?.symptom ?? null;
    this.schedule = failure?.schedule ?? [];
    this.coverage = coverage;
  }
}

const KNOWN = [
  'faults',
  'runs',
  'schedule',
  'accept',
  'strict',
  'bail',
  'timeoutMs',
] satisfies (keyof ExploreOptions)[];
const USUAL_TIMEOUT_MS = 10_000;
const HUNG: BodyEnd = { kind: 'hung' };
const LONGEST_TIMEOUT_MS = 86_400_000;

function check(isValid: boolean, expected: string): void {
  if (!isValid) throw new ControlError('bad-value', expected);
}

const FAKE_TIMERS =
  'the function did not end while fake timers were on, and a client needs its timers to reconnect. Use real timers in explore, fake only Date, or let the fake time advance';

/** Sets a timer that is due at once. The result tells, after a turn of the event loop, whether it has not fired. */
function probeTimers(): () => boolean {
  let hasFired = false;
  const timer = setTimeout(() => {
    hasFired = true;
  });
  // A real timer waits for at least a millisecond.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  return () => {
    clearTimeout(timer);
    return !hasFired;
  };
}

const isTexts = (value: unknown): boolean =>
  value === null || (Array.isArray(value) && value.every(item => typeof item === 'string'));

/** @param callers the stack trace of the test's call */
export async function explore(
  thread: StoreThread,
  body: () => unknown,
  options: ExploreOptions,
  callers: string,
): Promise<ExploreCoverage> {
  const { faults = null, runs = null, schedule = null, accept = [], timeoutMs = USUAL_TIMEOUT_MS } = options;
  const { strict = false, bail = false } = options;
  check(typeof strict === 'boolean' && typeof bail === 'boolean', 'strict and bail: expected true or false');
  const unknown = Object.keys(options).find(name => !KNOWN.some(known => known === name));
  check(typeof body === 'function', 'explore: expected a function');
  check(unknown === undefined, `options: expected ${KNOWN.join(', ')}; found ${unknown}`);
  check([faults, schedule, accept].every(isTexts), 'faults, schedule and accept: expected arrays of texts');
  check(runs === null || (Number.isInteger(runs) && runs > 0), `runs: expected 1 or more; found ${runs}`);
  check(
    timeoutMs > 0 && timeoutMs <= LONGEST_TIMEOUT_MS,
    `timeoutMs: expected up to a day; found ${timeoutMs}`,
  );
  const errors = new Map<number, unknown>();
  const hasTimeout = options.timeoutMs !== undefined;
  const earlierBug = thread.lastBug;
  let state = await thread.call('beginExploring', {
    faults,
    runs,
    schedule,
    accept,
    strict,
    bail,
    hasTimeout,
  });
  let run = 0;
  const hooks = watchClients?.();
  try {
    while (state.kind === 'run') {
      const number = ++run;
      hooks?.takeNotes();
      hooks?.noteCallers(callers);
      hooks?.arm(state.holds);
      const ended = (async (): Promise<BodyEnd> => {
        try {
          await body();
          return { kind: 'returned' };
        } catch (error) {
          errors.set(number, error);
          hooks?.noteFailure(error);
          return { kind: 'threw', text: String(error) };
        }
      })();
      // The store keeps the time, because the test may have replaced its timers.
      const limitMs = timeoutMs + state.heldMs;
      let end: BodyEnd | null = null;
      while (end === null) {
        const news = thread.call('waitForRun', limitMs);
        end = await Promise.race([ended, news.then(each => (each === 'over' ? HUNG : null))]);
      }
      const hasFakeTimers = end === HUNG ? probeTimers() : () => false;
      hooks?.arm([]);
      state = await thread.call('endRun', end, hooks?.takeNotes() ?? []);
      const bug = thread.lastBug;
      if (bug !== earlierBug && bug !== null) {
        await thread.call('reset');
        throw new ControlError('bug', `${bugText(bug)}. explore has no verdict on your function`);
      }
      if (hasFakeTimers()) {
        await thread.call('reset');
        throw new ControlError('refused', FAKE_TIMERS);
      }
    }
  } finally {
    hooks?.stop();
  }
  if (state.kind === 'passed') return state.coverage;
  if (state.kind === 'empty') throw new ExploreError(null, state.coverage);
  if (state.kind === 'failed')
    throw new ExploreError(state.failure, state.coverage, errors.get(state.failure.run));
  if (errors.has(run)) throw errors.get(run);
  throw new ControlError('timeout', `the function did not end within ${timeoutMs} ms, without any fault`);
}
