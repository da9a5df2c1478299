/**
 * A test of a suite, and the runs of it that the search waits for.
 *
 * @module
 */
import { printableLine } from '../../../src/base/text/printable.ts';
import { nearPath } from '../hook-notes.ts';
import type { Trial } from '../trial.ts';
import type { RunRequest } from '../verdict/run.ts';
import type { TestBegin } from './protocol.ts';

/** Such as `test/queue.test.js > add > keeps the order`. */
export const nameOf = ({ file, name }: Pick<TestBegin, 'file' | 'name'>): string =>
  printableLine(`${nearPath(file)} > ${name}`);

export interface WantedRun {
  readonly request: RunRequest;
  /** Null: the test did not run again, or the search was interrupted. */
  readonly resolve: (trial: Trial | null) => void;
  /** Whether no other fault may come before this run in its process. */
  isAlone: boolean;
  /** Whether the run has failed once already, possibly because of what an earlier run left behind. */
  isRetried: boolean;
  /** Whether the run has failed without the pauses of the test, possibly for that reason. */
  keepsPauses: boolean;
  /** Whether the run is left out when the search has ended. */
  readonly isOptional: boolean;
}

export interface SuiteTest {
  readonly name: string;
  /** Absolute path. */
  readonly file: string;
  /** Time of its first run, with the set-up. */
  readonly elapsedMs: number;
  /** False if the test gives another result when it runs a second time in one process. */
  isRepeatable: boolean;
  /** False while the slow tests before it in its file are skipped. */
  needsSlowTests: boolean;
  /** Whether the test needs the other files of the suite to run before it. */
  needsAllFiles: boolean;
  /** Whether the test does the same without its pauses, as far as its runs have shown. */
  skipsPauses: boolean;
  /** The next run, while the search waits for one. */
  wanted: WantedRun | null;
}

const SLOW_MS = 1_000;

export const isSlow = ({ elapsedMs }: Pick<SuiteTest, 'elapsedMs'>): boolean => elapsedMs >= SLOW_MS;

export function giveUp(test: SuiteTest): void {
  test.wanted?.resolve(null);
  test.wanted = null;
}
