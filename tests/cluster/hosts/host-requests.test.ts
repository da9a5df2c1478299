/** Tests which requests in the identity of a host reach the log, and when a move ends. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { validMoves } from '../../../src/cluster/data/host-moves.ts';
import { editedNames } from '../../../src/cluster/data/host-names.ts';
import { firstResidences } from '../../../src/cluster/data/residence.ts';
import { withRequests } from '../../../src/cluster/hosts/host-requests.ts';
import type { HostIdentity } from '../../../src/cluster/hosts/identity.ts';
import {
  configuredHosts,
  nextHostList,
  withNodes,
  withoutNode,
} from '../../../src/cluster/hosts/next-host-list.ts';
import { listedNode, namesOf } from '../../../src/store/kv/host-list.ts';
import { identityOf } from './hosts-harness.ts';

const FIRST = configuredHosts({ ...DEFAULT_CONFIG, servers: ['a', 'b', 'c'], nodesPerServer: 1 });
const LIST = withNodes(FIRST, firstResidences(FIRST), () => 'founder');
const from = (host: string, asked: Partial<HostIdentity>): HostIdentity =>
  identityOf(host, { instance: 'run', hosts: LIST, ...asked });
const EMPTY_B = from('b', { requests: [{ node: 1, after: 0 }] });

test('a request for an incarnation is granted once, to the run that has asked', () => {
  const next = withRequests(LIST, [EMPTY_B]);
  assert.equal(listedNode(next, 1), {
    node: 1,
    host: 'b',
    incarnation: 1,
    isRemoved: false,
    instance: 'run',
  });
  assert.is(withRequests(next, [EMPTY_B]), next);
});

test('the first incarnation from the log lies beyond any that a host has taken below level 9', () => {
  assert.is(
    listedNode(withRequests(withNodes(FIRST, firstResidences(FIRST)), [EMPTY_B]), 1)?.incarnation,
    100,
  );
});

test('no host gets the node of another host, or a removed node', () => {
  assert.is(withRequests(LIST, [{ ...EMPTY_B, host: 'c' }]), LIST);
  const removed = withoutNode(LIST, 1);
  assert.is(withRequests(removed, [EMPTY_B]), removed);
});

test('a host moves only itself, and two hosts swap their addresses together', () => {
  const moves = [
    { id: 0, from: 'a', to: 'x' },
    { id: 1, from: 'b', to: 'y' },
  ];
  const next = withRequests(LIST, [from('x', { moves })]);
  assert.equal([namesOf(next), listedNode(next, 0)?.host], [['x', 'b', 'c'], 'x']);
  const swap = [
    { id: 0, from: 'a', to: 'b' },
    { id: 1, from: 'b', to: 'a' },
  ];
  assert.is(withRequests(LIST, [from('b', { moves: swap })]), LIST);
  assert.equal(namesOf(withRequests(LIST, [from('b', { moves: swap }), from('a', { moves: swap })])), [
    'b',
    'a',
    'c',
  ]);
});

test('a move ends when the log has another address, or gives its address to another host', () => {
  const move = { id: 2, from: 'c', to: 'd' };
  assert.equal(validMoves(LIST, [move, { id: 0, from: 'former', to: 'x' }]), [move]);
  assert.equal(validMoves(nextHostList(LIST, { remove: null, add: 'd', force: false }), [move]), []);
});

test('an edit of the config names a new address only if the hosts do not have it yet', () => {
  assert.equal([...editedNames([...'abc'], [...'abd'], [...'abc'])], [['c', 'd']]);
  assert.equal([...editedNames([...'abc'], [...'abd'], [...'abcd'])], []);
  assert.equal([...editedNames([...'abc'], [...'abc'], [...'abd'])], []);
});

test('a request counts only from the host that the list has at that address, and for a listed node', () => {
  const reversed = { ...LIST, hosts: LIST.hosts.map(host => ({ ...host, id: 2 - host.id })) };
  const requests = [{ node: 0, after: 0 }];
  assert.is(withRequests(LIST, [from('a', { requests, hosts: reversed })]), LIST);
  assert.is(withRequests(LIST, [from('a', { requests: [{ node: 7, after: 0 }] })]), LIST);
  assert.is(listedNode(withRequests(LIST, [from('a', { requests }), EMPTY_B]), 0)?.incarnation, 1);
});

test('a host that has moved gets its incarnation at the new address', () => {
  const asking = { ...EMPTY_B, host: 'y', moves: [{ id: 1, from: 'b', to: 'y' }] };
  const { host, incarnation } = listedNode(withRequests(LIST, [asking]), 1) ?? {};
  assert.equal([host, incarnation], ['y', 1]);
});

test.run();
