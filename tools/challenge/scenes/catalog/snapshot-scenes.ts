/**
 * Scenes about snapshots. All but the first are left out if the first sees none.
 *
 * @module
 */

import type { PeerMessage } from '../../traffic/traffic.ts';
import type { Director } from '../director.ts';
import { without } from '../node-names.ts';
import type { Scene } from '../scene.ts';
import { SceneEnd } from '../scene-end.ts';
import { campaign, elect } from '../steering/election.ts';
import { deliverAgain, probeLogs } from '../steering/late-messages.ts';
import { leaveBehind, sendSnapshot, snapshotTest } from '../steering/snapshots.ts';
import { forwardAgain, forwardAndOverwrite, forwardedTwice } from './client-scenes.ts';
import { restartAfterAck } from './log-scenes.ts';

/** Reads all keys at a follower of the leader. Clients see the state of a node only while it leads. */
async function readAsLeader(director: Director, node: string, leader: string): Promise<void> {
  if (node !== leader) await elect(director, node, without(director.cluster.nodes, node, leader));
  await director.readAll(node);
}

/** The service of a lab takes a snapshot every 10 entries. With these numbers of missed entries, 10 rounds end at each distance to it. */
const EDGE = { missed: [1, 3], rounds: 10 } as const;

/** Lets a follower miss a few entries again and again, so that it needs the last entries of a snapshot, or the first after it. */
async function lagAtSnapshotEdge(director: Director): Promise<void> {
  const { cluster } = director;
  director.connect(cluster.nodes);
  const leader = await director.leaderAmong(cluster.nodes);
  const [follower = ''] = without(cluster.nodes, leader);
  const connected = cluster.admits;
  for (const missed of EDGE.missed) {
    cluster.note(`${follower} misses ${missed} of the entries and catches up, ${EDGE.rounds} times`);
    for (let round = 0; round < EDGE.rounds; round++) {
      cluster.admits = ({ to }) => to !== follower;
      cluster.pause([follower]);
      for (let count = 0; count < missed; count++) director.write(leader);
      await director.allow(2);
      cluster.admits = connected;
      cluster.resume([follower]);
      await director.allow(3, () => cluster.checks.appliedBy(follower) === cluster.checks.highest);
    }
  }
}

export const snapshotCatchUp: Scene = {
  name: 'snapshot-catch-up',
  level: 'snapshot',
  tests: 'install-snapshot',
  async play(director) {
    const [, behind] = director.cast;
    const { leader } = await sendSnapshot(director, behind);
    await readAsLeader(director, behind, leader);
    // Only the host of a lab sees applied entries, and only there the distance between snapshots is known.
    if (director.cluster.checks.highest > 0) await lagAtSnapshotEdge(director);
  },
  variations: [
    {
      name: 'conflicting log',
      async play(director) {
        const [old, ...others] = director.cast;
        director.connect(others);
        // Its log is then longer than the snapshot.
        await director.propose(old, 2 * (director.knowledge.writesForSnapshot ?? 0));
        const next = await director.leaderAmong(others);
        director.recast(next);
        const { leader } = await sendSnapshot(director, old);
        await readAsLeader(director, old, leader);
      },
    },
  ],
};

const needs = [snapshotCatchUp.name];

/** @param isOutdated whether the follower first gets so many entries that it takes a newer snapshot itself */
async function repeatSnapshot(director: Director, isOutdated: boolean): Promise<void> {
  const { cluster, knowledge } = director;
  const [, a] = director.cast;
  const { leader, snapshots, partner } = await sendSnapshot(director, a);
  if (leader === a || snapshots.at(-1)?.from !== leader)
    throw new SceneEnd('not-reached', `the leader changed after the snapshot for ${a}`);
  if (isOutdated) await director.commitMany(leader, knowledge.writesForSnapshot ?? 0);
  await director.commit(leader);
  await director.commit(leader);
  await director.allow(2);
  director.connect();
  cluster.note(`the snapshot reaches ${a} again`);
  // The follower has campaigned while it was cut off, and has refused the snapshots of older terms.
  const last = snapshots.at(-1);
  await deliverAgain(
    director,
    snapshots.filter(({ from, term }) => from === leader && term === last?.term),
  );
  await probeLogs(director, leader, [a]);
  const [c = '', d = ''] = without(cluster.nodes, leader, a, partner);
  if (await campaign(director, c, [a, d])) return director.readAll(c);
  await elect(director, a, [c, d]);
  await director.readAll(a);
}

export const lateSnapshot: Scene = {
  name: 'late-snapshot',
  level: 'snapshot',
  tests: 'late-snapshot',
  needs,
  play: director => repeatSnapshot(director, false),
  variations: [{ name: 'after a newer snapshot', play: director => repeatSnapshot(director, true) }],
};

/** Lets a follower fall behind until the leader sends it a snapshot. It then receives nothing else, or with `isHeld` nothing at all. */
async function stopAtSnapshot(
  director: Director,
  behind: string,
  nodes: readonly string[],
  isHeld: boolean,
): Promise<readonly PeerMessage[]> {
  const { cluster, knowledge } = director;
  const isSnapshot = snapshotTest(director);
  const snapshots: PeerMessage[] = [];
  if (knowledge.writesForSnapshot === null) await sendSnapshot(director, behind, nodes);
  await leaveBehind(director, behind, nodes, knowledge.writesForSnapshot ?? 0, null);
  director.connect(nodes);
  const { admits } = cluster;
  cluster.admits = message => {
    if (message.to === behind && admits(message) && isSnapshot(message)) {
      snapshots.push(message);
      return !isHeld;
    }
    const isCut = snapshots.length > 0 && (message.to === behind || (message.from === behind && isHeld));
    return admits(message) && !isCut;
  };
  await director.expect(() => snapshots.length > 0, `${behind} received no snapshot this time`);
  return snapshots;
}

/** Two snapshots with the same state may differ by a few digits of their ids. */
const SAME_SIZE_LETTERS = 6;

export const voteAfterSnapshot: Scene = {
  name: 'vote-after-snapshot',
  level: 'snapshot',
  tests: 'up-to-date',
  needs,
  async play(director) {
    const { cluster, cast } = director;
    const [leader, a, b, c, d] = cast;
    director.connect([leader, a, b]);
    await director.commit(leader);
    const nodes = without(cluster.nodes, c);
    await stopAtSnapshot(director, a, nodes, false);
    await director.allow(2);
    cluster.note(`${a} receives a snapshot and no entry after it`);
    if (await campaign(director, c, [a, b, d])) await director.readAll(c);
  },
  variations: [
    {
      name: 'own snapshot',
      async play(director) {
        const { cluster, knowledge } = director;
        const [, c] = director.cast;
        // The snapshots that the leader keeps sending show when it takes a new one.
        const snapshots = await stopAtSnapshot(director, c, cluster.nodes, true);
        const others = without(cluster.nodes, c);
        const leader = await director.leaderAmong(others);
        const sizeNow = async (): Promise<number> => {
          const count = snapshots.length;
          await director.allow(5, () => snapshots.length > count + 1);
          if (snapshots.length > count) return snapshots.at(-1)?.line.length ?? 0;
          throw new SceneEnd('not-applicable', 'the leader does not show when it takes a snapshot');
        };
        const before = await sizeNow();
        for (let count = 0; Math.abs((await sizeNow()) - before) <= SAME_SIZE_LETTERS; count++) {
          if (count > Math.min(MAX_SINGLE_WRITES, knowledge.writesForSnapshot ?? 0))
            throw new SceneEnd('not-applicable', `the leader took no snapshot in ${count} single entries`);
          await director.acknowledged([director.write(leader)]);
        }
        cluster.note(`${leader} has just taken a snapshot of its whole log`);
        if (await campaign(director, c, others)) await director.readAll(c);
      },
    },
  ],
};

const MAX_SINGLE_WRITES = 50;

export const restartAfterSnapshot: Scene = {
  name: 'restart-after-snapshot',
  level: 'snapshot',
  tests: 'restore-state',
  needs: [...needs, restartAfterAck.name],
  async play(director) {
    const { cluster } = director;
    const [, behind] = director.cast;
    const { leader, partner } = await sendSnapshot(director, behind);
    // A read shows that the installed snapshot was complete before the restart.
    await readAsLeader(director, behind, leader);
    await director.allow(2);
    director.connect();
    await director.restart([behind, partner]);
    await probeLogs(director, behind, [partner]);
    // One restarted node has installed its snapshot, and the other has taken its own.
    for (const node of [behind, partner]) {
      await elect(director, node, without(cluster.nodes, node));
      await director.readAll(node);
    }
  },
};

export const forwardedAfterSnapshot: Scene = {
  name: 'forwarded-after-snapshot',
  level: 'snapshot',
  tests: 'execute-once',
  needs: [...needs, restartAfterAck.name, forwardedTwice.name],
  async play(director) {
    const { cluster, cast } = director;
    const [old, , behind] = cast;
    const forwarded = await forwardAndOverwrite(director);
    await sendSnapshot(director, behind);
    await director.allow(2);
    director.connect();
    await director.restart([old]);
    await elect(director, old, without(cluster.nodes, old));
    await forwardAgain(director, old, forwarded);
  },
};
