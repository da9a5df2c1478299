/**
 * A disk in shared memory that outlives the thread that uses it. Clusters without files use it.
 *
 * Each file is one `SharedArrayBuffer` whose first 8 bytes contain the file's size. The owner (the supervisor) keeps the table of
 * names, and the node's thread reports every change through `onChange`, in order. When the thread ends, the owner first takes all changes
 * still in the queue (`receiveMessageOnPort` until it is empty), then passes the table to the next thread. Nothing written is lost, as when
 * a process ends and its machine keeps running.
 *
 * The memory of a removed file is reused for a new one. The garbage collector would free it very late: both threads hold the buffer, each
 * frees it only when it collects old objects, and shared memory does not trigger such a collection.
 *
 * @module
 */
import { closedError, type Disk, DiskError, type DiskFile, type FileUse, type SyncDone } from './disk.ts';

/** File names and contents. The map may be sent to a thread unchanged. */
export type SharedFiles = ReadonlyMap<string, SharedArrayBuffer>;

export type SharedFileChange =
  | {
      readonly kind: 'put';
      readonly name: string;
      readonly content: SharedArrayBuffer;
      readonly isReused?: true;
    }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  | { readonly kind: 'remove'; readonly name: string };

const SIZE_BYTES = 8;
const CAPACITY_START = 64 << 10;
const FIRST_RESERVE_BYTES = 1 << 30;
/** Maximum number of removed files' contents that are kept for new files, for each use. The garbage collector gets the rest. */
const SPARE_CONTENTS_MAX = 8;

/** Applies a change reported by the node's thread to the owner's table. */
export function applySharedChange(files: Map<string, SharedArrayBuffer>, change: SharedFileChange): void {
  switch (change.kind) {
    case 'put':
      files.set(change.name, change.content);
      return;
    case 'remove':
      files.delete(change.name);
      return;
    case 'rename': {
      const content = files.get(change.from);
      files.delete(change.from);
      if (content !== undefined) files.set(change.to, content);
    }
  }
}

/** @throws DiskError if `take` gets no memory for the file `name` */
function allocate<T>(name: string, take: () => T): T {
  try {
    return take();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new DiskError('disk-full', name, `no memory is left for file ${name}`);
  }
}

interface FileSizes {
  readonly fileBytesMax?: number;
  readonly firstReserveBytes?: number;
}

export class SharedMemoryDisk implements Disk {
  readonly #files: Map<string, SharedArrayBuffer>;
  readonly #onChange: (change: SharedFileChange) => void;
  readonly #fileBytesMax: number;
  readonly #firstReserveBytes: number;
  readonly #spares: Readonly<Record<FileUse, SharedArrayBuffer[]>> = { log: [], bulk: [] };
  /** For each content opened by this disk: its use and the number of open handles. */
  readonly #opened = new Map<SharedArrayBuffer, OpenedContent>();

  /**
   * `files` is the owner's current table. Writes beyond `fileBytesMax` (default: no limit) fail with `disk-full`. A file takes memory only as it
   * grows, but reserves addresses for `firstReserveBytes`. A file that outgrows them is copied to a larger buffer.
   */
  constructor(
    files: SharedFiles,
    onChange: (change: SharedFileChange) => void,
    { fileBytesMax = Number.POSITIVE_INFINITY, firstReserveBytes = FIRST_RESERVE_BYTES }: FileSizes = {},
  ) {
    this.#files = new Map(files);
    this.#onChange = onChange;
    this.#fileBytesMax = fileBytesMax;
    this.#firstReserveBytes = firstReserveBytes;
  }

  /** Takes the memory of another disk for new files. Nobody may need the files of that disk any more. Open files keep their memory. */
  inherit(earlier: SharedMemoryDisk): void {
    for (const use of ['log', 'bulk'] as const) this.#spares[use].push(...earlier.#spares[use].splice(0));
    for (const { content, use, handles } of earlier.#opened.values())
      if (handles === 0) this.#spares[use].push(content);
    earlier.#opened.clear();
    earlier.#files.clear();
  }

  list(): readonly string[] {
    return [...this.#files.keys()].sort();
  }

  create(name: string, use: FileUse): DiskFile {
    if (this.#files.has(name)) {
      throw new DiskError('already-exists', name, `file ${name} exists already`);
    }
    const spare = this.#spares[use].pop();
    const content = spare ?? this.#newContent(name, CAPACITY_START, this.#firstReserveBytes);
    new Float64Array(content, 0, 1)[0] = 0;
    this.#change({ kind: 'put', name, content, ...(spare === undefined ? {} : { isReused: true }) });
    return this.#handle(name, content, use);
  }

  open(name: string, use: FileUse): DiskFile {
    return this.#handle(name, this.#find(name), use);
  }

  rename(from: string, to: string): void {
    this.#find(from);
    const replaced = from === to ? undefined : this.#files.get(to);
    this.#change({ kind: 'rename', from, to });
    if (replaced !== undefined) this.#removed(replaced);
  }

  remove(name: string): void {
    const content = this.#find(name);
    this.#change({ kind: 'remove', name });
    this.#removed(content);
  }

  syncDirectory(): void {}

  #change(change: SharedFileChange): void {
    applySharedChange(this.#files, change);
    this.#onChange(change);
  }

  #newContent(name: string, bytes: number, reserveBytes: number): SharedArrayBuffer {
    const maxByteLength = SIZE_BYTES + Math.min(reserveBytes, this.#fileBytesMax);
    return allocate(name, () => new SharedArrayBuffer(bytes, { maxByteLength }));
  }

  /** Copies a file to a buffer with room for `size` bytes. The owner learns of the copy before the next write. */
  #enlarge(name: string, opened: OpenedContent, size: number): void {
    if (size > this.#fileBytesMax)
      throw new DiskError('disk-full', name, `file ${name} reached its largest size`);
    const old = opened.content;
    const content = this.#newContent(name, old.byteLength, 2 * size);
    new Uint8Array(content).set(new Uint8Array(old));
    opened.content = content;
    this.#opened.delete(old);
    this.#opened.set(content, opened);
    // The file may have been renamed or removed since it was opened.
    for (const [current, one] of this.#files)
      if (one === old) this.#change({ kind: 'put', name: current, content });
  }

  #handle(name: string, content: SharedArrayBuffer, use: FileUse): DiskFile {
    const opened = this.#opened.get(content) ?? { content, use, handles: 0, isRemoved: false };
    this.#opened.set(content, opened);
    opened.handles += 1;
    const onClose = (): void => {
      opened.handles -= 1;
      this.#spare(opened);
    };
    return new SharedMemoryFile(name, opened, size => this.#enlarge(name, opened, size), onClose);
  }

  /** Releases the content of a removed file. Content that this disk never opened is left to the garbage collector, because its use is unknown. */
  #removed(content: SharedArrayBuffer): void {
    const opened = this.#opened.get(content);
    if (opened === undefined) return;
    opened.isRemoved = true;
    this.#spare(opened);
  }

  /** Keeps the content for reuse once no handle is open, because a removed file may still be read through open handles. */
  #spare({ content, use, handles, isRemoved }: OpenedContent): void {
    if (!isRemoved || handles > 0) return;
    this.#opened.delete(content);
    const spares = this.#spares[use];
    if (spares.length < SPARE_CONTENTS_MAX) spares.push(content);
  }

  #find(name: string): SharedArrayBuffer {
    const content = this.#files.get(name);
    if (content === undefined) throw new DiskError('not-found', name, `file ${name} is not there`);
    return content;
  }
}

interface OpenedContent {
  content: SharedArrayBuffer;
  readonly use: FileUse;
  handles: number;
  isRemoved: boolean;
}

/** Beyond the file's size, the content may contain old data. */
class SharedMemoryFile implements DiskFile {
  readonly name: string;
  readonly #onClose: () => void;
  #isOpen = true;
  readonly #opened: OpenedContent;
  readonly #enlarge: (size: number) => void;
  #size: Float64Array;

  constructor(name: string, opened: OpenedContent, enlarge: (size: number) => void, onClose: () => void) {
    this.name = name;
    this.#onClose = onClose;
    this.#opened = opened;
    this.#enlarge = enlarge;
    this.#size = new Float64Array(opened.content, 0, 1);
  }

  /** Returns the buffer, which any handle of the file may have replaced. */
  #content(): SharedArrayBuffer {
    const { content } = this.#opened;
    if (this.#size.buffer !== content) this.#size = new Float64Array(content, 0, 1);
    return content;
  }

  size(): number {
    this.#demandOpen();
    this.#content();
    return this.#size[0] ?? 0;
  }

  read(target: Uint8Array, position: number): number {
    const length = Math.max(0, Math.min(target.length, this.size() - position));
    if (length > 0) target.set(this.#view(position, position + length));
    return length;
  }

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.length;
    const size = this.size();
    if (bytes.length === 0) return;
    this.#reserve(end);
    if (position > size) this.#view(size, position).fill(0);
    this.#view(position, end).set(bytes);
    if (end > size) this.#size[0] = end;
  }

  truncate(size: number): void {
    const old = this.size();
    this.#reserve(size);
    if (size > old) this.#view(old, size).fill(0);
    this.#size[0] = size;
  }

  sync(done: SyncDone): void {
    this.syncNow();
    done(null);
  }

  syncNow(): void {
    this.#demandOpen();
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#onClose();
  }

  /** After `close`, the content may belong to another file. */
  #demandOpen(): void {
    if (!this.#isOpen) throw closedError(this.name);
  }

  #reserve(size: number): void {
    const needed = SIZE_BYTES + size;
    if (needed > this.#content().maxByteLength) this.#enlarge(size);
    const content = this.#content();
    if (needed <= content.byteLength) return;
    const bytes = Math.min(Math.max(needed, content.byteLength * 2), content.maxByteLength);
    allocate(this.name, () => content.grow(bytes));
  }

  #view(start: number, end: number): Uint8Array {
    return new Uint8Array(this.#opened.content, SIZE_BYTES + start, end - start);
  }
}
