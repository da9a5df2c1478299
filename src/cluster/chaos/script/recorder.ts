/**
 * Records the commands that run, with their times, as a script.
 *
 * @module
 */
import { hideSecrets, maskLogin } from '../../../base/text/secrets.js';
import { printDuration } from '../language/argument-reader.js';
import { type Action, rowOf } from '../language/command-table.js';
import type { Recording } from '../language/execution/execution-context.js';
import { print } from '../language/print.js';

/** Maximum number of recorded lines. Later commands are dropped, and the script ends with a note about it. */
const MAX_LINES = 10_000;

/** Formats a recording for clients that receive replies as plain text only. */
export const recordingText = ({ path, script, lines }: Recording): string =>
  `recorded ${lines} lines for ${JSON.stringify(path)}\n${script}`;

export class Recorder {
  readonly #now: () => number;
  #path: string | null = null;
  #startedAt = 0;
  #lines: string[] = [];
  #isCut = false;

  /** @param now milliseconds of a monotonic clock */
  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  get path(): string | null {
    return this.#path;
  }

  /** @param header first lines of the script: seed and number of nodes */
  start(path: string, header: readonly string[]): void {
    this.#path = path;
    this.#startedAt = this.#now();
    this.#lines = [...header];
    this.#isCut = false;
  }

  /** Records a command that ran, with its start time. */
  add(action: Action, beganAt: number, failed: boolean): void {
    if (this.#path === null || !isRecorded(action)) return;
    if (this.#lines.length >= MAX_LINES) {
      this.#isCut = true;
      return;
    }
    const at = printDuration(Math.max(0, Math.round(beganAt - this.#startedAt)));
    const attempt = failed && action.kind !== 'try' && action.kind !== 'expect' ? 'try ' : '';
    this.#lines.push(`at ${at} ${attempt}${hideSecrets(maskLogin(print(action)))}`);
  }

  /** Stops the recording and returns it, or null if no recording was running. */
  stop(): Recording | null {
    const path = this.#path;
    if (path === null) return null;
    this.#path = null;
    const lines = this.#isCut ? [...this.#lines, `# cut after ${MAX_LINES} lines`] : this.#lines;
    return { path, script: `${lines.join('\n')}\n`, lines: lines.length };
  }
}

/** Commands that only read or wait are not recorded. Waiting is implied, because every line has its time. */
const isRecorded = (action: Action): boolean => {
  if (action.kind === 'try') return isRecorded(action.action);
  const { logs, isRecorded: always } = rowOf(action);
  return always ?? logs[action.kind] !== null;
};
