/**
 * The segments of one log on the disk, oldest first. Reads entries from them.
 *
 * @module
 */
import { shrinkable } from '../thresholds.ts';
import type { Disk, DiskFile } from './disk/disk.ts';
import type { LogIndex } from './log-index.ts';
import { decodeEntry, ENTRY_HEAD_BYTES } from './log-record.ts';
import type { Entry } from './model.ts';
import { RecordCursor, recordBytes } from './record.ts';
import type { SegmentHeader } from './segment-header.ts';
import { segmentName } from './segment-header.ts';
import { StorageError } from './storage-error.ts';

/** Maximum size of one read from the disk, unless a single entry is larger. */
let READ_BYTES_MAX = 1 << 20;

shrinkable(size => {
  READ_BYTES_MAX = size(READ_BYTES_MAX, 256);
});

export class SegmentFiles {
  readonly #disk: Disk;
  readonly #headers: SegmentHeader[];
  /** The last segment that was read stays open, because entries are read in order. */
  #open: DiskFile | null = null;

  constructor(disk: Disk, headers: readonly SegmentHeader[]) {
    this.#disk = disk;
    this.#headers = [...headers];
  }

  add(header: SegmentHeader): void {
    this.#headers.push(header);
  }

  /** Returns the entries in `[from, to)`, limited to `maxBytes` of data, but at least one. Throws `log-damaged` if a checksum does not match. */
  readEntries(index: LogIndex, from: number, to: number, maxBytes: number): Entry[] {
    const entries: Entry[] = [];
    let end = from;
    for (let bytes = 0; end < to; end++) {
      bytes += index.position(end)?.dataLength ?? 0;
      if (end > from && bytes > maxBytes) break;
    }
    while (from + entries.length < end)
      for (const entry of this.#readRun(index, from + entries.length, end)) entries.push(entry);
    return entries;
  }

  /**
   * Removes the oldest segments whose entries are all at or before `index`. The newest segment stays. The oldest segment goes first, so that
   * the end of the log is left after a crash.
   */
  removeUpTo(logIndex: LogIndex, index: number): void {
    let removed = false;
    for (let oldest = this.#headers[0]; oldest !== undefined; oldest = this.#headers[0]) {
      const isNewest = this.#headers.length === 1;
      if (isNewest || logIndex.lastIndexUpTo(oldest.sequence) > index) break;
      this.close();
      this.#disk.remove(segmentName(oldest.sequence), true);
      this.#headers.shift();
      removed = true;
    }
    if (removed) this.#disk.syncDirectory();
  }

  close(): void {
    this.#open?.close();
    this.#open = null;
  }

  /** Reads neighbouring entries of one segment, starting with `from`. */
  #readRun(index: LogIndex, from: number, to: number): Entry[] {
    const first = index.position(from);
    if (first === undefined) {
      throw new StorageError('log-unavailable', `entry ${from} is not in the log`, { index: from });
    }
    let end = first.offset + recordBytes(ENTRY_HEAD_BYTES + first.dataLength);
    const offsets = [first.offset];
    for (let next = from + 1; next < to; next++) {
      const position = index.position(next);
      if (position === undefined || position.sequence !== first.sequence) break;
      const nextEnd = position.offset + recordBytes(ENTRY_HEAD_BYTES + position.dataLength);
      if (position.offset < end || nextEnd - first.offset > READ_BYTES_MAX) break;
      offsets.push(position.offset);
      end = nextEnd;
    }
    const bytes = new Uint8Array(end - first.offset);
    this.#file(first.sequence).read(bytes, first.offset);
    return this.#decodeRun(bytes, offsets, from, first.sequence);
  }

  #decodeRun(bytes: Uint8Array, offsets: readonly number[], from: number, sequence: number): Entry[] {
    const salt = this.#headers.find(header => header.sequence === sequence)?.salt ?? 0;
    const view = new DataView(bytes.buffer);
    const origin = offsets[0] ?? 0;
    const record = new RecordCursor();
    return offsets.map((offset, i) => {
      const problem = record.read(bytes, view, offset - origin, salt);
      const entry = problem === null ? decodeEntry(bytes, view, record) : null;
      if (entry === null || entry.index !== from + i) {
        const place = { file: segmentName(sequence), offset, index: from + i };
        throw new StorageError('log-damaged', 'an entry does not match its checksum', place);
      }
      return entry;
    });
  }

  #file(sequence: number): DiskFile {
    const name = segmentName(sequence);
    if (this.#open?.name !== name) {
      this.close();
      this.#open = this.#disk.open(name, 'log');
    }
    return this.#open;
  }
}
