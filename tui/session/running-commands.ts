/**
 * Runs the commands for the cluster. A command starts at once, so that no key waits for a slow one. Only the lines of a
 * paste wait for each other.
 *
 * @module
 */

import { setImmediate } from 'node:timers/promises';
import { lateReplyTo } from '../../src/cluster/chaos/open-calls.ts';
import type { ClusterHandle, CommandResult, Sender } from '../../src/cluster/control/handle.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { ScreenSize } from '../../src/harness/screen/result-screen.ts';
import { executeWithFiles } from '../prompt/local-files.ts';
import { parseTest, type TestRequest } from '../prompt/test-command.ts';
import { timeEffectOf } from '../state/expected-speed.ts';
import { actionOf } from '../state/jobs.ts';
import { isFault } from '../state/send.ts';
import type { SessionEvent } from '../state/session-event.ts';

type Report = Extract<SessionEvent, { kind: 'answer' | 'late-reply' | 'progress' }>;

export interface CommandContext {
  /** Returns the cluster as soon as it is available; null: commands cannot be sent, or not yet. */
  readonly opening: () => Promise<ClusterHandle> | null;
  readonly report: (report: Report) => void;
  /** Reads the current status of the cluster on the screen; null: the screen has a newer one, or none could be read. */
  readonly readStatus?: () => Promise<ClusterStatus | null>;
  /** Returns the room for the result of a test. Absent without a screen. */
  readonly room?: () => ScreenSize;
  /** Called directly before a fault of the user is sent. */
  readonly beforeFault?: () => void;
  /** Pauses the automatic load. @returns a function that resumes it */
  readonly pauseLoad: () => Promise<() => void>;
}

const cancelled = (text: string): CommandResult => ({ kind: 'failed', text, code: 'cancelled' });

const CANCELLED_LATE: CommandResult = {
  kind: 'failed',
  text: 'outcome unknown: cancelled after it was sent, so it may still take effect',
  code: 'cancelled',
  isUnanswered: true,
};

const untilAborted = (signal: AbortSignal): Promise<void> =>
  new Promise(resolve => signal.addEventListener('abort', () => resolve(), { once: true }));

export class RunningCommands {
  readonly #context: CommandContext;
  readonly #cancels = new Map<number, AbortController>();
  /** The ids of the running faults that the user has requested, and not a script. */
  readonly #faults = new Set<number>();
  #last: Promise<CommandResult | null> = Promise.resolve(null);
  /** The running test of the harness. */
  #test: Promise<unknown> | null = null;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  /** @param follows whether the command waits for the reply to the previous one. It is then cancelled together with that one */
  add(id: number, line: string, follows: boolean): void {
    if (isFault(line)) this.#faults.add(id);
    this.#last = this.execute(id, line, follows ? this.#last : null).finally(() => this.#faults.delete(id));
  }

  cancel(id: number): void {
    this.#cancels.get(id)?.abort();
  }

  /** Cancels a running test, and resolves when the test has removed its faults. */
  async stop(): Promise<void> {
    if (this.#test === null) return;
    for (const cancel of this.#cancels.values()) cancel.abort();
    await this.#test;
  }

  /** Runs a command and reports its reply. Never rejects. */
  async execute(
    id: number,
    line: string,
    after: Promise<CommandResult | null> | null = null,
    sender: Sender = 'tui',
  ): Promise<CommandResult> {
    const cancel = new AbortController();
    this.#cancels.set(id, cancel);
    const before = after === null ? null : await Promise.race([after, untilAborted(cancel.signal)]);
    if (before?.kind === 'failed' && before.code === 'cancelled') cancel.abort();
    const startMs = performance.now();
    const result = await this.#run(id, line, sender, cancel.signal);
    const answer = { kind: 'answer', id, line, result, elapsedMs: performance.now() - startMs } as const;
    // After a kill or a change of the speed, read the status before showing the reply. Otherwise the next key would act on the old state.
    const action = actionOf(line);
    const needsStatus = result.kind === 'done' && (action?.kind === 'kill' || timeEffectOf(action) !== null);
    const status = needsStatus ? await this.#context.readStatus?.() : null;
    this.#cancels.delete(id);
    this.#context.report(status == null ? answer : { ...answer, status });
    return result;
  }

  async #run(id: number, line: string, sender: Sender, signal: AbortSignal): Promise<CommandResult> {
    const handle = (await this.#context.opening()?.catch(() => null)) ?? null;
    if (signal.aborted) return cancelled('cancelled before it was sent');
    if (handle === null)
      return { kind: 'failed', text: 'not sent: the cluster does not run', code: 'no-cluster' };
    const test = parseTest(line);
    if (test?.kind === 'invalid') return test;
    if (test !== null) return this.#runTest(id, test, handle, signal);
    if (this.#faults.has(id)) this.#context.beforeFault?.();
    const reply = executeWithFiles(handle, sender)(line);
    void reply.then(async result => {
      const late = await lateReplyTo(result, request => handle.execute(request, sender));
      if (late === null) return;
      // Let the screen show the answer to the `start` line before the late reply of its call.
      await setImmediate();
      this.#context.report({ kind: 'late-reply', id, reply: late, nowMs: Date.now() });
    });
    const result = await Promise.race([reply, untilAborted(signal)]);
    if (result !== undefined) return result;
    switch (actionOf(line)?.kind) {
      case 'random':
        await handle.execute('random stop', 'tui').catch(() => {});
        return reply.then(({ text }) => cancelled(text));
      case 'wait':
      case 'wait-until':
      case 'expect':
        return cancelled('cancelled');
      default:
        return CANCELLED_LATE;
    }
  }

  async #runTest(
    id: number,
    test: TestRequest,
    handle: ClusterHandle,
    signal: AbortSignal,
  ): Promise<CommandResult> {
    if (this.#test !== null) return { kind: 'failed', text: 'a test is running: C cancels it', code: 'busy' };
    const onProgress = (progress: string, takesMs: number): void =>
      this.#context.report({ kind: 'progress', id, progress, takesMs });
    const running = this.#context.pauseLoad().then(async resume => {
      const { runTest } = await import('../activities/harness-test.ts');
      return runTest(test, { handle, signal, onProgress, room: this.#context.room }).finally(resume);
    });
    this.#test = running;
    return running.finally(() => {
      this.#test = null;
    });
  }
}
