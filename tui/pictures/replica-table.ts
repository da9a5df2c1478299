/**
 * Draws keys with their values on each replica: the values themselves if there is room, otherwise one mark for each replica.
 *
 * @module
 */
import { textWidth } from '../../src/base/display/clusters.ts';
import { shortNames } from '../../src/base/display/short-names.ts';
import { fit, storedText } from '../../src/base/display/text.ts';
import type { StoredKey } from '../../src/explain/view/activity-views.ts';
import {
  hasSizes,
  KEY_SHARE,
  MAX_CELL_WIDTH,
  MIN_VALUE_WIDTH,
  sizesWidth,
  sizeText,
  WIDE_MARK,
  wantedWidth,
} from '../layout/key-columns.ts';
import {
  type Replicas,
  type ReplicatedKey,
  type ReplicaValue,
  type Standing,
  standingOf,
} from '../state/replicas.ts';
import type { Glyphs } from '../theme/theme.ts';
import { type Row, type Span, span, type View } from './rows.ts';

/** In narrower cells, long values would show too little. */
const READABLE_CELL_WIDTH = 13;
/** Width of `10 of 25`, which replaces the marks if they have no room. */
const COUNT_WIDTH = 9;

export function valueText(value: ReplicaValue): string {
  if (value === undefined) return '?';
  return value === null ? '(none)' : storedText(value.preview) || '""';
}

const column = (text: string, cells: number): string => (cells === 0 ? '' : `${fit(text, cells - 1)} `);

const marksOf = (glyphs: Glyphs): Readonly<Record<Standing, Span>> => ({
  same: span(glyphs.follower, 'good'),
  differs: span(glyphs.differs, 'warning'),
  unknown: span(glyphs.unknown, 'dim'),
});

/** The part of the table that compares the replicas. */
interface Comparison {
  readonly heading: string;
  readonly cellsOf: (key: ReplicatedKey) => Row;
}

function valuesSideBySide(
  replicas: Replicas,
  nodes: readonly number[],
  cell: number,
  glyphs: Glyphs,
): Comparison {
  const cellOf = (key: ReplicatedKey, node: number): Span => {
    const standing = standingOf(replicas, key, node);
    const value = key.values[node];
    if (standing === 'same') return span(column(valueText(value), cell));
    const { text, style } = marksOf(glyphs)[standing];
    return span(column(text + (value === undefined ? '' : valueText(value)), cell), style);
  };
  return {
    heading: nodes.map(node => column(`n${node}`, cell)).join(''),
    cellsOf: key => nodes.map(node => cellOf(key, node)),
  };
}

function valueWithMarks(
  replicas: Replicas,
  nodes: readonly number[],
  room: number,
  wanted: number,
  glyphs: Glyphs,
): Comparison {
  const markWidth = room - WIDE_MARK * nodes.length >= wanted ? WIDE_MARK : 1;
  const hasMarks = room - nodes.length > MIN_VALUE_WIDTH;
  const valueWidth = room - (hasMarks ? markWidth * nodes.length : COUNT_WIDTH);
  const names = nodes.map(node => String(markWidth === 1 ? node % 10 : node).padStart(markWidth)).join('');
  const cellsOf = (key: ReplicatedKey): Row => {
    const value = span(column(valueText(key.values[replicas.reference ?? 0]), valueWidth));
    const standings = nodes.map(node => standingOf(replicas, key, node));
    const same = standings.filter(standing => standing === 'same').length;
    if (!hasMarks)
      return [value, span(`${same} of ${nodes.length}`, same < nodes.length ? 'warning' : 'good')];
    const marks = standings.map(standing => marksOf(glyphs)[standing]);
    return [value, ...marks.map(({ text, style }) => span(text.padStart(markWidth), style))];
  };
  return { heading: column('value', valueWidth) + (hasMarks ? names : 'replicas'), cellsOf };
}

/** Returns the heading, and one row for each key. */
export function replicaRows(
  { state, theme: { glyphs } }: View,
  read: Replicas,
  keys: readonly StoredKey[],
  width: number,
): readonly Row[] {
  const replicas = state.phase.kind === 'silent' ? { ...read, isRead: [] } : read;
  const nodes = (state.status?.nodes ?? []).filter(node => node.state !== 'removed').map(({ node }) => node);
  const names = keys.map(({ key }) => storedText(key));
  const keyWidth = Math.min(Math.max(3, ...names.map(textWidth)), Math.floor(width * KEY_SHARE)) + 1;
  const sizeWidth = hasSizes(state, width) ? sizesWidth(keys) : 0;
  const room = width - keyWidth - sizeWidth;
  const wanted = wantedWidth(keys);
  const cell = Math.min(MAX_CELL_WIDTH, Math.floor(room / nodes.length));
  const comparison =
    cell >= Math.min(wanted, READABLE_CELL_WIDTH)
      ? valuesSideBySide(replicas, nodes, cell, glyphs)
      : valueWithMarks(replicas, nodes, room, wanted, glyphs);
  const short = shortNames(names, keyWidth - 1);
  const rows = keys.map((stored, at) => {
    const compared = replicas.keys.find(({ key }) => key === stored.key);
    return [
      span(column(short[at] ?? '', keyWidth), stored.key === state.followedKey ? 'accent' : 'bold'),
      span(column(sizeText(stored), sizeWidth), 'dim'),
      ...(compared === undefined ? [span(storedText(stored.value), 'dim')] : comparison.cellsOf(compared)),
    ];
  });
  return [[span(column('key', keyWidth) + column('size', sizeWidth) + comparison.heading, 'dim')], ...rows];
}
