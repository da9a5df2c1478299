/**
 * Tests that a data directory belongs to one cluster and one process, and records which nodes have lost their data.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { DirectoryLock } from '../../../src/cluster/data/directory-lock.ts';

const directory = suite('data directory');
let path = '';

directory.before.each(() => {
  path = mkdtempSync(join(tmpdir(), 'raftkv-'));
});
directory.after.each(() => rmSync(path, { recursive: true, force: true }));

/** Marks the node's directory as used, like its storage. */
const use = (opened: DataDirectory, node: number): void => {
  writeFileSync(join(opened.nodeDirectory(node), 'meta'), 'x');
  opened.markStarted(node);
};

directory('keeps its cluster id and its nodes', () => {
  const created = DataDirectory.open(path, 3);
  assert.deepEqual(readdirSync(path).sort(), ['cluster.json', 'node-0', 'node-1', 'node-2']);
  const opened = DataDirectory.open(path, 3);
  assert.equal(opened.clusterId, created.clusterId);
  assert.deepEqual(opened.nodes, created.nodes);
});

directory('refuses another number of founding nodes', () => {
  DataDirectory.open(path, 3);
  assert.throws(() => DataDirectory.open(path, 5), { code: 'wrong-size', message: /3 nodes, not 5/ });
});

directory('refuses a damaged cluster file instead of starting afresh', () => {
  DataDirectory.open(path, 3);
  writeFileSync(join(path, 'cluster.json'), '{"format":1,');
  assert.throws(() => DataDirectory.open(path, 3), { code: 'cluster-file-damaged' });
});

directory('a node whose directory was lost keeps its incarnation until the log grants the next one', () => {
  const created = DataDirectory.open(path, 3);
  use(created, 0);
  use(created, 1);
  rmSync(created.nodeDirectory(1), { recursive: true });
  const opened = DataDirectory.open(path, 3);
  assert.deepEqual(opened.nodes, created.nodes);
  assert.deepEqual(
    opened.nodes.map(node => opened.hasLost(node)),
    [false, true, false],
    'a node that never started has lost nothing',
  );
});

directory('an emptied directory counts as lost too', () => {
  const created = DataDirectory.open(path, 3);
  use(created, 0);
  rmSync(join(created.nodeDirectory(0), 'meta'));
  const opened = DataDirectory.open(path, 3);
  assert.deepEqual(
    opened.nodes.map(node => opened.hasLost(node)),
    [true, false, false],
  );
});

directory('when half of the nodes lost their data nothing is begun anew', () => {
  const created = DataDirectory.open(path, 4);
  for (const node of [0, 1, 2, 3]) use(created, node);
  const before = readFileSync(join(path, 'cluster.json'), 'utf8');
  for (const node of [1, 3]) rmSync(created.nodeDirectory(node), { recursive: true });
  assert.throws(() => DataDirectory.open(path, 4), { code: 'majority-lost', message: /node-1, node-3/ });
  assert.equal(readFileSync(join(path, 'cluster.json'), 'utf8'), before);
});

directory('a removed node that is added again is another member, its old data set aside', () => {
  const created = DataDirectory.open(path, 2);
  created.addNode(2);
  use(created, 2);
  created.removeNode(2);
  assert.equal(created.addNode(2).incarnation, 1);
  assert.deepEqual(readdirSync(created.nodeDirectory(2)), []);
  assert.ok(readdirSync(path).some(name => name.startsWith('node-2.removed-')));
});

directory('what cannot be a directory is refused in words', async () => {
  writeFileSync(join(path, 'file'), '');
  await assert.rejects(DirectoryLock.acquire(join(path, 'file')), {
    code: 'directory-unusable',
    message: /file cannot be used: it is no directory/,
  });
  await assert.rejects(DirectoryLock.acquireExisting(join(path, 'nowhere')), {
    code: 'directory-unusable',
    message: /it does not exist/,
  });
});

directory.run();
