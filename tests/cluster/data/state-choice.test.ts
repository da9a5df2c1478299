/** @module Tests which node gives the state of a stopped cluster, and how the stored hashes check that state. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import type { ReplayOptions } from '../../../src/cluster/data/log-replay.ts';
import { storedState } from '../../../src/cluster/data/stored-state.ts';
import { folderForEach } from './patches.ts';
import {
  change,
  countOpenStorages,
  machineAfter,
  type NodeFiles,
  setting,
  snapshotAfter,
  storeHashes,
  writeNode,
} from './stopped-nodes.ts';

const test = suite('the choice of a stored state');
const folder = folderForEach(test);

const LOG = [setting('a'), setting('b'), setting('c')];
const WRONG = [setting('a'), setting('x'), setting('c'), setting('d')];
const hashAt = (index: number): string => machineAfter(LOG.slice(0, index)).hash();
const CHECKED = { isChecked: true };

async function clusterOf(...nodes: readonly NodeFiles[]): Promise<DataDirectory> {
  const directory = DataDirectory.open(folder.path, nodes.length);
  for (const [node, files] of nodes.entries()) await writeNode(directory, node, files);
  return directory;
}

function choice(options: ReplayOptions) {
  const { node, checkedIndex, differentNodes, wholeVoters } = storedState(folder.path, options);
  return { node, checkedIndex, differentNodes, wholeVoters };
}

test('the log with the latest term wins over a longer log, at any position', async () => {
  const { clusterId, level } = await clusterOf(
    { log: LOG },
    { log: [setting('z')], term: 2 },
    { log: WRONG },
  );
  const { machine, ...facts } = storedState(folder.path);
  assert.deepEqual(facts, {
    clusterId,
    level,
    node: 1,
    commit: 0,
    voters: 3,
    wholeVoters: 3,
    checkedIndex: null,
    differentNodes: [],
  });
  assert.deepEqual([machine.keyCount, machine.lastTerm], [1, 2]);
});

test('a removed node gives no state, however new its log is', async () => {
  (await clusterOf({ log: WRONG }, { log: LOG })).removeNode(0);
  assert.deepEqual(choice({}), { node: 1, checkedIndex: null, differentNodes: [], wholeVoters: 1 });
  assert.throws(() => choice({ node: 0 }), { name: 'NothingStored', code: 'nothing-stored' });
});

test('a host whose nodes are all removed names the remedy', async () => {
  (await clusterOf({ log: LOG })).removeNode(0);
  assert.throws(() => choice({}), /has no member of the cluster\. Use the directory of another host/);
});

test('the voters are those after the last change in the log, committed or not', async () => {
  await clusterOf({ log: [change('add-voter', 2), change('add-voter', 3)] });
  const { voters, wholeVoters } = storedState(folder.path);
  assert.deepEqual([voters, wholeVoters], [3, 1]);
});

test('a node that is known to differ is passed over only if the state is checked', async () => {
  await storeHashes(await clusterOf({ log: WRONG }, { log: LOG }), 0, {}, 2);
  assert.deepEqual(choice(CHECKED), { node: 1, checkedIndex: null, differentNodes: [0], wholeVoters: 1 });
  for (const options of [{}, { isChecked: false }])
    assert.deepEqual(choice(options), { node: 0, checkedIndex: null, differentNodes: [], wholeVoters: 2 });
});

test('a log that leads to another hash is passed over, and the last compared index is reported', async () => {
  await storeHashes(await clusterOf({ log: WRONG }, { log: LOG }), 1, { 1: hashAt(1), 2: hashAt(2) });
  const open = countOpenStorages();
  assert.deepEqual(choice(CHECKED), { node: 1, checkedIndex: 2, differentNodes: [0], wholeVoters: 1 });
  assert.throws(() => choice({ ...CHECKED, node: 0 }), {
    code: 'state-differs',
    message: /\(node 0 at entry 2\)$/,
  });
  assert.equal(open.count, 0);
});

test('a snapshot is compared with the hash at its own index', async () => {
  const directory = await clusterOf({ log: LOG, snapshot: snapshotAfter(LOG.slice(0, 2)) });
  await storeHashes(directory, 0, { 1: 'not compared', 2: hashAt(2) });
  assert.equal(choice(CHECKED).checkedIndex, 2);
  await storeHashes(directory, 0, { 2: hashAt(1) });
  assert.throws(() => choice(CHECKED), { code: 'state-differs', message: /\(node 0 at entry 2\)$/ });
});

test('hashes are compared only before the first skipped entry', async () => {
  await storeHashes(await clusterOf({ log: LOG }), 0, { 1: hashAt(1), 2: hashAt(2), 3: hashAt(3) });
  assert.equal(choice(CHECKED).checkedIndex, 3);
  assert.equal(choice({ ...CHECKED, skip: [3, 2] }).checkedIndex, 1);
});

test.run();
