/**
 * The file operations of a data directory. The simulator replaces them.
 *
 * @module
 */
import {
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import type { Disk } from '../../store/storage/disk/disk.ts';
import { DryRunDisk } from '../../store/storage/disk/dry-run-disk.ts';
import { makeDataDirectory, syncDirectory } from '../../store/storage/disk/make-directory.ts';
import { renameFile } from '../../store/storage/disk/rename-file.ts';
import { type Meta, MetaFile } from '../../store/storage/meta-file.ts';
import { CLUSTER_FILE, type ClusterFile, encodeClusterFile, parseClusterFile } from './cluster-file.ts';
import { DataDirectoryError } from './data-directory-error.ts';
import { type DiskSpace, diskSpaceOf } from './disk-space.ts';

/** A restore unpacks the backup into this directory before it moves the files up. */
export const UNFINISHED_RESTORE = 'restore.unfinished';

export const NODE_NAME = /^node-\d+$/;

export type AsideReason = 'removed' | 'damaged' | 'moved';

/** Each change is durable when its method returns. */
export interface DirectoryFiles {
  readonly path: string;
  /** Prepares the directory for its first cluster file. @throws DataDirectoryError */
  create(): void;
  /** Returns null if there is no cluster file. @throws DataDirectoryError */
  read(): ClusterFile | null;
  write(content: ClusterFile): void;
  /** Copies an unusable cluster file for the operator. The copy need not be durable. */
  keepDamaged(): void;
  /** Returns the readable `meta` files of the nodes. */
  owners(): readonly Meta[];
  createNode(node: number): void;
  hasNodeData(node: number): boolean;
  /** Keeps the files of a former member under another name. Returns their new path, or null if there were none. */
  setAside(node: number, why: AsideReason): string | null;
  /** Absent or null if the space is unknown. */
  space?(): DiskSpace | null;
}

export class RealFiles implements DirectoryFiles {
  readonly path: string;

  constructor(path: string) {
    this.path = resolve(path);
  }

  create(): void {
    makeDataDirectory(this.path);
    // The previous process may have died after it renamed a file, and before it synced the directory. Make that rename durable now.
    syncDirectory(this.path);
    if (!existsSync(join(this.path, UNFINISHED_RESTORE))) return;
    const what = `${this.path} holds a restore that has failed or was cut short: run raftkv restore again. To start without data, delete ${UNFINISHED_RESTORE} in it`;
    throw new DataDirectoryError('no-cluster', what);
  }

  read(): ClusterFile | null {
    const file = join(this.path, CLUSTER_FILE);
    return existsSync(file) ? parseClusterFile(readFileSync(file, 'utf8'), file) : null;
  }

  write(content: ClusterFile): void {
    const file = join(this.path, CLUSTER_FILE);
    writeFileSync(`${file}.tmp`, encodeClusterFile(content), { mode: 0o600 });
    syncFile(`${file}.tmp`);
    renameFile(`${file}.tmp`, file);
    syncDirectory(this.path);
  }

  keepDamaged(): void {
    const file = join(this.path, CLUSTER_FILE);
    copyFileSync(file, `${file}.damaged`);
  }

  owners(): readonly Meta[] {
    const names = existsSync(this.path) ? readdirSync(this.path) : [];
    return names.flatMap(name =>
      NODE_NAME.test(name) ? readableMeta(() => new DryRunDisk(join(this.path, name))) : [],
    );
  }

  createNode(node: number): void {
    // A process may have died before it synced an existing directory.
    if (makeDataDirectory(nodeDirectoryIn(this.path, node)) === null) syncDirectory(this.path);
  }

  hasNodeData(node: number): boolean {
    const directory = nodeDirectoryIn(this.path, node);
    return existsSync(directory) && readdirSync(directory).length > 0;
  }

  setAside(node: number, why: AsideReason): string | null {
    const directory = nodeDirectoryIn(this.path, node);
    if (!existsSync(directory)) return null;
    const aside = `${directory}.${why}-${Date.now()}`;
    renameFile(directory, aside);
    return aside;
  }

  space(): DiskSpace | null {
    return diskSpaceOf(this.path);
  }
}

export const nodeDirectoryIn = (path: string, node: number): string => join(path, `node-${node}`);

/** Returns nothing if the file is missing or cannot be read. */
export function readableMeta(open: () => Disk): readonly Meta[] {
  try {
    const file = MetaFile.read(open());
    return file === null ? [] : [file.meta];
  } catch {
    return [];
  }
}

function syncFile(path: string): void {
  // Windows flushes only a file that is open for writing.
  const descriptor = openSync(path, 'r+');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
