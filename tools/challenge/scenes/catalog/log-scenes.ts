/**
 * Scenes about the replication of the log.
 *
 * @module
 */
import { isOk } from '../../checkers/call.ts';
import { carries, isDelivered, type PeerMessage, valuesOf } from '../../traffic/traffic.ts';
import { DEAF } from '../diagnosis/steps/elections.ts';
import type { Director, Write } from '../director.ts';
import { listed, without } from '../node-names.ts';
import type { Scene, Variation } from '../scene.ts';
import { hasReply } from '../scene-clients.ts';
import { SceneEnd } from '../scene-end.ts';
import { campaign, elect, MUTED, needMessageKinds } from '../steering/election.ts';
import { deliverAgain, deliverAndWait, probeLogs } from '../steering/late-messages.ts';
import { writeName } from '../wording.ts';
import { MANY_WRITES } from './combined.ts';

/** The forms of figure 8 differ in what tempts the leader to commit the old entry. */
type Figure8Form =
  /** The entry reaches a bare majority. */
  | 'majority'
  /** The leader has so many entries that it must send the oldest ones without its new no-op. */
  | 'backlog'
  /** The entry reaches all nodes but one. A leader that does not count itself needs that many copies. */
  | 'four copies'
  /** The leader has an entry of its own term when the replies arrive, but no other node has it. */
  | 'own entry';

async function playFigure8(director: Director, form: Figure8Form): Promise<void> {
  needMessageKinds(director);
  director.needValues();
  const isVaried = form === 'four copies' || form === 'own entry';
  if (isVaried) {
    await director.varyTerm();
    director.shuffleCast();
  }
  const { cluster, cast, random } = director;
  // The names of the figure.
  const [s1, s2, s3, s4, s5] = cast;
  director.connect();
  // A leader that sends few entries per message then sends the first one without any of its new term.
  const old = await director.propose(s1, isVaried ? 12 + random.below(12) : 12);
  if (form === 'backlog') {
    await director.fillLog(s1);
    // Otherwise it may send all entries again with each heartbeat.
    cluster.pause([s1]);
  }
  await elect(director, s5, [s3, s4], MUTED);
  await director.propose(s5, isVaried ? 1 + random.below(3) : 1);
  cluster.resume([s1]);
  const hasThirdCopy = form === 'four copies' || (form === 'own entry' && random.chance(0.5));
  await replicateOldEntry(director, old, hasThirdCopy ? [s2, s3, s4] : [s2, s3], form === 'own entry');
  if (!(await campaign(director, s5, [s2, s3, s4]))) {
    // The entry is safe. The other nodes would need a long time for the backlog.
    if (form === 'backlog') throw new SceneEnd('passed', `${s5} cannot overwrite the entry`);
    return;
  }
  await director.readAll(s5);
  await readStateOf(director, s1, s5);
}

/** Elects the first leader again, and lets it send its old entry to these followers, but nothing after that. */
async function replicateOldEntry(
  director: Director,
  old: Write,
  followers: readonly string[],
  getsOwnEntry: boolean,
): Promise<void> {
  const { cluster, cast } = director;
  const [leader, , informedVoter] = cast;
  const served = new Set<string>();
  const heldReplies: PeerMessage[] = [];
  await elect(director, leader, followers, {
    // This voter refuses the entries, and tells it of the newer term.
    admitsOfOldLeader: ({ to }) => to === informedVoter,
    admitsOfWinner(message) {
      if (served.has(message.to)) return false;
      if (carries(message, old.value)) served.add(message.to);
      return true;
    },
    admitsToWinner(message) {
      const isHeld = getsOwnEntry && served.has(message.from);
      if (isHeld && !director.protocol.campaignKinds.includes(message.kind)) heldReplies.push(message);
      return !isHeld;
    },
  });
  await director.expect(() => served.size === followers.length, `${leader} did not replicate its old entry`);
  if (getsOwnEntry) {
    await director.propose(leader);
    for (const reply of heldReplies) cluster.deliver(reply);
  }
  await director.allow(6, () => isOk(old.call.record));
  cluster.note(
    `${leader} has replicated the first entry of its earlier term to ${listed(followers)}, a majority`,
  );
}

export const figure8: Scene = {
  name: 'figure-8',
  level: 'network',
  tests: 'commit-own-term',
  play: director => playFigure8(director, 'majority'),
  variations: [
    { name: 'four copies', play: director => playFigure8(director, 'four copies') },
    { name: 'an entry of its own term', play: director => playFigure8(director, 'own entry') },
    { name: 'long backlog', play: director => playFigure8(director, 'backlog') },
  ],
};

/** Lets a node catch up with the leader, and elects it. Only the given nodes take part. @returns its followers */
async function catchUpAndElect(
  director: Director,
  node: string,
  known: string,
  nodes = director.cluster.nodes,
): Promise<readonly string[]> {
  // The node is part of the only majority, so a write is acknowledged only after the node has caught up.
  const majority = [node, known, ...without(nodes, node, known).slice(0, 1)];
  director.connect(majority);
  const leader = await director.leaderAmong(majority);
  await director.commit(leader);
  await director.allow(2);
  if (leader === node) return without(majority, node);
  const voters = without(nodes, node, leader);
  await elect(director, node, voters);
  return voters;
}

/** Reads all keys at a node. Clients see the state machine of a node only while it leads. */
async function readStateOf(director: Director, node: string, known: string): Promise<void> {
  await catchUpAndElect(director, node, known);
  await director.readAll(node);
}

/** Delivers the messages of the leader to these followers, but not their replies. @returns the replies to one new write */
async function holdAcks(
  director: Director,
  leader: string,
  followers: readonly string[],
): Promise<readonly PeerMessage[]> {
  director.needValues();
  const { cluster, protocol } = director;
  const mark = cluster.traffic.length;
  const informed = new Set<string>();
  const answered = new Set<string>();
  const { call, value } = director.write(leader);
  cluster.admits = message => {
    const { from, to } = message;
    if (informed.has(from)) answered.add(from);
    // A leader may wait for the reply to its last heartbeat before it sends the write.
    if (from !== leader) return followers.includes(from) && to === leader && !informed.has(from);
    if (followers.includes(to) && carries(message, value)) informed.add(to);
    return followers.includes(to);
  };
  await director.expect(
    () => answered.size === followers.length,
    `${listed(followers)} did not reply to ${leader}`,
  );
  await director.allow(0);
  const hasCampaigned = (node: string): boolean =>
    director.sentSince(mark, node).some(({ kind }) => protocol.campaignKinds.includes(kind));
  if (followers.some(hasCampaigned))
    throw new SceneEnd('not-reached', `a follower of ${leader} timed out too early`);
  cluster.note(`${writeName(call)} reaches ${listed(followers)}, but the replies are delayed`);
  return followers
    .flatMap(follower => director.sentSince(mark, follower))
    .filter(message => message.to === leader && !isDelivered(message));
}

/** Sends a write to a leader in a minority, and then the delayed replies. If it acknowledges the write, the majority must have it. */
async function writeInMinority(
  director: Director,
  minority: readonly [string, ...string[]],
  acks: readonly PeerMessage[] = [],
): Promise<void> {
  const { cluster } = director;
  const [leader] = minority;
  director.connect(minority);
  const write = await director.propose(leader);
  if (acks.length > 0) cluster.note(`${leader} receives the delayed replies`);
  for (const ack of acks) cluster.deliver(ack);
  await director.allow(1, () => hasReply(write.call));
  director.noteAcknowledged(write);
  // On a busy machine the acknowledgement may still come during the next election.
  const majority = without(cluster.nodes, ...minority);
  director.connect(majority);
  await director.readAll(await director.leaderAmong(majority));
}

export const lateAcks: Scene = {
  name: 'late-acks',
  level: 'network',
  tests: 'commit-majority',
  async play(director) {
    const [old, a, ...others] = director.cast;
    director.connect([old, a]);
    await director.propose(old, 20);
    await director.allow(1);
    const acks = await holdAcks(director, old, [a]);
    director.connect(others);
    const leader = await director.leaderAmong(others);
    // The old leader loses its entries, and leads again with a log that is shorter than the replies say.
    const [follower = ''] = await catchUpAndElect(director, old, leader, [old, ...others]);
    await director.commit(old);
    await writeInMinority(director, [old, follower], acks);
  },
  variations: [
    {
      name: 'same term',
      async play(director) {
        const [leader, a, b] = director.cast;
        await writeInMinority(director, [leader], await holdAcks(director, leader, [a, b]));
      },
    },
  ],
};

export const lateAppend: Scene = {
  name: 'late-append',
  level: 'network',
  tests: 'keep-entries',
  async play(director) {
    const { cluster, cast, protocol } = director;
    const [leader, a, b, c, d] = cast;
    const mark = cluster.traffic.length;
    const { key } = await director.commit(leader);
    await director.allow(2);
    const old = director
      .sentSince(mark, leader)
      .filter(message => [a, b].includes(message.to))
      .filter(message => protocol.leaderKinds.length === 0 || director.isOfLeader(message));
    director.connect([leader, a, b]);
    const { value } = await director.commit(leader, key);
    director.connect();
    // The replies to the next entry show whether the followers still have this one. A leader with open entries may send no heartbeats.
    const [cutAt, next] = [cluster.traffic.length, director.write(leader)];
    const probes = (): readonly PeerMessage[] =>
      [a, b].flatMap(
        node =>
          director.sentSince(cutAt, leader).find(one => one.to === node && carries(one, next.value)) ?? [],
      );
    await director.allow(1, () => probes().length === 2 || !protocol.showsValues);
    cluster.note(`${a} and ${b} receive older messages of ${leader} again`);
    await deliverAgain(director, old.toReversed());
    await director.allow(0);
    await deliverAndWait(
      director,
      probes().filter(probe => !carries(probe, value)),
    );
    if (await campaign(director, c, [a, b, d])) return director.readAll(c);
    await elect(director, a, [b, c, d]);
    await director.readAll(a);
  },
  variations: [{ name: 'uncommitted entries', play: lateAppendBeforeCommit }],
};

/** Repeats an old AppendEntries while the followers do not know yet that its entry and the next one are committed. */
async function lateAppendBeforeCommit(director: Director): Promise<void> {
  const { cluster, cast } = director;
  const [leader, a, b, c, d] = cast;
  const mark = cluster.traffic.length;
  await holdAcks(director, leader, [a, b, c, d]);
  const sentTo = (node: string): readonly PeerMessage[] =>
    director.sentSince(mark, leader).filter(({ to }) => to === node);
  const old = [a, b].flatMap(node => sentTo(node).find(message => valuesOf(message).size > 0) ?? []);
  cluster.admits = ({ from, to }) => from === leader && [a, b].includes(to);
  const write = director.write(leader);
  const hasConfirmed = (node: string): boolean => {
    const sentAt = sentTo(node).find(message => carries(message, write.value))?.order ?? Infinity;
    return director.sentSince(mark, node).some(({ order }) => order > sentAt);
  };
  await director.allow(10, () => [a, b].every(hasConfirmed));
  if (![a, b].every(hasConfirmed))
    throw new SceneEnd('not-applicable', 'the leader sends no new entries before the followers have replied');
  cluster.admits = () => false;
  await director.allow(0);
  const acks = [a, b]
    .flatMap(node => director.sentSince(mark, node))
    .filter(one => one.to === leader && !isDelivered(one));
  cluster.note(`a second entry reaches ${a} and ${b}, and then the first message again`);
  await deliverAgain(director, old);
  cluster.note(`${leader} receives the delayed replies`);
  for (const ack of acks) cluster.deliver(ack);
  await director.acknowledged([write]);
  director.noteAcknowledged(write);
  // The replies to the next heartbeats show whether the followers still have the entry.
  cluster.admits = message =>
    message.from === leader && [a, b].includes(message.to) && valuesOf(message).size === 0;
  await director.allow(1);
  if (await campaign(director, c, [a, b, d])) await director.readAll(c);
}

async function appendOfOldTerm(director: Director, restartsFollowers: boolean): Promise<void> {
  const { cluster, cast } = director;
  const [old, ...others] = cast;
  director.connect(others);
  const mark = cluster.traffic.length;
  await director.propose(old);
  const delayed = director.sentSince(mark, old);
  const leader = await director.leaderAmong(others);
  await director.commit(leader);
  const followers = without(others, leader);
  director.connect();
  if (restartsFollowers) await director.restart(followers);
  cluster.note(`${listed(followers)} receive the delayed messages of ${old}`);
  for (const message of delayed) if (followers.includes(message.to)) cluster.deliver(message);
  director.sendReads(old);
  if (await campaign(director, old, followers)) await director.readAll(old);
}

export const oldTermAppend: Scene = {
  name: 'old-term-append',
  level: 'network',
  tests: 'reject-old-term',
  play: director => appendOfOldTerm(director, false),
  variations: [
    {
      name: 'only refusals come back',
      async play(director) {
        const { cluster, cast, protocol } = director;
        const [old, ...others] = cast;
        const leader = await director.replaceLeader(cluster.nodes, old);
        const followers = without(others, leader);
        const mark = cluster.traffic.length;
        cluster.note(
          `the heartbeats of ${old} reach ${listed(followers)} again, and only their replies come back`,
        );
        cluster.admits = message =>
          message.from === old
            ? followers.includes(message.to) && director.isOfLeader(message)
            : message.to !== old ||
              !(director.isOfLeader(message) || protocol.campaignKinds.includes(message.kind));
        const hasSteppedDown = (): boolean =>
          director.sentSince(mark, old).some(({ kind }) => protocol.campaignKinds.includes(kind));
        await cluster.until(hasSteppedDown, 1.5 * Math.max(DEAF.ms, DEAF.replies * protocol.heartbeatMs));
      },
    },
  ],
};

export const restartInNewTerm: Scene = {
  name: 'restart-in-new-term',
  level: 'restart',
  tests: 'store-vote',
  play: director => appendOfOldTerm(director, true),
};

export const farBehind: Scene = {
  name: 'far-behind',
  level: 'network',
  tests: 'repair-log',
  async play(director) {
    const [leader, behind, ...others] = director.cast;
    director.connect([leader, ...others]);
    await director.acknowledged(Array.from({ length: 30 }, () => director.write(leader)));
    director.cluster.note(`${leader} commits 30 entries that ${behind} does not receive`);
    await readStateOf(director, behind, await director.replaceLeader([leader, ...others], leader));
  },
};

export const conflictingLog: Scene = {
  name: 'conflicting-log',
  level: 'network',
  tests: 'check-previous',
  async play(director) {
    const [old, ...others] = director.cast;
    director.connect(others);
    await director.propose(old, 20);
    const leader = await director.leaderAmong(others);
    await director.commit(leader);
    await director.commit(leader);
    await readStateOf(director, old, await director.replaceLeader(others, leader));
  },
  variations: [
    {
      name: 'longer follower',
      async play(director) {
        const [old, a, b, c] = director.cast;
        director.connect();
        await director.propose(old, 20);
        // Without a write, a leader that appends no no-op has nothing that conflicts with those entries.
        await elect(director, a, [b, c]);
        director.connect([a, b, c, old]);
        // A refusal may make the old leader campaign at once, and so depose the new one.
        const { admits } = director.cluster;
        director.cluster.admits = one => admits(one) && !(one.from === old && director.isOfLeader(one));
        await director.allow(2);
        await writeInMinority(director, [a, b]);
      },
    },
  ],
};

/** A restarted node does not know which of its entries are committed. */
export const restartWithConflict: Variation = {
  name: 'restart with uncommitted entries',
  async play(director) {
    const [old, ...others] = director.cast;
    director.connect(others);
    await director.propose(old, 3);
    await director.restart([old]);
    const leader = await director.leaderAmong(others);
    await director.commit(leader);
    await readStateOf(director, old, leader);
  },
};

export const restartAfterAck: Scene = {
  name: 'restart-after-ack',
  level: 'restart',
  tests: 'store-log',
  async play(director) {
    const { cluster, cast } = director;
    const [leader, a, b, c, d] = cast;
    director.connect([leader, a, b]);
    await director.commit(leader);
    cluster.admits = () => false;
    await director.restart([leader, a, b]);
    await probeLogs(director, leader, [a, b]);
    // Each majority now contains only one node that had the entry: first a follower, then the leader.
    director.connect([a, c, d]);
    const second = await director.leaderAmong([a, c, d]);
    await director.readAll(second);
    await director.commit(second);
    cluster.admits = () => false;
    await director.restart(cluster.nodes);
    director.connect([second, leader, b]);
    await director.readAll(await director.leaderAmong([second, leader, b]));
  },
};

export const restartAfterMany: Scene = {
  name: 'restart-after-many',
  level: 'restart',
  tests: 'restore-state',
  async play(director) {
    const { cluster, cast } = director;
    const [leader, ...followers] = cast;
    await director.commitMany(leader, MANY_WRITES);
    await director.allow(2);
    cluster.admits = () => false;
    await director.restart(cluster.nodes);
    await probeLogs(director, leader, followers);
  },
};
