/**
 * Situations in which explanations can easily be wrong. A cluster of real nodes reaches each of them in the same way every time.
 *
 * @module
 */
import { ObservedCluster } from './observed-cluster.ts';

export interface Situation {
  readonly name: string;
  readonly arrange: () => ObservedCluster;
}

const lastOf = (cluster: ObservedCluster, node: number): number =>
  cluster.driver(node).status().raft.lastIndex;

/** Creates a cluster whose first node leads, with some writes that all nodes have. */
function settled(size: number, writes = 3): ObservedCluster {
  // Each message contains one entry, so that an entry can be delivered alone.
  const cluster = new ObservedCluster(size, { seed: 7, limits: { messageBytes: 1 } });
  cluster.vacate(0);
  cluster.elects(0);
  cluster.heal();
  for (let write = 0; write < writes; write++) cluster.execute(0, ['set', 'key', String(write)]);
  cluster.converge();
  cluster.run(100);
  return cluster;
}

/** Adds writes that only the leader has in its log. */
function writeAlone(cluster: ObservedCluster, leader: number, count: number): void {
  const end = lastOf(cluster, leader) + count;
  cluster.filter([leader], cluster.all, 'AppendEntries');
  for (let write = 0; write < count; write++) cluster.submit(leader, ['set', 'key', `alone ${write}`]);
  cluster.until(() => lastOf(cluster, leader) >= end, 'the leader to write');
}

/** Elects a node whose entries reach no other node. */
function electAlone(cluster: ObservedCluster, node: number): void {
  cluster.vacate(node);
  cluster.filter([node], cluster.all, 'AppendEntries');
  if (!cluster.elects(node)) throw new Error(`n${node} was not elected`);
  for (const other of cluster.all) if (other !== node) cluster.filter([other], cluster.all);
}

/** Figure 8 (c) of the Raft paper: node 0 leads again, and its entry of an older term is on nodes 0, 1 and 2. */
function figure8(): ObservedCluster {
  const cluster = settled(5);
  writeAlone(cluster, 0, 1);
  const index = lastOf(cluster, 0);
  cluster.stop(0);
  cluster.heal();
  electAlone(cluster, 4);
  cluster.until(() => lastOf(cluster, 4) === index, 'the rival to write its own entry');
  cluster.stop(4);
  cluster.heal();
  cluster.revive(0);
  electAlone(cluster, 0);
  for (const copy of [1, 2]) {
    cluster.filter([0], [copy]);
    cluster.until(() => lastOf(cluster, copy) === index, 'the old entry to be copied');
    cluster.filter([0], [copy], 'AppendEntries');
  }
  cluster.run(10);
  return cluster;
}

/** Node 4 has three more entries than the others, but an older last term. */
function longestLog(): ObservedCluster {
  const cluster = settled(5);
  cluster.vacate(4);
  cluster.elects(4);
  cluster.heal();
  cluster.converge();
  writeAlone(cluster, 4, 5);
  cluster.stop(4);
  cluster.heal();
  cluster.vacate(0);
  cluster.elects(0);
  cluster.heal();
  cluster.execute(0, ['set', 'key', 'newer']);
  cluster.run(50);
  cluster.isolate(4);
  cluster.revive(4);
  cluster.run(50);
  return cluster;
}

function arranged(
  cluster: ObservedCluster,
  ...steps: readonly ((cluster: ObservedCluster) => void)[]
): ObservedCluster {
  for (const step of steps) step(cluster);
  return cluster;
}

function leaderInMinority(): ObservedCluster {
  return arranged(
    settled(5),
    cluster => cluster.fault([0, 1], [2, 3, 4], { drop: 1 }),
    cluster => cluster.fault([2, 3, 4], [0, 1], { drop: 1 }),
    cluster => cluster.submit(0, ['set', 'key', 'minority']),
    cluster => cluster.until(() => cluster.leader() !== 0, 'another leader'),
    cluster => cluster.run(50),
  );
}

export const SITUATIONS: readonly Situation[] = [
  { name: 'nothing is wrong', arrange: () => settled(5) },
  { name: 'a single node', arrange: () => settled(1) },
  { name: 'an entry of an older term is on a majority, and its leader leads', arrange: figure8 },
  {
    name: 'an entry of an older term is on a majority, and its leader is dead',
    arrange: () =>
      arranged(
        figure8(),
        cluster => cluster.stop(0),
        cluster => cluster.run(20),
      ),
  },
  {
    name: 'three of five are dead',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.stop(0, 1, 2),
        cluster => cluster.run(50),
      ),
  },
  {
    name: 'three of five are dead, and the leader lives',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.stop(2, 3, 4),
        cluster => cluster.run(50),
      ),
  },
  {
    name: 'a follower is cut off',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.isolate(3),
        cluster => cluster.run(600),
      ),
  },
  {
    name: 'a follower is cut off and lacks entries',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.isolate(3),
        cluster => cluster.execute(0, ['set', 'key', 'missed']),
        cluster => cluster.run(100),
        cluster => cluster.heal(),
        cluster => cluster.filter([0], [3], 'AppendEntries'),
        cluster => cluster.run(30),
      ),
  },
  { name: 'the longest log ends in an older term', arrange: longestLog },
  { name: 'the leader is in the minority and has written there', arrange: leaderInMinority },
  {
    name: 'the leader is in the minority, and that of the majority is dead',
    arrange: () =>
      arranged(
        leaderInMinority(),
        cluster => cluster.stop(cluster.awaitLeader()),
        cluster => cluster.run(20),
      ),
  },
  {
    name: 'the leader died when a majority had its entry, before it told anybody that it is committed',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.filter([1, 2, 3, 4], [0], 'AppendEntriesReply'),
        cluster => cluster.submit(0, ['set', 'key', 'last']),
        cluster => cluster.run(5),
        cluster => cluster.stop(0),
        cluster => cluster.heal(),
      ),
  },
  {
    name: 'two of five were removed',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.remove(3),
        cluster => cluster.remove(4),
        cluster => cluster.run(100),
      ),
  },
  {
    name: 'two of five were removed, and one of the rest is dead',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.remove(3),
        cluster => cluster.remove(4),
        cluster => cluster.run(100),
        cluster => cluster.stop(1),
        cluster => cluster.run(50),
      ),
  },
  {
    name: 'a deposed leader still speaks for its term',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.isolate(0),
        cluster => cluster.run(120),
        cluster => electAlone(cluster, 1),
        cluster => cluster.heal(),
      ),
  },
  {
    name: 'two stand at once',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.stop(0),
        cluster => cluster.filter(cluster.all, cluster.all, 'PreVote'),
        cluster => cluster.run(600),
        cluster => cluster.heal(),
        cluster => cluster.order(1, { kind: 'campaign' }),
        cluster => cluster.order(2, { kind: 'campaign' }),
      ),
  },
  {
    name: 'the leader is dead, and first stands who lacks an entry',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.filter([0], [3], 'AppendEntries'),
        cluster => cluster.execute(0, ['set', 'key', 'missed']),
        cluster => cluster.run(100),
        cluster => cluster.stop(0),
        cluster => cluster.filter(cluster.all, cluster.all, 'PreVote'),
        cluster => cluster.run(600),
        cluster => cluster.heal(),
        cluster => cluster.order(3, { kind: 'campaign' }),
      ),
  },
  {
    name: 'a node from an older term stands',
    arrange: () =>
      arranged(
        settled(5),
        cluster => cluster.isolate(4),
        cluster => electAlone(cluster, 1),
        cluster => electAlone(cluster, 2),
        cluster => cluster.run(400),
        cluster => cluster.heal(),
        cluster => cluster.order(4, { kind: 'campaign' }),
      ),
  },
  {
    name: 'the leader has just written and nobody has it',
    arrange: () => arranged(settled(5), cluster => writeAlone(cluster, 0, 2)),
  },
  {
    name: 'two leaders in a row left entries of their own, and the older one leads again',
    arrange: () => {
      const cluster = settled(5);
      writeAlone(cluster, 0, 2);
      cluster.stop(0);
      cluster.heal();
      electAlone(cluster, 4);
      cluster.run(10);
      cluster.isolate(4);
      cluster.revive(0);
      electAlone(cluster, 0);
      cluster.run(10);
      return cluster;
    },
  },
];
