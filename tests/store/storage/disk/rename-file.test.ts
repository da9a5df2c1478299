/** @module Tests when a failed rename is tried again. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { renameFile } from '../../../../src/store/storage/disk/rename-file.ts';
import { codeOf } from '../fixture.ts';
import { onPlatform, systemError, withMembers } from './pretend.ts';

/** Renames a file while the first `failures` attempts fail with `code`. */
function rename(platform: NodeJS.Platform, code: string, failures: number) {
  let attempts = 0;
  let waitedMs = 0;
  const renameSync = (from: string, to: string): void => {
    assert.equal([from, to], ['old', 'new']);
    if (++attempts <= failures) throw systemError(code);
  };
  const wait = (cells: Int32Array, at: number, expected: number, ms: number): void => {
    if (cells[at] === expected) waitedMs += ms;
  };
  const error = withMembers(Atomics, { wait }, () =>
    onPlatform(platform, { renameSync }, () => codeOf(() => renameFile('old', 'new'))),
  );
  return { error, attempts, waitedMs };
}

test('a rename that works is done once', () => {
  for (const platform of ['linux', 'win32'] as const)
    assert.equal(rename(platform, 'EPERM', 0), { error: 'none', attempts: 1, waitedMs: 0 });
});

test('on Windows, a file that is in use is renamed as soon as it is free', () => {
  for (const code of ['EPERM', 'EACCES', 'EBUSY'])
    assert.equal(rename('win32', code, 3), { error: 'none', attempts: 4, waitedMs: 30 });
});

test('on Windows, the attempts end after two seconds', () => {
  assert.equal(rename('win32', 'EBUSY', 1000), { error: 'EBUSY', attempts: 201, waitedMs: 2000 });
});

test('other errors, and errors on other systems, are final', () => {
  assert.equal(rename('win32', 'ENOENT', 1), { error: 'ENOENT', attempts: 1, waitedMs: 0 });
  assert.equal(rename('linux', 'EBUSY', 1), { error: 'EBUSY', attempts: 1, waitedMs: 0 });
});

test.run();
