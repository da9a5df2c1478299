/** Tests which changes of the hosts are valid, and which nodes a new host gets. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { firstResidences } from '../../../src/cluster/data/residence.ts';
import {
  configuredHosts,
  listRequest,
  nextHostList,
  nextVersion,
  readdressedList,
  withNewIncarnation,
  withNodes,
  withoutNode,
} from '../../../src/cluster/hosts/next-host-list.ts';
import type { HostList } from '../../../src/store/kv/host-list.ts';
import { changeNode, configOf, nodeList, plainList, resident, withoutHost } from './list-fixtures.ts';

const FIRST = configuredHosts({ ...DEFAULT_CONFIG, servers: ['a', 'b', 'c'], nodesPerServer: 2 });
const RESIDENCES = firstResidences(FIRST);

const next = (list: HostList, remove: string | null, add: string | null, residences = RESIDENCES): HostList =>
  nextHostList(list, { remove, add, force: false }, residences);

test('a new host gets new node numbers, or those of a host that has left, under a later incarnation', () => {
  assert.equal(next(FIRST, null, 'd').hosts.at(-1), { id: 7, name: 'd', nodes: [6, 7], incarnation: 1 });
  const replaced = next(next(FIRST, 'a', null), 'c', 'd').hosts.at(-1);
  assert.equal(replaced, { id: 8, name: 'd', nodes: [4, 5], incarnation: 100 });
});

test('a node that has moved to a remaining host keeps its number', () => {
  const moved = RESIDENCES.map(each => (each.node === 4 ? { ...each, host: 'a', incarnation: 1 } : each));
  assert.equal(next(FIRST, 'c', 'd', moved).hosts.at(-1)?.nodes, [5, 6]);
});

test('a wrong change is refused with its cause', () => {
  const cases: readonly (readonly [string | null, string | null, RegExp])[] = [
    [null, 'B', /is a host of the cluster already/],
    [null, '10.0.0.4:5001', /without a port/],
    [null, '10.0.0.256', /a host name or an address/],
    [null, '-v', /a host name or an address/],
    [null, '0.0.0.0', /can connect to/],
    [null, '127.0.0.1', /is a loopback address/],
    ['c', 'c', /needs no command/],
    ['x', 'd', /expected one of the hosts a, b, c, found x/],
  ];
  for (const [remove, add, cause] of cases) assert.throws(() => next(FIRST, remove, add), cause);
  assert.throws(() => next(next(next(FIRST, 'a', null), 'b', null), 'c', 'd'), /the last host/);
});

test('the first list has the hosts of the config in their order, each with its nodes', () => {
  const hosts = [
    { id: 0, name: 'a', nodes: [0, 1], incarnation: 0 },
    { id: 1, name: 'b', nodes: [2, 3], incarnation: 0 },
    { id: 2, name: 'c', nodes: [4, 5], incarnation: 0 },
  ];
  assert.equal(FIRST, { version: 0, founders: 6, hosts });
  assert.equal(next(FIRST, 'b', null), { version: 1, founders: 6, hosts: [hosts[0], hosts[2]] });
  assert.equal(nextVersion(FIRST), { ...FIRST, version: 1 });
});

test('a listed node names a run only if the cluster began at level 9', () => {
  const listed = { node: 1, host: 'b', incarnation: 3, isRemoved: true };
  const records = [{ ...listed, hasStarted: true }];
  assert.equal(withNodes(FIRST, records), { ...FIRST, nodes: [listed] });
  assert.equal(withNodes(FIRST, records, host => `run of ${host}`).nodes, [
    { ...listed, instance: 'run of b' },
  ]);
});

test('the request for a list names its removed nodes', () => {
  const list = withoutNode(nodeList('abc'), 1);
  assert.equal(list, changeNode(nodeList('abc'), 1, { isRemoved: true }));
  assert.is(withoutNode(list, 7), list);
  assert.equal(listRequest(list), { kind: 'hosts', list, leaving: [1] });
  assert.equal(listRequest(FIRST), { kind: 'hosts', list: FIRST, leaving: [] });
});

test('a new incarnation is the next one, or lies 100 beyond one that the log has not given out', () => {
  const list = changeNode(nodeList('abc'), 1, { incarnation: 5, isRemoved: true });
  const begun = { host: 'c', isRemoved: false, instance: 'run' };
  assert.equal(withNewIncarnation(list, 1, 'c', 'run'), changeNode(list, 1, { ...begun, incarnation: 6 }));
  assert.equal(withNewIncarnation(FIRST, 1, 'c', 'run').nodes, [{ node: 1, ...begun, incarnation: 100 }]);
  const older = withNodes(FIRST, [resident(1, 'b', { incarnation: 5 })]);
  assert.is(withNewIncarnation(older, 1, 'c', 'run').nodes?.[0]?.incarnation, 105);
});

test('from level 9 on, a change removes the nodes of the old host and lists those of the new one', () => {
  const list = changeNode(nodeList('abc'), 1, { incarnation: 7 });
  const waiting = { host: 'd', isRemoved: false, instance: '' };
  assert.equal(next(list, 'b', null), withoutHost({ ...withoutNode(list, 1), version: 2 }, 'b'));
  const replaced = next(list, 'b', 'd');
  assert.equal(replaced.nodes, changeNode(list, 1, { ...waiting, incarnation: 8 }).nodes);
  assert.equal(replaced.hosts.at(-1), { id: 5, name: 'd', nodes: [1], incarnation: 107 });
  assert.equal(next(list, null, 'd').nodes?.at(-1), { node: 3, ...waiting, incarnation: 100 });
});

test('a new host takes the numbers of removed nodes, but none that a remaining host has joined with', () => {
  const removed = RESIDENCES.map(each => ({ ...each, isRemoved: true, incarnation: each.node }));
  assert.equal(next(FIRST, null, 'd', removed).hosts.at(-1)?.nodes, [6, 7]);
  const added = next(withoutHost(FIRST, 'b'), null, 'd', removed).hosts.at(-1);
  assert.equal([added?.nodes, added?.incarnation], [[2, 3], 103]);
  assert.equal(nextHostList(FIRST, { remove: null, add: 'd', force: false }).hosts.at(-1)?.nodes, [6, 7]);
});

test('the nodes of a new host are in ascending order', () => {
  const records = [resident(4, 'b'), resident(5, 'c')];
  assert.equal(next(withoutHost(FIRST, 'a'), 'c', 'd', records).hosts.at(-1)?.nodes, [0, 5]);
});

test('a cluster grows up to 255 nodes', () => {
  const grown = (nodesPerServer: number): HostList =>
    next(configuredHosts(configOf('ab', { nodesPerServer })), null, 'c', []);
  assert.is(grown(85).hosts.at(-1)?.nodes.at(-1), 254);
  assert.throws(() => grown(86), /at most 255 nodes/);
});

test('a new address keeps the id and the nodes of its host', () => {
  assert.equal(readdressedList(nodeList('abc'), 'b', 'y'), nodeList('ayc', 2));
  assert.equal(readdressedList(nodeList('abc'), 'b', 'B'), nodeList('aBc', 2));
  assert.throws(() => readdressedList(FIRST, 'b', 'b'), /are both b/);
  assert.throws(() => readdressedList(FIRST, 'b', 'c'), /is a host of the cluster already/);
  assert.throws(() => readdressedList(FIRST, 'x', 'y'), /found x/);
});

test('a new address must be of the same kind as that of some other host', () => {
  assert.throws(() => next(plainList(['localhost']), null, 'd'), /the other hosts have loopback addresses/);
  assert.is(next(plainList(['localhost', 'b']), null, 'd').version, 1);
  assert.is(readdressedList(plainList(['localhost']), 'localhost', 'd').version, 1);
});

test('the case of a name does not make it another host', () => {
  assert.throws(() => next(plainList('aB'), 'B', 'b'), /needs no command/);
  assert.throws(() => next(plainList('ab'), 'b', 'B'), /needs no command/);
  assert.throws(() => next(plainList('aB'), null, 'b'), /already/);
});

test.run();
