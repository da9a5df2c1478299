/**
 * Shows the progress of a long run. On a terminal it rewrites one line; otherwise it prints a line from time to time.
 *
 * @module
 */
import { print, printError } from '../../base/console/terminal.ts';
import { type SimFlags, seedsOf } from './flags.ts';

const TERMINAL_EVERY_MS = 200;
const PLAIN_EVERY_MS = 5000;

/** Names seeds that are not the usual ones before they run, so that even a campaign that is killed can be repeated. */
export function announceSeeds(flags: SimFlags): void {
  if (flags.from !== 1 && !flags.json) print(`seeds: --from ${flags.from} --seeds ${seedsOf(flags)}`);
}

export class ProgressLine {
  readonly #total: number;
  readonly #startedMs = performance.now();
  readonly #isTerminal = process.stderr.isTTY === true;
  #shownMs: number;
  #isOpen = false;

  constructor(total: number) {
    this.#total = total;
    this.#shownMs = this.#startedMs;
  }

  /** Shows `done` of the total. `note` is appended. */
  show(done: number, note = ''): void {
    const nowMs = performance.now();
    if (nowMs - this.#shownMs < (this.#isTerminal ? TERMINAL_EVERY_MS : PLAIN_EVERY_MS)) return;
    this.#shownMs = nowMs;
    const line = this.#line(done, nowMs - this.#startedMs) + note;
    if (this.#isTerminal) process.stderr.write(`\r${line}\x1b[K`);
    else printError(line);
    this.#isOpen = this.#isTerminal;
  }

  /** Clears the line. */
  end(): void {
    if (this.#isOpen) process.stderr.write('\r\x1b[K');
    this.#isOpen = false;
  }

  #line(done: number, elapsedMs: number): string {
    const rate = done / (elapsedMs / 1000);
    const leftSeconds = rate === 0 ? 0 : Math.ceil((this.#total - done) / rate);
    const share = ((100 * done) / Math.max(1, this.#total)).toFixed(0);
    return `${done}/${this.#total} (${share} %), ${rate.toFixed(1)}/s, ${leftSeconds} s left`;
  }
}
