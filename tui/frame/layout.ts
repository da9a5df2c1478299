/**
 * Selects the panels that fit the terminal, and their positions. Small terminals omit the charts first, but never the
 * nodes or the prompt.
 *
 * @module
 */
import type { PanelId } from '../state/state.js';

export const MIN_COLUMNS = 60;
export const MIN_ROWS = 16;

interface PlacedPanel {
  readonly panel: PanelId;
  readonly width: number;
  readonly height: number;
}

/** Horizontal part of the screen: panels side by side, or the load as a single line without a frame. */
type Band =
  | { readonly kind: 'panels'; readonly height: number; readonly panels: readonly PlacedPanel[] }
  | { readonly kind: 'strip'; readonly height: 1 };

export type Layout =
  | { readonly kind: 'too-small' }
  /** The header is above the bands. Below them are the result line (if there is room), the prompt and the keys. */
  | { readonly kind: 'panels'; readonly bands: readonly Band[]; readonly hasResultLine: boolean };

export interface LayoutInput {
  readonly columns: number;
  readonly rows: number;
  readonly nodes: number;
  readonly focus: PanelId;
  readonly zoomed: boolean;
  /** Number of rows below the panels that are used for other content. */
  readonly reserved: number;
  /** Number of these rows that are reserved only for a while. The choice of panels ignores them, so that no panel moves when they change. */
  readonly borrowed: number;
  /** Whether there is load to show. */
  readonly hasLoad: boolean;
  /** Panel that replaces the load panel; null: the load panel is shown. */
  readonly extra: PanelId | null;
  /** Whether a focused panel without a position of its own is placed beside the nodes, because the tour refers to both. */
  readonly isBesideNodes: boolean;
}

const WIDE_COLUMNS = 120;
const FEW_NODES = 6;
/** Maximum share of the width for the link matrix with wide cells. */
const MAX_FOR_LINKS = 0.45;
/** Minimum width of the links panel, so that a matrix of few nodes leaves room for the description of the selected link. */
const MIN_LINKS_WIDTH = 27;
const WIDE_LINKS_WIDTH = 40;
/** Minimum height of a screen with a separate row for the last reply. */
export const RESULT_LINE_ROWS = 28;
const MIN_EVENTS_HEIGHT = 5;
/** Minimum height of a focused list. */
const MIN_LIST_HEIGHT = 10;
/** The frame and one line of headings. */
const TABLE_FRAME = 3;
const LOAD_WIDTH = 60;
/** Height of all lines of the load panel and its frame. */
const MIN_LOAD_HEIGHT = 8;
const MIN_NODES_WIDTH = 50;
/** Minimum width of the nodes panel with the term, log and commit index of each node. */
const MIN_BESIDE = 40;

/** Returns the width of a cell in the link matrix. Wide cells show decimals. */
export function linkCellWidth(columns: number, nodes: number): number {
  const spare = Math.min(columns - MIN_NODES_WIDTH, Math.floor(columns * MAX_FOR_LINKS));
  const isRoomy = columns >= 140 || nodes <= FEW_NODES;
  const widths = isRoomy ? [4, 3, 2] : columns >= WIDE_COLUMNS ? [3, 2] : [2];
  return widths.find(width => linksWidth(nodes, width) <= spare) ?? 1;
}

/** Returns the width of the links panel: frame, margins, row label and cells. */
function linksWidth(nodes: number, cellWidth: number): number {
  return Math.max(MIN_LINKS_WIDTH, 2 + 2 + 3 + nodes * cellWidth);
}

function panels(height: number, ...placed: readonly (readonly [PanelId, number])[]): Band {
  return { kind: 'panels', height, panels: placed.map(([panel, width]) => ({ panel, width, height })) };
}

const STRIP: Band = { kind: 'strip', height: 1 };

function topBand(input: LayoutInput, available: number): Band {
  const { columns, nodes, hasLoad, borrowed } = input;
  const min = MIN_EVENTS_HEIGHT + (hasLoad ? 1 : 0);
  const detail = available + borrowed >= nodes + TABLE_FRAME + 1 + MIN_EVENTS_HEIGHT + 4 ? 1 : 0;
  const height = Math.max(5, Math.min(nodes + TABLE_FRAME + detail, available - min));
  const wanted = Math.max(
    linksWidth(nodes, linkCellWidth(columns, nodes)),
    columns >= WIDE_COLUMNS ? WIDE_LINKS_WIDTH : 0,
  );
  const links = Math.min(wanted, columns - MIN_NODES_WIDTH);
  return panels(height, ['nodes', columns - links], ['links', links]);
}

/** Returns the bands below the nodes, for the remaining rows. */
function lowerBands(
  { columns, nodes, extra, hasLoad, borrowed }: LayoutInput,
  whole: number,
): readonly Band[] {
  const strip = hasLoad ? [STRIP] : [];
  const rest = whole - strip.length;
  const chart = nodes + TABLE_FRAME + 1;
  if (columns < WIDE_COLUMNS) {
    if (rest + borrowed >= chart + MIN_EVENTS_HEIGHT + 2) {
      return [...strip, panels(chart, ['roles', columns]), panels(rest - chart, ['events', columns])];
    }
    return [...strip, panels(rest, ['events', columns])];
  }
  const beside = extra ?? 'load';
  const half = Math.floor(columns / 2);
  if (whole + borrowed >= chart + MIN_EVENTS_HEIGHT + 2) {
    return [
      panels(chart, ['log', half], ['roles', columns - half]),
      panels(whole - chart, ['events', columns - LOAD_WIDTH], [beside, LOAD_WIDTH]),
    ];
  }
  if (rest + borrowed >= chart) {
    const roles = Math.floor(columns * 0.45);
    return [...strip, panels(rest, ['events', columns - roles], ['roles', roles])];
  }
  return whole + borrowed >= MIN_LOAD_HEIGHT
    ? [panels(whole, ['events', columns - LOAD_WIDTH], [beside, LOAD_WIDTH])]
    : [...strip, panels(rest, ['events', columns])];
}

function isPlaced(bands: readonly Band[], panel: PanelId): boolean {
  return bands.some(band => band.kind === 'panels' && band.panels.some(placed => placed.panel === panel));
}

/** Places the nodes, with their most important columns, beside the focused panel. If there is room, the events are below both. */
function besideNodes({ columns, nodes, focus }: LayoutInput, available: number): readonly Band[] {
  const left = Math.max(MIN_BESIDE, Math.floor(columns / 2));
  const needed = nodes + TABLE_FRAME;
  const height = available - needed >= MIN_EVENTS_HEIGHT ? needed : available;
  const both = panels(height, ['nodes', left], [focus, columns - left]);
  return height === available ? [both] : [both, panels(available - height, ['events', columns])];
}

/** Number of rows that a focused panel without a position of its own needs below the nodes. */
function neededUnderNodes({ focus, nodes }: LayoutInput): number {
  return focus === 'log' || focus === 'roles' ? nodes + TABLE_FRAME : MIN_LIST_HEIGHT;
}

export function layoutOf(input: LayoutInput): Layout {
  const { columns, rows, focus, zoomed, reserved } = input;
  if (columns < MIN_COLUMNS || rows < MIN_ROWS) return { kind: 'too-small' };
  const hasResultLine = rows >= RESULT_LINE_ROWS;
  const available = rows - 3 - reserved - (hasResultLine ? 1 : 0);
  const top = topBand(input, available);
  const bands = [top, ...lowerBands(input, available - top.height)];
  if (!zoomed && isPlaced(bands, focus)) return { kind: 'panels', bands, hasResultLine };
  if (!zoomed && input.isBesideNodes) {
    return { kind: 'panels', bands: besideNodes(input, available), hasResultLine };
  }
  const rest = available - top.height;
  if (!zoomed && rest >= neededUnderNodes(input)) {
    return { kind: 'panels', bands: [top, panels(rest, [focus, columns])], hasResultLine };
  }
  return { kind: 'panels', bands: [panels(available, [focus, columns])], hasResultLine };
}
