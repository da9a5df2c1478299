/**
 * What Ctrl-C does to a single test. During the load, it ends only the load, because the history may already prove a failure.
 *
 * @module
 */
import type { ProgressLine } from '../base/console/progress-line.ts';
import { printError } from '../base/console/terminal.ts';
import { onEachInterrupt } from '../base/system/interrupts.ts';
import type { TestRun } from '../harness/test-run.ts';

export class TestInterrupts {
  readonly #ending = new AbortController();
  readonly #stopping = new AbortController();
  readonly signal: AbortSignal = this.#ending.signal;
  readonly stopSignal: AbortSignal = this.#stopping.signal;
  /** Null until the test begins. */
  running: { readonly testRun: TestRun; readonly progress: ProgressLine } | null = null;

  /** Removes the signal handlers. */
  readonly release = onEachInterrupt(() => {
    const endsOnlyLoad = !this.signal.aborted && this.running?.testRun.hasLoadEnded === false;
    this.#ending.abort();
    if (endsOnlyLoad) {
      this.running?.progress.end();
      printError('The load ends. The test now reads, checks and cleans up; another Ctrl-C stops it.');
    } else this.#stopping.abort();
    return endsOnlyLoad;
  });
}
