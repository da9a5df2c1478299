/**
 * The widths of the columns in the table that compares the replicas, and the width that the whole table needs.
 *
 * @module
 */
import { textWidth } from '../../src/base/display/clusters.ts';
import { compact } from '../../src/base/display/format.ts';
import { storedText } from '../../src/base/display/text.ts';
import { sizeText as bytesText } from '../../src/cluster/common/reasons/reason-text.ts';
import type { StoredKey, StoreView } from '../../src/explain/view/activity-views.ts';
import type { State } from '../state/state.ts';

export const MIN_VALUE_WIDTH = 6;
export const MAX_CELL_WIDTH = 24;
export const KEY_SHARE = 0.36;
/** Minimum width of a table with a column for the size, and of a screen on which every table has one. */
const MIN_SIZED_WIDTH = 52;
const MIN_SIZED_COLUMNS = 120;
export const WIDE_MARK = 3;
/** Width of the panel's title, and of its advice for an empty store. */
const MIN_TABLE_WIDTH = 29;
const WIDTH_STEP = 3;

export function sizeText({ bytes, type, elements = 0 }: StoredKey): string {
  if (bytes !== null) return bytes < 10_000 ? `${bytes} B` : bytesText(bytes);
  return type === undefined ? '-' : `${type} ${compact(elements)}`;
}

export const wantedWidth = (keys: readonly StoredKey[]): number =>
  Math.max(MIN_VALUE_WIDTH, ...keys.map(({ value }) => textWidth(storedText(value)) + 2));

export const sizesWidth = (keys: readonly StoredKey[]): number =>
  Math.max(4, ...keys.map(key => sizeText(key).length)) + 1;

export const hasSizes = ({ columns }: State, width: number): boolean =>
  width >= MIN_SIZED_WIDTH || columns >= MIN_SIZED_COLUMNS;

/** Whether the panel shows a watched key, a problem, or what it has searched. */
const saysMoreThanKeys = (store: StoreView): boolean =>
  store.watch !== null ||
  store.problem !== '' ||
  store.database !== 0 ||
  store.prefix !== '' ||
  store.contained !== undefined ||
  store.keys.length < store.total;

/**
 * Returns the width in which the table shows as much as in `max` cells, or `max` if the panel has more to say than the table.
 * The width changes in steps, so that the panel does not move with each value.
 */
export function replicaTableWidth(state: State, max: number): number {
  const { store, status, facts } = state;
  if (store !== null && saysMoreThanKeys(store)) return max;
  const keys = store?.keys ?? [];
  const nodes = status?.nodes.filter(node => node.state !== 'removed').length ?? facts.nodes;
  const keyWidth = Math.max(3, ...keys.map(({ key }) => textWidth(storedText(key))));
  const wanted = wantedWidth(keys);
  const sizeWidth = hasSizes(state, max) ? sizesWidth(keys) : 0;
  const fitted = (comparison: number): number => {
    const whole = Math.max(keyWidth + 1 + sizeWidth + comparison, keyWidth / KEY_SHARE, MIN_TABLE_WIDTH);
    return Math.ceil(whole / WIDTH_STEP) * WIDTH_STEP;
  };
  if (keys.length === 0) return Math.min(max, MIN_TABLE_WIDTH);
  const sideBySide = fitted(nodes * Math.min(wanted, MAX_CELL_WIDTH));
  return Math.min(max, sideBySide <= max ? sideBySide : fitted(wanted + WIDE_MARK * nodes));
}
