/**
 * Writes the script of a failure. Users edit such scripts, so each one ends with a checksum, and a command replaces only an
 * unedited script.
 *
 * @module
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { extname } from 'node:path';
import { type Readers, writeExactFile } from './output-file.ts';
import { isSealed, sealed } from './output-kinds.ts';
import { hideAllPasswords } from './secrets.ts';

export const writeScriptFile = (path: string, text: string, readers: Readers): void =>
  writeExactFile(path, sealed(hideAllPasswords(text)), readers);

function isReplaceable(path: string): boolean {
  if (!existsSync(path)) return true;
  return statSync(path).isFile() && isSealed(readFileSync(path, 'utf8'));
}

/** Returns `NAME.chaos`, or else `NAME-2.chaos` and so on: the first name that is not taken, and has no file with the user's work. */
export function freeScriptPath(wanted: string, taken: readonly string[] = []): string {
  const ending = extname(wanted);
  for (let number = 1; ; number++) {
    const path =
      number === 1 ? wanted : `${wanted.slice(0, wanted.length - ending.length)}-${number}${ending}`;
    if (!taken.includes(path) && isReplaceable(path)) return path;
  }
}
