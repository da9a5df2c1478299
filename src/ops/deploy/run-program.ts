/**
 * Runs a program on this machine until it ends.
 *
 * @module
 */
import type { Readable } from 'node:stream';
import { type CommandResult, runToEnd } from '../../base/system/run-to-end.ts';
import { DeployError } from './deploy-error.ts';

/** @throws DeployError `local` if the program is not installed on this machine */
export async function runProgram(
  name: string,
  args: readonly string[],
  input: string | Readable,
): Promise<CommandResult> {
  const result = await runToEnd(name, args, { input });
  if (result.error === null) return result;
  throw new DeployError('local', `cannot run ${name}: is it installed on this machine?`);
}
