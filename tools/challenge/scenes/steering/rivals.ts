/**
 * Makes two nodes candidates of the same term, and lets a scene decide when their vote requests arrive.
 *
 * @module
 */

import { answerOf, type PeerMessage } from '../../traffic/traffic.ts';
import type { Director } from '../director.ts';
import { listed, without } from '../node-names.ts';
import { SceneEnd } from '../scene-end.ts';
import { needMessageKinds } from './election.ts';

/** A voter times out once before it is paused, and may do so again when it resumes. The candidates must still be ahead then. */
const TIMEOUTS = 3;

export interface Rivals {
  /** The candidate that timed out last comes first. It has been paused for the shortest time, so it still waits for votes. */
  readonly candidates: readonly [string, string];
  readonly requests: readonly PeerMessage[];
}

/**
 * Holds the vote requests of two candidates in one term. Afterwards all links are cut, and candidates and voters are paused.
 *
 * A voter may ignore requests while it believes in a leader (section 6 of the paper). So each voter must first have timed out itself. With
 * pre-vote that leaves its term unchanged, and the voters answer the pre-votes.
 */
export async function holdRivals(
  director: Director,
  candidates: readonly [string, string],
  voters: readonly string[],
): Promise<Rivals> {
  needMessageKinds(director);
  const { cluster, protocol } = director;
  const { campaignKinds } = protocol;
  const hasPreVote = campaignKinds.length > 1;
  const firstTerm = cluster.traffic.findLast(director.isOfLeader)?.term ?? null;
  const [mark, held, timedOut] = [cluster.traffic.length, [] as PeerMessage[], new Set<string>()];
  const hasAsked = (node: string): boolean =>
    held.filter(({ from }) => from === node).length === cluster.nodes.length - 1;
  const timeoutsUntil = ({ from, to, kind, term }: PeerMessage): number =>
    term === null || firstTerm === null
      ? director.sentSince(mark, from).filter(other => other.to === to && other.kind === kind).length
      : term - firstTerm;
  cluster.note(`no node hears the leader, and the vote requests of ${listed(candidates)} are delayed`, []);
  cluster.admits = message => {
    const { from, to, kind } = message;
    if (voters.includes(from) && campaignKinds.includes(kind)) {
      timedOut.add(from);
      if (!hasPreVote) cluster.pause([from]);
      return false;
    }
    if (voters.includes(from)) return hasPreVote && candidates.includes(to) && !director.isOfLeader(message);
    if (!candidates.includes(from) || !campaignKinds.includes(kind)) return false;
    if (kind !== campaignKinds.at(-1)) return voters.includes(to) && voters.every(one => timedOut.has(one));
    const isDue = hasPreVote || timeoutsUntil(message) >= TIMEOUTS;
    if (isDue && !held.some(other => other.from === from && other.to === to)) held.push(message);
    if (hasAsked(from)) cluster.pause([from]);
    return false;
  };
  await director.expect(() => voters.every(one => timedOut.has(one)), `${listed(voters)} did not time out`);
  for (const node of candidates) await director.expect(() => hasAsked(node), `${node} did not campaign`);
  cluster.admits = () => false;
  if (new Set(held.map(({ term }) => term)).size > 1)
    throw new SceneEnd('not-reached', `${listed(candidates)} campaigned in different terms`);
  const last = held.at(-1)?.from ?? candidates[0];
  return { candidates: [last, without(candidates, last)[0] ?? last], requests: held };
}

export interface Answers {
  readonly replies: readonly PeerMessage[];
  /** Whether each voter has replied, and visibly agreed. */
  readonly areGrants: boolean;
}

/**
 * Delivers held vote requests, resumes their receivers, and returns the replies without delivering them. Some programs refuse by not replying.
 *
 * @throws SceneEnd `not-reached` if a receiver had left the term of the request
 */
export async function askForVotes(director: Director, requests: readonly PeerMessage[]): Promise<Answers> {
  const { cluster, protocol } = director;
  const mark = cluster.traffic.length;
  for (const request of requests) cluster.deliver(request);
  cluster.resume(requests.map(({ to }) => to));
  const replyTo = ({ from, to }: PeerMessage): PeerMessage | undefined =>
    director
      .sentSince(mark, to)
      .find(
        one => one.to === from && !director.isOfLeader(one) && !protocol.campaignKinds.includes(one.kind),
      );
  await director.allow(10, () => requests.every(replyTo));
  for (const request of requests) {
    const { to, term } = request;
    const reply = replyTo(request);
    const isAhead = (one: PeerMessage): boolean =>
      one.from === to &&
      one.kind === request.kind &&
      one.order < (reply?.order ?? 0) &&
      (one.term ?? 0) > (term ?? 0);
    if (cluster.traffic.some(isAhead))
      throw new SceneEnd('not-reached', `${to} timed out before the request of ${request.from} arrived`);
  }
  const replies = requests.flatMap(request => replyTo(request) ?? []);
  return {
    replies,
    areGrants: replies.length === requests.length && replies.every(one => answerOf(one) === true),
  };
}
