/**
 * The text of one node in the ring of the overview: its role, its value of one key, and what is special about it.
 *
 * @module
 */

import { textWidth } from '../../src/base/display/clusters.ts';
import { compact, count } from '../../src/base/display/format.ts';
import { fit } from '../../src/base/display/text.ts';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import type { VisiblePart } from '../../src/explain/view/activity-views.ts';
import { nodeFaults } from '../../src/explain/view/faults.ts';
import {
  DIVERGED,
  DIVERGED_MARK,
  distanceOf,
  distanceText,
  hasDiverged,
} from '../../src/explain/view/log-terms.ts';
import type { Size } from '../layout/frame-size.ts';
import { isRecorded } from '../state/cursor.ts';
import { followedCopies, steppedRecord } from '../state/following.ts';
import { isGuided, isLesson } from '../state/guided.ts';
import { type Replicas, type ReplicatedKey, ringReplicas, standingOf } from '../state/replicas.ts';
import { activityOf } from '../state/samples.ts';
import type { State } from '../state/state.ts';
import { valuesBeforeWrite } from '../state/write-replay.ts';
import { lookOf, nodeLook, snapshotShare, timerLeft } from './node-look.ts';
import { valueText } from './replica-table.ts';
import { fitRow, type Row, rowWidth, type Span, span, type View } from './rows.ts';
import { bar } from './sparkline.ts';

/** A smaller lag is the normal distance between two reports. */
const MIN_SHOWN_LAG = 3;
/** While heartbeats arrive, more than this share of an election timer is always left. */
const HEALTHY_TIMER = 0.7;
const URGENT_TIMER = 0.34;
const TIMER_CELLS = 6;
const MIN_TIMER_CELLS = 3;
const MIN_ROLE_WIDTH = 14;

const shownReplicas = (state: State): Replicas | null =>
  state.present === null
    ? (valuesBeforeWrite(state) ?? ringReplicas(state.replicas, state.tour?.key ?? state.followedKey))
    : state.pastReplicas;

/**
 * Returns the key whose value the ring shows: that of the scene, the one that the user wrote last, or else the first one. During an
 * election, the roles matter more.
 */
export function ringKey(state: State): ReplicatedKey | null {
  const { tour } = state;
  const replicas = shownReplicas(state);
  if (replicas === null || steppedRecord(state)?.subject.kind === 'election') return null;
  // A script runs faster than the screen reads values.
  if (isLesson(state) && state.cursor?.stage !== undefined) return null;
  if (tour !== null && tour.visible?.includes('values') !== true) return null;
  return replicas.keys[0] ?? null;
}

export function valueSpan({ state, theme }: View, node: number, width: number): Span | null {
  const shown = ringKey(state);
  const replicas = shownReplicas(state);
  if (shown === null || replicas === null) return null;
  const standing = state.phase.kind === 'silent' ? 'unknown' : standingOf(replicas, shown, node);
  const value = shown.values[node];
  // In the tour and in a lesson, a value stands between other words.
  const quote = isGuided(state) && value != null ? '"' : '';
  const text = quote + valueText(value) + quote;
  const styles = { same: 'good', differs: 'warning', unknown: 'dim' } as const;
  if (standing !== 'differs') return span(fit(text, width - 1).trimEnd(), styles[standing]);
  const own = state.status?.nodes[node];
  if (own !== undefined && state.status !== null && hasDiverged(own, state.status))
    return span(fit(theme.glyphs.differs + text, width).trimEnd(), 'bad');
  // The mark must not cut off a value that fits without it.
  const mark = textWidth(`old ${text}`) < width ? 'old ' : theme.glyphs.differs;
  return span(fit(mark + text, width).trimEnd(), styles[standing]);
}

/** Says what the node has done with the write that the user follows, in one mark and in words. */
function progressOf({ state, theme: { glyphs } }: View, node: number): { mark: Span; words: Span } | null {
  if (steppedRecord(state)?.write?.appliedBy.includes(node) === true)
    return { mark: span(glyphs.ok, 'good'), words: span('applied', 'good') };
  const copy = followedCopies(state).find(({ storedBy }) => storedBy.includes(node));
  if (copy === undefined) return null;
  return {
    mark: span(glyphs.entry, 'accent'),
    words: span(`has entry ${compact(copy.entry.index)}`, 'accent'),
  };
}

function timerSpan({ state, theme }: View, node: NodeStatus, width: number): Span | null {
  const left = isRecorded(state) ? null : timerLeft(node);
  if (left === null) return null;
  const text = `timer ${bar(left, TIMER_CELLS, theme.glyphs)}`;
  return span(
    text.length <= width ? text : bar(left, Math.min(width, TIMER_CELLS), theme.glyphs),
    left < URGENT_TIMER ? 'warning' : 'border',
  );
}

/** Says why a node is special. Returns null if it is not, and so has room for its timer. */
function conditionSpan(view: View, node: NodeStatus, status: ClusterStatus, width: number): Span | null {
  const { state } = view;
  if (state.phase.kind === 'silent') return span('');
  if (hasDiverged(node, status)) return span(DIVERGED, 'bad');
  const [fault] = nodeFaults(node);
  if (fault !== undefined) return span(fault, 'bad');
  const followed = steppedRecord(state)?.subject.kind;
  if (followed === 'write' || followed === 'read') return span('');
  const [text] = lagTexts(view, node, status, width);
  return text === undefined ? null : span(text, 'warning');
}

/** Says how far a node is behind: in words, and in a few cells. Empty if it is not behind. */
function lagTexts(
  { theme }: View,
  node: NodeStatus,
  status: ClusterStatus,
  width: number,
): readonly string[] {
  if (hasDiverged(node, status)) return [DIVERGED, DIVERGED_MARK];
  const snapshot = node.lag?.snapshot;
  if (snapshot !== undefined) {
    const share = snapshotShare(snapshot);
    return [`snapshot ${share}`, share];
  }
  const lag = status.commit - (node.raft?.applied ?? status.commit);
  const isAway = node.state !== 'up' || node.lag !== undefined;
  if (lag < (isAway ? 1 : MIN_SHOWN_LAG + status.writesPerSecond / 2)) return [];
  const distance = distanceOf(node, status);
  if (distance === null || distance.behind === 0)
    return [`${compact(lag)} to apply`, theme.glyphs.minus + compact(lag)];
  const words = distanceText(distance);
  return [
    words.length <= width ? words : distanceText({ ...distance, wrong: 0 }),
    theme.glyphs.minus + compact(distance.behind),
  ];
}

/** Returns the longest text for a term that fits; null: none fits. */
export function termSpan(term: number, room: number): Span | null {
  const text = [`term ${term}`, `t${term}`].find(one => one.length <= room);
  return text === undefined ? null : span(text, 'dim');
}

/** A node that is down keeps its old term, which would always differ. */
const haveTermsApart = ({ nodes }: ClusterStatus): boolean =>
  new Set(
    nodes.flatMap(({ state, raft }) => (raft && (state === 'up' || state === 'paused') ? raft.term : [])),
  ).size > 1;

export function labelRows(
  view: View,
  node: NodeStatus,
  status: ClusterStatus,
  { width, height }: Size,
): readonly Row[] {
  const { state, theme } = view;
  const isTall = height > 2;
  const look = nodeLook(node, state.phase.kind === 'silent');
  const isPlain = look.word === 'follower';
  const name = `${theme.glyphs[look.glyph]}${isTall ? ' ' : ''}n${node.node}`;
  const value = valueSpan(view, node.node, width);
  const progress = progressOf(view, node.node);
  const mark = progress?.mark ?? span('');
  const hasTerm = haveTermsApart(status) || steppedRecord(state)?.subject.kind === 'election';
  const termIn = (room: number) => (hasTerm && node.raft !== null ? termSpan(node.raft.term, room) : null);
  const special = progress?.words ?? conditionSpan(view, node, status, width);
  const isTimerTelling = (timerLeft(node) ?? 1) <= HEALTHY_TIMER || (status.speed ?? 1) !== 1;
  const timerIn = (cells: number): Span | null =>
    special === null && isTimerTelling && cells >= MIN_TIMER_CELLS ? timerSpan(view, node, cells) : null;
  const condition = special ?? timerIn(isTall ? width : width - 1) ?? span('');
  const role = span(look.word, isPlain ? 'dim' : look.style);
  // The glyph names the role, so a low label leaves out the word of a follower, and a word that would be cut.
  const second = value ?? (isPlain || look.word.length >= width ? condition : role);
  const details = (isTall ? [value, termIn(width), condition] : [second])
    .filter(one => one !== null)
    .filter(({ text }) => text !== '' && (isTall || text !== condition.text || text.length <= width))
    .slice(0, height - 1);
  const room = width - name.length - mark.text.length - 1;
  // The distance to the leader matters most, and stands beside the name if it has no row.
  const [lagWords, shortLag] =
    special?.text === '' || progress !== null ? [] : lagTexts(view, node, status, width);
  const needsLag =
    shortLag !== undefined && shortLag.length <= room && !details.some(({ text }) => text === lagWords);
  const hasRole = isTall || (value !== null && !isPlain && look.word.length < room);
  const beside = needsLag
    ? span(shortLag, shortLag === DIVERGED_MARK ? 'bad' : 'warning')
    : ((isTall ? null : termIn(room)) ?? (hasRole ? role : value === null ? null : timerIn(room)));
  const title = [
    span(state.node === node.node ? theme.glyphs.selected : '', 'focus'),
    span(name, look.style),
    mark,
    // In a crowded ring, the labels can cover the arrow of the next message.
    span(
      !isTall && steppedRecord(state)?.inFlight[0]?.to === node.node ? theme.glyphs.incoming : '',
      'focus',
    ),
    ...(beside === null ? [] : [span(' '), beside]),
  ];
  return [title, ...details.map(one => fitRow([one], width))];
}

function partSpan(view: View, node: NodeStatus, part: VisiblePart, width: number): Span | null {
  const { raft } = node;
  if (raft === null) return null;
  switch (part) {
    case 'terms':
      return span(`term ${raft.term}`);
    case 'votes':
      // Until the election is over, a follower's timer matters more.
      if (view.state.tour?.result === undefined && raft.role !== 'candidate') return null;
      if (raft.vote === null || node.state !== 'up') return null;
      return span(`voted for ${raft.vote === node.node ? 'itself' : `n${raft.vote}`}`, 'candidate');
    case 'timers':
      return timerSpan(view, node, Number.POSITIVE_INFINITY);
    case 'values':
      return valueSpan(view, node.node, width);
    case 'lengths':
      return span(count(raft.lastIndex, 'entry', 'entries'));
    case 'snapshots':
      return span(
        raft.snapshotIndex > 0 ? `snapshot to ${raft.snapshotIndex}` : `log ends at ${raft.lastIndex}`,
      );
    default:
      return null;
  }
}

/** A lesson names no parts, so its labels show those that its nodes have. */
const partsOfLesson = ({ nodes }: ClusterStatus): readonly VisiblePart[] =>
  nodes.some(({ raft }) => (raft?.snapshotIndex ?? 0) > 0)
    ? ['terms', 'values', 'snapshots']
    : ['terms', 'values'];

/** The label in the tour and in a lesson: the role, and then what the captions speak of. */
export function sceneLabelRows(
  view: View,
  node: NodeStatus,
  status: ClusterStatus,
  size: Size,
): readonly Row[] {
  const { state, theme } = view;
  // A restarted node is "loading" until it learns of a commit, but the captions speak of its role.
  const look = nodeLook(node);
  const { glyph, word, style } = look.word === 'loading' ? lookOf(activityOf(node)) : look;
  const isWide = size.width >= MIN_ROLE_WIDTH;
  const title = [
    span(state.node === node.node ? theme.glyphs.selected : '', 'focus'),
    span(`${theme.glyphs[glyph]}${isWide ? ` n${node.node} ${word}` : `n${node.node}`}`, style),
  ];
  const parts = (
    state.tour === null ? partsOfLesson(status) : (state.tour.visible ?? (['terms'] as const))
  ).flatMap(part => partSpan(view, node, part, size.width) ?? []);
  const rows: Row[] = [title, ...parts.map(part => [part])];
  const width = size.width + 1 + Number(state.node === node.node);
  // Join rows from the bottom until the label is low enough.
  for (let at = rows.length - 2; at >= 0 && rows.length > size.height; at--) {
    const joined = [...(rows[at] ?? []), span(', ', 'dim'), ...(rows[at + 1] ?? [])];
    if (rowWidth(joined) <= width) rows.splice(at, 2, joined);
  }
  return rows.slice(0, size.height).map(row => fitRow(row, width));
}
