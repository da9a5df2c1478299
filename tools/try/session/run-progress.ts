/**
 * Tells the user what `try` is waiting for, so that a slow or hanging program does not look like a stuck tool.
 *
 * @module
 */

import { type ProgressLine, progressLine, SILENT } from '../../../src/base/console/progress-line.ts';
import { printableLine } from '../../../src/base/text/printable.ts';
import { wordText } from '../../../src/contract/calls/word-text.ts';
import { callsIn } from '../search/calls.ts';
import { FIRST_LIMIT_MINUTES } from '../time-limits.ts';
import type { SlowRun } from '../trial.ts';

const TICK_MS = 1000;
/** Shorter runs need no clock. */
const LONG_RUN_S = 5;
/** A program that always recovers slowly would get a notice in each run. Later runs get none. */
const MAX_NOTICES = 3;
const SHOWN_WORDS = 3;

const seconds = (ms: number): string => `${(ms / 1000).toFixed(ms < 5_000 ? 1 : 0)} s`;

export class RunProgress implements ProgressLine {
  readonly #stream: NodeJS.WriteStream | null;
  readonly #line: ProgressLine;
  #timer: NodeJS.Timeout | undefined;
  #notices = 0;

  /** @param stream null: nothing is printed */
  constructor(stream: NodeJS.WriteStream | null) {
    this.#stream = stream;
    this.#line = stream === null ? SILENT : progressLine(stream);
  }

  /** Repeats the text every second, until the next update or the end. The time comes first, because a terminal cuts off the end. */
  update(share: number | null, text: string): void {
    clearInterval(this.#timer);
    this.#line.update(share, text);
    const startedAt = performance.now();
    this.#timer = setInterval(() => {
      const elapsedS = Math.round((performance.now() - startedAt) / 1000);
      this.#line.update(share, elapsedS < LONG_RUN_S ? text : `${elapsedS} s in ${text}`);
    }, TICK_MS).unref();
  }

  end(): void {
    clearInterval(this.#timer);
    this.#line.end();
  }

  tellLongFirstRun(): void {
    this.#line.end();
    this.#stream?.write(
      `the run without faults goes on; try waits up to ${FIRST_LIMIT_MINUTES} minutes, or --time-limit. For a program that never ends, use --serve or --stop-after\n`,
    );
  }

  tellSlowRun(run: SlowRun, baselineMs: number): void {
    if (this.#notices++ >= MAX_NOTICES) return;
    this.#line.end();
    this.#stream?.write(`${slowRunText(run, baselineMs)}\n`);
  }
}

/** @param baselineMs time of the program without faults */
function slowRunText(run: SlowRun, baselineMs: number): string {
  const { elapsedMs, limitMs, faults, events, nowMs, isPostponed } = run;
  const calls = callsIn(events).map(({ event }) => event);
  const waiting = [...new Map(calls.map(call => [call.connection, call])).values()].filter(
    ({ reply }) => reply === null,
  );
  const last = waiting.toSorted((a, b) => a.atMs - b.atMs).at(-1) ?? calls.at(-1);
  const source = last?.source ?? last?.libraryLine;
  const call =
    last === undefined
      ? 'the program has sent no command'
      : `last call, ${seconds(nowMs - last.atMs)} ago: ${last.args.slice(0, SHOWN_WORDS).map(wordText).join(' ')}${source === undefined ? '' : ` at ${source}`}${last.reply === null ? ', without a reply' : ''}`;
  return [
    `possible hang: the program has run for ${seconds(elapsedMs)}; without faults it takes ${seconds(baselineMs)}`,
    ...faults.map(line => `  fault: ${line}`),
    `  ${call}`,
    `  it may still recover, so try ${isPostponed === true ? 'repeats this run later and ' : ''}waits up to ${seconds(limitMs)}; --time-limit sets another limit`,
  ]
    .map(printableLine)
    .join('\n');
}
