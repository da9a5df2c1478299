/**
 * Steps that keep a cluster from making progress. They count only if it has stalled.
 *
 * @module
 */
import { flatFieldsOf, isTermField } from '../../../traffic/fields.ts';
import { bodyOf, type PeerMessage } from '../../../traffic/traffic.ts';
import type { Exchange, Reading } from '../reading.ts';
import type { Step } from '../step.ts';
import { mayHaveEntry } from './logs.ts';

/** One refusal can have many reasons. */
const MANY = { votes: 3, appends: 10, snapshots: 3 } as const;

export function* stalls(reading: Reading): Iterable<Step> {
  const { harm } = reading.recording;
  if (harm?.kind !== 'stall') return;
  const since = (exchanges: readonly Exchange[]): readonly Exchange[] =>
    exchanges.filter(({ request }) => request.order > harm.since);
  const steps = [
    ...silentWinners(reading, since(reading.votes)),
    ...keptVotes(reading, since(reading.votes)),
    ...harm.nodes.flatMap(node =>
      unrepairedLog(
        reading,
        since(reading.replications).filter(({ reply }) => reply.from === node),
      ),
    ),
  ];
  for (const step of steps) yield { ...step, order: harm.order, isProof: false };
}

type Found = readonly Omit<Step, 'order' | 'isProof'>[];

/** A node whose last message is a vote request, and which then got a majority, has neither led nor given up. */
function silentWinners(reading: Reading, votes: readonly Exchange[]): Found {
  return reading.recording.nodes.flatMap(node => {
    const last = reading
      .sent('vote-request', 'pre-vote', 'append', 'confirmation')
      .findLast(({ from }) => from === node);
    if (last === undefined || reading.roleOf(last) !== 'vote-request') return [];
    const grants = votes.filter(
      ({ request, reply, isGranted }) =>
        request.from === node &&
        request.term === last.term &&
        isGranted === true &&
        reply.deliveries.length > 0,
    );
    const count = new Set(grants.map(({ reply }) => reply.from)).size + 1;
    if (count < reading.majority) return [];
    const text = `${node} got ${count} of ${reading.recording.nodes.length} votes in term ${last.term}, but never sent a heartbeat`;
    return [{ rule: 'heartbeats', text, shown: [last, ...grants.slice(0, 2).map(({ reply }) => reply)] }];
  });
}

/** Returns the fields of a vote request that describe the log. */
const logTextOf = (request: PeerMessage): string =>
  JSON.stringify(
    [...flatFieldsOf(bodyOf(request))].filter(
      ([name, value]) => !isTermField(name) && (Array.isArray(value) || /last|log|index|idx/.test(name)),
    ),
  );

function keptVotes(reading: Reading, votes: readonly Exchange[]): Found {
  const requests = reading.sent('vote-request');
  const groundless = votes.filter(({ request, reply, isGranted }) => {
    if (isGranted !== false || request.term === null || reply.term !== request.term) return false;
    const own = requests.filter(({ from }) => from === reply.from);
    const mayHaveVoted =
      own.some(({ term }) => term === request.term) ||
      reading
        .received(reply.from, 'vote-request')
        .some(
          ({ message, order }) =>
            message.term === request.term && message.from !== request.from && order < reply.order,
        );
    const next = own.find(({ order }) => order > reply.order);
    return (
      !mayHaveVoted &&
      next !== undefined &&
      logTextOf(next) !== '[]' &&
      logTextOf(next) === logTextOf(request)
    );
  });
  const [first] = groundless;
  if (first === undefined || groundless.length < MANY.votes) return [];
  const { request, reply } = first;
  const text = `${reply.from} refused ${request.from}, the first candidate of term ${request.term}, although their logs are equal`;
  return [{ rule: 'vote-again', text, shown: [request, reply] }];
}

/** @param exchanges those of one follower */
function unrepairedLog(reading: Reading, exchanges: readonly Exchange[]): Found {
  const { request, reply } = exchanges.findLast(({ isGranted }) => isGranted === false) ?? {};
  if (request === undefined || reply === undefined) return [];
  const { from: leader, to: node, term } = request;
  const ofLeader = exchanges.filter(one => one.request.term === term);
  const snapshots = ofLeader.filter(one => reading.roleOf(one.request) === 'snapshot');
  if (snapshots.length >= MANY.snapshots) {
    const text = `${leader} sent a snapshot ${snapshots.length} times, but ${node} kept refusing the entries after it`;
    return [{ rule: null, text, shown: [snapshots.at(-1)?.request, request, reply] }];
  }
  const { prevIndex = null, prevTerm = null } = reading.appends.get(request) ?? {};
  const tried = ofLeader.filter(one => (reading.appends.get(one.request)?.prevIndex ?? null) !== null);
  const places = tried.map(one => reading.appends.get(one.request)?.prevIndex ?? 0);
  const half = Math.floor(places.length / 2);
  const isStuck =
    places.length >= MANY.appends &&
    tried.every(({ isGranted }) => isGranted === false) &&
    Math.min(...places.slice(half)) >= Math.min(...places.slice(0, half));
  if (!isStuck || prevIndex === null || prevTerm === null || (reply.term ?? 0) > (term ?? 0)) return [];
  if (mayHaveEntry(reading, node, prevIndex, prevTerm, reply.order)) return [];
  const text = `${node} refused ${tried.length} AppendEntries in a row, but ${leader} never went back before entry ${Math.min(...places)}`;
  return [{ rule: 'repair-log', text, shown: [tried[0]?.request, request, reply] }];
}
