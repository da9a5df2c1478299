/**
 * Reads the log of a node from its segments, also while the node writes, renames and deletes them. It needs no recovery, and holds one
 * segment in memory. Entries that are missing or damaged leave a gap.
 *
 * @module
 */
import { type Disk, DiskError } from './disk/disk.ts';
import { decodeEntry, decodeHardState, decodeMarker, entryTypeOf } from './log-record.ts';
import type { Entry } from './model.ts';
import { RecordType, type RecordView } from './record.ts';
import {
  decodeSegmentHeader,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  segmentName,
  segmentSequence,
} from './segment-header.ts';
import { scanRecords } from './segment-scan.ts';
import type { LogEnd } from './synced-file.ts';

export interface LogRest {
  /** The entries after the last one that the node knows to be committed. */
  readonly uncommitted: readonly Entry[];
  /** Whether the log could be read as far as it is durable. */
  readonly isWhole: boolean;
}

/**
 * Yields the committed entries from the index `from` on.
 * @param synced content of the file `synced`, from before `disk` has listed its files
 */
export function* readLog(
  disk: Disk,
  clusterId: string,
  synced: LogEnd | null,
  from: number,
): Generator<Entry, LogRest> {
  const headers = disk
    .list()
    .filter(name => segmentSequence(name) !== null)
    .flatMap(name => decodeSegmentHeader(readStart(disk, name, SEGMENT_HEADER_BYTES), name) ?? [])
    .filter(header => header.clusterId === clusterId);
  const start = headers.findLastIndex(({ firstIndex }) => firstIndex <= from);
  const log = new CommitTracker();
  let chain: number | null = null;
  let isWhole = false;
  for (const header of headers.slice(Math.max(start, 0))) {
    // The missing records may have replaced entries.
    if (header.previousChain !== chain) log.uncommitted = [];
    const bytes = readStart(disk, segmentName(header.sequence));
    const view = new DataView(bytes.buffer);
    const scan = scanRecords(bytes, header.salt, record => log.add(bytes, view, record));
    chain = scan.chain;
    isWhole = synced === null ? scan.outcome !== 'damaged' : reaches(header, scan.end, synced);
    for (const entry of log.committed.splice(0)) if (entry.index >= from) yield entry;
  }
  return { uncommitted: log.uncommitted, isWhole };
}

const reaches = ({ sequence }: SegmentHeader, offset: number, end: LogEnd): boolean =>
  sequence > end.segment || (sequence === end.segment && offset >= end.offset);

/** Returns no bytes if the file is gone. */
function readStart(disk: Disk, name: string, maxBytes = Number.POSITIVE_INFINITY): Uint8Array {
  const file = disk.open(name, 'log');
  try {
    const bytes = new Uint8Array(Math.min(file.size(), maxBytes));
    return bytes.subarray(0, file.read(bytes, 0));
  } catch (error) {
    if (error instanceof DiskError && error.code === 'not-found') return new Uint8Array();
    throw error;
  } finally {
    file.close();
  }
}

/** Holds each entry back until a later record says that it is committed, because a new leader can still replace it. */
class CommitTracker {
  readonly committed: Entry[] = [];
  uncommitted: Entry[] = [];

  add(bytes: Uint8Array, view: DataView, record: RecordView): void {
    if (entryTypeOf(record.type) !== undefined) {
      const entry = decodeEntry(bytes, view, record);
      const position = this.#positionOf(entry.index);
      this.uncommitted.length = position < 0 || position > this.uncommitted.length ? 0 : position;
      this.uncommitted.push(entry);
    } else if (record.type === RecordType.hardState) {
      this.#commit(decodeHardState(view, record).commit);
    } else if (record.type === RecordType.snapshotMarker) {
      const { index, term } = decodeMarker(view, record);
      const position = this.#positionOf(index);
      if (this.uncommitted[position]?.term === term) this.#commit(index);
      else if (position >= 0) this.uncommitted = [];
    }
  }

  #positionOf(index: number): number {
    return index - (this.uncommitted[0]?.index ?? index);
  }

  #commit(index: number): void {
    for (const entry of this.uncommitted.splice(0, this.#positionOf(index) + 1)) this.committed.push(entry);
  }
}
