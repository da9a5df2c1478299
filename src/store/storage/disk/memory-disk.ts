/**
 * An in-memory disk that distinguishes durable data from other data, so that a crash can lose the rest.
 *
 * The content of a file becomes durable with its sync, and its name with `syncDirectory`. `crash` discards everything that is not durable,
 * or lets a selected part of it survive, because real disks write back in any order and may stop in the middle of a write.
 *
 * @module
 */
import { closedError, type Disk, DiskError, type DiskFile, type FileUse, type SyncDone } from './disk.ts';

/** Content of one in-memory file. It can be read and written at any position and contains zeros where nothing was written. */
class GrowableBytes {
  #bytes = new Uint8Array(0);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  read(target: Uint8Array, position: number): number {
    const length = Math.max(0, Math.min(target.length, this.#size - position));
    target.set(this.#bytes.subarray(position, position + length));
    return length;
  }

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.length;
    this.#reserve(end);
    this.#bytes.set(bytes, position);
    this.#size = Math.max(this.#size, end);
  }

  /** Copies the bytes of `other` from `start` (included) to `end` (not included) to the same position. */
  writeFrom(other: GrowableBytes, start: number, end: number): void {
    this.#reserve(end);
    this.#bytes.set(other.#bytes.subarray(start, end), start);
    this.#size = Math.max(this.#size, end);
  }

  /** Returns a copy of the bytes. */
  slice(start: number, end: number): Uint8Array {
    return this.#bytes.slice(start, end);
  }

  truncate(size: number): void {
    this.#reserve(size);
    if (size < this.#size) this.#bytes.fill(0, size, this.#size);
    this.#size = size;
    if (size * 4 < this.#bytes.length) this.#bytes = this.#bytes.slice(0, size);
  }

  /** Replaces the content with a copy of `other`. */
  assign(other: GrowableBytes): void {
    this.#bytes = other.#bytes.slice(0, other.#size);
    this.#size = other.#size;
  }

  #reserve(size: number): void {
    if (size <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(size, this.#bytes.length * 2, 4096));
    grown.set(this.#bytes.subarray(0, this.#size));
    this.#bytes = grown;
  }
}

type Change = Write | { readonly kind: 'truncate'; readonly size: number };

interface Write {
  readonly kind: 'write';
  readonly position: number;
  readonly length: number;
  /** Null while the bytes are still unchanged in the file's content, as they are when data is only appended. */
  bytes: Uint8Array | null;
}

class Inode {
  readonly content = new GrowableBytes();
  readonly durable = new GrowableBytes();
  unsynced: Change[] = [];
  /** End of the unsynced writes that have no copy of their bytes. */
  unsyncedEnd = 0;
  /** Number of changes before those in `unsynced`. */
  settled = 0;

  /** Copies the bytes of unsynced writes before they are overwritten in the content. */
  keepUnsynced(): void {
    for (const change of this.unsynced) if (change.kind === 'write') change.bytes ??= this.bytesOf(change);
    this.unsyncedEnd = 0;
  }

  bytesOf({ bytes, position, length }: Write): Uint8Array {
    return bytes ?? this.content.slice(position, position + length);
  }
}

type NameChange =
  | { readonly kind: 'create'; readonly name: string; readonly inode: Inode }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  | { readonly kind: 'remove'; readonly name: string };

/** Decides which unsynced changes survive a crash. It is called in the order of the changes. */
export interface CrashPolicy {
  /** `sector`: 512 bytes of a write, or fewer if the write covers only a part. `name`: a create, rename or remove. */
  keeps(what: 'sector' | 'truncate' | 'name'): boolean;
}

export const LOSE_UNSYNCED: CrashPolicy = { keeps: () => false };
export const KEEP_UNSYNCED: CrashPolicy = { keeps: () => true };

const SECTOR_BYTES = 512;

export class MemoryDisk implements Disk {
  #names = new Map<string, Inode>();
  #durableNames = new Map<string, Inode>();
  #nameChanges: NameChange[] = [];

  /** Memory that the contents of the files take. On a real disk, they would take none. */
  get allocatedBytes(): number {
    const inodes = new Set([...this.#names.values(), ...this.#durableNames.values()]);
    // A crash can restore a removed file until the directory is synced.
    for (const change of this.#nameChanges) if (change.kind === 'create') inodes.add(change.inode);
    return [...inodes].reduce((sum, { content, durable }) => sum + content.capacity + durable.capacity, 0);
  }

  list(): readonly string[] {
    return [...this.#names.keys()].sort();
  }

  create(name: string, _use: FileUse): DiskFile {
    if (this.#names.has(name)) {
      throw new DiskError('already-exists', name, `file ${name} exists already`);
    }
    const inode = new Inode();
    this.#names.set(name, inode);
    this.#nameChanges.push({ kind: 'create', name, inode });
    return new MemoryFile(name, inode);
  }

  open(name: string, _use: FileUse): DiskFile {
    return new MemoryFile(name, this.#find(this.#names, name));
  }

  rename(from: string, to: string): void {
    const inode = this.#find(this.#names, from);
    this.#names.delete(from);
    this.#names.set(to, inode);
    this.#nameChanges.push({ kind: 'rename', from, to });
  }

  remove(name: string): void {
    this.#find(this.#names, name);
    this.#names.delete(name);
    this.#nameChanges.push({ kind: 'remove', name });
  }

  syncDirectory(): void {
    this.#durableNames = new Map(this.#names);
    this.#nameChanges = [];
  }

  /** Simulates a power failure: only durable data and the changes that `policy` keeps are left. Do not use open files afterwards. */
  crash(policy: CrashPolicy = LOSE_UNSYNCED): void {
    const inodes = new Set([...this.#durableNames.values(), ...this.#names.values()]);
    for (const change of this.#nameChanges) {
      if (policy.keeps('name')) applyNameChange(this.#durableNames, change);
    }
    for (const inode of inodes) crashInode(inode, policy);
    this.#names = new Map(this.#durableNames);
    this.#nameChanges = [];
  }

  #find(names: ReadonlyMap<string, Inode>, name: string): Inode {
    const inode = names.get(name);
    if (inode === undefined) throw new DiskError('not-found', name, `file ${name} is not there`);
    return inode;
  }
}

class MemoryFile implements DiskFile {
  readonly name: string;
  /** Null after `close`. */
  #open: Inode | null;

  constructor(name: string, inode: Inode) {
    this.name = name;
    this.#open = inode;
  }

  #inode(): Inode {
    if (this.#open === null) throw closedError(this.name);
    return this.#open;
  }

  size(): number {
    return this.#inode().content.size;
  }

  read(target: Uint8Array, position: number): number {
    return this.#inode().content.read(target, position);
  }

  write(bytes: Uint8Array, position: number): void {
    const inode = this.#inode();
    if (bytes.length === 0) return;
    if (position < inode.unsyncedEnd) inode.keepUnsynced();
    inode.content.write(bytes, position);
    inode.unsynced.push({ kind: 'write', position, length: bytes.length, bytes: null });
    inode.unsyncedEnd = Math.max(inode.unsyncedEnd, position + bytes.length);
  }

  truncate(size: number): void {
    this.#inode().keepUnsynced();
    this.#inode().content.truncate(size);
    this.#inode().unsynced.push({ kind: 'truncate', size });
  }

  sync(done: SyncDone): void {
    this.syncNow();
    done(null);
  }

  prepareSync(): (done: SyncDone) => void {
    const inode = this.#inode();
    const changes = inode.settled + inode.unsynced.length;
    return done => {
      makeDurable(inode, changes - inode.settled);
      done(null);
    };
  }

  syncNow(): void {
    makeDurable(this.#inode(), this.#inode().unsynced.length);
  }

  close(): void {
    this.#open = null;
  }
}

/** Makes the oldest `count` unsynced changes durable. */
function makeDurable(inode: Inode, count: number): void {
  if (count <= 0) return;
  for (const change of inode.unsynced.splice(0, count)) applyChange(inode, change);
  inode.settled += count;
  if (inode.unsynced.length === 0) inode.unsyncedEnd = 0;
}

function applyNameChange(names: Map<string, Inode>, change: NameChange): void {
  switch (change.kind) {
    case 'create':
      names.set(change.name, change.inode);
      return;
    case 'remove':
      names.delete(change.name);
      return;
    case 'rename': {
      const inode = names.get(change.from);
      if (inode === undefined) return;
      names.delete(change.from);
      names.set(change.to, inode);
    }
  }
}

function applyChange({ durable, content }: Inode, change: Change): void {
  if (change.kind === 'truncate') durable.truncate(change.size);
  else if (change.bytes !== null) durable.write(change.bytes, change.position);
  else durable.writeFrom(content, change.position, change.position + change.length);
}

function crashInode(inode: Inode, policy: CrashPolicy): void {
  for (const change of inode.unsynced) {
    if (change.kind === 'write') crashWrite(inode.durable, change.position, inode.bytesOf(change), policy);
    else if (policy.keeps('truncate')) inode.durable.truncate(change.size);
  }
  inode.settled += inode.unsynced.length;
  inode.unsynced = [];
  inode.unsyncedEnd = 0;
  inode.content.assign(inode.durable);
}

function crashWrite(durable: GrowableBytes, position: number, bytes: Uint8Array, policy: CrashPolicy): void {
  for (let start = 0; start < bytes.length;) {
    const end = start + SECTOR_BYTES - ((position + start) % SECTOR_BYTES);
    if (policy.keeps('sector')) durable.write(bytes.subarray(start, end), position + start);
    start = end;
  }
}
