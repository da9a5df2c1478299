/** @module Tests that the file operations of a data directory are atomic, durable and private. */
import * as assert from 'node:assert/strict';
import fs from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { suite } from 'uvu';
import { RealFiles, UNFINISHED_RESTORE } from '../../../src/cluster/data/directory-files.ts';
import { needsPosix } from '../../helpers/needs-posix.ts';
import { Calls } from '../../helpers/stubs.ts';
import { beforeCall, errorWith, failCalls, folderForEach, patch } from './patches.ts';

const test = suite('the files of a data directory');
const onPosix = needsPosix(test, 'it needs the file modes and the directory syncs of POSIX');
const folder = folderForEach(test);
const CONTENT = { format: 1, clusterId: 'c', founders: 1, nodes: [] };

/** Records syncs and renames, and keeps the descriptors that are open. */
function watch() {
  const calls = new Calls();
  const open = new Map<unknown, string>();
  const nameOf = (path: unknown): string => relative(folder.path, String(path)) || 'folder';
  const { openSync } = fs;
  patch(fs, 'openSync', (path: string, flags: string, mode?: number) => {
    const descriptor = openSync(path, flags, mode);
    open.set(descriptor, nameOf(path));
    return descriptor;
  });
  beforeCall(fs, 'closeSync', descriptor => open.delete(descriptor));
  beforeCall(fs, 'fsyncSync', descriptor => calls.add('sync', open.get(descriptor)));
  beforeCall(fs, 'renameSync', (_, to) => calls.add('rename to', nameOf(to)));
  return { calls, open };
}

test('the path is absolute', () => {
  assert.equal(new RealFiles('data').path, resolve('data'));
});

test('a new directory has no cluster file until one is written', () => {
  const files = new RealFiles(join(folder.path, 'new', 'data'));
  files.create();
  assert.equal(files.read(), null);
  files.write(CONTENT);
  assert.deepEqual([files.read(), fs.readdirSync(files.path)], [CONTENT, ['cluster.json']]);
});

test('a restore that was cut short does not become a new cluster', () => {
  fs.mkdirSync(join(folder.path, UNFINISHED_RESTORE));
  assert.throws(() => new RealFiles(folder.path).create(), { code: 'no-cluster', message: /cut short/ });
});

onPosix('a cluster file is durable before it gets its name, and new names are durable too', () => {
  const { calls, open } = watch();
  const files = new RealFiles(folder.path);
  files.write(CONTENT);
  assert.equal(calls.take(), 'sync cluster.json.tmp; rename to cluster.json; sync folder');
  files.createNode(0);
  assert.equal(calls.take(), 'sync folder');
  assert.equal(open.size, 0);
});

test('a failed sync leaves the old cluster file, and no open file', () => {
  const files = new RealFiles(folder.path);
  files.write(CONTENT);
  const { open } = watch();
  failCalls(fs, 'fsyncSync', errorWith('EIO'));
  assert.throws(() => files.write({ ...CONTENT, format: 2 }), { code: 'EIO' });
  assert.deepEqual([files.read(), open.size], [CONTENT, 0]);
});

onPosix('only the owner has access', () => {
  const files = new RealFiles(join(folder.path, 'data'));
  files.create();
  files.createNode(0);
  files.write(CONTENT);
  const modes = ['.', 'node-0', 'cluster.json'].map(name => fs.statSync(join(files.path, name)).mode & 0o777);
  assert.deepEqual(modes, [0o700, 0o700, 0o600]);
});

test('a node has data if its folder has a file', () => {
  const files = new RealFiles(folder.path);
  assert.equal(files.hasNodeData(2), false);
  files.createNode(2);
  assert.equal(files.hasNodeData(2), false);
  fs.writeFileSync(join(folder.path, 'node-2', 'meta'), '');
  assert.equal(files.hasNodeData(2), true);
});

test('files that are set aside get a name with the reason and the time', () => {
  const files = new RealFiles(folder.path);
  assert.equal(files.setAside(2, 'moved'), null);
  files.createNode(2);
  patch(Date, 'now', () => 77);
  assert.equal(files.setAside(2, 'moved'), join(folder.path, 'node-2.moved-77'));
  assert.deepEqual(fs.readdirSync(folder.path), ['node-2.moved-77']);
});

test.run();
