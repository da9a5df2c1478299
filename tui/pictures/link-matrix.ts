/**
 * Draws the links as a matrix: row = sender, column = receiver. The digit is the value, and the colour only repeats it.
 *
 * @module
 */

import { compact, probability } from '../../src/base/display/format.ts';
import { fitRight } from '../../src/base/display/text.ts';
import { hasFault, isPerfect } from '../../src/contract/link-faults.ts';
import type { ClusterStatus, LinkStatus } from '../../src/contract/status/status.ts';
import { linkFaultTexts } from '../../src/explain/view/link-fault-texts.ts';
import { linkCellWidth } from '../layout/bands.ts';
import type { Size } from '../layout/frame-size.ts';
import { windowStart } from '../layout/window-start.ts';
import type { LinkRate } from '../state/link-rates.ts';
import { listedLinks } from '../state/lists/link-list.ts';
import { isOverview } from '../state/overview.ts';
import type { LinkMetric } from '../state/state.ts';
import type { Glyphs, StyleName } from '../theme/theme.ts';
import { type Row, type Span, span, type View } from './rows.ts';

interface Shown {
  readonly text: string;
  readonly style: StyleName;
}

/** Width of the sender's number and a space. */
export const LABEL_WIDTH = 3;

const NO_RATE: LinkRate = { messagesPerSecond: 0, droppedPerSecond: 0, isDropping: false };

function heat(share: number): StyleName {
  if (share <= 0) return 'dim';
  if (share <= 0.25) return 'heat1';
  if (share <= 0.5) return 'heat2';
  return share < 1 ? 'heat3' : 'heat4';
}

/**
 * Formats a loss probability in tenths: `.6` in three cells, `6` in fewer. It is rounded so that a small loss is never
 * shown as none, and a large loss never as a cut link.
 */
function lossText(drop: number, width: number, glyphs: Glyphs): string {
  if (drop === 0) return glyphs.none;
  if (drop === 1) return glyphs.cut;
  const tenths = String(Math.max(1, Math.min(9, Math.round(drop * 10))));
  if (width >= 4) return drop.toFixed(2).replace(/^0/, '');
  return width >= 3 ? `.${tenths}` : tenths;
}

function lossOf({ faults }: LinkStatus, width: number, glyphs: Glyphs): Shown {
  if (faults.clogged) return { text: glyphs.clogged, style: 'heat4' };
  if (faults.drop === 0 && hasFault(faults, 'delay')) return { text: 'd', style: 'warning' };
  if (faults.drop === 0 && !isPerfect(faults)) return { text: 'f', style: 'warning' };
  return { text: lossText(faults.drop, width, glyphs), style: heat(faults.drop) };
}

/** Returns the power of ten by which all numbers are divided, so that the largest one fits its cell. The title shows this factor. */
function scaleFor(values: readonly number[], width: number): number {
  const max = 10 ** Math.max(1, width - 1);
  let scale = 1;
  while (Math.max(0, ...values) / scale >= max - 0.5) scale *= 10;
  return scale;
}

function amount(value: number, scale: number, highest: number, glyphs: Glyphs): Shown {
  if (value === 0) return { text: glyphs.none, style: 'dim' };
  return { text: String(Math.round(value / scale)), style: heat(Math.min(1, value / highest)) };
}

/** Returns the value of a link for the selected metric. */
function metricOf({ from, to, faults }: LinkStatus, rate: LinkRate, metric: LinkMetric): number {
  if (from === to) return 0;
  switch (metric) {
    case 'loss':
      return faults.drop;
    case 'delay':
      return faults.delayMs + faults.jitterMs;
    case 'drops':
      return rate.droppedPerSecond;
    case 'messages':
      return rate.messagesPerSecond;
  }
}

/** Returns the values of all links for the selected metric, row by row. */
function valuesOf({ state }: View, status: ClusterStatus): readonly number[] {
  return status.links.map((link, index) =>
    metricOf(link, state.rates?.rates[index] ?? NO_RATE, state.metric),
  );
}

/** Settings that are the same for all cells. */
interface Grid {
  readonly status: ClusterStatus;
  readonly cellWidth: number;
  readonly values: readonly number[];
  readonly scale: number;
  readonly highest: number;
}

function gridOf(view: View, status: ClusterStatus, cellWidth: number): Grid {
  const values = valuesOf(view, status);
  const scale = view.state.metric === 'loss' ? 1 : scaleFor(values, cellWidth);
  return { status, cellWidth, values, scale, highest: Math.max(1, ...values) };
}

function cellSpans(view: View, grid: Grid, from: number, to: number): Span[] {
  const { state } = view;
  const { glyphs } = view.theme;
  const { status, cellWidth, values, scale, highest } = grid;
  const index = from * status.nodes.length + to;
  const link = status.links[index];
  let shown: Shown = { text: glyphs.self, style: 'border' };
  if (from !== to && link !== undefined) {
    const isLoss = state.metric === 'loss';
    shown = isLoss ? lossOf(link, cellWidth, glyphs) : amount(values[index] ?? 0, scale, highest, glyphs);
  }
  // In the overview, the islands and the ring show the cut links, and must stand out more than the matrix.
  if (shown.text === glyphs.cut && isOverview(state)) shown = { text: shown.text, style: 'dim' };
  const padded = fitRight(shown.text, cellWidth);
  const isSelected = state.link.from === from && state.link.to === to && state.focus === 'links';
  if (isSelected) return [{ text: padded, style: shown.style, inverse: true }];
  // Cells of the same style are drawn together, which is faster.
  if (shown.style === 'dim' || from === to) return [span(padded, shown.style)];
  const lead = padded.slice(0, padded.length - shown.text.length);
  const isDropping = state.rates?.rates[index]?.isDropping ?? false;
  const flashes = isDropping && link !== undefined && link.faults.drop < 1;
  return [span(lead), { text: shown.text, style: shown.style, inverse: flashes }];
}

function isRunning(status: ClusterStatus, node: number): boolean {
  return status.nodes[node]?.state === 'up';
}

/**
 * Returns the column headings. Columns with a width of one cell show only the last digit. In wider columns, a number
 * that would touch the previous one is omitted.
 */
function columnNames(columns: readonly number[], width: number): readonly string[] {
  if (width === 1) return columns.map(to => String(to % 10));
  let end = 0;
  return columns.map((to, at) => {
    const name = String(to);
    const start = (at + 1) * width - name.length;
    if (start < end + 1 && at > 0) return '';
    end = (at + 1) * width;
    return name;
  });
}

function headRow(view: View, status: ClusterStatus, columns: readonly number[], width: number): Row {
  const { link, focus } = view.state;
  const names = columnNames(columns, width);
  return [
    span(view.theme.ascii ? 'to ' : ' ↘ ', 'dim'),
    ...columns.map((to, at) => {
      const isSelected = focus === 'links' && link.to === to;
      const style = isSelected ? 'focus' : isRunning(status, to) ? 'dim' : 'down';
      return span(fitRight(names[at] ?? '', width), style);
    }),
  ];
}

/** Describes the selected link, with as many facts as fit completely. */
export function linkDetail(view: View, status: ClusterStatus, width: number): string {
  const { from, to } = view.state.link;
  const at = from * status.nodes.length + to;
  const link = status.links[at];
  if (link === undefined || from === to) return `n${from}: no link to itself`;
  const { faults, counters } = link;
  // The counts belong to the fault beside them.
  const since = (name: 'dropped' | 'sent'): string =>
    compact(Math.max(0, counters[name] - (view.state.countedFrom[at]?.[name] ?? 0)));
  const parts = [
    `${from}${view.theme.glyphs.arrow}${to} loss ${probability(faults.drop)}`,
    ...linkFaultTexts({ ...faults, drop: 0 }, 'short'),
    // A recording has no message counters.
    ...(counters.sent === 0 ? [] : [`${since('dropped')} lost`, `${since('sent')} sent`]),
  ];
  return parts.reduce((text, part) => {
    const longer = `${text}, ${part}`;
    return longer.length <= width ? longer : text;
  });
}

/** The visible part of the matrix, around the selected link. */
interface LinkMatrix {
  readonly head: Row;
  readonly rows: readonly { readonly from: number; readonly cells: Row }[];
  readonly receivers: readonly number[];
  readonly cellWidth: number;
  /** Factor by which the numbers were divided. */
  readonly scale: number;
}

export function linkMatrix(view: View, status: ClusterStatus, { width, height }: Size): LinkMatrix {
  const { link } = view.state;
  const grid = gridOf(view, status, cellWidthFor(view, status.nodes.length, width));
  const { cellWidth, scale } = grid;
  const listed = listedLinks(view.state, status);
  const around = (nodes: readonly number[], selected: number, room: number): readonly number[] => {
    const start = windowStart(nodes.indexOf(selected), nodes.length, room);
    return nodes.slice(start, start + room);
  };
  const receivers = around(listed.receivers, link.to, Math.floor((width - LABEL_WIDTH) / cellWidth));
  const blank = span(' '.repeat(cellWidth));
  const rows = around(listed.senders, link.from, height - 1).map(from => ({
    from,
    cells: receivers.flatMap(to =>
      from === to || listed.has(from, to) ? cellSpans(view, grid, from, to) : [blank],
    ),
  }));
  return { head: headRow(view, status, receivers, cellWidth), rows, receivers, cellWidth, scale };
}

/** Returns the width of the cells. In a zoomed panel and in a wide overview, the cells fill the panel. */
function cellWidthFor(view: View, size: number, width: number): number {
  const room = width - LABEL_WIDTH;
  if (view.state.zoomed || (isOverview(view.state) && room >= 4 * size))
    return Math.max(1, Math.min(6, Math.floor(room / size)));
  const wanted = linkCellWidth(view.state.columns, size);
  return Math.max(1, Math.min(wanted, Math.floor(room / Math.min(size, 10))));
}
