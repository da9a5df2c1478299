/**
 * Runs `raftkv concurrent-test static` as a user does, in a process of its own.
 *
 * @module
 */
import { runToEnd } from '../src/base/system/run-to-end.ts';

/**
 * Returns the calls per second that the test prints.
 *
 * @param program path of `src/cli/main.js` in a build
 * @throws Error if the test fails. An undecided test still has its speed.
 */
export async function shortTestSpeed(program: string, seconds: number): Promise<number> {
  const args = [program, 'concurrent-test', 'static', '--seconds', String(seconds)];
  const { stdout, stderr } = await runToEnd(process.execPath, args);
  const speed = /(\d+) acknowledged per second/.exec(stdout)?.[1];
  if (speed === undefined || /^FAIL/m.test(stdout))
    throw new Error(`${args.join(' ')} failed:\n${stdout}${stderr}`);
  return Number(speed);
}
