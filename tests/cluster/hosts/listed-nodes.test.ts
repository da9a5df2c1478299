/** @module Tests what a committed list means for the nodes and the address of one host. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import type { Residence } from '../../../src/cluster/data/residence.ts';
import { followNodes, unrunNodes } from '../../../src/cluster/hosts/listed-nodes.ts';
import { takeLoggedAddress } from '../../../src/cluster/hosts/logged-address.ts';
import { Roster } from '../../../src/cluster/runtime/roster.ts';
import type { HostList } from '../../../src/store/kv/host-list.ts';
import {
  changeNode,
  configOf,
  greeting,
  nodeList,
  plainList,
  resident,
  residents,
  storedFiles,
  withoutHost,
} from './list-fixtures.ts';

const LIST = nodeList('abc');

const rosterOf = (residences: readonly Residence[] = residents('abc')): Roster =>
  new Roster({ config: configOf('abc'), founders: 3, directory: null, self: 'a', residences });

function placedBy(list: HostList): readonly unknown[] {
  const roster = rosterOf();
  const placed: unknown[] = [];
  roster.onChange = changed => void placed.push(roster.residences.find(({ node }) => node === changed));
  followNodes(roster, list, 'a');
  return placed;
}

test('a list that says nothing new leaves all records alone', () => {
  assert.deepEqual([placedBy(LIST), placedBy(plainList('xyz'))], [[], []]);
});

test('a new node, and a new host, incarnation or removal of a node, is recorded', () => {
  for (const change of [{ host: 'c' }, { incarnation: 2 }, { isRemoved: true }])
    assert.deepEqual(placedBy(changeNode(LIST, 1, change)), [
      resident(1, 'b', { ...change, hasStarted: false }),
    ]);
  assert.deepEqual(placedBy(nodeList('abcd')), [resident(3, 'd', { hasStarted: false })]);
});

test('a list ends a node of this host, but does not begin one', () => {
  assert.deepEqual(placedBy(changeNode(LIST, 0, { incarnation: 1 })), []);
  assert.deepEqual(placedBy(changeNode(LIST, 1, { host: 'a' })), []);
  for (const change of [{ host: 'c' }, { isRemoved: true }])
    assert.deepEqual(placedBy(changeNode(LIST, 0, change)), [
      resident(0, 'a', { ...change, hasStarted: false }),
    ]);
});

test('a member of this host is unrun unless the host has the data of its incarnation', () => {
  const unrun = (roster: Roster | null, list = LIST, lost: readonly number[] = []) =>
    unrunNodes(roster, list, 'a', new Set(lost)).map(({ node }) => node);
  assert.deepEqual(unrun(rosterOf()), []);
  assert.deepEqual(unrun(rosterOf(), LIST, [0]), [0]);
  assert.deepEqual([unrun(null), unrun(rosterOf([]))], [[0], [0]]);
  for (const change of [{ host: 'b' }, { incarnation: 1 }, { isRemoved: true }])
    assert.deepEqual(unrun(rosterOf([resident(0, 'a', change)])), [0]);
  assert.deepEqual(unrun(null, changeNode(LIST, 0, { isRemoved: true })), []);
  assert.deepEqual(unrun(null, plainList('abc')), []);
});

test('a directory takes the address from a newer list, and keeps only the open moves of other hosts', () => {
  const moves = [
    { id: 1, from: 'b', to: 'y' },
    { id: 2, from: 'c', to: 'z' },
  ];
  const directory = DataDirectory.existing(storedFiles(LIST, { moves }));
  takeLoggedAddress(directory, 'x', greeting('z', { hosts: nodeList('xbz', 2) }));
  assert.deepEqual([directory.host, directory.hosts, directory.moves], ['x', nodeList('xbz', 2), [moves[0]]]);
});

test('a directory gives up its own move if it starts at the logged address', () => {
  const files = storedFiles(LIST, { host: 'x', servers: 'xbc', moves: [{ id: 0, from: 'a', to: 'x' }] });
  const directory = DataDirectory.existing(files);
  takeLoggedAddress(directory, 'a', greeting('b', { hosts: nodeList('abc', 2) }));
  assert.deepEqual([directory.host, directory.moves], ['a', []]);
});

test('a directory takes no address from an old list, from another cluster, or of another host', () => {
  const hosts = nodeList('xbc', 2);
  const cases = [
    [null, greeting('b', { hosts })],
    [LIST, greeting('b')],
    [LIST, greeting('b', { hosts, clusterId: 'two' })],
    [LIST, greeting('b', { hosts: nodeList('xbc', 1) })],
    [LIST, greeting('b', { hosts: nodeList('xbc', 0) })],
    [LIST, greeting('b', { hosts: nodeList('axc', 2) })],
    [LIST, greeting('b', { hosts: nodeList('abc', 2) })],
    [withoutHost(LIST, 'a'), greeting('b', { hosts: nodeList('abc', 2) })],
  ] as const;
  for (const [known, identity] of cases) {
    const files = storedFiles(known);
    const before = files.content;
    takeLoggedAddress(DataDirectory.existing(files), 'x', identity);
    assert.equal(files.content, before);
  }
});

test.run();
