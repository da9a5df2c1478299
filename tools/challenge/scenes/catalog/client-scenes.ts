/**
 * Scenes about what a node may tell a client.
 *
 * @module
 */
import { isOk } from '../../checkers/call.ts';
import { isAnswered } from '../../checkers/check-result.ts';
import { carries, type PeerMessage } from '../../traffic/traffic.ts';
import type { Director } from '../director.ts';
import { without } from '../node-names.ts';
import type { Scene, Variation } from '../scene.ts';
import { hasReply } from '../scene-clients.ts';
import { SceneEnd } from '../scene-end.ts';
import { elect, MUTED } from '../steering/election.ts';
import { writeName } from '../wording.ts';
import { restartAfterAck } from './log-scenes.ts';

/** The director numbers its keys from 1. */
const UNUSED_KEY = 0;
const LAB_COMMANDS = 8;

export const noFaults: Scene = {
  name: 'no-faults',
  level: 'network',
  tests: 'state-machine',
  async play(director) {
    const { cluster, cast } = director;
    const [leader] = cast;
    const { key, value: first } = await director.commit(leader);
    // A lab's Raft has no part in executing a cas.
    if (cluster.host.isLab) {
      await director.commitMany(leader, LAB_COMMANDS);
      return expectAppliedEverywhere(director);
    }
    const to = director.newValue();
    const swap = cluster.call(leader, { type: 'cas', key, from: first, to });
    await director.replied([swap]);
    if (swap.record.errorCode === 20 || swap.record.errorCode === 22)
      throw cluster.fail({
        ...{ ...cluster.now(), kind: 'reply', client: swap.record.client },
        text: `${leader} refused a cas from ${first}, which was the value of key ${key}`,
      });
    if (!isOk(swap.record))
      throw new SceneEnd('not-reached', `${leader} refused a cas: ${swap.record.problem}`);
    // The first has an old value. Only one of the other two may succeed.
    const rivals = [first, to, to].map(from =>
      cluster.call(leader, { type: 'cas', key, from, to: director.newValue() }),
    );
    await director.replied(rivals);
    const refused = rivals.find(({ record }) => !isAnswered(record));
    if (refused !== undefined)
      throw new SceneEnd('not-reached', `${leader} refused a cas: ${refused.record.problem}`);
    await readEverywhere(director);
    await expectAppliedEverywhere(director);
  },
};

/** The part of `no-faults` that the other scenes need. None of them sends a cas. */
export const withoutCas: Variation = {
  name: 'without cas',
  async play(director) {
    await director.commit(director.cast[0], director.firstKey);
    await readEverywhere(director);
  },
};

async function readEverywhere(director: Director): Promise<void> {
  const reads = [
    ...director.cluster.nodes.flatMap(node => director.sendReads(node)),
    ...director.sendReads(director.cast[0], [UNUSED_KEY]),
  ];
  await director.allow(5, () => reads.every(hasReply));
}

/** Replies show only what the leader has applied. A host that sees inside the nodes shows the followers too. */
async function expectAppliedEverywhere({ cluster, stepMs }: Director): Promise<void> {
  const { highest } = cluster.checks;
  const lagging = () => cluster.nodes.find(node => cluster.checks.appliedBy(node) < highest);
  await cluster.until(() => lagging() === undefined, stepMs);
  const node = lagging();
  if (node === undefined) return;
  const text = `index ${highest} was committed, but ${Math.round(stepMs / 1_000)} s later ${node} had applied only up to index ${cluster.checks.appliedBy(node)}, on a network without faults`;
  throw cluster.fail({ ...cluster.now(), kind: 'state', node, rule: 'apply-everywhere', text });
}

export const deposedLeaderReads: Scene = {
  name: 'deposed-leader-reads',
  level: 'network',
  tests: 'confirm-reads',
  async play(director) {
    const [old, a, ...majority] = director.cast;
    const mark = director.cluster.traffic.length;
    const { key } = await director.commit(old);
    await director.allow(2);
    director.needUnchallenged(old, mark);
    // The follower is isolated, too. Its vote requests would tell the old leader of a newer term.
    director.connect(majority);
    // Otherwise a leader that steps down without a quorum would do so before the reads arrive.
    director.cluster.pause([old]);
    director.cluster.note(`${old} is paused`);
    await director.commit(await director.leaderAmong(majority), key);
    director.cluster.note(`${old} resumes, and ${director.cluster.words.reads(`${old} and ${a}`, key)}`);
    const reads = [old, a].flatMap(node => director.sendReads(node, [key]));
    director.cluster.resume([old]);
    await director.allow(8, () => reads.every(hasReply));
  },
};

export const deposedLeaderWrites: Scene = {
  name: 'deposed-leader-writes',
  level: 'network',
  tests: 'commit-majority',
  async play(director) {
    const { cluster, cast } = director;
    const [old, a, ...majority] = cast;
    director.connect([old, a], majority);
    const { admits } = cluster;
    cluster.note(`each message from ${a} to ${old} arrives twice`);
    cluster.admits = message => {
      if (message.from === a && message.to === old) cluster.deliver(message);
      return admits(message);
    };
    await director.propose(old);
    await director.readAll(await director.leaderAmong(majority));
  },
};

export const evenSplit: Scene = {
  name: 'even-split',
  level: 'network',
  tests: 'commit-majority',
  nodes: 4,
  async play(director) {
    const { cluster, cast, protocol } = director;
    const [old, a, b, c] = cast;
    const mark = cluster.traffic.length;
    director.connect([old, a], [b, c]);
    const write = await director.propose(old);
    const sentInOtherHalf = (): readonly PeerMessage[] =>
      [b, c].flatMap(node => director.sentSince(mark, node));
    await director.expect(
      () => sentInOtherHalf().length > 0,
      `${b} and ${c} heard no leader, but sent nothing`,
    );
    await director.allow(protocol.campaignKinds.length === 0 ? 20 : 8, () =>
      sentInOtherHalf().some(director.isOfLeader),
    );
    // The acknowledgement is the proof. The write can get lost only if the other half elects a leader, too.
    director.noteAcknowledged(write);
    const rival = sentInOtherHalf().find(director.isOfLeader)?.from;
    if (rival === undefined) return;
    cluster.note(`${rival} acts as a leader, too`);
    const reads = director.sendReads(rival);
    await director.allow(5, () => reads.every(hasReply));
  },
};

export const newLeaderReads: Scene = {
  name: 'new-leader-reads',
  level: 'network',
  tests: 'read-after-commit',
  async play(director) {
    director.needValues();
    const { cluster, cast } = director;
    const [old, a, b, c, d] = cast;
    const { key } = await director.commit(old);
    const write = director.write(old, key);
    const informed = new Set<string>();
    cluster.note(`${a} and ${b} receive ${writeName(write.call)}, but do not learn that it is committed`);
    cluster.admits = message => {
      if (message.from !== old) return true;
      if (![a, b].includes(message.to) || informed.has(message.to) || hasReply(write.call)) return false;
      if (carries(message, write.value)) informed.add(message.to);
      return true;
    };
    await director.acknowledged([write]);
    director.noteAcknowledged(write);
    await elect(director, a, [b, c, d], MUTED);
    cluster.note(`${cluster.words.reads(a, key)}, before ${a} has sent anything as the leader`);
    const reads = director.sendReads(a, [key]);
    const hasReplies = (): boolean => reads.every(hasReply);
    await director.allow(0, hasReplies);
    cluster.note(`${c} and ${d} confirm ${a} as the leader, but do not receive the entry that they lack`);
    cluster.admits = message =>
      message.from === a
        ? [c, d].includes(message.to) && !carries(message, write.value)
        : message.to === a && [c, d].includes(message.from);
    const mark = cluster.traffic.length;
    const leads = (): boolean => director.sentSince(mark, a).some(director.isOfLeader);
    await director.allow(10, () => leads() || hasReplies());
    if (director.protocol.leaderKinds.length > 0 && !leads() && !hasReplies())
      throw new SceneEnd('not-reached', `${a} stepped down too early`);
    await director.allow(4, hasReplies);
    director.connect(without(cluster.nodes, old));
    await director.allow(5, hasReplies);
  },
};

/** Sends a write to a follower, and then a newer one to the leader. @returns the messages with which the follower forwarded the first */
export async function forwardAndOverwrite(director: Director): Promise<readonly PeerMessage[]> {
  const { cluster, cast, protocol } = director;
  const [leader, a] = cast;
  const mark = cluster.traffic.length;
  const write = director.write(a);
  const isSent = (): boolean => director.sentSince(mark, a).some(message => carries(message, write.value));
  await cluster.until(() => hasReply(write.call) || isSent(), director.stepMs);
  await director.allow(10, () => hasReply(write.call));
  const forwarded = director
    .sentSince(mark, a)
    .filter(message => message.to === leader && (!protocol.showsValues || carries(message, write.value)));
  if (write.call.record.outcome === 'failed' || (forwarded.length === 0 && !isOk(write.call.record))) {
    // The leader must still lead. Otherwise the follower may only have refused because of an election.
    await director.commit(leader);
    throw new SceneEnd('not-applicable', 'followers do not forward requests');
  }
  if (forwarded.length === 0) throw new SceneEnd('not-reached', `${a} sent the write to another node`);
  cluster.note(`${a} forwards the write of ${write.value} to key ${write.key}`);
  // Some followers do not pass the reply on. A read then shows that the write has taken effect.
  if (!isOk(write.call.record)) await director.readAll(leader);
  await director.commit(leader, write.key);
  return forwarded;
}

export async function forwardAgain(
  director: Director,
  leader: string,
  forwarded: readonly PeerMessage[],
): Promise<void> {
  // The read shows that the key is still right before the request arrives.
  await director.readAll(leader);
  director.cluster.note(`the forwarded request reaches ${leader} again`);
  for (const message of forwarded) director.cluster.deliver(message);
  await director.commit(leader);
  await director.readAll(leader);
}

export const forwardedTwice: Scene = {
  name: 'forwarded-twice',
  level: 'duplicates',
  tests: 'execute-once',
  play: async director => forwardAgain(director, director.cast[0], await forwardAndOverwrite(director)),
  variations: [
    {
      name: 'after an election',
      async play(director) {
        const { cluster, cast } = director;
        const [old, ...others] = cast;
        const forwarded = await forwardAndOverwrite(director);
        const leader = await director.replaceLeader(cluster.nodes, old);
        director.connect([old, ...others]);
        await director.commit(leader);
        // The old leader may pass the request on to its successor.
        await director.allow(2);
        for (const message of forwarded) cluster.deliver(message);
        await director.commit(leader);
        await director.allow(2);
        await elect(director, old, without(others, leader));
        await forwardAgain(director, old, forwarded);
      },
    },
  ],
};

export const forwardedAfterRestart: Scene = {
  name: 'forwarded-after-restart',
  level: 'duplicates',
  tests: 'execute-once',
  needs: [forwardedTwice.name, restartAfterAck.name],
  async play(director) {
    const [leader, ...followers] = director.cast;
    const forwarded = await forwardAndOverwrite(director);
    director.connect();
    await director.restart([leader]);
    await elect(director, leader, followers);
    await forwardAgain(director, leader, forwarded);
  },
};
