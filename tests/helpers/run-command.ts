/**
 * Runs a command that must succeed.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { HANG_MS } from './hang-limit.ts';

/** A command may install and build the whole project. */
const LIMIT_MS = 2 * HANG_MS;
/** The runner kills a file that prints nothing for too long. */
const PROGRESS_EVERY_MS = 20_000;

/**
 * @returns the standard output
 * @throws Error with all output if the command fails
 */
export async function runCommand(
  folder: string,
  [program = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<string> {
  const child = spawn(program, args, {
    cwd: folder,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: LIMIT_MS,
  });
  const printed = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const) {
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      printed[stream] += text;
    });
  }
  const progress = setInterval(() => process.stdout.write('.'), PROGRESS_EVERY_MS);
  const [code, signal] = await once(child, 'close').finally(() => clearInterval(progress));
  if (code === 0) return printed.stdout;
  throw new Error(
    `${program} ${args.join(' ')} ended with ${code ?? signal}:\n${printed.stdout}${printed.stderr}`,
  );
}
