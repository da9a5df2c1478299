/**
 * Notices that a node's files were deleted, moved, replaced or truncated. Writes to an open file still succeed then, but the next start would
 * not find them.
 *
 * @module
 */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '../../base/text/errors.ts';
import { DiskError, type DiskFile, type FileUse, ForwardingFile } from '../../store/storage/disk/disk.ts';
import { CLUSTER_FILE } from '../data/cluster-file.ts';
import { HistoryDisk } from '../data/history-disk.ts';

/** A file as the node has left it. */
interface Expected {
  readonly inode: number;
  size: number;
  /** Never reset: a truncated file that grows to its old size again still lacks the bytes that were cut off. */
  isTruncated: boolean;
}

export class WatchedDisk extends HistoryDisk {
  /** Files that the node has used and not removed, by name. */
  readonly #files = new Map<string, Expected>();
  readonly #inode = statSync(this.directory).ino;
  /** The next start needs the cluster's file too. */
  readonly #clusterFile = [join(this.directory, '..', CLUSTER_FILE)].find(existsSync);

  override create(name: string, use: FileUse): DiskFile {
    const file = super.create(name, use);
    this.#files.delete(name);
    return this.#watch(file);
  }

  override open(name: string, use: FileUse): DiskFile {
    return this.#watch(super.open(name, use));
  }

  override rename(from: string, to: string): void {
    super.rename(from, to);
    const expected = this.#files.get(from) ?? this.#present(to);
    this.#files.delete(from);
    this.#files.set(to, expected);
  }

  override remove(name: string, isHistory?: boolean): void {
    this.#files.delete(name);
    super.remove(name, isHistory);
  }

  /** Whether the path no longer leads to this directory, or one of the files is not as the node has left it. */
  lacksFiles(): boolean {
    try {
      if (this.#clusterFile !== undefined) statSync(this.#clusterFile);
      if (statSync(this.directory).ino !== this.#inode) return true;
      for (const [name, expected] of this.#files) {
        const { ino, size } = statSync(join(this.directory, name));
        if (ino !== expected.inode) return true;
        expected.isTruncated ||= size < expected.size;
        if (expected.isTruncated) return true;
      }
      return false;
    } catch (error) {
      // Other errors, such as a timeout of a network file system, say nothing about the files.
      return ['ENOENT', 'ENOTDIR', 'ESTALE'].includes(codeOf(error) ?? '');
    }
  }

  #watch(file: DiskFile): DiskFile {
    const expected = this.#files.get(file.name) ?? this.#present(file.name);
    this.#files.set(file.name, expected);
    return new WatchedFile(file, expected);
  }

  #present(name: string): Expected {
    const found = statSync(join(this.directory, name), { throwIfNoEntry: false });
    return { inode: found?.ino ?? 0, size: found?.size ?? 0, isTruncated: false };
  }
}

/** Keeps the expected size up to date. A change of the size would hide a truncation, so the file is checked first. */
class WatchedFile extends ForwardingFile {
  readonly #expected: Expected;

  constructor(file: DiskFile, expected: Expected) {
    super(file);
    this.#expected = expected;
  }

  /**
   * Returns at least the expected size, also after another program has truncated the file. The log can then roll a rejected write back as
   * on a full disk, and the node stays up with its data in memory.
   */
  override size(): number {
    return Math.max(super.size(), this.#expected.size);
  }

  override write(bytes: Uint8Array, position: number): void {
    const size = Math.max(this.#expected.size, bytes.length === 0 ? 0 : position + bytes.length);
    if (size > this.#expected.size && this.#isTruncated())
      throw new DiskError('disk-full', this.name, 'another program has truncated the file');
    super.write(bytes, position);
    this.#expected.size = size;
  }

  override truncate(size: number): void {
    if (this.#isTruncated()) return;
    super.truncate(size);
    this.#expected.size = size;
  }

  #isTruncated(): boolean {
    this.#expected.isTruncated ||= super.size() < this.#expected.size;
    return this.#expected.isTruncated;
  }
}
