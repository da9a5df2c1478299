/**
 * The write-ahead log. It appends batches of records to segments, with one write and one sync per batch.
 *
 * Recovery (`recover-log.ts`) provides its initial state. The log never overwrites data: later records replace conflicting entries.
 *
 * @module
 */

import { type Disk, DiskError } from './disk/disk.ts';
import { EntryCache, type LargeEntries } from './entry-cache.ts';
import type { LogIndex } from './log-index.ts';
import { ENTRY_HEAD_BYTES, RecordEncoder, type SnapshotMarker } from './log-record.ts';
import type { Entry, HardState, StorageIdentity } from './model.ts';
import { recordBytes } from './record.ts';
import { SegmentFiles } from './segment-files.ts';
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  segmentName,
} from './segment-header.ts';
import { GroupCommit, SegmentWriter, type StoreDone } from './segment-writer.ts';
import { StorageError } from './storage-error.ts';
import { SyncedFile } from './synced-file.ts';

export interface LogLimits {
  /** Size at which a new segment begins. */
  readonly segmentBytes: number;
  /** Number of zeros written ahead of the records, or 0 for none. */
  readonly preallocateBytes: number;
  /** Size of the newest entries that stay in memory. */
  readonly cacheBytes: number;
  /** Cached entries that may stay above `cacheBytes`. */
  readonly largeEntries: LargeEntries;
}

export interface LogBatch {
  /** A durable snapshot on which the log relies from here on. It is applied first. */
  readonly marker: SnapshotMarker | null;
  /** Contiguous entries. The first index may be at most one above the log's last index. */
  readonly entries: readonly Entry[];
  readonly hardState: HardState | null;
}

/** State found by recovery, or the state of a new log. */
export interface LogStart {
  readonly index: LogIndex;
  readonly hardState: HardState | null;
  readonly headers: readonly SegmentHeader[];
  readonly active: SegmentWriter;
}

/** Durable record of the newest segment that the log must contain. */
export interface SegmentNote {
  update(note: { readonly segment: number }): void;
}

export class WriteAheadLog {
  readonly index: LogIndex;
  readonly #segments: SegmentFiles;
  readonly #cache: EntryCache;
  readonly #disk: Disk;
  readonly #identity: StorageIdentity;
  readonly #limits: LogLimits;
  readonly #note: SegmentNote;
  readonly #commit = new GroupCommit(() => this.#active);
  readonly #encoder = new RecordEncoder();
  /** Index of the last entry at the start. */
  readonly #recoveredIndex: number;
  #hardState: HardState | null;
  #active: SegmentWriter;
  /** Minimum format of the segment for the next records. */
  #format: number;
  /** Whether the active segment is recorded as durable. Only then may writes to it be acknowledged. */
  #isNoted = true;
  /** Records that recovery has inferred, and that are not on the disk yet. */
  #repair: LogBatch | null = null;
  /** Sequence number of the last segment that `endSegment` has ended. */
  #endedSegment = -1;

  constructor(disk: Disk, identity: StorageIdentity, limits: LogLimits, start: LogStart, note: SegmentNote) {
    this.#disk = disk;
    this.#note = note;
    this.#identity = identity;
    this.#limits = limits;
    this.index = start.index;
    this.#recoveredIndex = start.index.last;
    this.#segments = new SegmentFiles(disk, start.headers);
    this.#cache = new EntryCache(limits.cacheBytes, limits.largeEntries);
    this.#hardState = start.hardState;
    this.#active = start.active;
    this.#format = start.active.header.format;
  }

  get hardState(): HardState | null {
    return this.#hardState;
  }

  /** Format of the newest segment, or of the next one if a later format was requested. */
  get format(): number {
    return this.#format;
  }

  /** Call this before you append entries that an older program would not understand. They go to a segment that such a program rejects. */
  demandFormat(format: number): void {
    if (format > this.#format) this.#format = format;
  }

  /** Lets the next entries begin a new segment. */
  endSegment(): void {
    this.#endedSegment = this.#active.header.sequence;
  }

  /** Set permanently after a failed write or sync. */
  get failure(): DiskError | StorageError | null {
    return this.#commit.failure;
  }

  /**
   * Writes the batch and calls `done` when it is durable. Calls of `done` keep the order of the batches. After `disk-full` nothing of the
   * batch is in the log, and it may be tried again. After any other error every later call fails with `storage-faulty`.
   */
  append(batch: LogBatch, done: StoreDone): void {
    const failure = this.#commit.failure;
    if (failure !== null) {
      done(new StorageError('storage-faulty', `storage failed before: ${failure.message}`));
      return;
    }
    this.#checkContiguous(batch);
    const needsSync = this.#promisesMore(batch);
    try {
      this.#writeRepair();
      this.#write(batch);
    } catch (error) {
      done(this.#refused(error));
      return;
    }
    if (needsSync) this.#commit.add(done);
    else this.#commit.follow(done);
  }

  /**
   * Stores what recovery has inferred. On a full disk the node still starts, but appends and removes nothing until these records are durable.
   * @throws DiskError for any other error of the disk
   */
  repair(marker: SnapshotMarker | null, hardState: HardState | null): void {
    this.#repair = { marker, entries: [], hardState };
    try {
      this.#writeRepair();
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'disk-full') throw error;
    }
  }

  #writeRepair(): void {
    if (this.#repair === null) return;
    this.#write(this.#repair);
    this.#active.syncNow();
    this.#repair = null;
  }

  /** Returns the log entries `[from, to)`, limited to `maxBytes` of data, but at least one. Throws `log-damaged`. */
  read(from: number, to: number, maxBytes: number): readonly Entry[] {
    if (this.#cache.get(from) !== undefined) return this.#cache.read(from, to, maxBytes);
    return this.#segments.readEntries(this.index, from, to, maxBytes);
  }

  /** Drops entries up to `index` and removes segments without other entries. */
  compact(index: number): void {
    this.index.compactTo(Math.min(index, this.index.last));
    this.#cache.compactTo(index);
    if (this.#repair === null) this.#segments.removeUpTo(this.index, index);
  }

  /** Keeps the `synced` file up to date from now on. */
  recordSyncs(): void {
    this.#commit.syncedFile = new SyncedFile(this.#disk);
    this.#commit.syncedFile.note(this.#active.header.sequence, this.#active.synced);
  }

  close(): void {
    this.#commit.syncedFile?.close();
    this.#segments.close();
    this.#active.file.close();
    this.#commit.fail(new StorageError('storage-closed', 'the storage was closed'));
  }

  #checkContiguous(batch: LogBatch): void {
    const last = batch.marker === null ? this.index.last : this.#lastAfter(batch.marker);
    let expected = batch.entries[0]?.index ?? 0;
    if (batch.entries.length > 0 && (expected > last + 1 || expected < this.index.first)) {
      const message = `entries from ${expected} do not follow a log of ${this.index.first}–${last}`;
      throw new StorageError('log-gap', message, { index: expected });
    }
    for (const entry of batch.entries) {
      if (entry.index !== expected) {
        throw new StorageError('log-gap', 'entries are not contiguous', { index: entry.index });
      }
      expected++;
    }
  }

  #lastAfter(marker: SnapshotMarker): number {
    return restartsLog(this.index, marker) ? marker.index : this.index.last;
  }

  /**
   * Returns whether the batch needs a sync. Entries, a snapshot marker, a new term and a vote do.
   *
   * A commit index alone normally does not: an acknowledgement promises only the commit index that came with its entries, and one sync
   * covers both. Entries that were recovered at the start are the exception. A crash may have kept them and lost the commit index behind
   * them, so that index must become durable before the node acknowledges them again.
   */
  #promisesMore(batch: LogBatch): boolean {
    if (batch.entries.length > 0 || batch.marker !== null) return true;
    const { hardState } = batch;
    if (hardState === null) return false;
    if ((this.#hardState?.commit ?? 0) < this.#recoveredIndex) return true;
    return hardState.term !== this.#hardState?.term || hardState.vote !== (this.#hardState?.vote ?? -1);
  }

  #write(batch: LogBatch): void {
    if (batch.entries.length === 0 && batch.marker === null && batch.hardState === null) return;
    this.#rotateIfNeeded(batch);
    this.#noteSegment();
    const start = this.#active.position;
    const encoder = this.#encoder;
    encoder.begin(this.#active.chain, this.#active.synced, this.#active.header.salt);
    this.#encode(batch);
    const room = this.#limits.segmentBytes - start - encoder.length;
    const ahead = Math.max(0, Math.min(this.#limits.preallocateBytes, room));
    this.#active.write(encoder.take(), encoder.chain, ahead);
    this.#remember(batch, start);
  }

  /** Starts a new segment if the current one is full. Entries below its first index, or of a later format, also need a new segment. */
  #rotateIfNeeded(batch: LogBatch): void {
    const { marker } = batch;
    const restart = marker !== null && restartsLog(this.index, marker) ? marker : null;
    const firstIndex = batch.entries[0]?.index ?? (restart?.index ?? this.index.last) + 1;
    const moves = batch.entries.length > 0 || marker !== null;
    const below = moves && firstIndex < this.#active.header.firstIndex;
    const isNewer = this.#format > this.#active.header.format;
    const hasEnded = moves && this.#endedSegment === this.#active.header.sequence;
    if (!below && !isNewer && !hasEnded && this.#active.position < this.#limits.segmentBytes) return;
    const previousTerm = restart?.index === firstIndex - 1 ? restart.term : this.index.term(firstIndex - 1);
    this.#rotate(firstIndex, previousTerm ?? 0);
  }

  #encode(batch: LogBatch): void {
    if (batch.marker !== null) this.#encoder.marker(batch.marker);
    for (const entry of batch.entries) this.#encoder.entry(entry);
    if (batch.hardState !== null) this.#encoder.hardState(batch.hardState);
  }

  #remember(batch: LogBatch, start: number): void {
    const { sequence } = this.#active.header;
    let offset = start;
    if (batch.marker !== null) {
      offset += recordBytes(16);
      if (applyMarker(this.index, batch.marker)) this.#cache.clear();
    }
    for (const entry of batch.entries) {
      const { index, term, data } = entry;
      this.index.add(index, term, sequence, offset, data.length);
      this.#cache.add(entry);
      offset += recordBytes(ENTRY_HEAD_BYTES + data.length);
    }
    if (batch.hardState !== null) this.#hardState = batch.hardState;
  }

  /** Makes the active segment durable and starts the next one, which begins with the current hard state. */
  #rotate(firstIndex: number, previousTerm: number): void {
    const old = this.#active;
    old.finish();
    const next = createSegment(this.#disk, {
      format: this.#format,
      clusterId: this.#identity.clusterId,
      raftId: this.#identity.raftId,
      sequence: old.header.sequence + 1,
      firstIndex,
      previousTerm,
      previousChain: old.chain,
    });
    this.#begin(next);
    this.#active = next;
    this.#isNoted = false;
    this.#segments.add(next.header);
    old.file.close();
  }

  /** Makes the new segment durable, with the current hard state. */
  #begin(next: SegmentWriter): void {
    try {
      if (this.#hardState !== null) {
        this.#encoder.begin(next.chain, 0, next.header.salt);
        this.#encoder.hardState(this.#hardState);
        next.write(this.#encoder.take(), this.#encoder.chain, 0);
      }
      next.file.syncNow();
    } catch (error) {
      abandonSegment(this.#disk, next);
      throw error;
    }
  }

  /**
   * Records the new segment in `meta`. This costs two more syncs per segment. Without the record, the loss of the newest segment would look
   * like a log that ends earlier. If this fails, the segment stays, because the record may have been stored anyway.
   */
  #noteSegment(): void {
    if (this.#isNoted) return;
    this.#note.update({ segment: this.#active.header.sequence });
    this.#isNoted = true;
  }

  #refused(error: unknown): DiskError | StorageError {
    const known =
      error instanceof DiskError || error instanceof StorageError
        ? error
        : new DiskError('disk-io', this.#active.file.name, String(error), { cause: error });
    if (known.code !== 'disk-full') this.#commit.fail(known);
    return known;
  }
}

/** Returns whether the log cannot continue after the snapshot: it ends before the snapshot, or has another entry at the snapshot's index. */
export function restartsLog(index: LogIndex, marker: SnapshotMarker): boolean {
  if (marker.index > index.last) return true;
  const term = index.term(marker.index);
  return term !== undefined && term !== marker.term;
}

/** Applies a snapshot marker. Returns whether the log was restarted after the snapshot. */
export function applyMarker(index: LogIndex, marker: SnapshotMarker): boolean {
  const restarts = restartsLog(index, marker);
  if (restarts) index.reset(marker.index, marker.term);
  return restarts;
}

/** Creates a segment file with its header. The name is durable at once, the header with the next sync. */
export function createSegment(disk: Disk, fields: Omit<SegmentHeader, 'salt'>): SegmentWriter {
  const name = segmentName(fields.sequence);
  const bytes = encodeSegmentHeader(fields);
  const header = decodeSegmentHeader(bytes, name);
  if (header === null) throw new StorageError('format-unknown', 'the header cannot be written');
  const file = disk.create(name, 'log');
  try {
    file.write(bytes, 0);
    disk.syncDirectory();
  } catch (error) {
    file.close();
    removeDurably(disk, name);
    throw error;
  }
  const writer = new SegmentWriter(file, header, SEGMENT_HEADER_BYTES, header.salt);
  writer.synced = 0;
  return writer;
}

function abandonSegment(disk: Disk, segment: SegmentWriter): void {
  segment.file.close();
  removeDurably(disk, segment.file.name);
}

/**
 * Removes a file durably. If a failed segment reappeared after a crash, the segment before it would have continued meanwhile, and the two
 * would not match.
 */
function removeDurably(disk: Disk, name: string): void {
  disk.remove(name);
  disk.syncDirectory();
}
