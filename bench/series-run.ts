/**
 * Runs a series as a user does, in a process of its own.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { CellResult } from '../src/harness/series/series.ts';
import { say } from './results.ts';

const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/**
 * @param program path of `src/cli/main.js` in a build
 * @throws Error unless the series passes
 */
export async function seriesOf(program: string, args: readonly string[]): Promise<readonly CellResult[]> {
  say(`raftkv ${args.join(' ')}`);
  const options = { maxBuffer: MAX_OUTPUT_BYTES };
  const { stdout } = await promisify(execFile)(process.execPath, [program, ...args, '--json'], options);
  return (JSON.parse(stdout) as { readonly cells: readonly CellResult[] }).cells;
}
