/**
 * The real disk of a node, which keeps compacted segments and replaced snapshots as history. It only renames them, so no byte is written twice.
 *
 * The nodes of a host share one limit. Each node trims the history of all nodes, because the others may be down. Several threads may do
 * that at once, so any file can vanish at any time.
 *
 * @module
 */
import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DiskError, type DiskFile, type FileUse, ForwardingFile } from '../../store/storage/disk/disk.ts';
import {
  formerName,
  historyName,
  isHistoryName,
  receivedName,
} from '../../store/storage/disk/history-names.ts';
import { isOfSystem, RealDisk } from '../../store/storage/disk/real-disk.ts';
import { removeFile } from '../../store/storage/disk/remove-file.ts';
import { firstIndexIn, SEGMENT_HEADER_BYTES, segmentSequence } from '../../store/storage/segment-header.ts';
import { snapshotIndex } from '../../store/storage/snapshot-format.ts';
import { RECEIVED_TEMPORARY } from '../../store/storage/snapshot-store.ts';
import { freeBytesAt } from './disk-space.ts';
import {
  expendableFiles,
  historyBytes,
  type NodeFile,
  type NodeFiles,
  oldestBase,
  type SnapshotFile,
} from './history-plan.ts';

/** Besides its largest span, the history takes at most this share of the space that would be free without it. */
const USUAL_SHARE = 1 / 4;
/** The whole history and the next snapshots of the nodes take at most this share. */
const LARGEST_SHARE = 7 / 8;

/** The history of a host, as the last trim has left it. */
export interface HistoryFigures {
  readonly bytes: number;
  /** Unix time to which the host can go back. */
  readonly sinceMs?: number | undefined;
}

export class HistoryDisk extends RealDisk {
  history: HistoryFigures = { bytes: 0 };
  readonly #limitBytes: number;
  #hasChanged = false;

  /** @param limitBytes limit for the history of the whole host */
  constructor(directory: string, limitBytes: number) {
    super(directory);
    this.#limitBytes = limitBytes;
  }

  override list(): readonly string[] {
    return super.list().filter(name => !isHistoryName(name));
  }

  override create(name: string, use: FileUse): DiskFile {
    const file = this.#withRoom(() => super.create(name, use));
    return new RoomyFile(file, write => this.#withRoom(write));
  }

  override open(name: string, use: FileUse): DiskFile {
    return new RoomyFile(super.open(name, use), write => this.#withRoom(write));
  }

  override rename(from: string, to: string): void {
    this.#withRoom(() => super.rename(from, to));
    if (from !== RECEIVED_TEMPORARY || this.#limitBytes === 0) return;
    this.#tryToKeep(() => super.create(receivedName(snapshotIndex(to) ?? 0), 'bulk').close());
  }

  override remove(name: string, isHistory = false): void {
    const isKept =
      isHistory && this.#limitBytes > 0 && this.#tryToKeep(() => super.rename(name, historyName(name)));
    if (!isKept) super.remove(name);
    this.#hasChanged ||= isHistory;
  }

  /** The storage calls this after it has removed files. */
  override syncDirectory(): void {
    if (this.#hasChanged) this.trimHistory();
    super.syncDirectory();
  }

  /** Deletes the history that is too old or too large. Call this regularly, because time passes and other programs fill the disk. */
  trimHistory(): void {
    this.#hasChanged = false;
    let nodes = this.#nodes();
    if (this.#trim(nodes)) nodes = this.#nodes();
    const base = oldestBase(nodes);
    // A snapshot was written after its state, so this time is on the safe side.
    const createdAtMs = base?.index === 0 ? orNull(() => statSync(base.path).birthtimeMs) : null;
    this.history = {
      bytes: historyBytes(nodes),
      sinceMs: base && Math.ceil(createdAtMs || base.writtenAtMs),
    };
  }

  #nodes(): readonly NodeFiles[] {
    return this.#folders()
      .filter(({ names }) => names.length > 0)
      .map(nodeFiles);
  }

  /** Returns whether it has deleted files. */
  #trim(nodes: readonly NodeFiles[]): boolean {
    const roomBytes = (freeBytesAt(this.directory) ?? Number.POSITIVE_INFINITY) + historyBytes(nodes);
    const nextSnapshotBytes = nodes.reduce((sum, { snapshots }) => sum + (snapshots.at(-1)?.bytes ?? 0), 0);
    const usualBytes = USUAL_SHARE * roomBytes;
    const spareBytes = Math.max(usualBytes, LARGEST_SHARE * roomBytes - nextSnapshotBytes);
    const [limitBytes = 0, maxBytes] = [usualBytes, spareBytes].map(bytes =>
      Math.min(this.#limitBytes, bytes),
    );
    const expendable = new Set(expendableFiles(nodes, limitBytes, Date.now(), maxBytes));
    for (const { path } of expendable) this.#delete(path);
    for (const file of nodes.flatMap(({ snapshots }) => snapshots))
      if (file.receivedMark !== null && expendable.has(file)) this.#delete(file.receivedMark);
    return expendable.size > 0;
  }

  /** Frees a file of this node in pieces. That would truncate a snapshot which another node still sends, so other files go at once. */
  #delete(path: string): void {
    const isOwn = dirname(path) === this.directory;
    orNull(() => (isOwn ? super.remove(path.slice(this.directory.length + 1)) : removeFile(path)));
  }

  /** Returns false if the step has failed. The history of this node is then deleted, because the plan relies on a history without holes. */
  #tryToKeep(step: () => void): boolean {
    if (orNull(step) !== null) return true;
    deleteHistory([folderAt(this.directory)]);
    return false;
  }

  /** If the disk is full, deletes the whole history of the host and tries again. */
  #withRoom<Result>(action: () => Result): Result {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof DiskError && error.code === 'disk-full')) throw error;
      deleteHistory(this.#folders());
      this.trimHistory();
      return action();
    }
  }

  /** Includes the folders of former members, whose history must expire too. */
  #folders(): readonly Folder[] {
    const host = dirname(this.directory);
    const names = orNull(() => readdirSync(host)) ?? [];
    return names.filter(name => /^node-\d/.test(name)).map(name => folderAt(join(host, name)));
  }
}

/** A file whose writes take the space of the history if they must. */
class RoomyFile extends ForwardingFile {
  readonly #withRoom: (write: () => void) => void;

  constructor(file: DiskFile, withRoom: (write: () => void) => void) {
    super(file);
    this.#withRoom = withRoom;
  }

  override write(bytes: Uint8Array, position: number): void {
    this.#withRoom(() => this.file.write(bytes, position));
  }
}

interface Folder {
  readonly path: string;
  readonly names: readonly string[];
}

const folderAt = (path: string): Folder => ({ path, names: orNull(() => readdirSync(path)) ?? [] });

function deleteHistory(folders: readonly Folder[]): void {
  for (const { path, names } of folders)
    for (const name of names.filter(isHistoryName)) orNull(() => removeFile(join(path, name)));
}

function nodeFiles(folder: Folder): NodeFiles {
  const segments: NodeFile[] = [];
  const snapshots: SnapshotFile[] = [];
  for (const name of [...new Set(folder.names.map(formerName))].sort()) {
    const index = snapshotIndex(name);
    if (index === null && segmentSequence(name) === null) continue;
    // Another node may move the file into its history meanwhile.
    const file = fileAt(folder, name, index) ?? fileAt(folder, historyName(name), index);
    if (file === null) continue;
    if (index === null) segments.push(file);
    else {
      const mark = receivedName(index);
      snapshots.push({ ...file, receivedMark: folder.names.includes(mark) ? join(folder.path, mark) : null });
    }
  }
  return { segments, snapshots };
}

/** @param index index of a snapshot, or null for a segment */
function fileAt(folder: Folder, name: string, index: number | null): NodeFile | null {
  const path = join(folder.path, name);
  return orNull(() => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return null;
    const { size: bytes, mtimeMs: writtenAtMs } = stats;
    return { path, bytes, writtenAtMs, isHistory: isHistoryName(name), index: index ?? indexBefore(path) };
  });
}

/** Returns Infinity for a segment without a valid header, such as one that its node is just creating. */
function indexBefore(segment: string): number {
  const descriptor = openSync(segment, 'r');
  try {
    const header = new Uint8Array(SEGMENT_HEADER_BYTES);
    readSync(descriptor, header);
    return (firstIndexIn(header) ?? Number.POSITIVE_INFINITY) - 1;
  } finally {
    closeSync(descriptor);
  }
}

/** Returns null after an error of the file system. No node stops for its history, and the log reports a disk that is broken. */
function orNull<Result>(action: () => Result): Result | null {
  try {
    return action();
  } catch (error) {
    if (isOfSystem(error)) return null;
    throw error;
  }
}
