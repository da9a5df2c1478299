/**
 * The only access to files. One `Disk` is one directory of one node, without subdirectories.
 *
 * Everything is synchronous except `DiskFile.sync`. So the same storage code runs in a worker thread (real files), in a cluster without
 * files (shared memory) and in the simulator (memory with virtual time). `tests/store/storage/disk-contract.test.ts` holds all of them to
 * the same behaviour.
 *
 * @module
 */

export type DiskErrorCode = 'disk-full' | 'disk-io' | 'not-found' | 'already-exists' | 'access-denied';

/**
 * A failed disk operation, thrown or passed to a sync's `done`. `code` is stable. `disk-full` may end when space is freed. After `disk-io`
 * the content of the file is unknown.
 */
export class DiskError extends Error {
  override readonly name = 'DiskError';
  readonly code: DiskErrorCode;
  readonly file: string;

  /** @param options has a `cause` if another error has left the file in an unknown state. That error may be a bug */
  constructor(code: DiskErrorCode, file: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.file = file;
  }
}

export const closedError = (file: string): DiskError =>
  new DiskError('disk-io', file, `file ${file} is closed`);

export type SyncDone = (error: DiskError | null) => void;

/** `bulk` files (snapshots) are large, and nothing waits for their syncs. A disk may therefore sync them outside the node's thread. */
export type FileUse = 'log' | 'bulk';

/**
 * An open file. Positions and sizes are in bytes. The file keeps its content while it is open, also if it is renamed, replaced or removed.
 * After `close`, every other method throws `disk-io`.
 */
export interface DiskFile {
  readonly name: string;
  size(): number;
  /**
   * Fills `target` with the bytes from `position` on. Returns the number of bytes read, which is smaller than `target` only at the end of
   * the file.
   */
  read(target: Uint8Array, position: number): number;
  /** Writes all of `bytes` or throws. After an error, any part of them may be in the file. */
  write(bytes: Uint8Array, position: number): void;
  /** Truncates the file, or extends it with zeros. */
  truncate(size: number): void;
  /**
   * Makes everything written before this call durable. `done` may be called before `sync` returns, or later.
   */
  sync(done: SyncDone): void;
  /**
   * For a sync that is delayed: returns a `sync` that makes only the writes before this call durable. A disk has this method if it can tell
   * durable from other data.
   */
  prepareSync?(): (done: SyncDone) => void;
  /** Like `sync`, but blocks the thread until everything is durable. Use this at the start and when a new segment begins, not on the data path. */
  syncNow(): void;
  close(): void;
}

/** Names are plain file names. Creating, renaming or removing a file is durable only after `syncDirectory`. */
export interface Disk {
  /** Names of all files, sorted. */
  list(): readonly string[];
  /** Creates an empty file for reading and writing. Throws `already-exists`. */
  create(name: string, use: FileUse): DiskFile;
  /** Opens an existing file for reading and writing. Throws `not-found`. */
  open(name: string, use: FileUse): DiskFile;
  /** Renames a file atomically and replaces `to` if it exists. */
  rename(from: string, to: string): void;
  /** @param isHistory whether the file is an intact part of the past. A disk may keep such a file, but no longer lists it. */
  remove(name: string, isHistory?: boolean): void;
  syncDirectory(): void;
}

/** Returns the whole content of a (small) file. */
export function readWholeFile(disk: Disk, name: string): Uint8Array {
  const file = disk.open(name, 'log');
  try {
    const bytes = new Uint8Array(file.size());
    const length = file.read(bytes, 0);
    return bytes.subarray(0, length);
  } finally {
    file.close();
  }
}

/** A file that forwards every call to another file. Extend it for a file that behaves differently in one respect. */
export class ForwardingFile implements DiskFile {
  readonly name: string;
  protected readonly file: DiskFile;

  constructor(file: DiskFile) {
    this.name = file.name;
    this.file = file;
  }

  size(): number {
    return this.file.size();
  }

  read(target: Uint8Array, position: number): number {
    return this.file.read(target, position);
  }

  write(bytes: Uint8Array, position: number): void {
    this.file.write(bytes, position);
  }

  truncate(size: number): void {
    this.file.truncate(size);
  }

  sync(done: SyncDone): void {
    this.file.sync(done);
  }

  syncNow(): void {
    this.file.syncNow();
  }

  close(): void {
    this.file.close();
  }
}
