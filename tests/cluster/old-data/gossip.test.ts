/** @module Tests how hosts merge their records of nodes below level 9. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Residence } from '../../../src/cluster/data/residence.ts';
import {
  followHosts,
  mergeResidence,
  receiveResidences,
  residencesIn,
} from '../../../src/cluster/old-data/gossip.ts';
import { Roster } from '../../../src/cluster/runtime/roster.ts';
import type { HostList } from '../../../src/store/kv/host-list.ts';
import { stub } from '../../helpers/stubs.ts';

const record = (node: number, host: string, fields: Partial<Residence> = {}): Residence => ({
  node,
  host,
  incarnation: 1,
  hasStarted: false,
  isRemoved: false,
  ...fields,
});

/** Each host has the node with the number of its id. */
const listOf = (
  version: number,
  hosts: readonly (readonly [id: number, name: string, incarnation?: number])[],
) =>
  ({
    version,
    founders: 2,
    hosts: hosts.map(([id, name, incarnation = 0]) => ({ id, name, nodes: [id], incarnation })),
  }) satisfies HostList;

function rosterOf(...residences: readonly Residence[]) {
  const roster = new Roster({
    config: stub({ portStart: 5001, nodesPerServer: 1 }),
    founders: 2,
    directory: null,
    self: 'a',
    hosts: () => listOf(0, []),
    residences,
  });
  const changed: number[] = [];
  roster.onChange = node => changed.push(node);
  return { roster, changed };
}

test('the higher incarnation wins as a whole', () => {
  const older = record(0, 'a', { hasStarted: true, isRemoved: true });
  for (const host of ['a', 'b']) {
    const newer = record(0, host, { incarnation: 2 });
    assert.is(mergeResidence(older, newer), newer);
    assert.is(mergeResidence(newer, older), newer);
  }
});

test('a record with another host under the same incarnation changes nothing', () => {
  const known = record(0, 'a');
  assert.is(mergeResidence(known, record(0, 'b', { hasStarted: true, isRemoved: true })), known);
});

test('within an incarnation, a start and a removal are never forgotten', () => {
  const withMarks = (bits: number): Residence =>
    record(0, 'a', { hasStarted: (bits & 1) !== 0, isRemoved: (bits & 2) !== 0 });
  for (const own of [0, 1, 2, 3]) {
    for (const heard of [0, 1, 2, 3]) {
      const known = withMarks(own);
      const merged = mergeResidence(known, withMarks(heard));
      assert.equal(merged, withMarks(own | heard));
      assert.is(merged === known, (own | heard) === own);
    }
  }
});

test('the records of a greeting get the addresses that this host has for the same ids', () => {
  const list = listOf(1, [
    [0, 'a'],
    [1, 'b'],
  ]);
  const hosts = listOf(1, [
    [0, 'a'],
    [1, 'old-b'],
  ]);
  const residences = [record(0, 'a'), record(1, 'old-b', { hasStarted: true })];
  const translated = [record(0, 'a'), record(1, 'b', { hasStarted: true })];
  assert.equal(residencesIn(stub({ residences, hosts }), list), translated);
  assert.equal(residencesIn(stub({ residences: translated }), list), translated);
});

test('a record of an unlisted host counts only as a removal, and only if no listed host has its address', () => {
  const list = listOf(1, [
    [0, 'a'],
    [1, 'b'],
  ]);
  const gone = record(2, 'gone', { isRemoved: true });
  const residences = [gone, record(3, 'gone'), record(1, 'b', { isRemoved: true }), record(4, 'b')];
  assert.equal(residencesIn(stub({ residences, hosts: listOf(1, [[0, 'a']]) }), list), [gone]);
});

test('a roster takes the new nodes and the news about known ones, and nothing else', () => {
  const { roster, changed } = rosterOf(record(0, 'a'), record(1, 'b', { hasStarted: true }), record(2, 'c'));
  receiveResidences(roster, [
    record(0, 'a'),
    record(1, 'b', { isRemoved: true }),
    record(2, 'b', { incarnation: 0 }),
    record(3, 'd'),
  ]);
  assert.equal(changed, [1, 3]);
  assert.equal(roster.residences, [
    record(0, 'a'),
    record(1, 'b', { hasStarted: true, isRemoved: true }),
    record(2, 'c'),
    record(3, 'd'),
  ]);
});

test('a list enters the nodes of added hosts, and removes the nodes of former hosts once', () => {
  const removed = { isRemoved: true };
  const { roster, changed } = rosterOf(record(0, 'a'), record(2, 'left'), record(3, 'left', removed));
  const hosts = [
    [0, 'a'],
    [1, 'founder'],
    [4, 'added', 1],
  ] as const;
  followHosts(roster, listOf(0, hosts));
  assert.equal(changed, [], 'the list of the config changes nothing');
  followHosts(roster, listOf(1, hosts));
  assert.equal(changed, [4, 2]);
  assert.equal(roster.residences, [
    record(0, 'a'),
    record(2, 'left', removed),
    record(3, 'left', removed),
    record(4, 'added'),
  ]);
});

test.run();
