/**
 * The `synced` file says how far the log is durable. A log that ends earlier has lost promised data, although its end may look like a torn write.
 *
 * The node overwrites the file after each sync of the log and before it acknowledges anything. It syncs the file only at a start and at a stop.
 * The file may therefore be behind after a power cut, but it is never ahead, and never accuses an intact log.
 *
 * ```text
 *  0  f64 sequence of the segment       8  f64 offset in that segment       16  u32 CRC-32 of bytes 0–15
 * ```
 *
 * @module
 */
import { checksumOfRange } from './checksum.ts';
import { type Disk, DiskError, type DiskFile, readWholeFile } from './disk/disk.ts';

export const SYNCED_FILE = 'synced';
const OFFSET_AT = 8;
const CHECKSUM_AT = 16;
const FILE_BYTES = 20;

export interface LogEnd {
  readonly segment: number;
  readonly offset: number;
}

/** Returns null if the file is missing or does not match its checksum. */
export function readSyncedEnd(disk: Disk): LogEnd | null {
  if (!disk.list().includes(SYNCED_FILE)) return null;
  const bytes = readWholeFile(disk, SYNCED_FILE);
  if (bytes.length < FILE_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(CHECKSUM_AT, true) !== checksumOfRange(bytes, 0, CHECKSUM_AT)) return null;
  return { segment: view.getFloat64(0, true), offset: view.getFloat64(OFFSET_AT, true) };
}

/** Ignores errors of the disk: the file is then only behind, and the log reports a disk that is full or broken. */
export class SyncedFile {
  readonly #disk: Disk;
  readonly #bytes = new Uint8Array(FILE_BYTES);
  readonly #view = new DataView(this.#bytes.buffer);
  #file: DiskFile | null = null;
  #isClosed = false;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** Call this when the log is durable up to this place. */
  note(segment: number, offset: number): void {
    if (this.#isClosed) return;
    this.#view.setFloat64(0, segment, true);
    this.#view.setFloat64(OFFSET_AT, offset, true);
    this.#view.setUint32(CHECKSUM_AT, checksumOfRange(this.#bytes, 0, CHECKSUM_AT), true);
    try {
      if (this.#file === null) this.#begin();
      else this.#file.write(this.#bytes, 0);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    try {
      this.#file?.syncNow();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
    this.#file?.close();
  }

  #begin(): void {
    const disk = this.#disk;
    const exists = disk.list().includes(SYNCED_FILE);
    const file = exists ? disk.open(SYNCED_FILE, 'log') : disk.create(SYNCED_FILE, 'log');
    try {
      file.write(this.#bytes, 0);
      file.syncNow();
    } catch (error) {
      file.close();
      // An empty file would look damaged.
      if (!exists) disk.remove(SYNCED_FILE);
      throw error;
    }
    this.#file = file;
    if (!exists) disk.syncDirectory();
  }
}
