/**
 * The text of one node in the ring of the overview: its role, its value of one key, and what is special about it.
 *
 * @module
 */
import { compact } from '../../src/base/display/format.js';
import { fit } from '../../src/base/display/text.js';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.js';
import { nodeFaults } from '../../src/explain/view/faults.js';
import type { Size } from '../layout/frame-size.js';
import { followedCopies, steppedRecord } from '../state/following.js';
import { type ReplicatedKey, standingOf } from '../state/replicas.js';
import type { State } from '../state/state.js';
import { entriesBehind } from './log.js';
import { nodeLook, timerLeft } from './node-look.js';
import { valueText } from './replica-table.js';
import { fitRow, type Row, type Span, span, type View } from './rows.js';
import { bar } from './sparkline.js';

/** A smaller lag is the normal distance between two reports. */
const MIN_SHOWN_LAG = 3;
/** While heartbeats arrive, more than this share of an election timer is always left. */
const HEALTHY_TIMER = 0.7;
const URGENT_TIMER = 0.34;
/** A narrower label marks an old value with one character. */
const MIN_WORDY_WIDTH = 8;

/**
 * Returns the key whose value the ring shows: the one that the user wrote last, or else the first one. The values are those of the
 * present, so the ring of the past shows none. During an election, the roles matter more.
 */
export function ringKey(state: State): ReplicatedKey | null {
  const { replicas, followedKey, present } = state;
  if (replicas === null || present !== null || steppedRecord(state)?.subject.kind === 'election') return null;
  return (
    (followedKey === null ? replicas.keys[0] : replicas.keys.find(({ key }) => key === followedKey)) ?? null
  );
}

function valueSpan({ state, theme }: View, node: number, width: number): Span | null {
  const shown = ringKey(state);
  if (shown === null || state.replicas === null) return null;
  const standing = state.phase.kind === 'silent' ? 'unknown' : standingOf(state.replicas, shown, node);
  const mark = width >= MIN_WORDY_WIDTH ? 'old ' : theme.glyphs.differs;
  const text = (standing === 'differs' ? mark : '') + valueText(shown.values[node]);
  const styles = { same: 'good', differs: 'warning', unknown: 'dim' } as const;
  return span(fit(text, width - 1).trimEnd(), styles[standing]);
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

/** Says why a node is special, or else shows its election timer if it runs down or time is slow. */
function conditionSpan({ state, theme }: View, node: NodeStatus, status: ClusterStatus): Span {
  if (state.phase.kind === 'silent') return span('');
  const [fault] = nodeFaults(node);
  if (fault !== undefined) return span(fault, 'bad');
  const followed = steppedRecord(state)?.subject.kind;
  if (followed === 'write' || followed === 'read') return span('');
  const lag = status.commit - (node.raft?.applied ?? status.commit);
  const isBehind = lag >= MIN_SHOWN_LAG + status.writesPerSecond / 2 || (lag > 0 && node.state !== 'up');
  if (isBehind) {
    // The Log panel counts in the same way.
    // Without a leader, a node lacks at least the committed entries beyond its log.
    const missing = Math.max(entriesBehind(node, status), status.commit - (node.raft?.lastIndex ?? 0));
    return span(missing > 0 ? `${compact(missing)} behind` : `${compact(lag)} to apply`, 'warning');
  }
  const left = timerLeft(node);
  if (left === null || (left > HEALTHY_TIMER && (status.speed ?? 1) === 1)) return span('');
  return span(`timer ${bar(left, 6, theme.glyphs)}`, left < URGENT_TIMER ? 'warning' : 'border');
}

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
  const hasRoomForRole = name.length + mark.text.length + look.word.length + 1 < width;
  const hasRole = isTall || (value !== null && !isPlain && hasRoomForRole);
  const role = span(look.word, isPlain ? 'dim' : look.style);
  const title = [
    span(state.node === node.node ? theme.glyphs.selected : '', 'focus'),
    span(name, look.style),
    mark,
    // In a crowded ring, the labels can cover the arrow of the next message.
    span(
      !isTall && steppedRecord(state)?.inFlight[0]?.to === node.node ? theme.glyphs.incoming : '',
      'focus',
    ),
    ...(hasRole ? [span(' '), role] : []),
  ];
  const condition = progress?.words ?? conditionSpan(view, node, status);
  const isElection = steppedRecord(state)?.subject.kind === 'election';
  const term = isElection && node.raft !== null ? span(`term ${compact(node.raft.term)}`, 'dim') : null;
  if (isTall) {
    const details = [value ?? term, condition].filter(one => one !== null).filter(({ text }) => text !== '');
    return [title, ...details.map(one => fitRow([one], width))];
  }
  const isConditionTelling =
    condition.text !== '' && condition.style !== 'border' && condition.text.length <= width;
  const second = value ?? (isPlain && isConditionTelling ? condition : role);
  return [title, fitRow([second], width)].slice(0, height);
}
