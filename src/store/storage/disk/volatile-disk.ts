/**
 * A disk in shared memory that keeps everything unsynced inside the node's thread. The end of the thread then is a power cut: the owner has
 * only the synced bytes and names.
 *
 * @module
 */
import { type Disk, DiskError, type DiskFile, type FileUse, ForwardingFile, type SyncDone } from './disk.ts';
import type { SharedFileChange } from './shared-memory-disk.ts';

/** An operating system writes changes back by itself after some time. This disk does so beyond these limits, so that its memory is bounded. */
const MAX_UNSYNCED_NAMES = 32;
const MAX_UNSYNCED_BYTES = 16 << 20;

/** Without bytes, a truncation to `position`. */
interface Change {
  readonly position: number;
  readonly bytes: Uint8Array | null;
}

/** What all handles of one file share. */
class Unsynced {
  readonly changes: Change[] = [];
  bytes = 0;
  /** Number of changes that are already durable. */
  settled = 0;
  /** Size of the file with the changes; null: there are none. */
  size: number | null = null;
}

export class VolatileDisk implements Disk {
  readonly #disk: Disk;
  readonly #toOwner: (change: SharedFileChange) => void;
  readonly #files = new Map<string, Unsynced>();
  readonly #names: SharedFileChange[] = [];
  /** The owner still has these removed files. An open handle keeps the disk from reusing their memory. */
  readonly #removed: DiskFile[] = [];
  #isNaming = false;

  /** @param open opens the disk below, which reports the changes of its names to the given function */
  constructor(
    open: (onChange: (change: SharedFileChange) => void) => Disk,
    toOwner: (change: SharedFileChange) => void,
  ) {
    this.#toOwner = toOwner;
    this.#disk = open(change => {
      this.#names.push(change);
      // A growing file has moved to another buffer. Its synced bytes must not depend on a sync of the directory.
      if (!this.#isNaming) this.syncDirectory();
    });
  }

  list(): readonly string[] {
    return this.#disk.list();
  }

  create(name: string, use: FileUse): DiskFile {
    const file = this.#changeName(() => this.#disk.create(name, use));
    return new VolatileFile(file, this.#unsyncedOf(name));
  }

  open(name: string, use: FileUse): DiskFile {
    return new VolatileFile(this.#disk.open(name, use), this.#unsyncedOf(name));
  }

  rename(from: string, to: string): void {
    this.#changeName(() => {
      if (this.#disk.list().includes(to)) this.#removed.push(this.#disk.open(to, 'bulk'));
      this.#disk.rename(from, to);
    });
    const unsynced = this.#unsyncedOf(from);
    this.#files.delete(from);
    this.#files.set(to, unsynced);
  }

  remove(name: string): void {
    this.#changeName(() => {
      this.#removed.push(this.#disk.open(name, 'bulk'));
      this.#disk.remove(name);
    });
    this.#files.delete(name);
  }

  syncDirectory(): void {
    for (const change of this.#names.splice(0)) this.#toOwner(change);
    for (const file of this.#removed.splice(0)) file.close();
  }

  #unsyncedOf(name: string): Unsynced {
    return this.#files.getOrInsertComputed(name, () => new Unsynced());
  }

  #changeName<Result>(change: () => Result): Result {
    if (this.#names.length >= MAX_UNSYNCED_NAMES) this.syncDirectory();
    this.#isNaming = true;
    try {
      return change();
    } finally {
      this.#isNaming = false;
    }
  }
}

class VolatileFile extends ForwardingFile {
  readonly #unsynced: Unsynced;

  constructor(file: DiskFile, unsynced: Unsynced) {
    super(file);
    this.#unsynced = unsynced;
  }

  override size(): number {
    const durable = this.file.size();
    return this.#unsynced.size ?? durable;
  }

  override read(target: Uint8Array, at: number): number {
    const length = Math.max(0, Math.min(target.length, this.size() - at));
    target.fill(0, this.file.read(target.subarray(0, length), at), length);
    for (const { position, bytes } of this.#unsynced.changes) {
      const from = Math.max(position, at);
      const to = Math.min(at + length, bytes === null ? Number.POSITIVE_INFINITY : position + bytes.length);
      if (from >= to) continue;
      if (bytes === null) target.fill(0, from - at, to - at);
      else target.set(bytes.subarray(from - position, to - position), from - at);
    }
    return length;
  }

  override write(bytes: Uint8Array, position: number): void {
    const size = this.size();
    if (bytes.length === 0) return;
    const unsynced = this.#unsynced;
    if (unsynced.bytes >= MAX_UNSYNCED_BYTES) this.syncNow();
    unsynced.changes.push({ position, bytes: new Uint8Array(bytes) });
    unsynced.bytes += bytes.length;
    unsynced.size = Math.max(size, position + bytes.length);
  }

  override truncate(size: number): void {
    if (size === this.size()) return;
    this.#unsynced.changes.push({ position: size, bytes: null });
    this.#unsynced.size = size;
  }

  override sync(done: SyncDone): void {
    this.prepareSync()(done);
  }

  prepareSync(): (done: SyncDone) => void {
    this.file.syncNow();
    const unsynced = this.#unsynced;
    const end = unsynced.settled + unsynced.changes.length;
    return done => {
      try {
        this.#settle(end - unsynced.settled);
      } catch (error) {
        // The disk below has found no memory for the bytes.
        if (error instanceof DiskError) return done(error);
        throw error;
      }
      done(null);
    };
  }

  override syncNow(): void {
    this.file.syncNow();
    this.#settle(this.#unsynced.changes.length);
  }

  /** Makes the oldest changes durable. */
  #settle(count: number): void {
    if (count <= 0) return;
    const unsynced = this.#unsynced;
    const settled = unsynced.changes.slice(0, count);
    for (const { position, bytes } of settled)
      if (bytes === null) this.file.truncate(position);
      else this.file.write(bytes, position);
    unsynced.changes.splice(0, count);
    unsynced.settled += count;
    unsynced.bytes -= settled.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
    if (unsynced.changes.length === 0) unsynced.size = null;
  }
}
