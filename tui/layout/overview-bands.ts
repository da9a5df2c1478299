/**
 * Arranges the overview: the ring beside the matrix, and below them the keys beside the events.
 *
 * @module
 */
import type { PanelId } from '../state/state.js';
import {
  type Band,
  type LayoutInput,
  linkCellWidth,
  linksWidth,
  type PlacedPanel,
  TABLE_FRAME,
} from './bands.js';

const WIDE_COLUMNS = 120;
/** Share of the height for the ring, and the heights between which it stays. */
const RING_SHARE = 0.62;
const MIN_RING_HEIGHT = 13;
const MAX_RING_HEIGHT = 30;
const MIN_LOWER_HEIGHT = 5;
const MIN_RING_WIDTH = 53;
/** Share of a wide screen for the matrix and the panel below it. */
const SIDE_SHARE = 0.36;
const MIN_LOAD_HEIGHT = 5;
const KEYS_SHARE = 0.45;
/** The load stands below the keys if it has no room beside the ring, and the keys keep this height. */
const MIN_KEYS_HEIGHT = 9;
const LOAD_HEIGHT = 7;

export function overviewBands({ columns, nodes, focus }: LayoutInput, available: number): readonly Band[] {
  const isWide = columns >= WIDE_COLUMNS;
  const wanted = Math.max(MIN_RING_HEIGHT, Math.min(MAX_RING_HEIGHT, Math.round(available * RING_SHARE)));
  const top = Math.min(wanted, available - MIN_LOWER_HEIGHT);
  const matrix = linksWidth(nodes, linkCellWidth(columns, nodes));
  const side = Math.min(
    Math.max(linksWidth(0, 0), columns - MIN_RING_WIDTH),
    Math.max(matrix, isWide ? Math.floor(columns * SIDE_SHARE) : 0),
  );
  const matrixHeight = nodes + TABLE_FRAME + 1;
  const spare = top - matrixHeight;
  const second: PanelId | null = !isWide
    ? null
    : spare >= nodes + TABLE_FRAME
      ? 'log'
      : spare >= MIN_LOAD_HEIGHT
        ? 'load'
        : null;
  const beside: readonly PlacedPanel[] =
    second === null
      ? [{ panel: 'links', width: side, height: top }]
      : [
          { panel: 'links', width: side, height: matrixHeight },
          { panel: second, width: side, height: spare },
        ];
  const height = available - top;
  const keys = isWide ? Math.floor(columns / 2) : Math.floor(columns * KEYS_SHARE);
  const loadHeight =
    second === 'log' && focus !== 'store' && height >= MIN_KEYS_HEIGHT + LOAD_HEIGHT ? LOAD_HEIGHT : 0;
  const load: readonly PlacedPanel[] =
    loadHeight === 0 ? [] : [{ panel: 'load', width: keys, height: loadHeight }];
  // On a narrow screen, a focused list needs the whole width.
  const lower: readonly PlacedPanel[] =
    !isWide && (focus === 'store' || focus === 'events')
      ? [{ panel: focus, width: columns, height }]
      : [
          { panel: 'store', width: keys, height: height - loadHeight },
          ...load,
          { panel: 'events', width: columns - keys, height },
        ];
  return [
    {
      kind: 'panels',
      height: top,
      panels: [{ panel: 'nodes', width: columns - side, height: top }, ...beside],
    },
    { kind: 'panels', height, panels: lower },
  ];
}
