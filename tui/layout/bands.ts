/**
 * The breakpoints of the screen: which panels a terminal of a given size shows, and how much room each gets. Ink places
 * them. Small terminals omit the charts first, but never the nodes or the prompt.
 *
 * @module
 */
import type { PanelId } from '../state/state.ts';

export const MIN_COLUMNS = 60;
export const MIN_ROWS = 16;

export interface PlacedPanel {
  readonly panel: PanelId;
  readonly width: number;
  readonly height: number;
}

/** Horizontal part of the screen: columns of panels, or the load as a single line without a frame. */
export type Band =
  | { readonly kind: 'panels'; readonly height: number; readonly panels: readonly PlacedPanel[] }
  | { readonly kind: 'load-line'; readonly height: 1 };

export type Layout =
  | { readonly kind: 'too-small' }
  /** The header is above the bands. Below them are the replies, the keys and the prompt. */
  | { readonly kind: 'panels'; readonly bands: readonly Band[] };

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
  /** Whether there is room and load for the load line. */
  readonly hasLoad: boolean;
  /** Panel beside the events on a wide screen; null: none. */
  readonly extra: PanelId | null;
}

const WIDE_COLUMNS = 120;
const FEW_NODES = 6;
/** Maximum share of the width for the link matrix with wide cells. */
const MAX_FOR_LINKS = 0.45;
/** Minimum width of the links panel, so that a matrix of few nodes leaves room for the description of the selected link. */
const MIN_LINKS_WIDTH = 27;
const WIDE_LINKS_WIDTH = 40;
const MIN_EVENTS_HEIGHT = 5;
/** Minimum height of a focused list. */
const MIN_LIST_HEIGHT = 10;
/** The frame and one line of headings. */
export const TABLE_FRAME = 3;
const LOAD_WIDTH = 60;
/** Share of the width for the load panel on a wide screen. */
const PICTURE_SHARE = 0.4;
/** Rows for each node in a tall log or roles panel. */
const TALL_ROWS = 3;
/** Minimum width of such a panel. A narrower log would show too few of its large entries. */
export const MIN_TALL_WIDTH = 68;
/** Minimum height of the events below a tall panel. */
const ROOMY_EVENTS_HEIGHT = 12;
/** Height of all lines of the load panel and its frame. */
const MIN_LOAD_HEIGHT = 8;
const MIN_NODES_WIDTH = 50;

/** Returns the width of a cell in the link matrix. Wide cells show decimals. */
export function linkCellWidth(columns: number, nodes: number): number {
  const spare = Math.min(columns - MIN_NODES_WIDTH, Math.floor(columns * MAX_FOR_LINKS));
  const isRoomy = columns >= 140 || nodes <= FEW_NODES;
  const widths = isRoomy ? [4, 3, 2] : columns >= WIDE_COLUMNS ? [3, 2] : [2];
  return widths.find(width => linksWidth(nodes, width) <= spare) ?? 1;
}

/** Returns the width of the links panel: frame, margins, row label and cells. */
export function linksWidth(nodes: number, cellWidth: number): number {
  return Math.max(MIN_LINKS_WIDTH, 2 + 2 + 3 + nodes * cellWidth);
}

function panels(height: number, ...placed: readonly (readonly [PanelId, number])[]): Band {
  return { kind: 'panels', height, panels: placed.map(([panel, width]) => ({ panel, width, height })) };
}

const STRIP: Band = { kind: 'load-line', height: 1 };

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

/** Returns the height of the log and the roles, given the rows that they share with the events. */
function chartHeight(nodes: number, width: number, room: number): number {
  const tall = TALL_ROWS * nodes + TABLE_FRAME + 1;
  return width >= MIN_TALL_WIDTH && room >= tall + ROOMY_EVENTS_HEIGHT ? tall : nodes + TABLE_FRAME + 1;
}

/** Returns the bands below the nodes, for the remaining rows. */
function lowerBands(
  { columns, nodes, extra, hasLoad, borrowed }: LayoutInput,
  whole: number,
): readonly Band[] {
  const strip = hasLoad ? [STRIP] : [];
  const rest = whole - strip.length;
  const chart = chartHeight(nodes, columns < WIDE_COLUMNS ? columns : columns / 2, whole + borrowed);
  if (columns < WIDE_COLUMNS) {
    if (rest + borrowed >= chart + MIN_EVENTS_HEIGHT + 2) {
      return [...strip, panels(chart, ['roles', columns]), panels(rest - chart, ['events', columns])];
    }
    return [...strip, panels(rest, ['events', columns])];
  }
  const beside = Math.max(LOAD_WIDTH, Math.floor(columns * PICTURE_SHARE));
  const events = (height: number): Band =>
    extra === null
      ? panels(height, ['events', columns])
      : panels(height, ['events', columns - beside], [extra, beside]);
  const half = Math.floor(columns / 2);
  if (whole + borrowed >= chart + MIN_EVENTS_HEIGHT + 2) {
    return [panels(chart, ['log', half], ['roles', columns - half]), events(whole - chart)];
  }
  if (rest + borrowed >= chart) {
    const roles = Math.floor(columns * 0.45);
    return [...strip, panels(rest, ['events', columns - roles], ['roles', roles])];
  }
  return whole + borrowed >= MIN_LOAD_HEIGHT
    ? [events(whole)]
    : [...strip, panels(rest, ['events', columns])];
}

function isPlaced(bands: readonly Band[], panel: PanelId): boolean {
  return bands.some(band => band.kind === 'panels' && band.panels.some(placed => placed.panel === panel));
}

/** Number of rows that a focused panel without a position of its own needs below the nodes. */
function neededUnderNodes({ focus, nodes }: LayoutInput): number {
  return focus === 'log' || focus === 'roles' ? nodes + TABLE_FRAME : MIN_LIST_HEIGHT;
}

/** @param arrange returns the bands for a number of rows. Default: the tables */
export function layoutOf(
  input: LayoutInput,
  arrange?: (input: LayoutInput, rows: number) => readonly Band[],
): Layout {
  const { columns, rows, focus, zoomed, reserved } = input;
  if (columns < MIN_COLUMNS || rows < MIN_ROWS) return { kind: 'too-small' };
  const available = rows - 3 - reserved;
  const top = topBand(input, available);
  const rest = available - top.height;
  const alone = [panels(available, [focus, columns])];
  const choices = [
    ...(arrange === undefined ? [] : [arrange(input, available)]),
    [top, ...lowerBands(input, rest)],
    ...(rest >= neededUnderNodes(input) ? [[top, panels(rest, [focus, columns])]] : []),
  ];
  const bands = zoomed ? alone : (choices.find(choice => isPlaced(choice, focus)) ?? alone);
  return { kind: 'panels', bands };
}
