/**
 * Storage of one node: log, hard state and snapshots. Implements the core's `LogReader`.
 *
 * Written data can be read at once, but is *durable* only after the `done` of its call reports success. A vote or an acknowledgement that
 * depends on it may leave the node only then.
 *
 * @module
 */
import { CACHE_BYTES, CACHED_ENTRIES } from '../thresholds.ts';
import { CopyMark } from './copy-mark.ts';
import { type Disk, DiskError } from './disk/disk.ts';
import type { LargeEntries } from './entry-cache.ts';
import type { ConfState, Entry, HardState, Snapshot, StorageIdentity } from './model.ts';
import { type OpenedDirectory, openDirectory, type StorageRecovery } from './open-directory.ts';
import { NEWEST_FORMAT } from './segment-header.ts';
import type { StoreDone } from './segment-writer.ts';
import type { SnapshotFileWriter } from './snapshot-file-writer.ts';
import type { SnapshotReader } from './snapshot-reader.ts';
import type { SnapshotOffer, SnapshotReceiver } from './snapshot-receiver.ts';
import type { SnapshotStore } from './snapshot-store.ts';
import { StorageError } from './storage-error.ts';
import type { UndeliveredFile } from './undelivered-file.ts';
import type { LogLimits, WriteAheadLog } from './write-ahead-log.ts';

export interface StorageOptions extends StorageIdentity {
  /** Members at the beginning of a new log. Empty for a node that joins a running group. Ignored if the log exists. */
  readonly initialMembers: ConfState;
  /** Format of the first log segment in a new directory. Default: the newest format. */
  readonly format?: number;
  /**
   * Set this for a disk that others can revert or cut: a random number of at least 0 and below 1, which no stored seed determines. The epoch
   * then rises by a random step, and the storage keeps the `synced` file.
   */
  readonly chance?: number;
  /** Size at which a new log segment begins. Default 16 MiB. */
  readonly segmentBytes?: number;
  /** Number of zeros written ahead in a log segment, so that a sync need not store a new file size. Default 256 KiB. */
  readonly preallocateBytes?: number;
  /**
   * Size of the newest entries that stay in memory. Default 512 KiB. The last 32 entries stay even above this size, as long as they take
   * at most 16 MiB.
   */
  readonly cacheBytes?: number;
}

const SEGMENT_BYTES = 16 << 20;
/** Measured: this shortens an append with its sync by a third to a half. Larger values gain nothing. */
const PREALLOCATE_BYTES = 256 << 10;
const LARGE_ENTRIES_BYTES = 16 << 20;
const NO_LARGE_ENTRIES: LargeEntries = { entries: 0, bytes: 0 };

export class NodeStorage {
  /** Result of opening the directory. */
  readonly recovery: StorageRecovery;
  readonly undelivered: UndeliveredFile;
  readonly copyMark: CopyMark;
  /** Whether others can revert or cut the disk (`StorageOptions.chance`). */
  readonly mayRevert: boolean;
  readonly #log: WriteAheadLog;
  readonly #snapshots: SnapshotStore;

  private constructor(
    { log, snapshots, undelivered, recovery }: OpenedDirectory,
    mayRevert: boolean,
    copyMark: CopyMark,
  ) {
    this.copyMark = copyMark;
    if (mayRevert) log.recordSyncs();
    this.mayRevert = mayRevert;
    this.#log = log;
    this.recovery = recovery;
    this.undelivered = undelivered;
    this.#snapshots = snapshots;
  }

  /**
   * Opens the directory of a node or creates a new one, and records the start. All data found is durable when this returns. Throws
   * `StorageError` (damage, gaps, files of another node) and `DiskError`.
   */
  static open(disk: Disk, options: StorageOptions): NodeStorage {
    const limits: LogLimits = {
      segmentBytes: options.segmentBytes ?? SEGMENT_BYTES,
      preallocateBytes: options.preallocateBytes ?? PREALLOCATE_BYTES,
      cacheBytes: options.cacheBytes ?? CACHE_BYTES,
      largeEntries:
        options.cacheBytes === undefined
          ? { entries: CACHED_ENTRIES, bytes: LARGE_ENTRIES_BYTES }
          : NO_LARGE_ENTRIES,
    };
    const { format = NEWEST_FORMAT } = options;
    const opened = openDirectory(disk, { ...options, format }, limits);
    return new NodeStorage(opened, options.chance !== undefined, new CopyMark(disk));
  }

  initialState(): { readonly hardState: HardState | null; readonly confState: ConfState } {
    return { hardState: this.recovery.hardState, confState: this.recovery.confState };
  }

  firstIndex(): number {
    return this.#log.index.first;
  }

  lastIndex(): number {
    return this.#log.index.last;
  }

  term(index: number): number | undefined {
    return this.#log.index.term(index);
  }

  /** Throws `log-compacted`, `log-unavailable` (beyond the end of the log) or `log-damaged` (wrong checksum on the disk). */
  entries(from: number, to: number, maxBytes: number): readonly Entry[] {
    if (from < this.firstIndex()) {
      throw new StorageError('log-compacted', `the log begins at ${this.firstIndex()}`, {
        index: from,
      });
    }
    if (to > this.lastIndex() + 1) {
      throw new StorageError('log-unavailable', `the log ends at ${this.lastIndex()}`, {
        index: to - 1,
      });
    }
    return this.#log.read(from, to, maxBytes);
  }

  /** Size of the data of the entries after `index`. */
  bytesAfter(index: number): number {
    return this.#log.index.bytesAfter(index);
  }

  /** The newest durable snapshot. */
  snapshot(): Snapshot | null {
    return this.#snapshots.newest;
  }

  /** Format of the newest log segment. Programs that do not support it reject the directory. */
  get format(): number {
    return this.#log.format;
  }

  /** Call this before entries of a later format are appended. They then begin a new segment with that format. */
  demandFormat(format: number): void {
    this.#log.demandFormat(format);
  }

  /** Lets the next entries begin a new segment, so that `compact` can remove the current one. */
  endSegment(): void {
    this.#log.endSegment();
  }

  /** Records the newest snapshot in the log once more. After `endSegment`, that begins the next segment without waiting for an entry. */
  repeatSnapshotMarker(done: StoreDone): void {
    const newest = this.snapshot();
    if (newest === null) done(null);
    else
      this.#log.append(
        { marker: { index: newest.index, term: newest.term }, entries: [], hardState: null },
        done,
      );
  }

  /**
   * Stores entries and hard state. The entries replace existing ones from their first index on. `done(null)` means that they and everything
   * appended before are durable. After `disk-full` nothing was stored, and the same call may be repeated. Any other error is final. The
   * storage keeps the data buffers of the entries, so do not change them. Throws `log-gap` if the entries do not follow the log.
   */
  append(entries: readonly Entry[], hardState: HardState | null, done: StoreDone): void {
    this.#log.append({ marker: null, entries, hardState }, done);
  }

  /**
   * Creates a file for a snapshot of this node's state at `snapshot.index`, which must be applied already. Pass the state to `write` in
   * pieces of any size, then call `commitSnapshot`, or `abort` the writer. Only one snapshot can be written at a time.
   */
  snapshotWriter(snapshot: Snapshot): SnapshotFileWriter {
    return this.#snapshots.write(snapshot);
  }

  /**
   * Makes a written snapshot durable and the newest one, records it in the log, and removes older snapshots. The log entries stay. After an
   * error the file is removed, and another snapshot may be written.
   */
  commitSnapshot(writer: SnapshotFileWriter, done: StoreDone): void {
    const end: StoreDone = error => {
      if (error !== null) writer.abort();
      done(error);
    };
    writer.finish(error => {
      if (error !== null) {
        end(error);
        return;
      }
      if (writer.snapshot.index <= (this.snapshot()?.index ?? 0)) {
        writer.abort();
        done(null);
        return;
      }
      this.#publish(writer, writer.snapshot, [], null, end);
    });
  }

  /** Opens the newest snapshot, to load it after a start or to send it. Returns null if there is none. The caller must close it. */
  openSnapshot(): SnapshotReader | null {
    return this.#snapshots.open();
  }

  /**
   * Returns the receiver for the chunks of a snapshot from another node. If the offer is the same as before, the transfer continues where it
   * stopped.
   */
  receiveSnapshot(offer: SnapshotOffer): SnapshotReceiver {
    return this.#snapshots.receive(offer);
  }

  /**
   * Activates a completely received snapshot (`receiver.complete`). The log restarts after it, unless the log contains the entry at the
   * snapshot's index. Then `entries` and `hardState` are stored as by `append`. After `disk-full` the call may be repeated.
   */
  installSnapshot(
    receiver: SnapshotReceiver,
    entries: readonly Entry[],
    hardState: HardState | null,
    done: StoreDone,
  ): void {
    this.#publish(receiver, receiver.offer.snapshot, entries, hardState, done);
  }

  /**
   * Drops log entries up to `index`. Some entries before `index` stay for slow followers: at most `keepEntries` and `keepBytes`. Entries
   * that the newest snapshot does not contain also stay. On the disk, only whole segments are removed. Throws `DiskError`.
   */
  compact(index: number, keepEntries: number, keepBytes = Number.POSITIVE_INFINITY): void {
    const newest = this.snapshot()?.index ?? 0;
    let limit = Math.min(index, newest);
    const min = Math.max(index - keepEntries, this.firstIndex() - 1);
    for (let bytes = 0; limit > min; limit--) {
      bytes += this.#log.index.position(limit)?.dataLength ?? 0;
      if (bytes > keepBytes) break;
    }
    if (limit >= this.firstIndex()) this.#log.compact(limit);
  }

  /** Set permanently after a failed write or sync. The node must then stop. */
  get failure(): Error | null {
    return this.#log.failure;
  }

  /** Closes the files without flushing data that was not acknowledged. */
  close(): void {
    this.#log.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #publish(
    file: SnapshotFileWriter | SnapshotReceiver,
    snapshot: Snapshot,
    entries: readonly Entry[],
    hardState: HardState | null,
    done: StoreDone,
  ): void {
    try {
      this.#snapshots.publish(file, snapshot);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      done(error);
      return;
    }
    const marker = { index: snapshot.index, term: snapshot.term };
    this.#log.append({ marker, entries, hardState }, error => {
      if (error === null) this.#snapshots.removeOlder();
      done(error);
    });
  }
}
