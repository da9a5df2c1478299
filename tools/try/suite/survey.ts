/**
 * Learns from the first run of a command which tests it has, and which calls each of them makes.
 *
 * @module
 */

import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { noteBug, orElse } from '../../../src/base/text/bug-log.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { callsIn } from '../search/calls.ts';
import type { SourceLines } from '../source-lines.ts';
import { hasFailed, hasHung, type ObservedRun } from '../verdict/run.ts';
import type { TestBegin } from './protocol.ts';
import { RunnerLink, type TestListener } from './runner-link.ts';
import { nameOf } from './suite-test.ts';

export interface SurveyedTest extends Pick<TestBegin, 'isRepeatable' | 'hasFixedTimeout'> {
  readonly name: string;
  /** Absolute path. */
  readonly file: string;
  /** Null: the test has passed. */
  readonly error: string | null;
  readonly elapsedMs: number;
  /** The part of that time in which the test has only slept. */
  readonly pausedMs: number;
  /** The events from the start of its set-up to the end of its body. */
  readonly events: readonly RecordedEvent[];
  readonly endedAtMs: number;
}

/** Returns a time that is later than that of all events so far, and not later than that of any further one. */
async function boundaryMs(): Promise<number> {
  const before = Date.now();
  while (Date.now() === before) await sleep(1);
  return Date.now();
}

/** The worker that runs a file holds the turn. See `hooks/test-link.cjs`. */
const isFileRunning = (folder: string): boolean =>
  lstatSync(join(folder, 'turn'), { throwIfNoEntry: false }) !== undefined;

/** An open client keeps a runner alive after its last file. A failed test often leaves one, because it skips its clean-up. */
export const STALLED_MS = 30_000;

/** @param run runs the command without faults. Its signal aborts if the runner neither goes on nor exits, after a file or a failed test */
export async function survey<Run extends { readonly events: readonly RecordedEvent[] }>(
  sources: Pick<SourceLines, 'folder' | 'planSuite'>,
  run: (stalled: AbortSignal) => Promise<Run>,
  stalledMs = STALLED_MS,
): Promise<{ readonly whole: Run; readonly tests: readonly SurveyedTest[] }> {
  /** A runner may retry a test. Its last run counts. */
  const seen = new Map<string, Omit<SurveyedTest, 'events'> & { readonly beganAtMs: number }>();
  const stalled = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const listener: TestListener = async (test, worker) => {
    clearTimeout(timer);
    const beganAtMs = await boundaryMs();
    worker.reply({ kind: 'own', holds: [] });
    let [message, endedAtMs] = [await worker.next(), 0];
    for (; message?.kind === 'body-end'; message = await worker.next()) {
      endedAtMs = await boundaryMs();
      worker.reply(null);
    }
    const error = message?.kind === 'end' ? message.error : 'its process ended';
    const name = nameOf(test);
    const pausedMs = (message?.kind === 'end' ? message.pausedMs : 0) ?? 0;
    seen.set(name, {
      name,
      file: test.file,
      isRepeatable: test.isRepeatable,
      hasFixedTimeout: test.hasFixedTimeout,
      error,
      elapsedMs: Date.now() - beganAtMs,
      pausedMs,
      beganAtMs,
      endedAtMs,
    });
    worker.reply(null);
    timer = setTimeout(() => {
      const isOver = !isFileRunning(sources.folder) || [...seen.values()].some(each => each.error !== null);
      if (isOver && worker.isConnected) stalled.abort('SIGTERM');
    }, stalledMs);
  };
  // Without the socket, for example if the path of the temporary folder is too long for one, the command counts as a whole.
  const link = await RunnerLink.open(sources.folder, listener, error => noteBug(error, 'unexpected')).catch(
    orElse(null),
  );
  sources.planSuite(link === null ? null : { files: null });
  let whole: Run;
  try {
    whole = await run(stalled.signal);
  } finally {
    sources.planSuite(null);
    await link?.close();
    clearTimeout(timer);
  }
  const tests = [...seen.values()].map(({ beganAtMs, ...test }) => ({
    ...test,
    events: whole.events.filter(({ atMs }) => atMs >= beganAtMs && atMs < test.endedAtMs),
  }));
  return { whole, tests };
}

/** Whether a test that uses the store has passed, and the command has failed at most because other tests did. */
export const hasUsableTests = (tests: readonly SurveyedTest[], whole: ObservedRun): boolean =>
  tests.some(({ error, events }) => error === null && callsIn(events).length > 0) &&
  (!hasFailed(whole) || (!hasHung(whole) && tests.some(({ error }) => error !== null)));
