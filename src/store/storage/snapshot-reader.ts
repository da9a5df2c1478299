/**
 * Reads a snapshot file and checks every block that it reads.
 *
 * @module
 */
import { checksum } from './checksum.ts';
import type { Disk, DiskFile } from './disk/disk.ts';
import type { Snapshot, StorageIdentity } from './model.ts';
import { checkOwner } from './segment-header.ts';
import {
  BLOCK_BYTES,
  BLOCK_CHECKSUM_BYTES,
  blocksBytes,
  decodeSnapshotFooter,
  decodeSnapshotHeader,
  SNAPSHOT_FOOTER_BYTES,
  type SnapshotFooter,
  type SnapshotHeader,
} from './snapshot-format.ts';
import { StorageError } from './storage-error.ts';

const HEADER_READ_BYTES = 64 << 10;

export class SnapshotReader {
  readonly #file: DiskFile;
  readonly #header: SnapshotHeader;
  readonly #footer: SnapshotFooter;
  readonly #block: Uint8Array<ArrayBuffer>;
  /** Number of the block in `#block`, or -1 if there is none. */
  #loaded = -1;

  private constructor(file: DiskFile, header: SnapshotHeader, footer: SnapshotFooter) {
    this.#file = file;
    this.#header = header;
    this.#footer = footer;
    this.#block = new Uint8Array(Math.min(BLOCK_BYTES, footer.dataBytes) + BLOCK_CHECKSUM_BYTES);
  }

  /** Opens a snapshot. Throws `snapshot-damaged`, `wrong-cluster`, `wrong-node`, `format-unknown`, `DiskError`. */
  static open(disk: Disk, name: string, identity: StorageIdentity | null): SnapshotReader {
    const file = disk.open(name, 'bulk');
    try {
      const size = file.size();
      const start = new Uint8Array(Math.min(size, HEADER_READ_BYTES));
      file.read(start, 0);
      const end = new Uint8Array(SNAPSHOT_FOOTER_BYTES);
      file.read(end, Math.max(0, size - SNAPSHOT_FOOTER_BYTES));
      const header = decodeSnapshotHeader(start, name);
      const footer = decodeSnapshotFooter(end);
      const expected = (header?.dataStart ?? 0) + blocksBytes(footer?.dataBytes ?? 0) + SNAPSHOT_FOOTER_BYTES;
      if (header === null || footer === null || expected !== size) {
        const message = 'the frame of the snapshot does not match its checksums';
        throw new StorageError('snapshot-damaged', message, { file: name });
      }
      if (identity !== null) checkOwner(header, identity, name);
      return new SnapshotReader(file, header, footer);
    } catch (error) {
      file.close();
      throw error;
    }
  }

  get snapshot(): Snapshot {
    return this.#header.snapshot;
  }

  /** Cluster and member to which the file belongs. */
  get owner(): { readonly clusterId: string; readonly raftId: number } {
    return this.#header;
  }

  /** Size of the state in bytes. */
  get dataBytes(): number {
    return this.#footer.dataBytes;
  }

  /** CRC-32 of the state. */
  get dataChecksum(): number {
    return this.#footer.dataChecksum;
  }

  /** Returns a copy of up to `length` bytes of the state, starting at `offset`. Throws `snapshot-damaged`. */
  read(offset: number, length: number): Uint8Array {
    const end = Math.min(offset + length, this.dataBytes);
    const bytes = new Uint8Array(Math.max(0, end - offset));
    for (let position = offset; position < end;) {
      const number = Math.floor(position / BLOCK_BYTES);
      const block = this.#load(number);
      const from = position - number * BLOCK_BYTES;
      const part = block.subarray(from, from + end - position);
      bytes.set(part, position - offset);
      position += part.length;
    }
    return bytes;
  }

  /** Yields the state without copying it. Each block is valid until the next read. Throws `snapshot-damaged`. */
  *blocks(): Generator<Uint8Array, void> {
    for (let number = 0; number * BLOCK_BYTES < this.dataBytes; number++) yield this.#load(number);
  }

  /** Reads the whole file. Throws `snapshot-damaged` if a block does not match its checksum. */
  verify(): void {
    let whole = 0;
    for (const block of this.blocks()) whole = checksum(block, whole);
    if (whole !== this.dataChecksum) throw this.#damaged(0);
  }

  close(): void {
    this.#file.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Returns the data of a block, valid until the next call. */
  #load(number: number): Uint8Array {
    const length = Math.min(BLOCK_BYTES, this.dataBytes - number * BLOCK_BYTES);
    if (this.#loaded === number) return this.#block.subarray(0, length);
    const stride = BLOCK_BYTES + BLOCK_CHECKSUM_BYTES;
    const start = this.#header.dataStart + number * stride;
    const before = new Uint8Array(BLOCK_CHECKSUM_BYTES);
    if (number > 0) this.#file.read(before, start - BLOCK_CHECKSUM_BYTES);
    const seed = number === 0 ? this.#header.checksum : new DataView(before.buffer).getUint32(0, true);
    this.#loaded = -1;
    this.#file.read(this.#block.subarray(0, length + BLOCK_CHECKSUM_BYTES), start);
    const data = this.#block.subarray(0, length);
    const stored = new DataView(this.#block.buffer).getUint32(length, true);
    const isLast = (number + 1) * BLOCK_BYTES >= this.dataBytes;
    const chainEnds = !isLast || stored === this.#footer.lastBlockChecksum;
    if (checksum(data, seed) !== stored || !chainEnds) throw this.#damaged(start);
    this.#loaded = number;
    return data;
  }

  #damaged(offset: number): StorageError {
    return new StorageError('snapshot-damaged', 'a block does not match its checksum', {
      file: this.#file.name,
      offset,
      index: this.snapshot.index,
    });
  }
}
