/**
 * Executes the runs of single tests. The searches of all tests wait at the same time, and the command runs again until none waits.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Trial } from '../trial.ts';
import type { RunRequest } from '../verdict/run.ts';
import { type PassOptions, SuitePass } from './suite-pass.ts';
import { giveUp, type SuiteTest } from './suite-test.ts';

export class SuiteRunner {
  readonly #options: PassOptions;
  #passes: Promise<void> | null = null;

  constructor(options: PassOptions) {
    this.#options = options;
  }

  /** Resolves with null if the test does not run again, or the search has ended. */
  run(test: SuiteTest, request: RunRequest, isOptional: boolean): Promise<Trial | null> {
    return new Promise((resolve, reject) => {
      test.wanted = {
        request,
        resolve,
        isOptional,
        isRetried: false,
        keepsPauses: request.purpose === 'check',
        isAlone: !test.isRepeatable && request.purpose === 'check',
      };
      this.#passes ??= this.#runPasses();
      this.#passes.catch(reject);
    });
  }

  /** Resolves when the last process of the command has ended. */
  async idle(): Promise<void> {
    await this.#passes;
  }

  get #waiting(): readonly SuiteTest[] {
    return [...this.#options.tests.values()].filter(({ wanted }) => wanted !== null);
  }

  async #runPasses(): Promise<void> {
    for (await nextTurn(); this.#waiting.length > 0; await nextTurn()) {
      const pass = new SuitePass(this.#options);
      await pass.run();
      const isStuck = !pass.hasProgress && this.#waiting.every(({ needsAllFiles }) => needsAllFiles);
      for (const test of this.#waiting) {
        test.needsAllFiles ||= !pass.hasProgress;
        if (isStuck || this.#options.signal.aborted) giveUp(test);
      }
    }
    this.#passes = null;
  }
}
