/**
 * Measures a data directory: its free space, and the size of each folder in it.
 *
 * @module
 */
import { readdirSync, type StatsFs, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';

export interface DiskSpace {
  /** Without the space that the file system reserves for root. */
  readonly freeBytes: number;
  /** Size of the folders of current and former nodes, by name. */
  readonly folders: ReadonlyMap<string, number>;
}

/** Returns null if the file system does not say how large it is. */
export function diskSpaceOf(directory: string): DiskSpace | null {
  try {
    const names = readdirSync(directory).filter(name => /^node-\d/.test(name));
    const folders = new Map(names.sort().map(name => [name, folderBytes(join(directory, name))]));
    // This comes last, so that a folder that has just been deleted counts as free space.
    const freeBytes = freeBytesAt(directory);
    return freeBytes === null ? null : { freeBytes, folders };
  } catch {
    return null;
  }
}

/** Returns null if the file system does not say how large it is. */
export function freeBytesAt(directory: string): number | null {
  try {
    return freeBytesOf(statfsSync(directory));
  } catch {
    return null;
  }
}

type BlockCounts = Pick<StatsFs, 'blocks' | 'bavail' | 'bsize'> & { readonly frsize?: number };

/** The unit of the counts is `frsize`, which older versions of Node.js do not report. On most file systems it equals `bsize`. */
export const freeBytesOf = ({ blocks, bavail, bsize, frsize }: BlockCounts): number | null =>
  blocks === 0 ? null : bavail * (frsize || bsize);

/** Nodes and operators delete files meanwhile. */
function folderBytes(folder: string): number {
  try {
    const sizes = readdirSync(folder).map(
      name => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0,
    );
    return sizes.reduce((total, size) => total + size, 0);
  } catch {
    return 0;
  }
}
