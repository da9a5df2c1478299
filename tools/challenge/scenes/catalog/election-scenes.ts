/**
 * Scenes about who may become the leader.
 *
 * @module
 */

import { isDelivered, type PeerMessage } from '../../traffic/traffic.ts';
import type { Director } from '../director.ts';
import { listed, without } from '../node-names.ts';
import type { Scene } from '../scene.ts';
import { hasReply } from '../scene-clients.ts';
import { SceneEnd } from '../scene-end.ts';
import { campaign, needMessageKinds } from '../steering/election.ts';
import { askForVotes, holdRivals, type Rivals } from '../steering/rivals.ts';

export const newTerm: Scene = {
  name: 'new-term',
  level: 'network',
  tests: 'vote-again',
  async play(director) {
    let [leader] = director.cast;
    for (let change = 0; change < 3; change++) {
      leader = await director.replaceLeader(director.cluster.nodes, leader);
      await director.commit(leader);
    }
  },
};

export const shorterLog: Scene = {
  name: 'shorter-log',
  level: 'network',
  tests: 'up-to-date',
  async play(director) {
    const [leader, a, ...voters] = director.cast;
    director.connect([leader, ...voters]);
    await director.commit(leader);
    if (await campaign(director, a, voters)) await director.readAll(a);
  },
};

export const longerOlderLog: Scene = {
  name: 'longer-older-log',
  level: 'network',
  tests: 'up-to-date',
  async play(director) {
    const [old, ...others] = director.cast;
    director.connect(others);
    await director.propose(old, 20);
    const leader = await director.leaderAmong(others);
    await director.commit(leader);
    const voters = without(others, leader);
    if (await campaign(director, old, voters)) await director.readAll(old);
    // Now a node with a shorter log of a newer term needs the vote of the old leader.
    const majority = [old, ...voters.slice(1)];
    director.connect(majority);
    await director.readAll(await director.leaderAmong(majority));
  },
};

export const duplicateVotes: Scene = {
  name: 'duplicate-votes',
  level: 'network',
  tests: 'majority-of-votes',
  async play(director) {
    needMessageKinds(director);
    const [leader, a, b, c, d] = director.cast;
    director.connect([leader, c, d]);
    await director.commit(leader);
    director.cluster.note(`each reply of ${b} arrives three times`);
    if (await campaign(director, a, [b], { replyCopies: 3 })) await readUnder(director, a, [b, c, d]);
  },
};

export const lateVotes: Scene = {
  name: 'late-votes',
  level: 'network',
  tests: 'majority-of-votes',
  async play(director) {
    needMessageKinds(director);
    const { cluster, cast, protocol } = director;
    const [leader, a, b, c, d] = cast;
    const others = [leader, b, c, d];
    const isRequest = ({ kind }: PeerMessage): boolean => protocol.campaignKinds.includes(kind);
    const mark = cluster.traffic.length;
    cluster.note(`the replies to ${a} are delayed`);
    await campaign(director, a, [b, c], { replyCopies: 0 });
    const votes = [b, c]
      .flatMap(voter => director.sentSince(mark, voter))
      .filter(message => message.to === a && !isDelivered(message) && !isRequest(message));
    if (votes.length === 0) throw new SceneEnd('not-reached', `${b} and ${c} did not reply to ${a}`);
    director.connect(others);
    await director.commit(await director.leaderAmong(others));
    const asked = cluster.traffic.length;
    await overtakeTerms(director, a, b);
    cluster.note(`${a} campaigns in a later term, and now receives the old replies of ${b} and ${c}`);
    for (const vote of votes) cluster.deliver(vote);
    const hasWon = (): boolean => director.sentSince(asked, a).some(director.isOfLeader);
    await director.allow(3, hasWon);
    if (hasWon()) await readUnder(director, a, [b, c, d]);
  },
  variations: [
    {
      name: 'one vote in each term',
      async play(director) {
        needMessageKinds(director);
        const [leader, a, b, c, d] = director.cast;
        // Their terms must stay below that of the candidate.
        director.cluster.pause([leader, c, d]);
        await campaign(director, a, [b]);
        director.cluster.resume([leader, d]);
        director.connect([leader, b, d]);
        await director.commit(await director.leaderAmong([leader, b, d]));
        await overtakeTerms(director, a, b);
        director.cluster.resume([c]);
        if (await campaign(director, a, [c])) await readUnder(director, a, [b, c, d]);
      },
    },
  ],
};

/** Waits until an isolated node has asked a voter twice more. With a lower term the others would reject it as a leader. */
async function overtakeTerms(director: Director, node: string, voter: string): Promise<void> {
  const mark = director.cluster.traffic.length;
  const requests = (): number =>
    director
      .sentSince(mark, node)
      .filter(({ to, kind }) => to === voter && director.protocol.campaignKinds.includes(kind)).length;
  for (const count of [1, 2])
    await director.expect(() => requests() >= count, `${node} was isolated, but began no new election`);
}

/** Connects a node that acts as a leader to followers, and reads there. It may find out that it does not lead. */
async function readUnder(director: Director, leader: string, followers: readonly string[]): Promise<void> {
  director.connect([leader, ...followers]);
  director.cluster.note(director.cluster.words.reads(leader));
  const reads = director.sendReads(leader);
  await director.allow(15, () => reads.every(hasReply));
}

/**
 * Lets two nodes campaign in the same term and ask the same voters, one after the other.
 *
 * @param between what the voters go through between the two
 * @param knowsTerm whether the voters learn the term before the first request
 */
async function twoCandidates(
  director: Director,
  between: 'nothing' | 'restart' | 'heartbeat',
  knowsTerm = false,
): Promise<void> {
  const { cluster, cast } = director;
  const voters = cast.slice(3);
  const { candidates, requests } = await holdRivals(director, [cast[1], cast[2]], voters);
  const [a, b] = candidates;
  if (knowsTerm) await tellTerm(director, a, voters);
  const mark = cluster.traffic.length;
  const leads = (node: string): boolean => director.sentSince(mark, node).some(director.isOfLeader);
  const ask = async (candidate: string): Promise<boolean> => {
    cluster.note(`${candidate} asks ${listed(voters)} for a vote`);
    const own = requests.filter(({ from, to }) => from === candidate && voters.includes(to));
    const { replies, areGrants } = await askForVotes(director, own);
    for (const reply of replies) cluster.deliver(reply);
    cluster.resume([candidate]);
    return areGrants;
  };
  // The grants show that the voters have voted, even if the candidate has given up waiting for them.
  const hasVotes = await ask(a);
  if (between === 'restart') await director.restart(voters);
  if (between === 'heartbeat') await deliverHeartbeat(director, a, voters, mark);
  await ask(b);
  await director.allow(10, () => hasVotes || leads(a));
  if (!hasVotes && !leads(a)) throw new SceneEnd('not-reached', `${listed(voters)} did not elect ${a}`);
  await director.allow(3, () => leads(b));
  if (leads(a) && leads(b)) await writeAndReadAtRivals(director, candidates, voters);
}

/** Lets a candidate refuse the voters' own, older vote requests. Its replies raise their term, and they have not voted in it yet. */
async function tellTerm(director: Director, candidate: string, voters: readonly string[]): Promise<void> {
  const { cluster, protocol } = director;
  const isRequest = ({ kind }: PeerMessage): boolean => protocol.campaignKinds.includes(kind);
  const mark = cluster.traffic.length;
  for (const voter of voters) {
    const request = cluster.traffic.findLast(
      one => one.from === voter && one.to === candidate && isRequest(one),
    );
    if (request !== undefined) cluster.deliver(request);
  }
  cluster.resume([candidate]);
  const refusals = (): readonly PeerMessage[] =>
    director.sentSince(mark, candidate).filter(one => voters.includes(one.to) && !isRequest(one));
  await director.allow(3, () => refusals().length >= voters.length);
  cluster.pause([candidate]);
  if (refusals().length < voters.length)
    throw new SceneEnd('not-reached', `${candidate} did not answer the vote requests of ${listed(voters)}`);
  cluster.note(`${listed(voters)} learn the new term from a refusal of ${candidate}`);
  // The voters stay paused until the vote request follows. They would otherwise time out and leave the term.
  for (const refusal of refusals()) cluster.deliver(refusal);
}

/** Lets a candidate win and restart. A rival of the same term then asks it for its vote. */
async function winnerRestarts(director: Director): Promise<void> {
  await director.varyTerm();
  director.shuffleCast();
  const { cluster, cast } = director;
  const voters = cast.slice(3);
  const { candidates, requests } = await holdRivals(director, [cast[1], cast[2]], voters);
  const [winner, rival] = candidates;
  const mark = cluster.traffic.length;
  cluster.note(`${winner} asks ${listed(voters)} for a vote`);
  const { replies } = await askForVotes(
    director,
    requests.filter(({ from, to }) => from === winner && voters.includes(to)),
  );
  for (const reply of replies) cluster.deliver(reply);
  cluster.resume([winner]);
  const leads = (): boolean => director.sentSince(mark, winner).some(director.isOfLeader);
  await director.allow(10, leads);
  if (!leads()) throw new SceneEnd('not-reached', `${listed(voters)} did not elect ${winner}`);
  await director.restart([winner]);
  cluster.note(`${rival} asks ${winner} for a vote`);
  await askForVotes(
    director,
    requests.filter(({ from, to }) => from === rival && to === winner),
  );
  cluster.resume([rival]);
}

async function writeAndReadAtRivals(
  director: Director,
  [a, b]: Rivals['candidates'],
  voters: readonly string[],
): Promise<void> {
  director.cluster.note(`${a} and ${b} both act as leaders`);
  director.connect([a, ...voters]);
  await director.commit(a);
  await readUnder(director, b, voters);
}

/** Delivers only the second message of a new leader. The first may contain a no-op, after which the voters would refuse a rival for its log. */
async function deliverHeartbeat(
  director: Director,
  leader: string,
  voters: readonly string[],
  mark: number,
): Promise<void> {
  const heartbeats = (): readonly PeerMessage[] =>
    voters.flatMap(voter =>
      director
        .sentSince(mark, leader)
        .filter(message => message.to === voter && director.isOfLeader(message))
        .slice(1, 2),
    );
  await director.allow(10, () => heartbeats().length === voters.length);
  if (heartbeats().length < voters.length)
    throw new SceneEnd('not-reached', `${leader} sent no heartbeats after the replies of ${listed(voters)}`);
  director.cluster.note(`${leader} wins, and its heartbeat reaches ${listed(voters)}`);
  for (const heartbeat of heartbeats()) director.cluster.deliver(heartbeat);
}

/** Lets two candidates of one term ask each other. Each is one vote short of a majority. */
async function rivalsAskEachOther(director: Director): Promise<void> {
  const { cluster, cast } = director;
  const [, , , c, d] = cast;
  const { candidates, requests } = await holdRivals(director, [cast[1], cast[2]], [c, d]);
  const [a, b] = candidates;
  const mark = cluster.traffic.length;
  cluster.note(`${a} and ${b} ask each other for a vote`);
  const asks = ({ from, to }: PeerMessage): boolean => (from === a ? [b, c] : [a, d]).includes(to);
  const { replies } = await askForVotes(director, requests.filter(asks));
  for (const reply of replies) cluster.deliver(reply);
  const bothLead = (): boolean =>
    candidates.every(node => director.sentSince(mark, node).some(director.isOfLeader));
  await director.allow(3, bothLead);
  if (bothLead()) await writeAndReadAtRivals(director, candidates, [c, d]);
}

export const twoVotes: Scene = {
  name: 'two-candidates',
  level: 'network',
  tests: 'one-vote',
  play: director => twoCandidates(director, 'nothing'),
  variations: [
    {
      name: 'own vote',
      play: rivalsAskEachOther,
    },
    {
      name: 'heartbeat between the requests',
      play: director => twoCandidates(director, 'heartbeat'),
    },
  ],
};

export const restartBetweenVotes: Scene = {
  name: 'restart-between-votes',
  level: 'restart',
  tests: 'store-vote',
  play: director => twoCandidates(director, 'restart'),
  variations: [
    {
      name: 'a term that the voters know',
      async play(director) {
        await director.varyTerm();
        director.shuffleCast();
        await twoCandidates(director, 'restart', true);
      },
    },
    { name: 'the winner restarts', play: winnerRestarts },
  ],
};
