/**
 * Finds programs in the folders of `PATH`. Like a shell, the search skips a folder that the user may not enter.
 *
 * @module
 */
import { accessSync, constants, statSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join } from 'node:path';

/** Returns false also if the path leads through a closed folder or through a file. */
export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

const filesNamed = (name: string, searchPath: string): readonly string[] =>
  searchPath
    .split(delimiter)
    .filter(isAbsolute)
    .map(folder => join(folder, name))
    .filter(isFile);

export const inSearchPath = (name: string, searchPath: string): string | undefined =>
  filesNamed(name, searchPath).find(isExecutable);

/**
 * Returns whether a program did not start because it is not installed. If `PATH` has a closed folder, the system reports a missing program
 * as `EACCES` (execvp(3)).
 */
export function isMissingProgram(name: string, error: Error | null): boolean {
  const code = error !== null && 'code' in error ? error.code : undefined;
  if (code !== 'EACCES') return code === 'ENOENT';
  return basename(name) === name && filesNamed(name, process.env.PATH ?? '').length === 0;
}
