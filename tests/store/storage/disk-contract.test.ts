/**
 * Holds the real disk, the simulator's disk and the other disks to one contract. The simulator can find only those faults that do not depend
 * on a difference between them.
 *
 * @module
 */

import { existsSync, linkSync, mkdtempSync, readdirSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../src/base/random.ts';
import { isWindows } from '../../../src/base/system/windows.ts';
import { openNodeDisk } from '../../../src/cluster/node-worker/node-disk.ts';
import { WatchedDisk } from '../../../src/cluster/node-worker/watched-disk.ts';
import { type Disk, DiskError, type DiskFile } from '../../../src/store/storage/disk/disk.ts';
import { DryRunDisk } from '../../../src/store/storage/disk/dry-run-disk.ts';
import { FaultyDisk } from '../../../src/store/storage/disk/faulty-disk.ts';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import { RealDisk } from '../../../src/store/storage/disk/real-disk.ts';
import { SharedMemoryDisk } from '../../../src/store/storage/disk/shared-memory-disk.ts';
import { VolatileDisk } from '../../../src/store/storage/disk/volatile-disk.ts';
import { fc } from '../../helpers/properties.ts';
import { codeOf } from './fixture.ts';

/** More than two of the pieces in which the real disk frees a removed file. */
const LARGE = Buffer.alloc(20 << 20, 'snapshot!');

const contract = suite('disk contract');
let root = '';
contract.before(() => {
  root = mkdtempSync(join(tmpdir(), 'raftkv-contract-'));
});
contract.after(() => rmSync(root, { recursive: true, force: true }));
const newDirectory = (): string => mkdtempSync(join(root, 'node-'));

/** The disk as the simulator builds it: in memory, with syncs that end when `schedule` says so. */
function simulated(memory: MemoryDisk, schedule: (action: () => void) => void): Disk {
  const disk = new FaultyDisk(memory, { random: () => 0, schedule: (_, action) => schedule(action) });
  disk.setFault({ kind: 'slow', ms: 1 });
  return disk;
}

/** The disk of a running leader, with all its wrappers. */
function ofNode(bare: Disk): Disk {
  const opened = openNodeDisk(bare, new Random(1));
  opened.setSyncMode('async');
  return opened.disk;
}

const DISKS: Readonly<Record<string, () => Disk>> = {
  real: () => new RealDisk(newDirectory()),
  'node with files': () => ofNode(new WatchedDisk(newDirectory(), 0)),
  'node in memory': () => ofNode(new SharedMemoryDisk(new Map(), () => {})),
  simulated: () => simulated(new MemoryDisk(), setImmediate),
  memory: () => new MemoryDisk(),
  'shared memory': () => new SharedMemoryDisk(new Map(), () => {}),
  'shared memory with few addresses': () =>
    new SharedMemoryDisk(new Map(), () => {}, { firstReserveBytes: 1 << 16 }),
  volatile: () =>
    new VolatileDisk(
      onChange => new SharedMemoryDisk(new Map(), onChange, { firstReserveBytes: 1 << 16 }),
      () => {},
    ),
  'dry run': () => new DryRunDisk(newDirectory()),
};

function contentOf(file: DiskFile): Buffer {
  const bytes = Buffer.alloc(file.size() + 3);
  return bytes.subarray(0, file.read(bytes, 0));
}

function put(disk: Disk, name: string, bytes: Uint8Array): void {
  const file = disk.create(name, 'bulk');
  file.write(bytes, 0);
  file.close();
}

const DESCRIPTORS = '/proc/self/fd';

/** Returns the number of descriptors that this process has for the removed file `name`. */
function descriptorsOfRemoved(name: string): number {
  if (!existsSync(DESCRIPTORS)) return 0;
  return readdirSync(DESCRIPTORS).filter(descriptor => {
    try {
      const target = readlinkSync(join(DESCRIPTORS, descriptor));
      return target.startsWith(root) && target.endsWith(`/${name} (deleted)`);
    } catch {
      // The descriptor of readdir itself is already closed.
      return false;
    }
  }).length;
}

async function untilFreed(name: string): Promise<void> {
  while (descriptorsOfRemoved(name) > 0) await setTimeout(2);
}

/** Removed files are freed in order. So when this resolves, the disk has done everything to the files that were removed before. */
async function afterFreeing(disk: Disk): Promise<void> {
  put(disk, 'later', LARGE.subarray(0, 2 << 20));
  disk.remove('later');
  await untilFreed('later');
}

for (const [kind, open] of Object.entries(DISKS)) {
  contract(`${kind}: a large file that is removed stays whole for each reader until it closes`, async () => {
    const disk = open();
    put(disk, 'temporary', LARGE);
    const early = disk.open('temporary', 'bulk');
    disk.rename('temporary', 'snapshot');
    const late = disk.open('snapshot', 'bulk');
    disk.remove('snapshot');
    put(disk, 'snapshot', Buffer.from('another'));
    await afterFreeing(disk);
    assert.ok(contentOf(late).equals(LARGE));
    late.close();
    late.close();
    await afterFreeing(disk);
    assert.ok(contentOf(early).equals(LARGE));
    early.close();
    await untilFreed('snapshot');
  });

  contract(`${kind}: a closed file refuses every call, and the next file is untouched`, () => {
    const disk = open();
    const closed = disk.create('closed', 'log');
    closed.close();
    disk.remove('closed');
    const next = disk.create('next', 'log');
    const calls = [
      () => closed.write(Buffer.from('stray'), 0),
      () => closed.read(new Uint8Array(1), 0),
      () => closed.truncate(9),
      () => closed.size(),
      () => closed.sync(() => {}),
      () => closed.syncNow(),
    ];
    assert.equal(
      calls.map(codeOf),
      calls.map(() => 'disk-io'),
    );
    assert.is(next.size(), 0);
    next.close();
  });

  contract(`${kind}: a sync ends without an error if its file is closed and removed meanwhile`, async () => {
    const disk = open();
    const file = disk.create('aborted', 'bulk');
    file.write(LARGE.subarray(0, 2 << 20), 0);
    const synced = new Promise(resolve => file.sync(resolve));
    file.close();
    disk.remove('aborted');
    assert.is(await synced, null);
    await untilFreed('aborted');
  });
}

const name = fc.constantFrom('a', 'b', 'c');
const place = fc.nat(40);
const handle = fc.nat(5);
const operation = fc.oneof(
  fc.record({ kind: fc.constantFrom('create', 'open', 'remove'), name }),
  fc.record({ kind: fc.constant('rename'), name, to: name }),
  fc.record({ kind: fc.constant('write'), handle, place, bytes: fc.uint8Array({ maxLength: 8 }) }),
  fc.record({ kind: fc.constantFrom('read', 'truncate', 'close'), handle, place }),
);
type Operation = typeof operation extends fc.Arbitrary<infer Value> ? Value : never;

/** Returns everything that a caller can see after each operation. */
function observe(disk: Disk, operations: readonly Operation[]): readonly unknown[] {
  const files: DiskFile[] = [];
  const closed = new Set<DiskFile>();
  const perform = (next: Operation): unknown => {
    const file = 'handle' in next ? files[next.handle % files.length] : undefined;
    switch (next.kind) {
      case 'create':
      case 'open':
        return files.push(disk[next.kind](next.name, 'log'));
      case 'remove':
        return disk.remove(next.name);
      case 'rename':
        // Windows refuses to replace an open file.
        if (isWindows() && files.length > closed.size && disk.list().includes(next.to)) return undefined;
        return disk.rename(next.name, next.to);
      case 'write':
        return file?.write(next.bytes, next.place);
      case 'read':
        return file?.read(new Uint8Array(10), next.place);
      case 'truncate':
        return file?.truncate(next.place);
      case 'close':
        if (file !== undefined) closed.add(file);
        return file?.close();
    }
  };
  const outcomeOf = (action: () => unknown): unknown => {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return error.code;
    }
  };
  const seen = operations.map(next => [
    outcomeOf(() => perform(next)),
    disk.list(),
    files.map(file => [file.name, outcomeOf(() => contentOf(file).toString('hex'))]),
  ]);
  for (const file of files) file.close();
  return seen;
}

contract('random operations have the same results on every disk as on the real one', async () => {
  await fc.assert(
    fc.property(fc.array(operation, { minLength: 20, maxLength: 40 }), operations => {
      const real = observe(new RealDisk(newDirectory()), operations);
      for (const [kind, open] of Object.entries(DISKS)) assert.equal(observe(open(), operations), real, kind);
    }),
    { numRuns: 60 },
  );
});

contract('simulated: a crash loses what was written while the last sync ran', () => {
  const memory = new MemoryDisk();
  const running: (() => void)[] = [];
  const disk = simulated(memory, action => running.push(action));
  const file = disk.create('log', 'log');
  disk.syncDirectory();
  file.write(Buffer.from('before'), 0);
  file.sync(() => {});
  file.write(Buffer.from('during'), 4);
  for (const finish of running) finish();
  memory.crash();
  assert.is(contentOf(memory.open('log', 'log')).toString(), 'before');
});

contract('real: a file that has another name outside the directory is not truncated', async () => {
  const disk = new RealDisk(newDirectory());
  put(disk, 'linked', LARGE);
  linkSync(join(disk.directory, 'linked'), join(root, 'copy'));
  disk.remove('linked');
  await afterFreeing(disk);
  assert.is(statSync(join(root, 'copy')).size, LARGE.length);
});

contract.run();
