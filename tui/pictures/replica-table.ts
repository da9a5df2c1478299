/**
 * Draws keys with their values on each replica: the values themselves if there is room, otherwise one mark for each replica.
 *
 * @module
 */
import { textWidth } from '../../src/base/display/clusters.js';
import { fit, storedText } from '../../src/base/display/text.js';
import type { Size } from '../layout/frame-size.js';
import { type Replicas, type ReplicaText, type ReplicatedKey, standingOf } from '../state/replicas.js';
import { type Row, span, type View } from './rows.js';

const MIN_VALUE_WIDTH = 6;
const MAX_CELL_WIDTH = 20;
const KEY_SHARE = 0.3;

const valueText = (value: ReplicaText): string =>
  value === undefined ? '?' : value === null ? '(none)' : storedText(value) || '""';

export function replicaRows(
  { state, theme: { glyphs } }: View,
  read: Replicas,
  { width, height }: Size,
): readonly Row[] {
  const replicas = state.phase.kind === 'silent' ? { ...read, isRead: [] } : read;
  const nodes = (state.status?.nodes ?? []).filter(node => node.state !== 'removed').map(({ node }) => node);
  const keys = replicas.keys.slice(0, height - 1);
  const longest = Math.max(4, ...keys.map(({ key }) => textWidth(storedText(key))));
  const keyWidth = Math.min(longest, Math.floor(width * KEY_SHARE)) + 1;
  const room = width - keyWidth;
  const cell = Math.min(MAX_CELL_WIDTH, Math.floor(room / nodes.length));
  const hasValues = cell > MIN_VALUE_WIDTH;
  const markWidth =
    room - 3 * nodes.length >= 2 * MIN_VALUE_WIDTH ? 3 : room - nodes.length > MIN_VALUE_WIDTH ? 1 : 0;
  const valueWidth = room - (markWidth === 0 ? 9 : markWidth * nodes.length);
  const column = (text: string, cells: number): string => `${fit(text, cells - 1)} `;
  const looks = {
    same: span(glyphs.follower, 'good'),
    differs: span(glyphs.differs, 'warning'),
    unknown: span(glyphs.unknown, 'dim'),
  };
  const cellsOf = (one: ReplicatedKey): Row => {
    const standings = nodes.map(node => standingOf(replicas, one, node));
    if (hasValues) {
      return standings.map((standing, at) => {
        const text =
          (standing === 'same' ? '' : looks[standing].text) +
          valueText(one.values[nodes[at] ?? 0]).replace(/^\?$/, standing === 'same' ? '?' : '');
        return span(column(text, cell), standing === 'same' ? 'plain' : looks[standing].style);
      });
    }
    const value = span(column(valueText(one.values[replicas.reference ?? 0]), valueWidth));
    const same = standings.filter(standing => standing === 'same').length;
    if (markWidth === 0)
      return [value, span(`${same} of ${nodes.length}`, same < nodes.length ? 'warning' : 'good')];
    return [
      value,
      ...standings.map(standing => span(looks[standing].text.padStart(markWidth), looks[standing].style)),
    ];
  };
  const names = hasValues
    ? nodes.map(node => column(`n${node}`, cell)).join('')
    : column('value', valueWidth) +
      (markWidth === 0
        ? 'replicas'
        : nodes.map(node => String(markWidth === 1 ? node % 10 : node).padStart(markWidth)).join(''));
  return [
    [span(column('key', keyWidth) + names, 'dim')],
    ...keys.map(one => [
      span(column(storedText(one.key), keyWidth), one.key === state.followedKey ? 'accent' : 'bold'),
      ...cellsOf(one),
    ]),
  ];
}
