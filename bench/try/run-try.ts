/**
 * Runs `raftkv try` on a Node.js program, in a folder of its own.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { TryResult } from '../../src/try/session/try-result.js';
import { scratchFolder } from '../scratch.js';

const RAFTKV = fileURLToPath(new URL('../../src/cli/main.js', import.meta.url));

/**
 * Returns the result, and the time from the start of the command to its end.
 *
 * @param program its file and its arguments
 * @param limitMs the search is interrupted after this time; 0: never
 * @param cwd default: an empty folder
 */
export async function runTry(
  program: readonly string[],
  options: readonly string[],
  limitMs = 0,
  cwd?: string,
): Promise<{ result: TryResult; ms: number }> {
  const folder = scratchFolder('try');
  const words = [
    RAFTKV,
    'try',
    '--json',
    '--quiet',
    '--shorten',
    '0',
    ...options,
    '--',
    process.execPath,
    ...program,
  ];
  const startedAt = performance.now();
  const child = spawn(process.execPath, words, { cwd: cwd ?? folder.path, timeout: limitMs });
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  const ms = performance.now() - startedAt;
  folder.remove();
  if (!output.startsWith('{')) throw new Error(`raftkv try -- node ${program.join(' ')}: ${errors}`);
  const result = JSON.parse(output) as TryResult;
  if (result.verdict === 'fail' && result.seed === null)
    throw new Error(`${program.join(' ')} fails without faults: ${result.failure}`);
  return { result, ms };
}
