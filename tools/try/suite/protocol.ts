/**
 * The messages between a test runner and `raftkv try`: one JSON text per line, over a Unix socket in the folder of the hooks.
 *
 * For each run of a test, the runner sends `begin` before the set-up, `body-end` before the clean-up, and `end` after it. It waits for
 * the reply to each. The reply to `begin` is an order, and the others are null. While a test of Node.js runs, `try` may also send
 * `ABANDON`; the runner then fails the test as at its timeout, if it can. `PROBE` says that the store owes no reply. After several of
 * them, the runner abandons a test with a stuck call: one that a connected client neither answers nor sends again.
 *
 * @module
 */
import type { HookHold, NotedCall } from '../hook-notes.ts';

export const ABANDON = 'abandon';
export const PROBE = 'probe';

export interface TestBegin {
  readonly kind: 'begin';
  /** Absolute path. */
  readonly file: string;
  /** The titles of its suites and its own, unique in the file. */
  readonly name: string;
  /** 0: the test has no timeout. */
  readonly timeoutMs: number;
  /** The client libraries of Node.js reconnect without being asked. Those of Python do so at their next call. */
  readonly language: 'node' | 'python';
  /** False if the version of the runner or one of its plug-ins is unknown. Each repeat then gets a new process. */
  readonly isRepeatable: boolean;
  /** Whether the test has a timeout that `extraMs` cannot extend. */
  readonly hasFixedTimeout: boolean;
}

export interface TestEnd {
  readonly kind: 'end';
  /** Null: the test has passed. */
  readonly error: string | null;
  readonly hasTimedOut: boolean;
  /** Whether a call was stuck at the end of the body. */
  readonly hasStuckCall?: boolean;
  /** Whether the test has failed with the error of a socket. */
  readonly hasSocketError?: boolean;
  /** The call whose error has failed the test. */
  readonly failedWith?: NotedCall | null;
  /** Whether the test had replaced the timers, with which clients reconnect. */
  readonly hasFakeTimers?: boolean;
  /** Time for which the test's own code has slept before the first call of the program, while its process had no other thread. */
  readonly pausedMs?: number;
}

export type RunnerMessage =
  TestBegin | { readonly kind: 'body-end'; readonly hasStuckCall?: boolean } | TestEnd;

export interface TestOrder {
  /**
   * `own`: the runner runs the test as always, and goes on. `extra`: it runs the test, drops the result, and sends `begin` again. `skip`:
   * it goes on without the test, and sends no further message about it.
   */
  readonly kind: 'own' | 'extra' | 'skip';
  readonly holds: readonly HookHold[];
  /** Whether the pauses that count in `pausedMs` end at once. */
  readonly skipsPauses?: boolean;
  /** Time by which the runner extends the timeout of the test, because the fault itself takes that long. */
  readonly extraMs?: number;
}
