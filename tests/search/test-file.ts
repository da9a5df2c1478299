/**
 * Makes a search of test files that draw their inputs from `TEST_SEED` (`helpers/test-seed.ts`).
 *
 * @module
 */
import { join } from 'node:path';
import { HANG_MS } from '../helpers/hang-limit.ts';
import type { Result } from '../runner/result.ts';
import { runInProcess } from '../runner/test-process.ts';
import { oneAfterTheOther } from '../runner/test-queue.ts';
import { type Row, sweepOf, Unavailable } from './search.ts';

const ROOT = join(import.meta.dirname, '..');

async function runFile(path: string, seed: number): Promise<void> {
  process.env.TEST_SEED = String(seed);
  const { verdict, skipped, output } = await new Promise<Result>(resolve => {
    // A cut kills the row's process group. Outside that group, Redis would survive, because it overwrites its environment.
    void runInProcess(ROOT, oneAfterTheOther([`${path}.test.ts`]), 3 * HANG_MS, resolve, false);
  });
  if (verdict !== '') throw new Error(`${path}: ${verdict}\n${output}`);
  // The tests that did run may not be the ones that use the seed.
  if (skipped > 0) throw new Unavailable(/^skipped: (.*)/m.exec(output)?.[1] ?? `${path} skips a test here`);
}

/** @param path as in `tests/tiers.txt` */
export const testFile =
  (path: string): Row['load'] =>
  async () => ({ run: seed => runFile(path, seed) });

/** Each file is one case of a sweep. */
export const testFiles = (paths: readonly string[]) => sweepOf(paths, path => path, runFile);
