/**
 * Tests that only the server's account can read the stored data, whatever the umask.
 *
 * @module
 */

import * as assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { ownFilesIn } from '../../../src/cluster/data/own-files.ts';
import { restrictPermissions } from '../../../src/cluster/data/restrict-permissions.ts';
import { startCluster } from '../../../src/index.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('modes of files');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-modes-'));
const umask = process.umask(0);
test.after(() => {
  process.umask(umask);
  rmSync(folder, { recursive: true, force: true });
});

const modeOf = (path: string): string => (statSync(path).mode & 0o777).toString(8);

test('a data directory that is open to others is closed, which is said; files and traces are private', async () => {
  const dataDirectory = join(folder, 'data');
  const traceFile = join(folder, 'trace');
  const outside = join(folder, 'outside');
  mkdirSync(join(dataDirectory, 'node-3.removed-1'), { mode: 0o755, recursive: true });
  for (const file of [join(dataDirectory, 'node-3.removed-1', 'meta'), traceFile, outside])
    writeFileSync(file, '', { mode: 0o644 });
  symlinkSync(outside, join(dataDirectory, 'node-3.removed-1', 'synced'));
  const notices: string[] = [];
  const onNotice = (text: string): number => notices.push(text);
  const cluster = await startCluster({ nodes: 1, dataDirectory, traceFile, onNotice });
  await cluster.execute('snapshot 0');
  await cluster.stop();
  assert.equal(modeOf(dataDirectory), '700');
  assert.match(
    notices.join('\n'),
    /data was open to other users \(755\): now it is its owner's only, and so are 2 files in it/,
  );
  assert.match(notices.join('\n'), /trace was open to other users \(644\): now it is its owner's only/);
  assert.deepEqual(
    [modeOf(join(dataDirectory, 'node-3.removed-1', 'meta')), modeOf(outside)],
    ['600', '644'],
  );
  assert.equal(modeOf(join(dataDirectory, 'node-0')), '700');
  const files = readdirSync(join(dataDirectory, 'node-0')).map(name => join(dataDirectory, 'node-0', name));
  const { paths, isShared } = ownFilesIn(dataDirectory);
  assert.deepEqual(
    [files.filter(file => !paths.includes(file)), isShared],
    [[], false],
    'each name is known',
  );
  for (const file of [...files, join(dataDirectory, 'cluster.json'), traceFile]) {
    assert.equal(modeOf(file), '600', file);
  }
});

test('a data directory behind a link is closed like any other', () => {
  const [real, link] = [join(folder, 'real'), join(folder, 'link')];
  mkdirSync(real, { mode: 0o755 });
  symlinkSync(real, link);
  assert.match(
    restrictPermissions(link, 'directory') ?? '',
    /link was open to other users \(755\): now it is its owner's only$/,
  );
  assert.equal(modeOf(real), '700');
  assert.equal(restrictPermissions(link, 'directory'), null);
  assert.equal(restrictPermissions(join(folder, 'none'), 'directory'), null);
});

runOnPosix(test, 'it needs the file modes of POSIX');
