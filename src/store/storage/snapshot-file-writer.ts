/**
 * Writes one snapshot file under a temporary name, block by block, and syncs it outside the node's thread.
 *
 * @module
 */
import { shrinkable } from '../thresholds.ts';
import { checksum, reseeding } from './checksum.ts';
import { type Disk, DiskError, type DiskFile, type SyncDone } from './disk/disk.ts';
import type { Snapshot, StorageIdentity } from './model.ts';
import type { StoreDone } from './segment-writer.ts';
import {
  BLOCK_BYTES,
  BLOCK_CHECKSUM_BYTES,
  encodeSnapshotFooter,
  encodeSnapshotHeader,
} from './snapshot-format.ts';
import { StorageError } from './storage-error.ts';

/**
 * Number of bytes after which the file is synced. Frequent small syncs keep the last sync short, and also the time for which syncs of the
 * log wait.
 */
let SYNC_EVERY_BYTES = 1 << 20;
const BLOCK_BYTES_START = 4 << 10;
/** Maximum amount of data written ahead of a slow disk. */
let UNSYNCED_BYTES_MAX = 4 << 20;

shrinkable(size => {
  SYNC_EVERY_BYTES = size(SYNC_EVERY_BYTES, 512);
  UNSYNCED_BYTES_MAX = size(UNSYNCED_BYTES_MAX, 2048);
});

const reseedBlock = reseeding(BLOCK_BYTES);

export class SnapshotFileWriter {
  readonly snapshot: Snapshot;
  readonly #disk: Disk;
  readonly #file: DiskFile;
  /** Buffer for a block and its checksum. Most states of small clusters need much less than a full block. */
  #block = new Uint8Array(BLOCK_BYTES_START);
  #filled = 0;
  #position: number;
  #blockChecksum: number;
  /** CRC-32 of the data in the blocks that are written. */
  #dataChecksum = 0;
  #dataBytes = 0;
  #unsyncedBytes = 0;
  #syncing = false;
  #onCaughtUp: (() => void) | null = null;
  #failure: DiskError | null = null;
  #state: 'writing' | 'finishing' | 'finished' | 'aborted' | 'published' = 'writing';

  /** Creates `temporaryName` and replaces the leftover of an aborted writer. Throws `DiskError`. */
  constructor(disk: Disk, identity: StorageIdentity, snapshot: Snapshot, temporaryName: string) {
    this.#disk = disk;
    this.snapshot = snapshot;
    if (disk.list().includes(temporaryName)) disk.remove(temporaryName);
    this.#file = disk.create(temporaryName, 'bulk');
    const header = encodeSnapshotHeader(identity, snapshot);
    this.#blockChecksum = new DataView(header.buffer).getUint32(header.length - 4, true);
    this.#position = header.length;
    try {
      this.#file.write(header, 0);
    } catch (error) {
      this.abort();
      throw error;
    }
  }

  /** Number of data bytes written so far. */
  get dataBytes(): number {
    return this.#dataBytes;
  }

  /** CRC-32 of the data written so far. */
  get dataChecksum(): number {
    return checksum(this.#block.subarray(0, this.#filled), this.#dataChecksum);
  }

  get finished(): boolean {
    return this.#state === 'finished' || this.#state === 'published';
  }

  get aborted(): boolean {
    return this.#state === 'aborted';
  }

  /** Whether so much data waits for the disk that the caller should write no more until `whenCaughtUp` calls back. */
  get isBehind(): boolean {
    return this.#syncing && this.#unsyncedBytes >= UNSYNCED_BYTES_MAX;
  }

  /** Calls `action` once, when the current sync has ended, successfully or not. */
  whenCaughtUp(action: () => void): void {
    this.#onCaughtUp = action;
  }

  /** Writes the next bytes of the state. Throws `DiskError`; the writer must then be aborted. */
  write(bytes: Uint8Array): void {
    this.#expect('writing');
    if (this.#failure !== null) throw this.#failure;
    this.#dataBytes += bytes.length;
    for (let taken = 0; taken < bytes.length;) {
      const part = bytes.subarray(taken, taken + BLOCK_BYTES - this.#filled);
      this.#reserve(this.#filled + part.length + BLOCK_CHECKSUM_BYTES);
      this.#block.set(part, this.#filled);
      this.#filled += part.length;
      taken += part.length;
      if (this.#filled === BLOCK_BYTES) this.#writeBlock();
    }
    if (this.#unsyncedBytes >= SYNC_EVERY_BYTES && !this.#syncing) this.#sync(() => {});
  }

  /** Completes the file and makes its content durable, but not yet its name. */
  finish(done: StoreDone): void {
    this.#expect('writing');
    this.#state = 'finishing';
    try {
      if (this.#filled > 0) this.#writeBlock();
      const footer = encodeSnapshotFooter({
        dataBytes: this.#dataBytes,
        lastBlockChecksum: this.#blockChecksum,
        dataChecksum: this.#dataChecksum,
      });
      this.#file.write(footer, this.#position);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      done(error);
      return;
    }
    this.#sync(error => {
      const failure = this.#failure ?? error;
      if (this.#state === 'aborted') {
        done(this.#misuse('was aborted'));
        return;
      }
      if (failure === null) this.#state = 'finished';
      done(failure);
    });
  }

  /** Gives the finished file its final name, durably. May be called again. */
  publish(name: string): void {
    if (this.#state === 'published') return;
    this.#expect('finished');
    this.#disk.rename(this.#file.name, name);
    this.#disk.syncDirectory();
    this.#state = 'published';
    this.#file.close();
  }

  /** Removes the file unless it was published. If the disk reports an error, the next writer or start removes it. */
  abort(): void {
    if (this.#state === 'published' || this.#state === 'aborted') return;
    this.#state = 'aborted';
    this.#file.close();
    try {
      this.#disk.remove(this.#file.name);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }

  #reserve(size: number): void {
    if (size <= this.#block.length) return;
    const grown = new Uint8Array(Math.min(BLOCK_BYTES + BLOCK_CHECKSUM_BYTES, size * 2));
    grown.set(this.#block.subarray(0, this.#filled));
    this.#block = grown;
  }

  #writeBlock(): void {
    const data = this.#block.subarray(0, this.#filled);
    const seed = this.#blockChecksum;
    this.#blockChecksum = checksum(data, seed);
    this.#dataChecksum =
      data.length === BLOCK_BYTES
        ? reseedBlock(this.#blockChecksum, seed, this.#dataChecksum)
        : this.dataChecksum;
    const length = this.#filled + BLOCK_CHECKSUM_BYTES;
    new DataView(this.#block.buffer).setUint32(this.#filled, this.#blockChecksum, true);
    this.#file.write(this.#block.subarray(0, length), this.#position);
    this.#position += length;
    this.#unsyncedBytes += length;
    this.#filled = 0;
  }

  #sync(done: SyncDone): void {
    this.#unsyncedBytes = 0;
    this.#syncing = true;
    this.#file.sync(error => {
      this.#syncing = false;
      if (error !== null) this.#failure ??= error;
      done(error);
      const caughtUp = this.#onCaughtUp;
      this.#onCaughtUp = null;
      caughtUp?.();
    });
  }

  #expect(state: 'writing' | 'finished'): void {
    if (this.#state === state) return;
    throw this.#misuse(`is ${this.#state}, not ${state}`);
  }

  #misuse(what: string): StorageError {
    const place = { file: this.#file.name };
    return new StorageError('snapshot-misuse', `the snapshot file ${what}`, place);
  }
}
