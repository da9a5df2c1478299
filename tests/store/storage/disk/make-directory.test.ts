/** @module Tests how directories are created, and which failures of their sync are tolerated. */
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, parse, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDirectory, syncDirectory } from '../../../../src/store/storage/disk/make-directory.ts';
import { Calls } from '../../../helpers/stubs.ts';
import { codeOf } from '../fixture.ts';
import { failing, onPlatform, systemError, withFs } from './pretend.ts';

const test = suite('make directory');
let root = '';
test.before(() => {
  root = resolve(mkdtempSync(join(tmpdir(), 'raftkv-storage-')));
});
test.after(() => rmSync(root, { recursive: true, force: true }));

test('the result is the topmost directory that was created, or null', () => {
  const deep = join(root, 'a', 'b', 'c');
  assert.is(makeDirectory(deep), join(root, 'a'));
  assert.ok(statSync(deep).isDirectory());
  assert.is(makeDirectory(deep), null);
  assert.is(makeDirectory(join(deep, 'd')), join(deep, 'd'));
});

test('each missing directory is created with the mode, from the root down', () => {
  const top = parse(root).root;
  const made: unknown[] = [];
  const system = { statSync: () => undefined, mkdirSync: (...args: readonly unknown[]) => made.push(args) };
  assert.is(
    withFs(system, () => makeDirectory(join(top, 'a'), 0o750)),
    top,
  );
  assert.equal(made, [
    [top, { mode: 0o750 }],
    [join(top, 'a'), { mode: 0o750 }],
  ]);
});

test('a file in the place of the directory is an error', () => {
  writeFileSync(join(root, 'file'), '');
  assert.is(
    codeOf(() => makeDirectory(join(root, 'file'))),
    'EEXIST',
  );
});

test('a directory that cannot be created is an error', () => {
  const error = withFs({ mkdirSync: failing('EROFS') }, () =>
    codeOf(() => makeDirectory(join(root, 'never'))),
  );
  assert.is(error, 'EROFS');
});

test('a directory that another process has just created is no error', () => {
  const create = mkdirSync;
  const tooLate = (path: string): never => {
    create(path);
    throw systemError('EEXIST');
  };
  assert.is(
    withFs({ mkdirSync: tooLate }, () => makeDirectory(join(root, 'raced'))),
    join(root, 'raced'),
  );
});

/** Syncs a directory whose descriptor is 7. Returns the code of the error, and the calls of the system. */
function sync(platform: NodeJS.Platform, faults: object = {}): string[] {
  const calls = new Calls();
  const openSync = (path: string, flags: string): number => {
    calls.add('openSync', path, flags);
    return 7;
  };
  const system = { openSync, ...calls.methods('fsyncSync', 'closeSync'), ...faults };
  return [onPlatform(platform, system, () => codeOf(() => syncDirectory('node'))), calls.take()];
}

test('a directory is opened, synced and closed, on Windows with write access', () => {
  assert.equal(sync('linux'), ['none', 'openSync node r; fsyncSync 7; closeSync 7']);
  assert.equal(sync('win32'), ['none', 'openSync node r+; fsyncSync 7; closeSync 7']);
});

test('a failed sync is an error, and the directory is closed', () => {
  assert.equal(sync('linux', { fsyncSync: failing('EIO') }), ['EIO', 'openSync node r; closeSync 7']);
  assert.is(sync('win32', { fsyncSync: failing('EIO') })[0], 'EIO');
});

test('a file system that cannot sync directories is tolerated everywhere', () => {
  for (const platform of ['linux', 'win32'] as const) {
    for (const code of ['EINVAL', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'])
      assert.is(sync(platform, { fsyncSync: failing(code) })[0], 'none');
  }
});

test('a refusal to open the directory is tolerated only on Windows', () => {
  for (const code of ['EPERM', 'EACCES', 'EISDIR']) {
    assert.equal(sync('win32', { openSync: failing(code) }), ['none', '']);
    assert.equal(sync('linux', { openSync: failing(code) }), [code, '']);
  }
});

test.run();
