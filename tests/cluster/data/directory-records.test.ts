/** @module Tests what a data directory records about its nodes and hosts, and in which order it changes its files. */
import * as assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import type { ClusterFile } from '../../../src/cluster/data/cluster-file.ts';
import { DataDirectory, removedText } from '../../../src/cluster/data/data-directory.ts';
import type { DirectoryFiles } from '../../../src/cluster/data/directory-files.ts';
import { NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import { Calls } from '../../helpers/stubs.ts';
import { listOf, listWithNodes, record, residence } from './host-lists.ts';
import { folderForEach } from './patches.ts';

const test = suite('the records of a data directory');
const folder = folderForEach(test);

const BASE: ClusterFile = {
  format: 8,
  clusterId: 'c',
  founders: 3,
  nodes: [record(0), record(1), record(2)],
};
/** Host a of the hosts a, b and c. */
const HOST: ClusterFile = {
  ...BASE,
  host: 'a',
  nodes: [record(0)],
  elsewhere: [residence(1, 'b'), residence(2, 'c')],
};
const STARTED = { hasStarted: true };
const REMOVED = { isRemoved: true };

/** @param lost the nodes without data */
function filesWith(content: ClusterFile | null, lost: readonly number[] = []) {
  const calls = new Calls();
  let stored = content;
  const files: DirectoryFiles = {
    keepDamaged: () => {},
    owners: () => [],
    path: folder.path,
    create: () => calls.add('create'),
    read: () => stored,
    write: next => {
      calls.add('write');
      stored = next;
    },
    createNode: node => calls.add('createNode', node),
    hasNodeData: node => !lost.includes(node),
    setAside: (node, why) => {
      calls.add('setAside', node, why);
      return `aside-${node}`;
    },
  };
  return { files, calls };
}

function existing(content: ClusterFile) {
  const { files, calls } = filesWith(content, [0]);
  return { files, calls, directory: DataDirectory.existing(files) };
}

test('a new cluster creates the folders of its founders before it stores their records', () => {
  const { files, calls } = filesWith(null);
  const { clusterId, path, founders } = DataDirectory.open(files, 3, '', 8);
  assert.equal(calls.take(), 'create; createNode 0; createNode 1; createNode 2; write');
  assert.deepEqual(files.read(), { ...BASE, clusterId });
  assert.deepEqual([path, founders], [folder.path, 3]);
  const other = DataDirectory.open(filesWith(null).files, 1);
  assert.notEqual(other.clusterId, clusterId);
  assert.equal(other.level, NEWEST_LEVEL);
});

test('a new host creates only the folders of its own nodes, and records the others as elsewhere', () => {
  const { files, calls } = filesWith(null);
  const cluster = { clusterId: 'c', founders: 3, host: 'a', servers: ['a', 'b', 'c'] };
  DataDirectory.found(files, cluster, [residence(0, 'a'), residence(1, 'b'), residence(2, 'c')], 8);
  assert.equal(calls.take(), 'create; createNode 0; write');
  assert.deepEqual(files.read(), { ...HOST, servers: ['a', 'b', 'c'] });
});

test('a cluster of one host has no host, no list, no moves and no servers', () => {
  const { host, elsewhere, hosts, currentHosts, moves, servers } = existing(BASE).directory;
  assert.deepEqual([host, elsewhere, hosts, currentHosts, moves, servers], ['', [], null, null, [], null]);
});

test('a directory without a cluster file holds no cluster, whether it exists or not', () => {
  for (const path of [folder.path, join(folder.path, 'none')]) {
    assert.equal(DataDirectory.exists(path), false);
    assert.throws(() => DataDirectory.existing(path), { name: 'DataDirectoryError', code: 'no-cluster' });
  }
  writeFileSync(join(folder.path, 'cluster.json'), '');
  assert.equal(DataDirectory.exists(folder.path), true);
});

test('the data of a node without a cluster file is damage, but an unused or former node is none', () => {
  for (const name of ['node-0', 'node-1.removed-5']) mkdirSync(join(folder.path, name));
  writeFileSync(join(folder.path, 'node-1.removed-5', 'meta'), '');
  const { files, calls } = filesWith(null);
  assert.throws(() => DataDirectory.existing(files), { code: 'no-cluster' });
  writeFileSync(join(folder.path, 'node-0', 'meta'), '');
  const damaged = { code: 'cluster-file-damaged', message: /has the data of node-0, but no cluster.json/ };
  assert.throws(() => DataDirectory.existing(files), damaged);
  assert.throws(() => DataDirectory.open(folder.path, 3), damaged);
  assert.throws(
    () => DataDirectory.existing(folder.path),
    damaged,
    'the failed start has written no cluster file',
  );
  assert.equal(calls.take(), '');
});

test('an intact directory opens without a change, up to the allowed level', () => {
  const { files, calls } = filesWith(BASE);
  for (const level of [8, 9]) assert.equal(DataDirectory.open(files, 3, '', level).level, 8);
  assert.throws(() => DataDirectory.open(files, 3, '', 7), { code: 'level-passed' });
  assert.equal(calls.take(), '');
});

test('a directory opens only for its host, and the refusal says what to do', () => {
  const open = (content: ClusterFile, host: string) => () =>
    DataDirectory.open(filesWith(content).files, 3, host);
  assert.equal(open(HOST, 'a')().host, 'a');
  assert.throws(open(HOST, ''), {
    code: 'wrong-host',
    message: /of host a, not of a cluster of one host: start it with --host a$/,
  });
  assert.throws(open(BASE, 'a'), /of a cluster of one host, not of host a: start it with only this host/);
  assert.throws(
    open(HOST, 'b'),
    /of host a, not of host b; if the host has a new address: raftkv readdress .* a=b$/,
  );
});

test('a removed host stores the remaining hosts, forgets its moves, and never opens again', () => {
  const moves = [{ id: 1, from: 'b', to: 'x' }];
  const { directory, files } = existing({ ...HOST, hosts: listOf('a', 'b', 'c'), moves });
  directory.markHostRemoved(listOf('b', 'c'));
  assert.deepEqual(files.read(), { ...HOST, isHostRemoved: true, hosts: listOf('b', 'c'), moves: [] });
  assert.throws(() => DataDirectory.open(files, 3, 'a'), {
    code: 'host-removed',
    message: /^host a was removed/,
  });
});

test('the text for a removed host names its data only if it has any', () => {
  assert.match(
    removedText('a', 'folder'),
    /cluster, and the data in folder is out of date\. .* raftkv hosts add a,/,
  );
  assert.match(removedText('a', null), /from its cluster\. To use/);
});

test('only a member that has started can lose its data', () => {
  const { directory } = existing(BASE);
  const records = [record(0, STARTED), record(0), record(0, { ...STARTED, ...REMOVED }), record(1, STARTED)];
  assert.deepEqual(
    records.map(each => directory.hasLost(each)),
    [true, false, false, false],
  );
});

test('a lost node gets its folder and then its next incarnation, if the other hosts make a majority', () => {
  const { files, calls } = filesWith({ ...HOST, nodes: [record(0, { ...STARTED, incarnation: 4 })] }, [0]);
  DataDirectory.open(files, 3, 'a');
  assert.equal(calls.take(), 'createNode 0; write');
  assert.deepEqual(files.read(), { ...HOST, nodes: [record(0, { incarnation: 5 })] });
});

test('a lost node keeps its incarnation only if the log gives out the incarnations', () => {
  const incarnations = [listOf, listWithNodes].map(list => {
    const { files } = filesWith({ ...HOST, nodes: [record(0, STARTED)], hosts: list('a', 'b', 'c') }, [0]);
    return DataDirectory.open(files, 3, 'a').nodes[0]?.incarnation;
  });
  assert.deepEqual(incarnations, [1, 0]);
});

test('removed nodes do not count for the majority, here or elsewhere', () => {
  const lost = record(0, STARTED);
  for (const content of [
    { ...HOST, nodes: [lost], elsewhere: [residence(1, 'b'), residence(2, 'c', REMOVED)] },
    { ...HOST, nodes: [lost, record(2, REMOVED)], elsewhere: [residence(1, 'b')] },
  ]) {
    const { files, calls } = filesWith(content, [0]);
    assert.throws(() => DataDirectory.open(files, 3, 'a'), {
      code: 'majority-lost',
      message: /of node-0 is gone/,
    });
    assert.equal(calls.take(), '');
  }
});

test('a directory without members has lost nothing', () => {
  const nodes = [record(0, REMOVED)];
  assert.deepEqual(DataDirectory.open(filesWith({ ...BASE, nodes }, [0]).files, 3).nodes, nodes);
});

test('the level only rises', () => {
  const { directory, files, calls } = existing(BASE);
  for (const level of [7, 8]) directory.raiseLevel(level);
  assert.equal(calls.take(), '');
  directory.raiseLevel(9);
  assert.deepEqual(files.read(), { ...BASE, format: 9 });
});

test('the servers are stored only when they change', () => {
  const { directory, files, calls } = existing(BASE);
  directory.storeServers(['a', 'b']);
  directory.storeServers(['a', 'b']);
  assert.equal(calls.take(), 'write');
  directory.storeServers(['b', 'a']);
  assert.deepEqual(files.read(), { ...BASE, servers: ['b', 'a'] });
  assert.deepEqual(directory.servers, ['b', 'a']);
});

test('a cluster of one host becomes the first host, with all its nodes', () => {
  const { directory, files } = existing(BASE);
  directory.becomeHost('a', listOf('a'));
  assert.deepEqual(files.read(), { ...BASE, host: 'a', elsewhere: [], hosts: listOf('a') });
});

test('a list without new addresses changes no other record', () => {
  const { directory, files } = existing(BASE);
  directory.storeHosts(listOf('a'));
  assert.deepEqual(files.read(), { ...BASE, hosts: listOf('a'), moves: [] });
});

test('the records follow the addresses of a new list and of its moves, in one write', () => {
  const { directory, files, calls } = existing({ ...HOST, hosts: listOf('a', 'b', 'c') });
  const [hosts, moves] = [listOf('x', 'b', 'c'), [{ id: 1, from: 'b', to: 'y' }]];
  directory.storeHosts(hosts, moves);
  assert.equal(calls.take(), 'write');
  const elsewhere = [residence(1, 'y'), residence(2, 'c')];
  assert.deepEqual(files.read(), { ...HOST, host: 'x', elsewhere, hosts, moves });
  assert.deepEqual([directory.hosts, directory.moves], [hosts, moves]);
  assert.deepEqual(directory.currentHosts, listOf('x', 'y', 'c'));
  directory.storeHosts(hosts);
  assert.deepEqual(directory.elsewhere, HOST.elsewhere);
});

test('new addresses change the records without a list, the list at level 8, and the moves at level 9', () => {
  const renamed = (more: Partial<ClusterFile>): ClusterFile | null => {
    const { directory, files, calls } = existing({ ...HOST, ...more });
    directory.renameHosts(new Map([['b', 'y']]));
    assert.equal(calls.take(), 'write');
    return files.read();
  };
  const expected = { ...HOST, elsewhere: [residence(1, 'y'), residence(2, 'c')] };
  assert.deepEqual(renamed({}), expected);
  assert.deepEqual(renamed({ hosts: listOf('a', 'b', 'c') }), {
    ...expected,
    hosts: listOf('a', 'y', 'c'),
    moves: [],
  });
  const hosts = listWithNodes('a', 'b', 'c');
  assert.deepEqual(renamed({ hosts }), { ...expected, hosts, moves: [{ id: 1, from: 'b', to: 'y' }] });
});

test('a new node begins at incarnation 0, after its old files are aside', () => {
  const { directory, files, calls } = existing(BASE);
  assert.deepEqual(directory.addNode(3), record(3));
  assert.equal(calls.take(), 'setAside 3 removed; createNode 3; write');
  assert.deepEqual(files.read(), { ...BASE, nodes: [...BASE.nodes, record(3)] });
});

test('a new node moves no empty directory aside, so retries on a full disk leave nothing behind', () => {
  const { files, calls } = filesWith(BASE, [1]);
  DataDirectory.existing(files).addNode(1);
  assert.doesNotMatch(calls.take(), /setAside/);
});

test('a node that returns gets the next or the given incarnation, and the nodes stay in order', () => {
  const elsewhere = [residence(1, 'b', { incarnation: 4, ...STARTED }), residence(2, 'c')];
  const { directory, files } = existing({ ...HOST, nodes: [record(0), record(3)], elsewhere });
  directory.addNode(1);
  directory.addNode(0, 7);
  assert.deepEqual(files.read(), {
    ...HOST,
    nodes: [record(0, { incarnation: 7 }), record(1, { incarnation: 5 }), record(3)],
    elsewhere: [residence(2, 'c')],
  });
});

test('the start of a node is stored once', () => {
  const { directory, files, calls } = existing(BASE);
  for (const node of [1, 1, 9]) directory.markStarted(node);
  assert.equal(calls.take(), 'write');
  assert.deepEqual(files.read()?.nodes, [record(0), record(1, STARTED), record(2)]);
});

test('a removed node keeps its record and its files', () => {
  const { directory, files, calls } = existing(BASE);
  for (const node of [1, 9]) directory.removeNode(node);
  assert.equal(calls.take(), 'write');
  assert.deepEqual(files.read()?.nodes, [record(0), record(1, REMOVED), record(2)]);
});

test('a replaced node counts as started before its files go, and below level 9 its host gives the next incarnation', () => {
  const { directory, files, calls } = existing({ ...BASE, host: 'a' });
  assert.equal(directory.replaceNode(9), null);
  assert.equal(directory.replaceNode(1), 'aside-1');
  assert.equal(calls.take(), 'write; setAside 1 damaged; createNode 1; write');
  assert.deepEqual(files.read()?.nodes, [record(0), record(1, { incarnation: 1 }), record(2)]);
});

test('a replaced node stays lost if the log gives out the incarnations', () => {
  const { directory, files } = existing({ ...HOST, hosts: listWithNodes('a', 'b', 'c') });
  directory.replaceNode(0);
  assert.deepEqual(files.read()?.nodes, [record(0, STARTED)]);
});

test('a node that moves here gets a folder, and its place in the order', () => {
  const { directory, files, calls } = existing({ ...HOST, nodes: [record(0), record(3)] });
  directory.settle(residence(1, 'a', { incarnation: 1 }));
  assert.equal(calls.take(), 'createNode 1; write');
  assert.deepEqual(files.read(), {
    ...HOST,
    nodes: [record(0), record(1, { incarnation: 1 }), record(3)],
    elsewhere: [residence(2, 'c')],
  });
});

test('the files of a node that moves away are set aside', () => {
  const { directory, files, calls } = existing(HOST);
  directory.settle(residence(0, 'b', { incarnation: 1 }));
  assert.equal(calls.take(), 'setAside 0 moved; write');
  const elsewhere = [residence(1, 'b'), residence(2, 'c'), residence(0, 'b', { incarnation: 1 })];
  assert.deepEqual(files.read(), { ...HOST, nodes: [], elsewhere });
});

test('a node that stays here, or stays elsewhere, changes only its record', () => {
  const { directory, files, calls } = existing(HOST);
  directory.settle(residence(0, 'a', STARTED));
  directory.settle(residence(2, 'b'));
  assert.equal(calls.take(), 'write; write');
  const elsewhere = [residence(1, 'b'), residence(2, 'b')];
  assert.deepEqual(files.read(), { ...HOST, nodes: [record(0, STARTED)], elsewhere });
});

test.run();
