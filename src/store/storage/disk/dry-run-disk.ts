/**
 * A directory of real files that stays unchanged: all writes go to memory only. Recovery can be tried on it to find out what a start would
 * report, and a directory that must not be changed can be inspected.
 *
 * @module
 */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { closedError, type Disk, DiskError, type DiskFile, type SyncDone } from './disk.ts';
import { formerName, historyName } from './history-names.ts';

/** Content of one file: on the disk until it is changed, in memory afterwards. */
class Content {
  readonly name: string;
  /** Paths at which the real file may be, in the order in which it moves. Empty if the file exists only in memory. */
  readonly #paths: readonly string[];
  #changed: Uint8Array | null;

  constructor(name: string, paths: readonly string[]) {
    this.name = name;
    this.#paths = paths;
    this.#changed = paths.length === 0 ? new Uint8Array(0) : null;
  }

  get size(): number {
    return this.#changed?.length ?? this.#withFile(descriptor => fstatSync(descriptor).size);
  }

  read(target: Uint8Array, position: number): number {
    if (this.#changed === null) return this.#withFile(descriptor => readFully(descriptor, target, position));
    const part = this.#changed.subarray(position, position + target.length);
    target.set(part);
    return part.length;
  }

  write(bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return;
    const size = Math.max(this.size, position + bytes.length);
    this.#resize(size).set(bytes, position);
  }

  truncate(size: number): void {
    this.#resize(size);
  }

  #resize(size: number): Uint8Array {
    const before = this.#changed ?? this.#load();
    if (before.length === size) {
      this.#changed = before;
      return before;
    }
    const bytes = new Uint8Array(size);
    bytes.set(before.subarray(0, size));
    this.#changed = bytes;
    return bytes;
  }

  #load(): Uint8Array {
    const bytes = new Uint8Array(this.size);
    this.read(bytes, 0);
    return bytes;
  }

  #open([path = this.name, ...others]: readonly string[]): number {
    try {
      return openSync(path, 'r');
    } catch (error) {
      if (others.length === 0 || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      return this.#open(others);
    }
  }

  #withFile<T>(use: (descriptor: number) => T): T {
    return attempt(this.name, () => {
      const descriptor = this.#open(this.#paths);
      try {
        return use(descriptor);
      } finally {
        closeSync(descriptor);
      }
    });
  }
}

export class DryRunDisk implements Disk {
  readonly #files = new Map<string, Content>();

  /**
   * Lists the files once.
   * @param hasHistory whether the files of the history appear under their former names, also those that a running node moves there later
   * @throws DiskError
   */
  constructor(directory: string, { hasHistory = false } = {}) {
    const path = resolve(directory);
    const found = attempt(path, () => readdirSync(path, { withFileTypes: true }));
    for (const entry of found.filter(each => each.isFile())) {
      const name = hasHistory ? formerName(entry.name) : entry.name;
      const paths = (hasHistory ? [name, historyName(name)] : [name]).map(each => join(path, each));
      this.#files.set(name, new Content(name, paths));
    }
  }

  list(): readonly string[] {
    return [...this.#files.keys()].sort();
  }

  create(name: string): DiskFile {
    if (this.#files.has(name)) throw new DiskError('already-exists', name, `${name} is there already`);
    const content = new Content(name, []);
    this.#files.set(name, content);
    return fileOf(name, content);
  }

  open(name: string): DiskFile {
    return fileOf(name, this.#find(name));
  }

  rename(from: string, to: string): void {
    const content = this.#find(from);
    this.#files.delete(from);
    this.#files.set(to, content);
  }

  remove(name: string): void {
    this.#find(name);
    this.#files.delete(name);
  }

  syncDirectory(): void {}

  #find(name: string): Content {
    const content = this.#files.get(name);
    if (content === undefined) throw new DiskError('not-found', name, `there is no file ${name}`);
    return content;
  }
}

function fileOf(name: string, content: Content): DiskFile {
  let isOpen = true;
  const open = (): Content => {
    if (!isOpen) throw closedError(name);
    return content;
  };
  return {
    name,
    size: () => open().size,
    read: (target, position) => open().read(target, position),
    write: (bytes, position) => open().write(bytes, position),
    truncate: size => open().truncate(size),
    sync: (done: SyncDone) => {
      open();
      done(null);
    },
    syncNow: () => void open(),
    close: () => {
      isOpen = false;
    },
  };
}

function readFully(descriptor: number, target: Uint8Array, position: number): number {
  let total = 0;
  while (total < target.length) {
    const count = readSync(descriptor, target, total, target.length - total, position + total);
    if (count === 0) break;
    total += count;
  }
  return total;
}

function attempt<T>(file: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : '';
    const message = error instanceof Error ? error.message : String(error);
    if (code === 'ENOENT') throw new DiskError('not-found', file, message);
    throw new DiskError(code === 'EACCES' ? 'access-denied' : 'disk-io', file, message);
  }
}
