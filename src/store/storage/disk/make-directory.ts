/**
 * Creates directories and makes the names in them durable.
 *
 * @module
 */

import { closeSync, fsyncSync, mkdirSync, openSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** Mode of directories that contain clients' data. */
export const OWNER_ENTERS = 0o700;

/**
 * Creates a directory and all missing parents. Returns the topmost directory that was created, or null if the directory existed.
 *
 * The `recursive` option of Node never returns if a parent exists but accepts no new entries and reports that it does not exist. Examples
 * are `/proc` and a directory that was removed while it was some process's working directory.
 *
 * @throws an error with a system `code`
 */
export function makeDirectory(path: string, mode?: number): string | null {
  const directory = resolve(path);
  if (isDirectory(directory)) return null;
  const parent = dirname(directory);
  const made = parent === directory ? null : makeDirectory(parent, mode);
  try {
    mkdirSync(directory, { mode });
  } catch (error) {
    // Another process may have created it just now.
    if (!isDirectory(directory)) throw error;
  }
  return made ?? directory;
}

/** Like `makeDirectory`, for clients' data: only the owner may enter the new directories, and their names are durable. */
export function makeDataDirectory(path: string): string | null {
  const topmost = makeDirectory(path, OWNER_ENTERS);
  if (topmost === null) return null;
  for (let made = resolve(path); made !== dirname(topmost); made = dirname(made))
    syncDirectory(dirname(made));
  return topmost;
}

/** @throws any error of `stat`, except that the path does not exist */
const isDirectory = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;

/** Error codes of file systems that can sync only files (some network and user-space file systems). Nothing more can be done then. */
const NOT_FOR_DIRECTORIES = new Set(['EINVAL', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS']);

/** Windows does not document the flush of a directory, so a file system may refuse to open or to flush one. */
const REFUSED_ON_WINDOWS = new Set([...NOT_FOR_DIRECTORIES, 'EPERM', 'EACCES', 'EISDIR']);

/** Makes the names in a directory durable. @throws an error with a system `code` */
export function syncDirectory(path: string): void {
  const isWindows = process.platform === 'win32';
  try {
    // FlushFileBuffers needs write access, which POSIX does not grant for a directory.
    const descriptor = openSync(path, isWindows ? 'r+' : 'r');
    try {
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    const tolerated = isWindows ? REFUSED_ON_WINDOWS : NOT_FOR_DIRECTORIES;
    if (!tolerated.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
