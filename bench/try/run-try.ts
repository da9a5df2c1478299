/**
 * Runs `raftkv try`, and returns its result as data.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { TryResult } from '../../tools/try/session/try-result.ts';
import { scratchFolder } from '../scratch.ts';

export const RAFTKV = fileURLToPath(new URL('../../dist/src/cli/main.js', import.meta.url));

interface Setting {
  readonly folder: string;
  readonly env?: Readonly<Record<string, string>>;
  /** The search is interrupted after this time. Default: never. */
  readonly limitMs?: number;
}

interface TimedResult {
  readonly result: TryResult;
  /** The time from the start of the command to its end. */
  readonly ms: number;
}

export async function tryCommand(
  command: readonly string[],
  options: readonly string[],
  { folder, env, limitMs = 0 }: Setting,
): Promise<TimedResult> {
  const words = [RAFTKV, 'try', '--json', '--quiet', ...options, '--', ...command];
  const startedAt = performance.now();
  const child = spawn(process.execPath, words, {
    cwd: folder,
    env: { ...process.env, ...env },
    timeout: limitMs,
  });
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  const ms = performance.now() - startedAt;
  if (!output.startsWith('{')) throw new Error(`raftkv try -- ${command.join(' ')}: ${errors}`);
  const result = JSON.parse(output) as TryResult;
  if (result.verdict === 'fail' && result.seed === null)
    throw new Error(`${command.join(' ')} fails without faults: ${result.failure}\n${result.output}`);
  return { result, ms };
}

/**
 * @param program a file for Node.js, and its arguments
 * @param cwd default: an empty folder
 */
export async function runTry(
  program: readonly string[],
  options: readonly string[],
  limitMs = 0,
  cwd?: string,
): Promise<TimedResult> {
  using scratch = scratchFolder('try');
  const setting = { folder: cwd ?? scratch.path, limitMs };
  return await tryCommand([process.execPath, ...program], ['--shorten', '0', ...options], setting);
}
