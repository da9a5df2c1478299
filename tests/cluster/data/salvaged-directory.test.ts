/** @module Tests how the meta files of the nodes replace a cluster file that is lost or damaged. */
import * as assert from 'node:assert/strict';
import { cpSync, existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import { record } from './host-lists.ts';
import { folderForEach } from './patches.ts';
import { damage, writeNode } from './stopped-nodes.ts';

const test = suite('a salvaged directory');
const folder = folderForEach(test);
const clusterFile = (): string => join(folder.path, 'cluster.json');

test('an intact cluster file is used, and a missing cluster or a newer format is no case for salvage', () => {
  assert.throws(() => DataDirectory.salvaged(folder.path), { code: 'no-cluster' });
  const { nodes } = DataDirectory.open(folder.path, 2);
  assert.deepEqual(DataDirectory.salvaged(folder.path).nodes, nodes);
  writeFileSync(clusterFile(), JSON.stringify({ format: NEWEST_LEVEL + 1 }));
  assert.throws(() => DataDirectory.salvaged(folder.path), { code: 'format-unknown' });
});

test('the nodes with a readable meta file make the cluster, and nothing is written', async () => {
  const directory = DataDirectory.open(folder.path, 4);
  directory.addNode(1, 5);
  for (const node of [0, 1]) await writeNode(directory, node);
  damage(directory, 2);
  cpSync(directory.nodeDirectory(0), join(folder.path, 'node-0.removed-1'), { recursive: true });
  rmSync(clusterFile());
  const { clusterId, level, founders, nodes, path } = DataDirectory.salvaged(folder.path);
  assert.deepEqual([clusterId, level, founders, path], [directory.clusterId, FIRST_LEVEL, 2, folder.path]);
  assert.deepEqual(
    nodes.toSorted((one, other) => one.node - other.node),
    [record(0, { hasStarted: true }), record(1, { hasStarted: true, incarnation: 5 })],
  );
  assert.equal(existsSync(clusterFile()), false);
});

test('without a readable meta file nothing can be salvaged', () => {
  damage(DataDirectory.open(folder.path, 2), 0);
  writeFileSync(clusterFile(), '{');
  assert.throws(() => DataDirectory.salvaged(folder.path), {
    code: 'cluster-file-damaged',
    message: /neither cluster.json nor the meta file of a node/,
  });
});

test('nodes of two clusters are not mixed', async () => {
  const directory = DataDirectory.open(folder.path, 1);
  const other = DataDirectory.open(join(folder.path, 'other'), 2);
  await writeNode(directory, 0);
  await writeNode(other, 1);
  renameSync(other.nodeDirectory(1), directory.nodeDirectory(1));
  rmSync(clusterFile());
  assert.throws(() => DataDirectory.salvaged(folder.path), {
    code: 'cluster-file-damaged',
    message: /belong to different clusters/,
  });
});

test.run();
