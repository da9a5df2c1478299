/**
 * Draws charts over time. All charts share one time axis, show the faults as shaded periods, and have a cursor at the selected time.
 *
 * Shapes are SVG and scale with the width of the page. Texts are HTML above the shapes, so they keep their size on every screen.
 *
 * @module
 */

import { colourOf } from '../../contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../../contract/faults/fault-period.ts';
import type { Gap } from '../load/gaps.ts';
import { escapeHtml, grouped } from './html.ts';

/** Width of the SVG coordinate system, from the first to the last moment. */
const WIDTH = 1_000;

/** Converts times to horizontal positions. */
export interface TimeScale {
  readonly fromMs: number;
  readonly toMs: number;
  x(ms: number): number;
  /** Returns the position as a CSS length. */
  at(ms: number): string;
}

export function timeScale(fromMs: number, toMs: number): TimeScale {
  const length = Math.max(1, toMs - fromMs);
  const share = (ms: number): number => (Math.min(toMs, Math.max(fromMs, ms)) - fromMs) / length;
  return { fromMs, toMs, x: ms => share(ms) * WIDTH, at: ms => percent(share(ms)) };
}

export const round = (value: number): number => Math.round(value * 10) / 10;

const percent = (share: number): string => `${Math.round(share * 10_000) / 100}%`;

/** Returns a step of 1, 2 or 5 times a power of ten, such that at most about `count` steps fit into `length`. */
function stepOf(length: number, count: number): number {
  const rough = length / Math.max(1, count);
  const power = 10 ** Math.floor(Math.log10(rough));
  return ([1, 2, 5, 10].find(factor => factor * power >= rough) ?? 10) * power;
}

export function ticks(from: number, to: number, count: number): readonly number[] {
  if (to <= from) return [from];
  const step = stepOf(to - from, count);
  const first = Math.ceil(from / step) * step;
  return Array.from({ length: Math.floor((to - first) / step) + 1 }, (_, index) => first + index * step);
}

/** Formats milliseconds as seconds, such as `12.3 s`. */
export const seconds = (ms: number): string => `${grouped(round(ms / 1000))} s`;

const timesOf = ({ fromMs, toMs }: TimeScale): readonly number[] =>
  ticks(fromMs, toMs, Math.min(7, toMs - fromMs));

/** Draws the shaded fault periods behind a chart. The lane of faults above the chart names them. */
function bandsOf(faults: readonly FaultPeriod[], scale: TimeScale, height: number): string {
  const bands = faults.map(({ kind, fromMs, toMs }) => {
    const x = round(scale.x(fromMs));
    const width = Math.max(1, round(scale.x(toMs) - x));
    return `<rect class="fault ${escapeHtml(colourOf(kind))}" x="${x}" y="0" width="${width}" height="${height}"/>`;
  });
  return bands.join('');
}

/** A labelled value on the vertical axis. */
export interface Mark {
  readonly y: number;
  readonly text: string;
  /** Whether a line crosses the chart at this value. */
  readonly hasLine: boolean;
}

export interface Chart {
  readonly label: string;
  /** Height in pixels, without the time axis. */
  readonly height: number;
  readonly scale: TimeScale;
  readonly faults: readonly FaultPeriod[];
  readonly marks: readonly Mark[];
  /** SVG shapes in a coordinate system of `WIDTH` by `height`. */
  readonly shapes?: string;
  /** Times without measured clients. Unmarked, they would look like outages. */
  readonly unmeasured?: readonly Gap[];
  /** HTML for elements that contain text. */
  readonly bars?: string;
  readonly hasTimes?: boolean;
}

export function chartHtml(chart: Chart): string {
  const {
    label,
    height,
    scale,
    faults,
    marks,
    shapes = '',
    bars = '',
    hasTimes = true,
    unmeasured = [],
  } = chart;
  const times = timesOf(scale);
  const line = (x1: number, x2: number, y1: number, y2: number): string =>
    `<line class="grid" x1="${round(x1)}" x2="${round(x2)}" y1="${round(y1)}" y2="${round(y2)}"/>`;
  const grid = [
    ...(hasTimes ? times.map(ms => line(scale.x(ms), scale.x(ms), 0, height)) : []),
    ...marks.filter(({ hasLine }) => hasLine).map(({ y }) => line(0, WIDTH, y, y)),
  ];
  const values = marks.map(
    ({ y, text }) => `<span class="value" style="top:${round(y)}px">${escapeHtml(text)}</span>`,
  );
  const axis = times.map(ms => `<span style="left:${scale.at(ms)}">${grouped(ms / 1000, 3)} s</span>`);
  const blanks = unmeasured
    .filter(({ fromMs, toMs }) => scale.x(toMs) - scale.x(fromMs) > WIDTH / 100)
    .map(
      ({ fromMs, toMs }) =>
        `<span class="unmeasured" style="left:${scale.at(fromMs)};right:calc(100% - ${scale.at(toMs)})" title="not measured"><span>not measured</span></span>`,
    );
  return (
    `<div class="chart" role="img" aria-label="${escapeHtml(label)}"><div class="plot" style="height:${height}px">` +
    `<svg viewBox="0 0 ${WIDTH} ${height}" preserveAspectRatio="none" aria-hidden="true">${bandsOf(faults, scale, height)}${grid.join('')}${shapes}</svg>` +
    `${blanks.join('')}${bars}${values.join('')}<i class="cursor"></i></div>${hasTimes ? `<div class="times">${axis.join('')}</div>` : ''}</div>`
  );
}

export interface Bar {
  readonly fromMs: number;
  readonly toMs: number;
  /** Distance in pixels from the top of the chart. */
  readonly y: number;
  readonly classes: string;
  readonly text: string;
  /** Tooltip. */
  readonly title: string;
}

/** Draws a period as a bar. Its name is cut if the bar is too short. */
export const barHtml = ({ fromMs, toMs, y, classes, text, title }: Bar, scale: TimeScale): string =>
  `<span class="period ${escapeHtml(classes)}" style="left:${scale.at(fromMs)};width:max(3px, ${percent((scale.x(toMs) - scale.x(fromMs)) / WIDTH)});top:${y}px" title="${escapeHtml(title)}"><b>${escapeHtml(text)}</b></span>`;
