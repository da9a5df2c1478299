/**
 * Measures a data directory: its free space, and the size of each folder in it.
 *
 * @module
 */
import { readdirSync, type StatsFs, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isHistoryName } from '../../store/storage/disk/history-names.ts';

export interface DiskSpace {
  /** Without the space that the file system reserves for root. The history gives way, so it counts as free. */
  readonly freeBytes: number;
  /** Size of the folders of current and former nodes, by name. */
  readonly folders: ReadonlyMap<string, number>;
}

/** Returns null if the file system does not say how large it is. */
export function diskSpaceOf(directory: string): DiskSpace | null {
  try {
    const names = readdirSync(directory).filter(name => /^node-\d/.test(name));
    const sizes = names.sort().map(name => ({ name, ...folderBytes(join(directory, name)) }));
    const folders = new Map(sizes.map(({ name, dataBytes }) => [name, dataBytes]));
    const historyBytes = sizes.reduce((total, size) => total + size.historyBytes, 0);
    // This comes last, so that a folder that has just been deleted counts as free space.
    const freeBytes = freeBytesAt(directory);
    return freeBytes === null ? null : { freeBytes: freeBytes + historyBytes, folders };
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

/** The unit of the counts is `frsize`, which an early release of Node.js 26 may lack. On most file systems it equals `bsize`. */
export const freeBytesOf = ({ blocks, bavail, bsize, frsize }: BlockCounts): number | null =>
  blocks === 0 ? null : bavail * (frsize || bsize);

/** Nodes and operators delete files meanwhile. */
function folderBytes(folder: string): { dataBytes: number; historyBytes: number } {
  const sizes = { dataBytes: 0, historyBytes: 0 };
  try {
    for (const name of readdirSync(folder)) {
      const bytes = statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0;
      sizes[isHistoryName(name) ? 'historyBytes' : 'dataBytes'] += bytes;
    }
    return sizes;
  } catch {
    return { dataBytes: 0, historyBytes: 0 };
  }
}
