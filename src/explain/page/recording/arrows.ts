/**
 * Computes the message arrows of a moment. If the recording contains no messages, they are inferred from the states: a node that votes was asked for its
 * vote, and a node with new entries received them from the leader.
 *
 * @module
 */
import { termIn } from '../../view/log-columns.ts';
import type { Moments } from './moments.ts';
import type { Flight } from './page-recording.ts';
import type { NodeView, View } from './view.ts';

export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly text: string;
  /** Label next to the arrow, two or three words long. */
  readonly label: string;
  readonly kind: 'vote' | 'pre-vote' | 'yes' | 'entries' | 'other';
  /** Determines the colour. */
  readonly term: number;
  /** Whether the message is lost by now. Until then, it is under way like any other. */
  readonly isLost: boolean;
  /** Set if no message was recorded. */
  readonly isInferred?: true;
  /** Position of the message at the previous moment and now, as a share (0–1) of the distance. */
  readonly start: number;
  readonly end: number;
}

const ASKS = 'vote for me';
const WHOLE_WAY = { start: 0, end: 1, isLost: false, isInferred: true } as const;

export function arrowsOf(
  moments: Moments,
  at: number,
  flights = moments.recording.flights,
): readonly Arrow[] {
  if (at === 0) return [];
  const [before, now] = [moments.at(at - 1), moments.at(at)];
  if (flights.length > 0) return flown(flights, at, before, now);
  return now.nodes.flatMap(node => {
    const earlier = before.nodes.find(other => other.node === node.node);
    return earlier === undefined ? [] : [...votes(earlier, node, now), ...entries(earlier, node, now)];
  });
}

function votes(earlier: NodeView, { node, vote, term }: NodeView, now: View): readonly Arrow[] {
  const isNew = vote !== null && vote !== node && (earlier.vote !== vote || earlier.term !== term);
  if (!isNew || !now.nodes.some(other => other.node === vote)) return [];
  // The vote proves that the request has arrived, but not that the answer has.
  return [{ from: vote, to: node, text: ASKS, label: ASKS, kind: 'vote', term, ...WHOLE_WAY }];
}

function entries(earlier: NodeView, node: NodeView, now: View): readonly Arrow[] {
  const source = now.nodes.find(({ role, term }) => role === 'leader' && term === node.term);
  const newest = termIn(node, node.last);
  const isSame = node.last === earlier.last && newest === termIn(earlier, earlier.last);
  if (source === undefined || source.node === node.node || isSame || newest === null) return [];
  if (termIn(source, node.last) !== newest) return [];
  const from = Math.min(node.last, earlier.last + 1);
  const text = from === node.last ? `entry ${from}` : `entries ${from}–${node.last}`;
  return [
    { from: source.node, to: node.node, text, label: text, kind: 'entries', term: newest, ...WHOLE_WAY },
  ];
}

/** Share of the distance after which a lost message disappears, so that it is visible at first. */
const LOST_AT = 0.55;
/** A message that is still under way stays this far from its receiver. */
const UNDER_WAY = 0.9;

/** Returns each message that was under way since the previous moment. */
function flown(flights: readonly Flight[], at: number, before: View, now: View): readonly Arrow[] {
  return flights.flatMap(([atMs, tookMs, from, to, name, points, entryCount, moment, endMoment]) => {
    if (at < moment || at > endMoment) return [];
    const wholeWay = tookMs < 0 ? LOST_AT : 1;
    const share = (ms: number): number =>
      wholeWay * Math.max(0, Math.min(UNDER_WAY, (ms - atMs) / (Math.abs(tookMs) || 1)));
    const { term = 0 } = now.nodes.find(({ node }) => node === from) ?? {};
    return {
      from,
      to,
      text: points.length === 0 ? name : `${name}: ${points.join(', ')}`,
      label: labelOf(name, points),
      kind: kindOf(name, entryCount),
      term,
      isLost: tookMs < 0 && at === endMoment,
      start: at === moment ? 0 : share(before.atMs),
      end: at === endMoment ? wholeWay : share(now.atMs),
    };
  });
}

/** Returns the label: the answer for `RequestVoteReply: yes`, or the entry for `AppendEntries: entry 3, commit 2`. */
function labelOf(name: string, [point = name]: readonly string[]): string {
  if (name === 'RequestVote') return ASKS;
  if (name === 'PreVote') return 'would you vote?';
  if (name === 'PreVoteReply') return point === 'yes' ? 'I would' : 'I would not';
  if (name === 'SnapshotChunk') return 'snapshot';
  if (name === 'SnapshotChunkReply') return point === 'refused' ? point : 'received';
  // The fields of another program's message are one long point.
  return point.split(',', 1)[0] ?? name;
}

function kindOf(name: string, entryCount: number): Arrow['kind'] {
  if (name.startsWith('PreVote')) return 'pre-vote';
  if (name === 'SnapshotChunk') return 'entries';
  if (name.endsWith('Reply')) return 'yes';
  if (name.endsWith('Vote')) return 'vote';
  return entryCount > 0 ? 'entries' : 'other';
}
