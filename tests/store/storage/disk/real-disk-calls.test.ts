/** @module Tests which calls of the operating system the real disk makes, and what it makes of their results. */

import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DiskError, type DiskFile } from '../../../../src/store/storage/disk/disk.ts';
import { RealDisk } from '../../../../src/store/storage/disk/real-disk.ts';
import { Calls } from '../../../helpers/stubs.ts';
import { codeOf } from '../fixture.ts';
import { ascii, thrownBy } from '../stored-files.ts';
import { failing, onPlatform, systemError, withFs } from './pretend.ts';

const KIB = 1024;

const test = suite('real disk, calls of the system');
let root = '';
test.before.each(() => {
  root = resolve(mkdtempSync(join(tmpdir(), 'raftkv-storage-')));
});
test.after.each(() => rmSync(root, { recursive: true, force: true }));

/** Returns the directories that `action` syncs. */
function syncedBy(action: () => unknown, more: object = {}): unknown[] {
  const opened: string[] = [];
  const synced: unknown[] = [];
  const system = {
    openSync: (path: string): number => opened.push(path),
    fsyncSync: (descriptor: number): number => synced.push(opened[descriptor - 1]),
    closeSync: () => {},
  };
  withFs({ ...system, ...more }, action);
  return synced;
}

interface Syncs {
  /** Syncs the file, and returns the calls. */
  readonly sync: (file: DiskFile) => string;
  /** Ends the oldest sync outside the thread, and returns the calls. */
  readonly end: (error?: Error) => string;
  readonly take: () => string;
}

/** Runs `action` while syncs are only recorded, as `blocking` or `async`. */
function withSyncs(action: (syncs: Syncs) => void): void {
  const calls = new Calls();
  const running: ((error: Error | null) => void)[] = [];
  const close = closeSync;
  const system = {
    fdatasyncSync: (): void => calls.add('blocking'),
    fdatasync: (_descriptor: number, done: (error: Error | null) => void): void => {
      calls.add('async');
      running.push(done);
    },
    closeSync: (descriptor: number): void => {
      calls.add('close');
      close(descriptor);
    },
  };
  const syncs: Syncs = {
    sync: file => {
      file.sync(error => calls.add('done', error === null ? 'ok' : error.code));
      return calls.take();
    },
    end: error => {
      running.shift()?.(error ?? null);
      return calls.take();
    },
    take: () => calls.take(),
  };
  withFs(system, () => action(syncs));
}

test('the name of each new directory is made durable in its parent', () => {
  const path = join(root, 'a', 'b');
  assert.equal(
    syncedBy(() => new RealDisk(path)),
    [join(root, 'a'), root],
  );
  assert.equal(
    syncedBy(() => new RealDisk(path)),
    [],
  );
});

test('only the owner may enter a new directory', () => {
  const made: unknown[] = [];
  const system = { mkdirSync: (...args: readonly unknown[]) => made.push(args), readdirSync: () => [] };
  syncedBy(() => new RealDisk(join(root, 'a')), system);
  assert.equal(made, [[join(root, 'a'), { mode: 0o700 }]]);
});

test('a disk knows its absolute path, and syncs that directory', () => {
  const disk = new RealDisk(relative('.', root));
  assert.equal([disk.directory, syncedBy(() => disk.syncDirectory())], [root, [root]]);
});

test('the list has only files, sorted by name', () => {
  const disk = new RealDisk(root);
  for (const name of ['a', 'b', 'c']) writeFileSync(join(root, name), '');
  mkdirSync(join(root, 'directory'));
  assert.equal(disk.list(), ['a', 'b', 'c']);
  const unsorted = ['b', 'c', 'a'].map(name => ({ name, isFile: () => true }));
  assert.equal(
    withFs({ readdirSync: () => unsorted }, () => disk.list()),
    ['a', 'b', 'c'],
  );
});

test('on Windows, removed files are not listed, and the next start unlinks them', () => {
  const disk = new RealDisk(root);
  for (const name of ['a.removed', 'log']) writeFileSync(join(root, name), '');
  assert.equal(
    onPlatform('win32', {}, () => disk.list()),
    ['log'],
  );
  onPlatform('win32', {}, () => new RealDisk(root));
  assert.equal(readdirSync(root), ['log']);
});

test('files are created, opened, truncated, renamed and removed in the directory', () => {
  const disk = new RealDisk(root);
  const created = disk.create('a', 'log');
  created.write(ascii('abcdef'), 0);
  created.close();
  assert.is(
    codeOf(() => disk.create('a', 'log')),
    'already-exists',
  );
  disk.rename('a', 'b');
  assert.is(
    codeOf(() => disk.open('a', 'log')),
    'not-found',
  );
  const opened = disk.open('b', 'log');
  opened.truncate(4);
  assert.equal([opened.name, opened.size()], ['b', 4]);
  opened.close();
  assert.is(readFileSync(join(root, 'b'), 'latin1'), 'abcd');
  disk.remove('b');
  assert.equal(readdirSync(root), []);
});

test('a read or a write continues where the system has stopped', () => {
  const file = new RealDisk(root).create('a', 'log');
  const calls = new Calls();
  type Transfer = (
    descriptor: number,
    bytes: Uint8Array,
    offset: number,
    length: number,
    at: number,
  ) => number;
  const byThrees =
    (transfer: Transfer): Transfer =>
    (descriptor, bytes, offset, length, at) => {
      calls.add(`${at}+${length}`);
      return transfer(descriptor, bytes, offset, Math.min(3, length), at);
    };
  const read = (length: number, position: number): string => {
    const target = Buffer.alloc(length);
    return target.toString('latin1', 0, file.read(target, position));
  };
  withFs({ readSync: byThrees(readSync), writeSync: byThrees(writeSync) }, () => {
    file.write(ascii('abcdefgh'), 10);
    assert.is(calls.take(), '10+8; 13+5; 16+2');
    assert.equal([read(7, 10), calls.take()], ['abcdefg', '10+7; 13+4; 16+1']);
    assert.equal([read(7, 14), calls.take()], ['efgh', '14+7; 17+4; 18+3']);
  });
  file.close();
});

test('only a log file on a blocking disk is synced in the thread, and the mode may change', () => {
  const disk = new RealDisk(root);
  const [log, bulk] = [disk.create('log', 'log'), disk.create('bulk', 'bulk')];
  withSyncs(({ sync, end }) => {
    assert.is(sync(log), 'blocking; done ok');
    assert.equal([sync(bulk), end()], ['async', 'done ok']);
    disk.syncMode = 'async';
    assert.equal([sync(log), end(systemError('ENOSPC'))], ['async', 'done disk-full']);
  });
  for (const file of [log, bulk]) file.close();
  assert.is(new RealDisk(root, 'async').syncMode, 'async');
});

test('more than 512 KiB since the last sync are synced outside the thread', () => {
  const file = new RealDisk(root).create('log', 'log');
  withSyncs(({ sync, end }) => {
    const syncAfter = (...lengths: readonly number[]): string => {
      for (const length of lengths) file.write(new Uint8Array(length), 0);
      return sync(file);
    };
    assert.is(syncAfter(512 * KIB), 'blocking; done ok');
    assert.equal([syncAfter(512 * KIB, 1), end()], ['async', 'done ok']);
    assert.is(syncAfter(1), 'blocking; done ok');
  });
  file.close();
});

test('a sync for now always blocks', () => {
  const file = new RealDisk(root, 'async').create('bulk', 'bulk');
  withSyncs(({ take }) => {
    file.syncNow();
    assert.is(take(), 'blocking');
  });
  file.close();
});

test('a failed blocking sync goes to the callback, and a failed sync for now throws', () => {
  const file = new RealDisk(root).create('log', 'log');
  const codes: unknown[] = [];
  withFs({ fdatasyncSync: failing('ENOSPC') }, () => {
    file.sync(error => codes.push(error?.code));
    codes.push(codeOf(() => file.syncNow()));
  });
  file.close();
  assert.equal(codes, ['disk-full', 'disk-full']);
});

test('a descriptor is closed once, after the last running sync', () => {
  const disk = new RealDisk(root);
  const [idle, busy] = [disk.create('idle', 'bulk'), disk.create('busy', 'bulk')];
  withSyncs(({ sync, end, take }) => {
    assert.equal([sync(idle), end()], ['async', 'done ok']);
    idle.close();
    idle.close();
    assert.is(take(), 'close');
    sync(busy);
    sync(busy);
    busy.close();
    assert.equal([take(), end(), end()], ['', 'done ok', 'close; done ok']);
  });
});

test('a closed file refuses each call, also while a sync keeps its descriptor open', () => {
  const disk = new RealDisk(root, 'async');
  const file = disk.create('log', 'log');
  withSyncs(({ sync, end, take }) => {
    sync(file);
    file.close();
    disk.syncMode = 'blocking';
    const bytes = new Uint8Array(1);
    const calls = [
      () => file.size(),
      () => file.read(bytes, 0),
      () => file.write(bytes, 0),
      () => file.truncate(1),
    ];
    for (const call of [...calls, () => sync(file), () => file.syncNow()]) assert.is(codeOf(call), 'disk-io');
    assert.equal([take(), end()], ['', 'close; done ok']);
  });
});

test('each error of the system has a stable code, and keeps its file and its message', () => {
  const disk = new RealDisk(root);
  const errorFor = (thrown: unknown): unknown[] => {
    const openSync = (): never => {
      throw thrown;
    };
    const error = withFs({ openSync }, () => thrownBy(() => disk.open('log', 'log')));
    return error instanceof DiskError ? [error.code, error.file, error.message] : [error];
  };
  for (const [stable, codes] of Object.entries({
    'disk-full': ['ENOSPC', 'EDQUOT', 'EFBIG'],
    'not-found': ['ENOENT'],
    'already-exists': ['EEXIST'],
    'access-denied': ['EACCES', 'EPERM', 'EROFS'],
    'disk-io': ['EIO', 'EMFILE'],
  })) {
    for (const code of codes) assert.equal(errorFor(systemError(code)), [stable, 'log', `${code}: failed`]);
  }
  // No system call returns these errors, so they are bugs.
  for (const bug of [new Error('no code'), 'only text']) assert.equal(errorFor(bug), [bug]);
});

test('a directory that cannot be created is an error of the disk', () => {
  const error = withFs({ mkdirSync: failing('EROFS') }, () => codeOf(() => new RealDisk(join(root, 'a'))));
  assert.is(error, 'access-denied');
});

test.run();
