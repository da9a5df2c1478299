/**
 * The columns of the table of nodes.
 *
 * @module
 */

import { bytes, compact, duration, milliseconds } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import type { ClusterStatus, NodeStatus, RaftStatus } from '../../src/contract/status/status.ts';
import { votesOf } from '../../src/explain/texts/voting.ts';
import type { VisiblePart } from '../../src/explain/view/activity-views.ts';
import { nodeFaults } from '../../src/explain/view/faults.ts';
import { DIVERGED_MARK, distanceOf, hasDiverged } from '../../src/explain/view/log-terms.ts';
import { isForeign, userKeys } from '../../src/explain/view/status-facts.ts';
import { snapshotShare, timerLeft } from '../pictures/node-look.ts';
import { bar } from '../pictures/sparkline.ts';
import { isRecorded } from '../state/cursor.ts';
import { runningMsSince } from '../state/picture.ts';
import type { State } from '../state/state.ts';
import type { Glyphs, StyleName } from '../theme/theme.ts';

interface Cell {
  readonly text: string;
  readonly style?: StyleName;
}

interface Source {
  readonly node: NodeStatus;
  readonly raft: RaftStatus | null;
  readonly status: ClusterStatus;
  readonly glyphs: Glyphs;
  readonly state: State;
}

interface Column {
  readonly head: string;
  readonly width: number;
  readonly align: 'left' | 'right';
  /** Priority of the column. If not all columns fit, those with a low rank are shown. */
  readonly rank: number;
  readonly cell: (source: Source) => Cell;
}

const raftNumber =
  (pick: (raft: RaftStatus) => number | null) =>
  ({ raft }: Source): Cell => {
    const value = raft === null ? null : pick(raft);
    return { text: value === null ? '-' : compact(value) };
  };

function term(source: Source): Cell {
  const { inferred } = source.node;
  return inferred === undefined ? raftNumber(raft => raft.term)(source) : { text: compact(inferred.term) };
}

function progressNumber(pick: 'match' | 'next') {
  return ({ node, status }: Source): Cell => {
    const leader = status.leader === null ? undefined : status.nodes[status.leader];
    const progress = leader?.raft?.progress.find(follower => follower.node === node.node);
    if (node === leader) return { text: '-', style: 'dim' };
    return { text: progress === undefined ? '-' : compact(progress[pick]) };
  };
}

/** Number of entries that the node's log lacks compared with the leader's log, or how much of a snapshot has arrived. */
function lag({ node, raft, status, glyphs }: Source): Cell {
  const leader = status.leader === null ? undefined : status.nodes[status.leader];
  if (raft === null || leader?.raft == null || leader.node === node.node) return { text: '-', style: 'dim' };
  if (hasDiverged(node, status)) return { text: DIVERGED_MARK, style: 'bad' };
  if (node.lag?.snapshot !== undefined) return { text: snapshotShare(node.lag.snapshot), style: 'warning' };
  const { behind = 0, wrong = 0 } = distanceOf(node, status) ?? {};
  if (behind === 0) return { text: '0', style: 'dim' };
  return {
    text: glyphs.minus + compact(behind),
    style: wrong > 0 ? 'bad' : behind > 100 ? 'warning' : 'plain',
  };
}

const TIMER_WIDTH = 7;
const ADDRESS_WIDTH = '255.255.255.255'.length;

/** Remaining share of the election timeout. For the leader, this is the heartbeat interval. */
function timer({ node, raft, status, glyphs, state }: Source): Cell {
  if (node.state === 'down') {
    const since = duration(runningMsSince(state, node.sinceMs));
    return { text: `${since} ago`.length > TIMER_WIDTH ? since : `${since} ago`, style: 'down' };
  }
  // External programs do not report their timers.
  if (node.state !== 'up' || raft === null || isForeign(status)) return { text: '', style: 'dim' };
  // Recordings contain no timers either.
  if (status.heartbeatMs === 0) return { text: '', style: 'dim' };
  if (raft.role === 'leader') return { text: `${glyphs.heart} ${status.heartbeatMs}ms`, style: 'leader' };
  const left = timerLeft(node) ?? 0;
  return { text: bar(left, 6, glyphs), style: left < 0.34 ? 'warning' : 'dim' };
}

function vote({ node, raft }: Source): Cell {
  if (raft === null || raft.vote === null) return { text: '-', style: 'dim' };
  const stands = raft.role === 'candidate' || raft.role === 'pre-candidate';
  return stands && raft.votesGranted.length > 0
    ? { text: `has ${votesOf(node.node, raft).length}`, style: 'candidate' }
    : { text: `n${raft.vote}`, style: 'dim' };
}

function trouble({ node }: Source): Cell {
  const parts = [...nodeFaults(node), node.state === 'up' ? '' : printable(node.lastError ?? '')];
  return { text: parts.filter(Boolean).join(', '), style: 'warning' };
}

const left = (head: string, width: number, rank: number, cell: Column['cell']): Column => ({
  head,
  width,
  align: 'left',
  rank,
  cell,
});
const right = (head: string, width: number, rank: number, cell: Column['cell']): Column => ({
  head,
  width,
  align: 'right',
  rank,
  cell,
});

const COLUMNS: readonly Column[] = [
  right('term', 4, 0, term),
  right('vote', 5, 6, vote),
  right(
    'log',
    6,
    1,
    raftNumber(raft => raft.lastIndex),
  ),
  right(
    'commit',
    6,
    2,
    raftNumber(raft => raft.commit),
  ),
  right(
    'applied',
    7,
    8,
    raftNumber(raft => raft.applied),
  ),
  right('match', 6, 9, progressNumber('match')),
  right('next', 6, 10, progressNumber('next')),
  right('lag', 5, 3, lag),
  left('timer', TIMER_WIDTH, 4, timer),
  right('busy', 4, 5, ({ node }) => ({ text: `${Math.round(node.busy * 100)}%` })),
  right('keys', 5, 11, ({ node, state }) => ({ text: compact(userKeys(node, state.check)) })),
  right('sync', 4, 12, ({ node }) => ({ text: milliseconds(node.syncMsP99) })),
  right('inbox', 5, 13, ({ node }) => ({ text: compact(node.mailboxDepth) })),
  right('conns', 5, 14, ({ node }) => ({ text: compact(node.clients) })),
  right('heap', 4, 15, ({ node }) => ({ text: bytes(node.heapBytes) })),
  right(
    'snap',
    6,
    16,
    raftNumber(raft => raft.snapshotIndex),
  ),
  right('up', 5, 17, ({ node, state }) => ({
    text: node.state === 'up' ? duration(runningMsSince(state, node.sinceMs)) : '-',
  })),
  left('host', ADDRESS_WIDTH, 8, ({ node }) => ({ text: printable(node.host), style: 'dim' })),
  right('port', 5, 7, ({ node }) => ({ text: node.port === 0 ? '-' : String(node.port), style: 'dim' })),
  left('trouble', 14, 18, trouble),
];

/** Width of the selection mark, the name, the glyph and the role. */
export const NAME_WIDTH = 16;

/** Columns that a recording has data for. All others would show zeros. */
const RECORDED: readonly string[] = ['term', 'vote', 'log', 'commit', 'applied', 'lag', 'timer', 'trouble'];

/** The column that shows each part of which a caption may speak. */
const COLUMN_OF_PART: Partial<Record<VisiblePart, string>> = { timers: 'timer', terms: 'term', logs: 'log' };

/** Returns the most important columns that fit in `width`, in the order of the table. Those of the tour's caption come first. */
export function columnsFor(width: number, state: State): readonly Column[] {
  const { tour, status } = state;
  const hasSeveralHosts = (status?.hosts?.length ?? 0) > 1;
  const needed = (tour === null ? [] : (tour.visible ?? ['timers' as const])).map(
    part => COLUMN_OF_PART[part],
  );
  const rankOf = ({ head, rank }: Column): number => (needed.includes(head) ? -1 : rank);
  let room = width - NAME_WIDTH;
  const chosen = new Set<Column>();
  for (const column of [...COLUMNS].sort((a, b) => rankOf(a) - rankOf(b))) {
    const isBasic = RECORDED.includes(column.head) || (!isRecorded(state) && needed.includes(column.head));
    if ((isRecorded(state) || tour !== null) && !isBasic) continue;
    if (column.head === 'host' && !hasSeveralHosts) continue;
    if (column.width + 1 > room) break;
    room -= column.width + 1;
    chosen.add(column);
  }
  return COLUMNS.filter(column => chosen.has(column));
}
