/** Tests the disk of a running node, from its outermost wrapper down to the system calls. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../src/base/random.ts';
import { type NodeDisk, openNodeDisk } from '../../../src/cluster/node-worker/node-disk.ts';
import { WatchedDisk } from '../../../src/cluster/node-worker/watched-disk.ts';
import type { DiskError, DiskFile } from '../../../src/store/storage/disk/disk.ts';
import { LOSE_UNSYNCED, MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import type { SyncMode } from '../../../src/store/storage/disk/real-disk.ts';
import { SharedMemoryDisk } from '../../../src/store/storage/disk/shared-memory-disk.ts';
import { checkEveryPrefix, drawnPolicy, record } from '../../store/storage/crash-run.ts';
import { failing, systemError, withFs } from '../../store/storage/disk/pretend.ts';
import { codeOf } from '../../store/storage/fixture.ts';
import { RecordingDisk } from '../../store/storage/recording-disk.ts';
import { until } from '../echo-process.ts';
import { withMirroredCalls } from './mirrored-calls.ts';

const test = suite<{ folder: string }>('disk of a node');

test.before.each(context => {
  context.folder = mkdtempSync(join(tmpdir(), 'raftkv-node-disk-'));
});
test.after.each(({ folder }) => rmSync(folder, { recursive: true }));

/** @returns whether the sync was finished when `sync` returned, and a promise of its end */
function syncOf(file: DiskFile): { readonly atOnce: boolean; readonly ended: Promise<void> } {
  let isDone = false;
  file.write(new Uint8Array([1]), 0);
  file.sync(error => {
    assert.is(error, null);
    isDone = true;
  });
  return { atOnce: isDone, ended: until('the sync to end', () => isDone) };
}

test('log files are synced in the thread or beside it, from the next sync on; other files always beside', async ({
  folder,
}) => {
  const disk = openNodeDisk(new WatchedDisk(folder, 0), new Random(1));
  const log = disk.disk.create('log', 'log');
  const bulk = disk.disk.create('bulk', 'bulk');
  for (const mode of ['blocking', 'async', 'blocking'] as const) {
    disk.setSyncMode(mode);
    const ofLog = syncOf(log);
    const ofBulk = syncOf(bulk);
    assert.equal([mode, ofLog.atOnce, ofBulk.atOnce], [mode, mode === 'blocking', false]);
    await Promise.all([ofLog.ended, ofBulk.ended]);
  }
  log.close();
  bulk.close();
});

test('a memory disk has no such choice', () => {
  const disk = openNodeDisk(new SharedMemoryDisk(new Map(), () => {}), new Random(1));
  disk.setSyncMode('async');
  const file = disk.disk.create('log', 'log');
  assert.is(syncOf(file).atOnce, true);
  file.close();
});

function openIn(directory: string, mode: SyncMode): NodeDisk {
  const opened = openNodeDisk(new WatchedDisk(directory, 0), new Random(1));
  opened.setSyncMode(mode);
  return opened;
}

const FAILING_SYSTEM = {
  fdatasync: (_: number, done: (error: Error) => void) => setImmediate(done, systemError('EIO')),
  fdatasyncSync: failing('EIO'),
  fsyncSync: failing('EIO'),
  writeSync: failing('ENOSPC'),
  ftruncateSync: failing('EIO'),
  renameSync: failing('EIO'),
};

for (const mode of ['blocking', 'async'] as const) {
  test(`${mode}: a power failure after any system call loses nothing that the storage has promised`, ({
    folder,
  }) => {
    const opened = openIn(folder, mode);
    const mirror = new RecordingDisk();
    const run = withMirroredCalls(folder, mirror, () => record(2048, mirror, opened.disk));
    opened.end();
    checkEveryPrefix(run, () => LOSE_UNSYNCED, 'lost');
    checkEveryPrefix(run, drawnPolicy, 'torn');
  });

  for (const use of ['log', 'bulk'] as const) {
    test(`${mode}, ${use} file: each kind of sync protects against a power failure`, ({ folder }) => {
      const { disk, end } = openIn(folder, mode);
      const mirror = new MemoryDisk();
      withMirroredCalls(folder, mirror, () => {
        const written = (name: string): DiskFile => {
          const file = disk.create(name, use);
          file.write(new Uint8Array(3), 0);
          return file;
        };
        written('sync').sync(() => {});
        written('syncNow').syncNow();
        written('unsynced');
        disk.syncDirectory();
      });
      end();
      mirror.crash();
      const sizes = mirror.list().map(name => [name, mirror.open(name, use).size()]);
      assert.equal(Object.fromEntries(sizes), { sync: 3, syncNow: 3, unsynced: 0 });
    });

    test(`${mode}, ${use} file: a failed system call is never reported as a success`, async ({ folder }) => {
      const { disk, end } = openIn(folder, mode);
      const file = disk.create('file', use);
      const synced = withFs(FAILING_SYSTEM, () => {
        assert.is(
          codeOf(() => file.write(new Uint8Array(1), 0)),
          'disk-full',
        );
        const calls = [
          () => file.syncNow(),
          () => file.truncate(1),
          () => disk.syncDirectory(),
          () => disk.rename('file', 'other'),
        ];
        for (const call of calls) assert.is(codeOf(call), 'disk-io', String(call));
        return new Promise<DiskError | null>(resolve => file.sync(resolve));
      });
      assert.is((await synced)?.code, 'disk-io');
      end();
    });
  }
}

test('a killed node changes no file of its successor, and acknowledges no running sync', ({ folder }) => {
  const { disk, end } = openIn(folder, 'async');
  const file = disk.create('log', 'log');
  file.write(Buffer.from('kept'), 0);
  const running: ((error: null) => void)[] = [];
  const fdatasync = (_: number, done: (error: null) => void) => running.push(done);
  withFs({ fdatasync }, () => file.sync(() => assert.unreachable('the sync was acknowledged')));
  end();
  assert.is(running.length, 1);
  running[0]?.(null);
  file.write(Buffer.from('lost'), 0);
  for (const call of [
    () => file.truncate(0),
    () => disk.create('new', 'log'),
    () => disk.rename('log', 'new'),
    () => disk.remove('log'),
  ])
    assert.is(codeOf(call), 'disk-io');
  assert.equal(readdirSync(folder), ['log']);
  assert.is(readFileSync(join(folder, 'log'), 'utf8'), 'kept');
});

test.run();
