/**
 * Says which programs of the system are missing, so that their tests can be skipped.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Returns whether all programs are on the PATH. Otherwise prints the missing ones for the test runner. */
export function hasPrograms(...names: readonly string[]): boolean {
  const folders = (process.env.PATH ?? '').split(delimiter);
  const missing = names.filter(name => !folders.some(folder => existsSync(join(folder, name))));
  if (missing.length > 0) process.stdout.write(`skipped: tests that need ${missing.join(', ')}\n`);
  return missing.length === 0;
}
