/**
 * Tests the list of hosts as a part of the replicated state.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../src/base/random.ts';
import type { HostList } from '../../../src/store/kv/host-list.ts';
import type { ControlRequest } from '../../../src/store/node/control.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import { triesOf } from '../../helpers/long-form.ts';
import { Cluster } from './cluster.ts';

const LIMITS = { snapshotLogEntries: 20, logTailEntries: 2, snapshotChunkBytes: 500 } as const;
const NODES = [0, 1, 2, 3, 4];

const listOf = (version: number, name: string): HostList => ({
  version,
  founders: 3,
  hosts: [{ id: version, name, nodes: [0], incarnation: 0 }],
});

const listAt = (cluster: Cluster, node: number): HostList | null =>
  cluster.member(node).machine?.hosts ?? null;

test('the list reaches a node by a snapshot, and outlasts its restart', () => {
  const cluster = new Cluster({ size: 3, seed: 1, limits: LIMITS });
  const leader = cluster.awaitLeader();
  const absent = (leader + 1) % 3;
  cluster.kill(absent);
  assert.ok(cluster.control(leader, { kind: 'hosts', list: listOf(1, 'a'), leaving: [] }).ok);
  for (let key = 0; key < 100; key++) cluster.execute(leader, ['set', `k${key}`, 'x']);
  cluster.start(absent);
  cluster.converge();
  assert.ok(cluster.member(absent).trace.some(({ ev }) => ev === 'install'));
  cluster.powerLoss(absent);
  cluster.start(absent);
  assert.equal(listAt(cluster, absent), listOf(1, 'a'));
});

test('a repeated change succeeds, and another change of the same version is refused', () => {
  const cluster = new Cluster({ size: 3, seed: 2 });
  const leader = cluster.awaitLeader();
  const isSet = (name: string) =>
    cluster.control(leader, { kind: 'hosts', list: listOf(1, name), leaving: [] }).ok;
  assert.equal([isSet('a'), isSet('a'), isSet('b')], [true, true, false]);
});

test('a host leaves the list with its learners, but never with a voter', () => {
  const cluster = new Cluster({ size: 4, members: 3, seed: 3 });
  cluster.kill(3);
  const leader = cluster.awaitLeader();
  cluster.control(leader, { kind: 'add', node: nodeIndex(3), incarnation: 0 });
  const leaves = (node: number) =>
    cluster.control(leader, { kind: 'hosts', list: listOf(1, 'a'), leaving: [nodeIndex(node)] }).ok;
  assert.equal([leaves((leader + 1) % 3), leaves(3)], [false, true]);
  assert.equal(cluster.driver(leader).status().raft.learners, []);
});

test('a list with nodes must have every member, and decides who may join and leave', () => {
  const cluster = new Cluster({ size: 3, seed: 4 });
  const leader = cluster.awaitLeader();
  const other = nodeIndex((leader + 1) % 3);
  const withNodes = (version: number, ...removed: readonly number[]): HostList => ({
    ...listOf(version, 'a'),
    nodes: [0, 1, 2, 3].map(node => ({
      node,
      host: 'a',
      incarnation: node === 3 ? 7 : 0,
      isRemoved: removed.includes(node),
    })),
  });
  const outcomeOf = (request: ControlRequest): string => {
    const result = cluster.control(leader, request);
    return result.ok ? 'ok' : result.code;
  };
  const add = (node: number, incarnation: number) =>
    outcomeOf({ kind: 'add', node: nodeIndex(node), incarnation });
  const set = (list: HostList) => outcomeOf({ kind: 'hosts', list, leaving: [] });
  assert.is(set(withNodes(1, other)), 'refused');
  assert.is(set({ ...withNodes(1), hosts: listOf(1, 'b').hosts }), 'refused');
  assert.is(set(withNodes(1)), 'ok');
  assert.equal([add(3, 6), add(4, 0), add(3, 7)], ['outdated', 'outdated', 'ok']);
  assert.is(outcomeOf({ kind: 'remove', node: other }), 'outdated');
  assert.is(outcomeOf({ kind: 'remove', node: other, list: withNodes(2, other) }), 'ok');
  assert.is(add(other, 0), 'outdated');
  assert.equal(listAt(cluster, leader), withNodes(2, other));
});

test('under partitions and power losses, each version has one list, and an acknowledged list is that one', () => {
  let changes = 0;
  const seeds = triesOf(200) / 5;
  for (let seed = 0; seed < seeds; seed++) {
    const random = new Random(seed);
    const cluster = new Cluster({ size: NODES.length, seed, limits: LIMITS });
    const chosen = new Map<number, HostList>();
    const see = (list: HostList | null): void => {
      if (list === null) return;
      assert.equal(list, chosen.get(list.version) ?? list, `seed ${seed}`);
      chosen.set(list.version, list);
    };
    for (let round = 0; round < 40; round++) {
      // Two operators ask every node, so a leader that is cut off gets requests too.
      for (const node of [...NODES, ...NODES]) {
        const list = listOf((listAt(cluster, node)?.version ?? 0) + 1, `host-${random.below(1e9)}`);
        cluster.driver(node).control({ kind: 'hosts', list, leaving: [] }, ({ ok }) => see(ok ? list : null));
        cluster.turn(node);
      }
      cluster.run(random.below(10));
      const victim = cluster.leader() ?? random.below(NODES.length);
      const fault = random.below(4);
      if (fault === 0)
        cluster.cut(
          [victim],
          NODES.filter(node => node !== victim),
        );
      if (fault === 1) cluster.heal();
      if (fault === 2) {
        cluster.powerLoss(victim);
        cluster.start(victim);
      }
      cluster.run(random.below(600));
      for (const node of NODES) see(listAt(cluster, node));
    }
    cluster.heal();
    cluster.execute(cluster.awaitLeader(), ['set', 'last', 'write']);
    cluster.converge();
    const newest = listAt(cluster, 0);
    assert.ok((newest?.version ?? 0) >= Math.max(...chosen.keys()), `seed ${seed}`);
    for (const node of NODES) assert.equal(listAt(cluster, node), newest, `seed ${seed}`);
    changes += chosen.size;
  }
  assert.ok(changes > 10 * seeds, `only ${changes} changes`);
});

test.run();
