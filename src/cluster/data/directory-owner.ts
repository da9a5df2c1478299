/**
 * Keeps the owner of a data directory when root writes into it. The server's user could not open files of root.
 *
 * @module
 */

import { lchownSync, lstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_FILE } from './cluster-file.ts';
import { ownFilesIn } from './own-files.ts';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** Returns null unless this process runs as root, and the data belongs to another user. A mount point may belong to root even then. */
export function otherOwnerOf(directory: string): Owner | null {
  if (process.getuid?.() !== 0) return null;
  const found = [join(directory, CLUSTER_FILE), directory].map(path =>
    statSync(path, { throwIfNoEntry: false }),
  );
  return found.find(stats => stats !== undefined && stats.uid !== 0) ?? null;
}

/** Gives root's files to the owner. It follows no link, because the owner could have pointed that at any file. */
export function returnFiles(directory: string, owner: Owner): void {
  for (const path of ownFilesIn(directory).paths) {
    const stats = unlessFailing(() => lstatSync(path));
    const isPlain = stats?.isDirectory() || (stats?.isFile() && stats.nlink === 1);
    if (isPlain && stats?.uid === 0) unlessFailing(() => lchownSync(path, owner.uid, owner.gid));
  }
}

/** A running node removes files, and some file systems have no owners. A later start names a file that it cannot open. */
function unlessFailing<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
