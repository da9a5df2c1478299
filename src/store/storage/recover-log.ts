/**
 * Recovers the log from its segments: replays every record, truncates a torn tail, and rejects damage and gaps.
 *
 * @module
 */

import type { Disk, DiskFile } from './disk/disk.ts';
import { LogIndex } from './log-index.ts';
import {
  decodeHardState,
  decodeMarker,
  ENTRY_HEAD_BYTES,
  entryIndex,
  entryTerm,
  entryTypeOf,
  type SnapshotMarker,
} from './log-record.ts';
import type { HardState, StorageIdentity } from './model.ts';
import { RecordType, type RecordView } from './record.ts';
import {
  checkOwner,
  decodeSegmentHeader,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  segmentName,
  segmentSequence,
} from './segment-header.ts';
import { isZero, type ScanResult, scanRecords } from './segment-scan.ts';
import { SegmentWriter } from './segment-writer.ts';
import { type RecoveryReport, StorageError } from './storage-error.ts';
import type { LogEnd } from './synced-file.ts';
import { applyMarker, type LogStart } from './write-ahead-log.ts';

export interface RecoveredLog extends LogStart {
  /** Newest snapshot that is durable according to the log. */
  readonly marker: SnapshotMarker | null;
  /** False if a crash during a rotation has left the newest segment without a hard state. */
  readonly isHardStateInLast: boolean;
}

/** Data that is known to be durable from other sources than the log. */
export interface DurableMarks {
  /** Index of the snapshot, which contains all entries up to it. 0 if there is none. */
  readonly snapshotIndex: number;
  /** The log must reach at least this segment. 0 if unknown. */
  readonly segment: number;
  /** The log must reach at least this place. Null or absent if unknown. */
  readonly end?: LogEnd | null;
  /** Set if the record of that place is damaged. No crash does that, so a torn end is damage too. */
  readonly isEndDamaged?: boolean;
}

/**
 * Replays the log of `identity`. The last segment is durable when this returns. Throws `log-damaged`, `log-gap`, `log-short`,
 * `wrong-cluster`, `wrong-node`, `format-unknown`.
 */
export function recoverLog(
  disk: Disk,
  identity: StorageIdentity,
  durable: DurableMarks,
  reports: RecoveryReport[],
): RecoveredLog {
  const headers = usableHeaders(disk, identity, durable, reports);
  const replay = new Replay(headers[0]);
  let buffer = new Uint8Array(0);
  for (const [i, header] of headers.entries()) {
    const file = disk.open(segmentName(header.sequence), 'log');
    const isLast = i === headers.length - 1;
    try {
      const size = file.size();
      if (size > buffer.length) buffer = new Uint8Array(size);
      const bytes = buffer.subarray(0, file.read(buffer.subarray(0, size), 0));
      const scan = replay.segment(header, bytes);
      const usable = scan.outcome === 'clean' || (isLast && scan.outcome === 'torn');
      if (!usable) throw damaged(header, scan, replay.index);
      if (isLast) {
        demandSyncedEnd(header, scan, replay.index, durable);
        const syncedOffset = durable.end?.segment === header.sequence ? durable.end.offset : 0;
        writeAgain(file, bytes, Math.max(syncedOffset, replay.syncedOffset), scan.end);
        const active = reopenLast(file, header, scan, replay.index, reports);
        return { ...replay.result(), headers, active };
      }
    } catch (error) {
      file.close();
      throw error;
    }
    file.close();
  }
  throw new StorageError('log-gap', 'the directory has a meta file but no log');
}

/** Returns the headers of the log's segments, oldest first, and removes leftover segments. */
function usableHeaders(
  disk: Disk,
  identity: StorageIdentity,
  durable: DurableMarks,
  reports: RecoveryReport[],
): SegmentHeader[] {
  const sequences = disk.list().flatMap(name => segmentSequence(name) ?? []);
  const headers: SegmentHeader[] = [];
  for (const [i, sequence] of sequences.entries()) {
    const isLast = i === sequences.length - 1;
    const mayBeTorn = isLast && i > 0 && sequence > durable.segment;
    const header = readHeader(disk, identity, sequence, mayBeTorn, reports);
    if (header !== null) headers.push(header);
  }
  demandNewest(headers, durable);
  let start = 0;
  for (let i = 1; i < headers.length; i++) {
    if (headers[i]?.sequence !== (headers[i - 1]?.sequence ?? 0) + 1) start = i;
  }
  const first = headers[start];
  if (start > 0 && first !== undefined && first.firstIndex > durable.snapshotIndex + 1) {
    throw new StorageError('log-gap', 'a segment of the log is missing, with entries up to this one', {
      file: segmentName(first.sequence - 1),
      index: first.firstIndex - 1,
    });
  }
  for (const leftover of headers.slice(0, start)) {
    const file = segmentName(leftover.sequence);
    disk.remove(file);
    reports.push({
      code: 'leftover-removed',
      message: 'a compacted segment was still there',
      place: { file },
    });
  }
  if (start > 0) disk.syncDirectory();
  return headers.slice(start);
}

/** Checks that the newest segment exists. Data in a segment is acknowledged only after `meta` has recorded that the segment is durable. */
function demandNewest(headers: readonly SegmentHeader[], { segment }: DurableMarks): void {
  const newest = headers.at(-1);
  if (newest === undefined || newest.sequence >= segment) return;
  const message = 'the end of the log is missing: this segment was durable';
  throw new StorageError('log-gap', message, { file: segmentName(segment) });
}

/** Returns null if the newest segment was created but its header never became durable. Nothing in it was durable then. */
function readHeader(
  disk: Disk,
  identity: StorageIdentity,
  sequence: number,
  mayBeTorn: boolean,
  reports: RecoveryReport[],
): SegmentHeader | null {
  const name = segmentName(sequence);
  const file = disk.open(name, 'log');
  const bytes = new Uint8Array(SEGMENT_HEADER_BYTES);
  const length = file.read(bytes, 0);
  file.close();
  const header = decodeSegmentHeader(bytes.subarray(0, length), name);
  if (header?.sequence === sequence) {
    checkOwner(header, identity, name);
    return header;
  }
  const torn = header === null && (length < SEGMENT_HEADER_BYTES || isZero(bytes, 0, length));
  if (!mayBeTorn || !torn) {
    throw new StorageError('log-damaged', 'the header of a segment does not match its checksum', {
      file: name,
      offset: 0,
    });
  }
  disk.remove(name);
  disk.syncDirectory();
  const message = 'a segment whose header was never durable was removed';
  reports.push({ code: 'segment-discarded', message, place: { file: name, offset: 0 } });
  return null;
}

class Replay {
  readonly index: LogIndex;
  /** Offset up to which the last segment is durable, according to its records. */
  syncedOffset = 0;
  #hardState: HardState | null = null;
  #isHardStateInLast = false;
  #marker: SnapshotMarker | null = null;
  #chain: number | null = null;

  constructor(first: SegmentHeader | undefined) {
    this.index = new LogIndex((first?.firstIndex ?? 1) - 1, first?.previousTerm ?? 0);
  }

  segment(header: SegmentHeader, bytes: Uint8Array): ScanResult {
    if (this.#chain !== null && this.#chain !== header.previousChain) {
      const file = segmentName(header.sequence - 1);
      throw new StorageError('log-damaged', 'the end of a segment is missing', {
        file,
        index: this.index.last + 1,
      });
    }
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.syncedOffset = 0;
    this.#isHardStateInLast = false;
    const scan = scanRecords(bytes, header.salt, record => {
      this.syncedOffset = record.synced;
      this.#isHardStateInLast ||= record.type === RecordType.hardState;
      this.#record(header, view, record);
    });
    this.#chain = scan.chain;
    return scan;
  }

  result(): Omit<RecoveredLog, 'headers' | 'active'> {
    return {
      index: this.index,
      hardState: this.#hardState,
      marker: this.#marker,
      isHardStateInLast: this.#isHardStateInLast,
    };
  }

  #record(header: SegmentHeader, view: DataView, record: RecordView): void {
    if (entryTypeOf(record.type) !== undefined) this.#entry(header, view, record);
    else if (record.type === RecordType.hardState) this.#hardState = decodeHardState(view, record);
    else if (record.type === RecordType.snapshotMarker) {
      this.#marker = decodeMarker(view, record);
      applyMarker(this.index, this.#marker);
    } else {
      const place = { file: segmentName(header.sequence), offset: record.start };
      throw new StorageError('format-unknown', `record type ${record.type} is not known`, place);
    }
  }

  /**
   * After compaction, the oldest segment may begin in the middle of the log, or with entries that a later segment replaces from a lower
   * index on. The log then restarts at this entry, and the snapshot must reach that far. This is checked after the replay.
   */
  #entry(header: SegmentHeader, view: DataView, record: RecordView): void {
    const at = entryIndex(view, record);
    const { index } = this;
    const empty = index.last < index.first;
    if (at < index.first || (empty && at > index.first)) {
      index.reset(at - 1, at === header.firstIndex ? header.previousTerm : undefined);
    }
    if (at > index.last + 1) {
      const place = { file: segmentName(header.sequence), offset: record.start, index: at };
      throw new StorageError('log-gap', `entry ${at} does not follow entry ${index.last}`, place);
    }
    index.add(
      at,
      entryTerm(view, record),
      header.sequence,
      record.start,
      record.payloadLength - ENTRY_HEAD_BYTES,
    );
  }
}

function damaged(header: SegmentHeader, scan: ScanResult, index: LogIndex): StorageError {
  return new StorageError('log-damaged', `durable records do not match: ${scan.reason}`, {
    file: segmentName(header.sequence),
    offset: scan.end,
    index: index.last + 1,
  });
}

function demandSyncedEnd(
  header: SegmentHeader,
  scan: ScanResult,
  index: LogIndex,
  { end, isEndDamaged }: DurableMarks,
): void {
  const place = { file: segmentName(header.sequence), offset: scan.end, index: index.last + 1 };
  if (isEndDamaged === true && scan.outcome === 'torn')
    throw new StorageError(
      'log-short',
      'the log ends within a record, and the file "synced" is damaged too',
      place,
    );
  if (end?.segment !== header.sequence || scan.end >= end.offset) return;
  const message = `${end.offset - scan.end} synced bytes are missing at the end of the log`;
  throw new StorageError('log-short', message, place);
}

/**
 * Overwrites the bytes that no successful fsync is known to cover with themselves. After a failed fsync, Linux keeps such pages in its cache
 * and marks them as clean, so another fsync would succeed without storing them.
 */
function writeAgain(file: DiskFile, bytes: Uint8Array, from: number, to: number): void {
  if (from < to) file.write(bytes.subarray(from, to), from);
}

/** Truncates a torn tail and syncs the rest, which may be only in the system's cache. */
function reopenLast(
  file: DiskFile,
  header: SegmentHeader,
  scan: ScanResult,
  index: LogIndex,
  reports: RecoveryReport[],
): SegmentWriter {
  if (scan.outcome === 'torn') {
    const message = `${file.size() - scan.end} bytes that were never durable were cut (${scan.reason})`;
    reports.push({
      code: 'torn-tail',
      message,
      place: { file: file.name, offset: scan.end, index: index.last + 1 },
    });
    file.truncate(scan.end);
  }
  file.syncNow();
  return new SegmentWriter(file, header, scan.end, scan.chain);
}
