/**
 * The commands that do not run on native Windows.
 *
 * @module
 */
import { demandPosix } from '../base/system/windows.ts';

/** These commands start other programs in process groups, or through a POSIX shell. */
const POSIX_ONLY: ReadonlySet<string> = new Set(['try', 'challenge', 'grade', 'deploy']);

/**
 * Call this before the arguments are checked, so that nobody first corrects a command that cannot run.
 * @param words the command and its arguments
 * @throws OperationFailed on Windows
 */
export function checkSystem([name = '', ...rest]: readonly string[]): void {
  const own = rest.includes('--') ? rest.slice(0, rest.indexOf('--')) : rest;
  if (own.includes('--help') || own.includes('-h')) return;
  const startsOwnNodes = name.endsWith('test') && own.some(word => /^--(?:node|bin)(?:=|$)/.test(word));
  if (POSIX_ONLY.has(name)) demandPosix(name);
  else if (startsOwnNodes) demandPosix(`${name} with a node of your own`);
}
