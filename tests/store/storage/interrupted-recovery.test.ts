/** @module Tests that a start makes durable what a dead process has left in the system's cache, and what recovery infers. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksumOfRange } from '../../../src/store/storage/checksum.ts';
import {
  DiskError,
  type DiskFile,
  type FileUse,
  ForwardingFile,
  type SyncDone,
} from '../../../src/store/storage/disk/disk.ts';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import type { NodeStorage } from '../../../src/store/storage/node-storage.ts';
import {
  dataOf,
  entriesOf,
  hardState,
  MEMBERS,
  openStorage,
  resultOf,
  stateBytes,
  store,
  takeSnapshot,
} from './fixture.ts';

/** Fails every change after `changesLeft`, as if the process had died. */
class MortalDisk extends MemoryDisk {
  changesLeft = Number.POSITIVE_INFINITY;
  /** A full disk still overwrites files in place. */
  isFull = false;

  change({ grows = false } = {}): void {
    if (--this.changesLeft < 0) throw new DiskError('disk-io', '', 'the process has died');
    if (grows && this.isFull) throw new DiskError('disk-full', '', 'no space');
  }

  override create(name: string, use: FileUse): DiskFile {
    this.change({ grows: true });
    return new MortalFile(super.create(name, use), this);
  }

  override open(name: string, use: FileUse): DiskFile {
    return new MortalFile(super.open(name, use), this);
  }

  override rename(from: string, to: string): void {
    this.change();
    super.rename(from, to);
  }

  override remove(name: string): void {
    this.change();
    super.remove(name);
  }

  override syncDirectory(): void {
    this.change();
    super.syncDirectory();
  }
}

class MortalFile extends ForwardingFile {
  readonly #disk: MortalDisk;

  constructor(file: DiskFile, disk: MortalDisk) {
    super(file);
    this.#disk = disk;
  }

  override write(bytes: Uint8Array, position: number): void {
    this.#disk.change({ grows: position + bytes.length > this.size() });
    super.write(bytes, position);
  }

  override sync(done: SyncDone): void {
    this.#disk.change();
    super.sync(done);
  }

  override syncNow(): void {
    this.#disk.change();
    super.syncNow();
  }
}

const STATE = stateBytes(20);
const open = (disk: MemoryDisk): NodeStorage => openStorage(disk, { segmentBytes: 600, chance: 0.5 });

function install(storage: NodeStorage): void {
  const receiver = storage.receiveSnapshot({
    snapshot: { index: 40, term: 3, confState: MEMBERS },
    dataBytes: STATE.length,
    dataChecksum: checksumOfRange(STATE, 0, STATE.length),
  });
  receiver.write(0, STATE);
  receiver.finish(error => assert.is(error, null));
  storage.installSnapshot(receiver, [], null, error => assert.is(error, null));
}

function compact(storage: NodeStorage): void {
  takeSnapshot(storage, storage.lastIndex(), STATE);
  storage.compact(storage.lastIndex(), 0);
}

const rotate = (storage: NodeStorage): void => store(storage, entriesOf(11, 11, 3));

/** Yields a disk for each point at which the process can die during the work. */
function* deathsDuring(work: (storage: NodeStorage) => void): Generator<MortalDisk> {
  for (let changes = 0; ; changes++) {
    const disk = new MortalDisk();
    const storage = open(disk);
    store(storage, entriesOf(1, 10, 3), hardState(8, 2, 10));
    disk.changesLeft = changes;
    try {
      work(storage);
    } catch (error) {
      if (disk.changesLeft >= 0) throw error;
    }
    if (disk.changesLeft >= 0) return;
    disk.changesLeft = Number.POSITIVE_INFINITY;
    yield disk;
  }
}

for (const work of [rotate, compact, install])
  for (const isFull of [false, true]) {
    test(`after a death at any point of ${work.name}, a power cut loses no entry and no vote (full disk: ${isFull})`, () => {
      for (const compacts of [false, true])
        for (const disk of deathsDuring(work)) {
          disk.isFull = isFull;
          const storage = open(disk);
          const next = storage.lastIndex() + 1;
          if (isFull) assert.is(resultOf(storage, entriesOf(next, next, 3)), 'disk-full');
          disk.isFull = false;
          store(storage, entriesOf(next, next, 3));
          if (compacts) compact(storage);
          disk.crash();
          const { lastIndex, hardState: found } = open(disk).recovery;
          assert.equal([lastIndex, found?.term, found?.vote], [next, 8, 2]);
        }
    });
  }

test('a term that recovery has raised outlasts the entries that showed it', () => {
  const disk = new MemoryDisk();
  store(open(disk), entriesOf(1, 1, 5), hardState(2, 0, 0));
  store(open(disk), entriesOf(1, 1, 3));
  disk.crash();
  assert.is(open(disk).recovery.hardState?.term, 5);
});

/** Shows bytes that a failed fsync has left in the cache. They reach the disk only if they are written again. */
class CachingDisk extends MemoryDisk {
  cached: { readonly name: string; readonly bytes: Uint8Array } | null = null;

  /** Moves the bytes from `offset` on into the cache. */
  failSync(name: string, offset: number): void {
    const file = super.open(name, 'log');
    const bytes = new Uint8Array(file.size());
    file.read(bytes, 0);
    file.write(new Uint8Array(bytes.length - offset), offset);
    file.syncNow();
    this.cached = { name, bytes };
  }

  override open(name: string, use: FileUse): DiskFile {
    const file = super.open(name, use);
    const { cached } = this;
    if (cached?.name !== name) return file;
    const read = (target: Uint8Array, position: number): number => {
      const length = file.read(target, position);
      target.set(cached.bytes.subarray(position, position + length));
      return length;
    };
    return Object.assign(new ForwardingFile(file), { read });
  }
}

test('entries that only the cache holds after a failed fsync are durable after a start', () => {
  const segment = 'wal-000000000001.log';
  const disk = new CachingDisk();
  const storage = openStorage(disk);
  store(storage, entriesOf(1, 1, 1), hardState(1, 0, 0));
  const syncedBytes = disk.open(segment, 'log').size();
  store(storage, entriesOf(2, 2, 1));
  disk.failSync(segment, syncedBytes);
  assert.is(openStorage(disk).lastIndex(), 2);
  disk.cached = null;
  disk.crash();
  assert.equal(dataOf(openStorage(disk)), ['data-1', 'data-2']);
});

test.run();
