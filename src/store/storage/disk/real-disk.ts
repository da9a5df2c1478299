/**
 * A directory of real files.
 *
 * `blocking` (default) syncs log files in the caller's thread. As measured, this is faster than the thread pool, which costs two wake-ups.
 * `async` keeps the thread free for other work. Bulk files and large amounts of data are always synced outside the thread.
 *
 * @module
 */

import {
  fdatasync,
  fdatasyncSync,
  fstatSync,
  ftruncateSync,
  readdirSync,
  readSync,
  writeSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import {
  closedError,
  type Disk,
  DiskError,
  type DiskErrorCode,
  type DiskFile,
  type FileUse,
  type SyncDone,
} from './disk.ts';
import { makeDataDirectory, syncDirectory } from './make-directory.ts';
import { OpenFile } from './open-files.ts';
import { finishRemovals, isRemovedFile, removeFile } from './remove-file.ts';
import { renameFile } from './rename-file.ts';

/**
 * Maximum amount of data that is synced in the caller's thread. More takes longer than the two wake-ups of the thread pool, and many times
 * longer while other programs also write much.
 */
const SYNCED_AT_ONCE_BYTES = 512 * 1024;

export type SyncMode = 'blocking' | 'async';

export class RealDisk implements Disk {
  readonly directory: string;
  /** How log files are synced from the next sync on. */
  syncMode: SyncMode;

  /** Opens `directory` and creates it durably if it does not exist. Throws `DiskError`. */
  constructor(directory: string, mode: SyncMode = 'blocking') {
    this.directory = resolve(directory);
    this.syncMode = mode;
    attempt(this.directory, () => {
      makeDataDirectory(this.directory);
      finishRemovals(this.directory);
    });
  }

  list(): readonly string[] {
    return attempt(this.directory, () =>
      readdirSync(this.directory, { withFileTypes: true })
        .filter(found => found.isFile() && !isRemovedFile(found.name))
        .map(found => found.name)
        .sort(),
    );
  }

  create(name: string, use: FileUse): DiskFile {
    return this.#open(name, 'wx+', use);
  }

  open(name: string, use: FileUse): DiskFile {
    return this.#open(name, 'r+', use);
  }

  rename(from: string, to: string): void {
    attempt(from, () => renameFile(this.#path(from), this.#path(to)));
  }

  remove(name: string): void {
    const path = this.#path(name);
    attempt(name, () => OpenFile.remove(path, () => removeFile(path)));
  }

  syncDirectory(): void {
    attempt(this.directory, () => syncDirectory(this.directory));
  }

  #path(name: string): string {
    return join(this.directory, name);
  }

  #open(name: string, flags: 'wx+' | 'r+', use: FileUse): DiskFile {
    const file = attempt(name, () => new OpenFile(this.#path(name), flags));
    return new RealFile(name, file, () => use === 'log' && this.syncMode === 'blocking');
  }
}

class RealFile implements DiskFile {
  readonly name: string;
  readonly #isBlocking: () => boolean;
  readonly #file: OpenFile;
  #pendingSyncs = 0;
  /** Number of bytes written since the last sync began. */
  #unsyncedBytes = 0;
  #closed = false;

  constructor(name: string, file: OpenFile, isBlocking: () => boolean) {
    this.name = name;
    this.#file = file;
    this.#isBlocking = isBlocking;
  }

  /** After `close`, the number may belong to another file. */
  get #descriptor(): number {
    if (this.#closed) throw closedError(this.name);
    return this.#file.descriptor;
  }

  size(): number {
    return attempt(this.name, () => fstatSync(this.#descriptor).size);
  }

  read(target: Uint8Array, position: number): number {
    return attempt(this.name, () => {
      let total = 0;
      while (total < target.length) {
        const left = target.length - total;
        const count = readSync(this.#descriptor, target, total, left, position + total);
        if (count === 0) break;
        total += count;
      }
      return total;
    });
  }

  write(bytes: Uint8Array, position: number): void {
    const descriptor = this.#descriptor;
    this.#unsyncedBytes += bytes.length;
    attempt(this.name, () => {
      let total = 0;
      while (total < bytes.length) {
        const left = bytes.length - total;
        total += writeSync(descriptor, bytes, total, left, position + total);
      }
    });
  }

  truncate(size: number): void {
    attempt(this.name, () => ftruncateSync(this.#descriptor, size));
  }

  sync(done: SyncDone): void {
    if (this.#closed) throw closedError(this.name);
    const isMuch = this.#unsyncedBytes > SYNCED_AT_ONCE_BYTES;
    this.#unsyncedBytes = 0;
    if (this.#isBlocking() && !isMuch) {
      done(this.#syncBlocking());
      return;
    }
    this.#pendingSyncs++;
    fdatasync(this.#descriptor, error => {
      this.#pendingSyncs--;
      if (this.#closed && this.#pendingSyncs === 0) this.#file.close();
      done(error === null ? null : diskError(this.name, error));
    });
  }

  syncNow(): void {
    const error = this.#syncBlocking();
    if (error !== null) throw error;
  }

  /** Closes the file after all running syncs. If the descriptor were closed during a sync, it could already belong to another file. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#pendingSyncs === 0) this.#file.close();
  }

  #syncBlocking(): DiskError | null {
    try {
      fdatasyncSync(this.#descriptor);
      return null;
    } catch (error) {
      return diskError(this.name, error);
    }
  }
}

function attempt<T>(file: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw isOfSystem(error) ? diskError(file, error) : error;
  }
}

const CODES: Readonly<Record<string, DiskErrorCode>> = {
  ENOSPC: 'disk-full',
  EDQUOT: 'disk-full',
  EFBIG: 'disk-full',
  ENOENT: 'not-found',
  EEXIST: 'already-exists',
  EACCES: 'access-denied',
  EPERM: 'access-denied',
  EROFS: 'access-denied',
};

/** Any other error is a bug. */
export const isOfSystem = (error: unknown): error is NodeJS.ErrnoException =>
  error instanceof Error && 'code' in error && !(error instanceof TypeError || error instanceof RangeError);

/** After any error in a sync, the content of the file is unknown. */
function diskError(file: string, error: unknown): DiskError {
  if (!isOfSystem(error)) return new DiskError('disk-io', file, String(error), { cause: error });
  return new DiskError(CODES[error.code ?? ''] ?? 'disk-io', file, error.message);
}
