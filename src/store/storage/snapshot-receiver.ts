/**
 * Receives a snapshot from another node in chunks, in order. An interrupted transfer can continue.
 *
 * @module
 */
import type { DiskError } from './disk/disk.ts';
import type { Snapshot } from './model.ts';
import type { SnapshotFileWriter } from './snapshot-file-writer.ts';
import { StorageError } from './storage-error.ts';

/** The sender's description of a snapshot, with the `dataBytes` and `dataChecksum` of its reader. */
export interface SnapshotOffer {
  readonly snapshot: Snapshot;
  readonly dataBytes: number;
  readonly dataChecksum: number;
}

export class SnapshotReceiver {
  readonly offer: SnapshotOffer;
  readonly #writer: SnapshotFileWriter;

  constructor(offer: SnapshotOffer, writer: SnapshotFileWriter) {
    this.offer = offer;
    this.#writer = writer;
  }

  /** Offset of the next expected byte. */
  get offset(): number {
    return this.#writer.dataBytes;
  }

  /** Whether all bytes have arrived and are durable, so that the snapshot can be installed. */
  get complete(): boolean {
    return this.#writer.finished;
  }

  get aborted(): boolean {
    return this.#writer.aborted;
  }

  /**
   * Writes the bytes at `offset`. Bytes that have already arrived are skipped, and a chunk beyond the next expected byte is ignored. Returns
   * the next expected offset, from which the sender continues. Throws `DiskError` (then call `abort`) and `snapshot-misuse`.
   */
  write(offset: number, bytes: Uint8Array): number {
    const known = this.offset - offset;
    if (offset + bytes.length > this.offer.dataBytes) {
      throw new StorageError('snapshot-misuse', 'a chunk reaches beyond the end of the snapshot');
    }
    if (known >= 0 && known < bytes.length) this.#writer.write(bytes.subarray(known));
    return this.offset;
  }

  /** Called after the last byte: checks the whole snapshot and makes it durable. Any error is final: call `abort` and start again. */
  finish(done: (error: DiskError | StorageError | null) => void): void {
    if (this.offset !== this.offer.dataBytes) {
      throw new StorageError('snapshot-misuse', `bytes from ${this.offset} on are missing`);
    }
    if (this.#writer.dataChecksum !== this.offer.dataChecksum) {
      done(new StorageError('snapshot-damaged', 'the received snapshot has another checksum'));
      return;
    }
    this.#writer.finish(done);
  }

  /** Called by the storage when it installs the snapshot. */
  publish(name: string): void {
    this.#writer.publish(name);
  }

  abort(): void {
    this.#writer.abort();
  }
}
