/**
 * Removes files so that their names are free at once, also while they are open.
 *
 * On Windows, a removed file can keep its name until its last reader has closed it. That happens before libuv 1.49, and on file systems
 * such as exFAT. There, the file first gets a name that nothing else uses.
 *
 * @module
 */
import { randomUUID } from 'node:crypto';
import { readdirSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { renameFile } from './rename-file.ts';

const REMOVED_ENDING = '.removed';

const isWindows = (): boolean => process.platform === 'win32';

/** Whether the name belongs to a file that counts as gone. */
export const isRemovedFile = (name: string): boolean => isWindows() && name.endsWith(REMOVED_ENDING);

/** Like `unlinkSync`. @throws an error with a system `code` */
export function removeFile(path: string): void {
  if (!isWindows()) {
    unlinkSync(path);
    return;
  }
  const removed = join(dirname(path), `${randomUUID()}${REMOVED_ENDING}`);
  renameFile(path, removed);
  unlinkIfPossible(removed);
}

/** Frees the space of files whose removal a crash has interrupted. @throws an error with a system `code` */
export function finishRemovals(directory: string): void {
  if (!isWindows()) return;
  for (const name of readdirSync(directory).filter(isRemovedFile)) unlinkIfPossible(join(directory, name));
}

function unlinkIfPossible(path: string): void {
  try {
    unlinkSync(path);
  } catch {
    // The file is in use. `finishRemovals` tries again at the next start.
  }
}
