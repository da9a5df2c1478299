/** @module Tests which hosts a directory names, and which edits of the config give them new addresses. */
import * as assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { type ClusterFile, encodeClusterFile } from '../../../src/cluster/data/cluster-file.ts';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import {
  currentHostsOf,
  editedNames,
  grownHostOf,
  newNamesIn,
  renameHosts,
  storedHostsOf,
} from '../../../src/cluster/data/host-names.ts';
import { listOf, record, residence } from './host-lists.ts';
import { folderForEach } from './patches.ts';

const test = suite('edited names of hosts');
const folder = folderForEach(test);

const SINGLE: ClusterFile = { format: 9, clusterId: 'c', founders: 2, nodes: [record(0)] };
const HOST: ClusterFile = { ...SINGLE, host: 'a', elsewhere: [residence(1, 'b')] };
const MOVED = { hosts: listOf('a', 'b'), moves: [{ id: 1, from: 'b', to: 'y' }] };

const configWith = (...servers: readonly string[]) => ({ ...DEFAULT_CONFIG, servers, nodesPerServer: 1 });

function store(content: ClusterFile, name = 'cluster.json'): string {
  writeFileSync(join(folder.path, name), encodeClusterFile(content));
  return folder.path;
}

/** Each letter is a host. */
const edited = (before: string, servers: string, current = before) =>
  Object.fromEntries(editedNames(before.split(''), servers.split(''), current.split('')));

const newNames = (more: Partial<ClusterFile>, servers: string) =>
  Object.fromEntries(
    newNamesIn(DataDirectory.existing(store({ ...HOST, ...more })), configWith(...servers.split(''))),
  );

test('a new name at the place of a host is its new address', () => {
  assert.deepEqual(edited('abc', 'xbz'), { a: 'x', c: 'z' });
  assert.deepEqual(edited('abc', 'abc'), {});
});

test('a longer or shorter list names no new address', () => {
  assert.deepEqual([edited('ab', 'x'), edited('ab', 'xbc')], [{}, {}]);
});

test('one unclear place cancels all new addresses', () => {
  assert.deepEqual(edited('abb', 'xyb'), {}, 'the old name is still in the list');
  assert.deepEqual(edited('abb', 'xyz'), {}, 'one host would get two addresses');
  assert.deepEqual(edited('abc', 'xbb'), {}, 'the new name was in the list before');
  assert.equal(editedNames(['a', undefined], ['x', 'y'], ['a', 'b']).size, 0, 'the old name is unknown');
});

test('an edit that only follows a change of the cluster names no new address', () => {
  assert.deepEqual(edited('ab', 'xy', 'a'), { a: 'x' }, 'b is no host any more');
  assert.deepEqual(edited('ab', 'xy', 'aby'), { a: 'x' }, 'y is a host already');
});

test('the stored servers decide the places, whatever the nodes say', () => {
  assert.deepEqual(newNames({ servers: ['b', 'a'] }, 'xa'), { b: 'x' });
});

test('without stored servers the founders decide the places, and later nodes do not', () => {
  assert.deepEqual(newNames({ hosts: listOf('a', 'b') }, 'ay'), { b: 'y' });
  assert.deepEqual(newNames({ nodes: [record(0), record(2)] }, 'ay'), { b: 'y' });
});

test('without stored servers nothing is guessed after hosts were added or removed', () => {
  assert.deepEqual(newNames({ hosts: { ...listOf('a', 'b'), version: 1 } }, 'ay'), {});
  assert.deepEqual(newNames({ elsewhere: [residence(1, 'b'), residence(2, 'c')] }, 'ay'), {});
});

test('a place whose founders live on two hosts has no former name', () => {
  const elsewhere = [residence(1, 'b'), residence(2, 'b'), residence(3, 'b')];
  const directory = DataDirectory.existing(store({ ...HOST, founders: 4, elsewhere }));
  assert.equal(newNamesIn(directory, { ...configWith('x', 'b'), nodesPerServer: 2 }).size, 0);
});

test('the current hosts are those of the list, or else those of the nodes', () => {
  const elsewhere = [residence(1, 'b'), residence(2, 'b')];
  assert.deepEqual(currentHostsOf(DataDirectory.existing(store({ ...HOST, elsewhere }))), ['a', 'b']);
  assert.deepEqual(currentHostsOf(DataDirectory.existing(store({ ...HOST, ...MOVED }))), ['a', 'y']);
});

test('a cluster of one host has no address to change', () => {
  assert.throws(() => renameHosts(store(SINGLE), new Map([['a', 'x']])), {
    code: 'bad-host-names',
    message: /it runs at any address/,
  });
});

test('a renamed host is stored, and the other hosts keep their names', () => {
  const renamed = renameHosts(store(HOST), new Map([['a', 'x']]));
  for (const directory of [renamed, DataDirectory.existing(folder.path)])
    assert.deepEqual(currentHostsOf(directory), ['x', 'b']);
});

test('the stored hosts are those of the cluster file, or without one those of start-empty', () => {
  for (const path of [null, undefined, folder.path]) assert.equal(storedHostsOf(path), null);
  assert.deepEqual(storedHostsOf(store({ ...HOST, hosts: listOf('old') }, 'start-empty')), listOf('old'));
  assert.deepEqual(storedHostsOf(store({ ...HOST, ...MOVED })), listOf('a', 'y'));
  assert.equal(storedHostsOf(store(SINGLE)), null);
});

test('a host has grown if it is the only server of the config and has a list of hosts', () => {
  for (const path of [null, undefined, folder.path])
    assert.equal(grownHostOf(path, configWith('a')), undefined);
  assert.equal(grownHostOf(store(HOST), configWith('a')), undefined);
  const path = store({ ...HOST, hosts: listOf('a', 'b') });
  assert.equal(grownHostOf(path, configWith('a')), 'a');
  assert.equal(grownHostOf(path, configWith('b')), undefined);
  assert.equal(grownHostOf(path, configWith('a', 'b')), undefined);
  writeFileSync(join(path, 'cluster.json'), '{');
  assert.equal(grownHostOf(path, configWith('a')), undefined);
});

test.run();
