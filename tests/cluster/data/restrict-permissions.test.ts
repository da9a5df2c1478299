/** @module Tests which modes change when other users lose their access, and what the message says. */
import * as assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { restrictPermissions } from '../../../src/cluster/data/restrict-permissions.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { errorWith, failCalls, folderForEach, patch } from './patches.ts';

const test = suite('restricted permissions');
const folder = folderForEach(test);
const modeOf = (path: string): number => fs.statSync(path).mode & 0o777;

function fileWith(mode: number, ...names: readonly string[]): string {
  const path = join(folder.path, ...names);
  fs.writeFileSync(path, '');
  fs.chmodSync(path, mode);
  return path;
}

test('a file loses the rights of the group and of others, and keeps those of its owner', () => {
  const file = fileWith(0o541, 'trace');
  assert.equal(
    restrictPermissions(file, 'file'),
    `${file} was open to other users (541): now it is its owner's only`,
  );
  assert.equal(modeOf(file), 0o500);
  assert.equal(restrictPermissions(file, 'file'), null);
});

test('the message counts the open files and folders at any depth of a private directory', () => {
  fs.mkdirSync(join(folder.path, 'node-0'));
  fs.chmodSync(join(folder.path, 'node-0'), 0o750);
  const paths = [join(folder.path, 'node-0'), fileWith(0o604, 'node-0', 'meta'), fileWith(0o600, 'witness')];
  assert.equal(
    restrictPermissions(folder.path, 'directory'),
    `2 files in ${folder.path} were open to other users: now they are their owner's only`,
  );
  assert.deepEqual(paths.map(modeOf), [0o700, 0o600, 0o600]);
});

test('the message names both an open directory and its open files', () => {
  fs.chmodSync(folder.path, 0o755);
  for (const name of ['cluster.json', 'witness']) fileWith(0o644, name);
  assert.match(
    restrictPermissions(folder.path, 'directory') ?? '',
    /\(755\): now it is its owner's only, and so are 2 files in it$/,
  );
});

test('a link in the directory changes nothing behind it', () => {
  const data = join(folder.path, 'data');
  fs.mkdirSync(data, { mode: 0o700 });
  const outside = fileWith(0o644, 'outside');
  fs.symlinkSync(outside, join(data, 'witness'));
  fs.symlinkSync(folder.path, join(data, 'node-0'));
  assert.deepEqual([restrictPermissions(data, 'directory'), modeOf(outside)], [null, 0o644]);
});

test('files of others keep their modes, also with similar names, and so does the folder that they share', () => {
  const folders = ['', 'db', 'node-20', 'node-0'].map(name => join(folder.path, name));
  for (const path of folders) {
    fs.mkdirSync(path, { recursive: true });
    fs.chmodSync(path, 0o755);
  }
  assert.equal(restrictPermissions(join(folder.path, 'db'), 'file'), null, 'a folder is no trace');
  const names = [
    'meta.json',
    'witness.txt',
    'snapshot-1.png',
    'db/cluster.json',
    'node-20/LICENSE',
    'node-0/notes',
  ];
  const foreign = names.map(name => fileWith(0o644, name));
  const own = ['cluster.json', 'node-0/meta'].map(name => fileWith(0o644, name));
  assert.match(restrictPermissions(folder.path, 'directory') ?? '', /^3 files in /);
  assert.deepEqual(
    foreign.filter(path => modeOf(path) !== 0o644),
    [],
  );
  assert.deepEqual([...folders, ...own].map(modeOf), [0o755, 0o755, 0o755, 0o700, 0o600, 0o600]);
});

test('there is no message if this user may not change the modes', () => {
  const file = fileWith(0o644, 'trace');
  failCalls(fs, 'chmodSync', errorWith('EPERM'));
  assert.equal(restrictPermissions(file, 'file'), null);
});

test('nothing changes on Windows', () => {
  const file = fileWith(0o644, 'trace');
  patch(process, 'platform', 'win32');
  assert.deepEqual([restrictPermissions(file, 'file'), modeOf(file)], [null, 0o644]);
});

runOnPosix(test, 'it needs the file modes of POSIX');
