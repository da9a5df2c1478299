/**
 * A memory disk that records each call as a line such as `write wal1 128+48`. A test can make one call fail, and decide when a sync ends.
 *
 * @module
 */
import {
  type Disk,
  DiskError,
  type DiskFile,
  type FileUse,
  type SyncDone,
} from '../../../src/store/storage/disk/disk.ts';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import type { StoreDone } from '../../../src/store/storage/segment-writer.ts';

export const diskFull = (): DiskError => new DiskError('disk-full', 'file', 'no space');
export const diskBroken = (): DiskError => new DiskError('disk-io', 'file', 'broken');

const shortName = (name: string): string =>
  name.replace(/^wal-0*(\d+)\.log$/, 'wal$1').replace(/^snapshot-0*(\d+)\.snap$/, 'snap$1');

export class TracedDisk implements Disk {
  /** The files. Calls of this disk are not recorded. */
  readonly memory = new MemoryDisk();
  /** Whether a `sync` waits for `endSync`. */
  holdsSyncs = false;
  readonly #lines: string[] = [];
  readonly #faults = new Map<string, Error>();
  readonly #heldSyncs: SyncDone[] = [];
  readonly #open = new Set<DiskFile>();

  /** Short names of all files. */
  get names(): string[] {
    return this.list().map(shortName);
  }

  /** Short names of the files that were not closed, once for each handle. */
  get openNames(): string[] {
    return [...this.#open].map(file => shortName(file.name));
  }

  /** The next call whose line begins with `start` throws `error` and has no effect. */
  failAt(start: string, error: Error): void {
    this.#faults.set(start, error);
  }

  /** Ends the oldest sync that waits. */
  endSync(error: DiskError | null = null): void {
    this.#heldSyncs.shift()?.(error);
  }

  record(line: string): void {
    this.#lines.push(line);
    for (const [start, error] of this.#faults) {
      if (!line.startsWith(start)) continue;
      this.#faults.delete(start);
      throw error;
    }
  }

  /** Returns a callback that records its result among the calls, such as `done ok` or `done disk-full`. */
  done(name = 'done'): StoreDone {
    return error => this.record(`${name} ${error === null ? 'ok' : error.code}`);
  }

  /** Returns the lines since the last `take`, separated by semicolons. */
  take(): string {
    return this.#lines.splice(0).join('; ');
  }

  /** Like `take`, but without the calls that change nothing on the disk. */
  takeChanges(): string {
    return this.#lines
      .splice(0)
      .filter(line => !/^(open|read|close) /.test(line))
      .join('; ');
  }

  list(): readonly string[] {
    return this.memory.list();
  }

  create(name: string, use: FileUse): DiskFile {
    this.record(`create ${shortName(name)} ${use}`);
    return this.#traced(this.memory.create(name, use));
  }

  open(name: string, use: FileUse): DiskFile {
    this.record(`open ${shortName(name)} ${use}`);
    return this.#traced(this.memory.open(name, use));
  }

  rename(from: string, to: string): void {
    this.record(`rename ${shortName(from)} ${shortName(to)}`);
    this.memory.rename(from, to);
  }

  remove(name: string): void {
    this.record(`remove ${shortName(name)}`);
    this.memory.remove(name);
  }

  syncDirectory(): void {
    this.record('syncDirectory');
    this.memory.syncDirectory();
  }

  #traced(file: DiskFile): DiskFile {
    const name = shortName(file.name);
    this.#open.add(file);
    return {
      name: file.name,
      size: () => file.size(),
      read: (target, position) => {
        this.record(`read ${name} ${position}+${target.length}`);
        return file.read(target, position);
      },
      write: (bytes, position) => {
        this.record(`write ${name} ${position}+${bytes.length}`);
        file.write(bytes, position);
      },
      truncate: size => {
        this.record(`truncate ${name} ${size}`);
        file.truncate(size);
      },
      sync: done => {
        this.record(`sync ${name}`);
        if (this.holdsSyncs) this.#heldSyncs.push(done);
        else file.sync(done);
      },
      syncNow: () => {
        this.record(`syncNow ${name}`);
        file.syncNow();
      },
      close: () => {
        this.record(`close ${name}`);
        this.#open.delete(file);
        file.close();
      },
    };
  }
}
