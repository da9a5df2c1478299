/**
 * Skips the tests that native Windows cannot run.
 *
 * @module
 */
import type { uvu } from 'uvu';
import { isWindows } from '../../src/base/system/windows.ts';
import { skipFile } from './skip-file.ts';

/**
 * Returns a function to use instead of `test`. On Windows, it skips each test, and prints its name and the reason for the test runner.
 * @param reason what the test needs that Windows lacks
 */
export function needsPosix<Context>(
  test: uvu.Test<Context>,
  reason: string,
): (name: string, body: uvu.Callback<Context>) => void {
  if (!isWindows()) return test;
  return (name, body) => {
    process.stdout.write(`skipped: "${name}" on Windows: ${reason}\n`);
    test.skip(name, body);
  };
}

/** Call this instead of `test.run()` if all tests of a file need POSIX. */
export function runOnPosix(test: { run(): void }, reason: string): void {
  if (!isWindows()) {
    test.run();
    return;
  }
  process.stdout.write(`skipped: this file on Windows: ${reason}\n`);
  skipFile(reason);
}
