/**
 * Writes records to the current segment of the log, and syncs them: one sync for everything written since the last sync began.
 *
 * @module
 */

import { shrinkable } from '../thresholds.ts';
import { DiskError, type DiskFile } from './disk/disk.ts';
import type { SegmentHeader } from './segment-header.ts';
import type { StorageError } from './storage-error.ts';
import type { SyncedFile } from './synced-file.ts';

const ZEROS = new Uint8Array(256 << 10);
/** Minimum size of a write for which the file is extended without zeros ahead, which would only be written twice. */
let LARGE_WRITE_BYTES = 128 << 10;
/** Number of zeros after a large write. Another large write may follow, so it starts small and doubles each time. */
const FIRST_AHEAD_BYTES = 16 << 10;

shrinkable(size => {
  LARGE_WRITE_BYTES = size(LARGE_WRITE_BYTES, 256);
});

/** Tracks where the records of a segment end and which part is durable. */
export class SegmentWriter {
  readonly file: DiskFile;
  readonly header: SegmentHeader;
  /** Offset of the next record. */
  position: number;
  /** Head checksum of the last record. */
  chain: number;
  /** Everything before this offset is durable. */
  synced: number;
  /** Size of the file. The bytes from `position` to here are zeros. */
  #allocated: number;
  /** Maximum number of zeros that the next allocation writes. */
  #aheadBytes = Number.POSITIVE_INFINITY;

  constructor(file: DiskFile, header: SegmentHeader, position: number, chain: number) {
    this.file = file;
    this.header = header;
    this.position = position;
    this.chain = chain;
    this.synced = position;
    this.#allocated = Math.max(position, file.size());
  }

  /**
   * Writes records at `position`. After an error none of them is in the file.
   * @throws DiskError if the write fails, or if the roll-back fails (the content of the file is then unknown)
   */
  write(bytes: Uint8Array, chain: number, preallocateBytes: number): void {
    try {
      this.file.write(bytes, this.position);
    } catch (error) {
      this.#rollBack();
      throw error;
    }
    this.position += bytes.length;
    this.chain = chain;
    if (bytes.length >= LARGE_WRITE_BYTES) {
      this.#aheadBytes = FIRST_AHEAD_BYTES;
      this.#allocated = Math.max(this.#allocated, this.position);
    } else if (this.position > this.#allocated) {
      this.#allocate(Math.min(preallocateBytes, this.#aheadBytes));
      this.#aheadBytes *= 2;
    }
  }

  /** Removes the zeros at the end, because nothing more will be written. */
  finish(): void {
    if (this.#allocated > this.position) this.file.truncate(this.position);
    this.#allocated = this.position;
    if (this.synced < this.position) this.syncNow();
  }

  /** Any error is final here, even a full disk, because the content of the file is unknown. */
  syncNow(): void {
    try {
      this.file.syncNow();
      this.synced = this.position;
    } catch (error) {
      throw new DiskError('disk-io', this.file.name, `the sync failed: ${String(error)}`, { cause: error });
    }
  }

  /** Removes a failed write durably, so that after a crash its remains cannot mix with later data. */
  #rollBack(): void {
    try {
      this.file.truncate(this.position);
      this.#allocated = this.position;
      this.file.syncNow();
    } catch (error) {
      throw new DiskError('disk-io', this.file.name, `a failed write stays: ${String(error)}`, {
        cause: error,
      });
    }
  }

  /** Writes zeros ahead, so that the next syncs need not store a new file size. If the disk is full, the next write reports it. */
  #allocate(preallocateBytes: number): void {
    const end = this.position + preallocateBytes;
    this.#allocated = this.position;
    try {
      while (this.#allocated < end) {
        const zeros = ZEROS.subarray(0, Math.min(ZEROS.length, end - this.#allocated));
        this.file.write(zeros, this.#allocated);
        this.#allocated += zeros.length;
      }
    } catch {
      this.#rollBack();
    }
  }
}

/** Called with null when everything in the call is durable. */
export type StoreDone = (error: DiskError | StorageError | null) => void;

/**
 * Group commit: one sync covers everything written since the last sync began. Writes are acknowledged in order.
 *
 * At most one sync is in progress. Data written meanwhile shares the next one. A failed sync is final, because the system may have dropped
 * the unwritten pages. A retry could succeed and would then acknowledge bytes that are lost.
 */
export class GroupCommit {
  /** Learns of each sync before the writers do. */
  syncedFile: SyncedFile | null = null;
  readonly #active: () => SegmentWriter;
  #waiting: StoreDone[] = [];
  #syncing = false;
  #failure: DiskError | StorageError | null = null;

  /** `active` returns the segment that is being written. All segments before it are durable. */
  constructor(active: () => SegmentWriter) {
    this.#active = active;
  }

  /** The first failure, which is final. */
  get failure(): DiskError | StorageError | null {
    return this.#failure;
  }

  fail(error: DiskError | StorageError): void {
    this.#failure ??= error;
  }

  /** Calls `done` once everything written so far is durable. */
  add(done: StoreDone): void {
    this.#waiting.push(done);
    if (!this.#syncing) this.#start();
  }

  /** Calls `done` after all earlier calls have finished, without a sync of its own. */
  follow(done: StoreDone): void {
    if (this.#syncing || this.#waiting.length > 0) this.#waiting.push(done);
    else done(this.#failure);
  }

  #start(): void {
    const segment = this.#active();
    const covered = segment.position;
    const batch = this.#waiting;
    this.#waiting = [];
    this.#syncing = true;
    segment.file.sync(error => {
      this.#syncing = false;
      if (error === null) segment.synced = Math.max(segment.synced, covered);
      else this.#failure ??= error;
      if (this.#failure === null) this.syncedFile?.note(segment.header.sequence, segment.synced);
      for (const done of batch) done(this.#failure);
      this.#continue();
    });
  }

  #continue(): void {
    if (this.#syncing || this.#waiting.length === 0) return;
    if (this.#failure === null) {
      this.#start();
      return;
    }
    const batch = this.#waiting;
    this.#waiting = [];
    for (const done of batch) done(this.#failure);
  }
}
