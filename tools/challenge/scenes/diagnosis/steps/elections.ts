/**
 * Forbidden steps about terms and votes.
 *
 * @module
 */

import type { PeerMessage } from '../../../traffic/traffic.ts';
import { listed } from '../../node-names.ts';
import type { Leadership, Reading } from '../reading.ts';
import type { Step } from '../step.ts';

interface Vote {
  readonly voter: string;
  readonly candidate: string;
  readonly term: number;
  /** The grant, or the request of a candidate, which votes for itself. */
  readonly message: PeerMessage;
}

function votesIn(reading: Reading): readonly Vote[] {
  const own = reading
    .sent('vote-request')
    .map(message => ({ voter: message.from, candidate: message.from, term: message.term, message }));
  const granted = reading.votes
    .filter(({ isGranted }) => isGranted === true)
    .map(({ request, reply }) => ({
      voter: reply.from,
      candidate: request.from,
      term: request.term,
      message: reply,
    }));
  return [...own, ...granted]
    .filter((vote): vote is Vote => vote.term !== null)
    .sort((one, other) => one.message.order - other.message.order);
}

/** A pre-vote of the same type as a vote shows itself in the first election: the winner asks each node twice. */
export function asksOnce(reading: Reading): boolean {
  const [first] = reading.leaderships;
  const receivers = reading
    .sent('vote-request')
    .filter(({ from, term, order }) => from === first?.node && term === first.term && order < first.order)
    .map(({ to }) => to);
  return receivers.length > 0 && new Set(receivers).size === receivers.length;
}

export function* secondVotes(reading: Reading): Iterable<Step> {
  const firstVotes = new Map<string, Vote>();
  for (const second of votesIn(reading)) {
    const { voter, term, message } = second;
    const first = firstVotes.get(`${voter} ${term}`) ?? second;
    firstVotes.set(`${voter} ${term}`, first);
    if (first.candidate === second.candidate) continue;
    const isRestarted = reading.wasRestarted(voter, first.message.order, message.order);
    // A candidate that gives up may pass its vote on without harm.
    const counts = ({ candidate, message: grant }: Vote): boolean =>
      candidate === voter
        ? reading.leaderships.some(leadership => leadership.node === voter && leadership.term === term)
        : (grant.term ?? term) === term;
    const nameOf = ({ candidate }: Vote): string => (candidate === voter ? 'itself' : candidate);
    yield {
      order: message.order,
      rule: isRestarted ? 'store-vote' : 'one-vote',
      isProof: counts(first) && counts(second) && asksOnce(reading),
      text: `${voter} voted for ${nameOf(first)} and${isRestarted ? ', after a restart,' : ''} for ${nameOf(second)} in term ${term}`,
      shown: [first.message, message],
    };
  }
}

/** Returns a message from each node that may have voted for a leader: the node had heard of its term, did not refuse, and reached it. */
export function ballotsOf(reading: Reading, { node, term, order }: Leadership): readonly PeerMessage[] {
  const refusals = new Set(
    reading.votes.filter(({ isGranted }) => isGranted === false).map(({ reply }) => reply),
  );
  const before = reading.deliveries.filter(delivery => delivery.order < order);
  return reading.recording.nodes.flatMap(voter => {
    const asked = before.find(
      ({ message }) => message.from === node && message.to === voter && message.term === term,
    );
    const isBallot = (message: PeerMessage): boolean =>
      message.from === voter &&
      message.to === node &&
      message.order > (asked?.order ?? order) &&
      !refusals.has(message) &&
      !['vote-request', 'pre-vote', 'append'].includes(reading.roleOf(message));
    return before.findLast(({ message }) => isBallot(message))?.message ?? [];
  });
}

export function* leadersWithoutVotes(reading: Reading): Iterable<Step> {
  const { leaderships, majority, recording } = reading;
  for (const leadership of leaderships.filter(({ term }) => term !== null)) {
    const { node, term, order, first } = leadership;
    const ballots = ballotsOf(reading, leadership);
    const rival = leaderships.find(other => other.term === term && other.order < order);
    const campaigns = reading.sent('vote-request').filter(({ from }) => from === node);
    const before = leaderships.findLast(other => other.node === node && other.order < order);
    const hasNotCampaigned =
      campaigns.length > 0 &&
      campaigns.every(request => request.order > order || (request.term ?? Infinity) < (term ?? 0));
    if (before !== undefined && hasNotCampaigned && (ballots.length + 1 < majority || rival !== undefined)) {
      const warning = reading.deliveries.findLast(
        one => one.message.to === node && one.message.term === term && one.order < order,
      );
      yield {
        ...{ order, rule: 'step-down', isProof: true },
        text: `${node} led in term ${before.term}, and then sent AppendEntries in term ${term} without a campaign in that term`,
        shown: [...(warning === undefined ? [] : [warning.message]), first],
      };
    } else if (ballots.length + 1 < majority) {
      const voters = listed([node, ...ballots.map(({ from }) => from)]);
      const replies = reading.received(node, 'vote-reply').filter(delivery => delivery.order < order);
      yield {
        ...{ order, rule: 'majority-of-votes', isProof: true },
        text: `${node} led in term ${term} with at most ${ballots.length + 1} of ${recording.nodes.length} votes in that term (${voters})`,
        shown: [...replies.slice(-2).map(({ message }) => message), first],
      };
    } else if (rival !== undefined) {
      const isRestarted = ballots.some(({ from }) => reading.wasRestarted(from, 0, order));
      yield {
        ...{ order, rule: null, isProof: true },
        alsoFits: ['one-vote', 'majority-of-votes', ...(isRestarted ? (['store-vote'] as const) : [])],
        text: `${rival.node} and ${node} both led in term ${term}`,
        shown: [rival.first, first],
      };
    }
  }
}

/** Finds a node that accepts a request, or campaigns, in a term that it has left behind. */
export function* oldTerms(reading: Reading): Iterable<Step> {
  const accepted = [...reading.replications, ...reading.votes].filter(({ isGranted }) => isGranted === true);
  const acts = [
    ...accepted.map(({ request, reply, delivery }) => ({
      cause: request,
      act: reply,
      since: delivery.order,
    })),
    ...reading.sent('vote-request').map(request => ({ cause: request, act: request, since: request.order })),
  ].sort((one, other) => one.act.order - other.act.order);
  const highest = new Map<string, (typeof acts)[number]>();
  for (const one of acts) {
    const { cause, act, since } = one;
    const known = highest.get(act.from) ?? one;
    const [term, knownTerm] = [cause.term, known.cause.term];
    if (term === null || knownTerm === null) continue;
    if (term > knownTerm || known === one) highest.set(act.from, one);
    if (term >= knownTerm || known.act.order > since) continue;
    // A reply that shows the higher term shows that the term has survived.
    const isForgotten =
      reading.wasRestarted(act.from, known.act.order, act.order) && (act.term ?? 0) < knownTerm;
    // Threads may print the requests of two campaigns in the wrong order.
    if (cause === act && !isForgotten) continue;
    const did = cause === act ? 'campaigned in' : `accepted a request of ${cause.from} from`;
    yield {
      ...{ order: since, rule: isForgotten ? 'store-vote' : 'reject-old-term', isProof: false },
      text: `${act.from} was in term ${knownTerm}, but ${isForgotten ? 'after a restart ' : ''}${did} term ${term}`,
      shown: [known.act, cause, act],
    };
  }
}

/** A slow leader may send some more heartbeats before it reads a reply, but not so many for so long. */
export const DEAF = { replies: 15, ms: 2_000 } as const;

/** A leader with more open calls may still be working through them, and then has not read any reply that arrived later. */
const MAX_OPEN_CALLS = 4;

export function* deafLeaders(reading: Reading): Iterable<Step> {
  for (const { node, term } of reading.leaderships) {
    if (term === null) continue;
    const warnings = reading
      .received(node, 'confirmation')
      .filter(({ message }) => (message.term ?? 0) > term);
    const [first] = warnings;
    // A node that has moved on to a higher term may still retry its old requests.
    const movedOn = reading.recording.messages.find(sent => sent.from === node && (sent.term ?? 0) > term);
    const last = reading
      .sent('append')
      .findLast(
        sent => sent.from === node && sent.term === term && sent.order < (movedOn?.order ?? Infinity),
      );
    if (first === undefined || last === undefined) continue;
    const open = reading.recording.calls.filter(
      ({ record, called, reply }) =>
        record.node === node && called.order < first.order && (reply?.order ?? Infinity) > first.order,
    );
    if (open.length > MAX_OPEN_CALLS) continue;
    const ignored = warnings.filter(
      ({ order, message }) => order < last.order && message.from === first.message.from,
    );
    if (ignored.length < DEAF.replies || last.atMs - first.atMs < DEAF.ms) continue;
    yield {
      ...{ order: first.order, rule: 'step-down', isProof: true },
      text: `${node} kept leading in term ${term} after ${ignored.length} replies of ${first.message.from} with term ${first.message.term} or higher`,
      shown: [first.message, last],
    };
  }
}
