/**
 * Removes other users' access to stored client data. Data directories and traces contain this data unencrypted.
 *
 * @module
 */

import { chmodSync, existsSync, lstatSync, statSync } from 'node:fs';
import { isWindows } from '../../base/system/windows.ts';
import { plainCount } from '../../base/text/count.ts';
import { ownFilesIn } from './own-files.ts';

const OTHERS = 0o077;

/**
 * Restricts a trace file, or the store's files in a data directory, to their owner. A directory that also holds other files keeps its mode.
 *
 * @returns a message about the changes; null if no change was necessary, or if this user may not change the modes
 */
export function restrictPermissions(path: string, kind: 'file' | 'directory'): string | null {
  // Windows has access control lists instead of modes. New files inherit those of their folder.
  if (isWindows()) return null;
  if (!existsSync(path) || statSync(path).isDirectory() !== (kind === 'directory')) return null;
  const { paths, isShared } = ownFilesIn(path);
  const before = isShared ? null : closed(path, statSync);
  const inside = paths.filter(entry => closed(entry, lstatSync) !== null).length;
  const files = plainCount(inside, 'file');
  if (before !== null) {
    const rest = inside === 0 ? '' : `, and so ${inside === 1 ? 'is' : 'are'} ${files} in it`;
    return `${path} was open to other users (${before}): now it is its owner's only${rest}`;
  }
  if (inside === 0) return null;
  return inside === 1
    ? `${files} in ${path} was open to other users: now it is its owner's only`
    : `${files} in ${path} were open to other users: now they are their owner's only`;
}

/** Returns the previous mode, or null if the mode did not change. */
function closed(path: string, look: typeof lstatSync): string | null {
  const found = look(path, { throwIfNoEntry: false });
  if (found === undefined || !(found.isFile() || found.isDirectory())) return null;
  const mode = found.mode & 0o777;
  if ((mode & OTHERS) === 0) return null;
  try {
    chmodSync(path, mode & ~OTHERS);
    return mode.toString(8);
  } catch {
    return null;
  }
}
