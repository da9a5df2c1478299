/**
 * What all plots of a series share: the frame, the legend, and the styles of lines and markers. The SVG needs no style sheet and has a white
 * background, so it can go into a paper as it is. Lines differ in their marker too, for print without colour.
 *
 * @module
 */
import { textWidth } from '../../base/display/clusters.ts';
import { shortNames } from '../../base/display/short-names.ts';
import { printableLine } from '../../base/text/printable.ts';
import { round } from '../report/chart.ts';
import { escapeHtml } from '../report/html.ts';
import type { RunVerdict } from './cell-run.ts';
import type { Axis } from './plot-axes.ts';

const WIDTH = 640;
const LEFT = 64;
const RIGHT = WIDTH - 20;
const TOP = 40;
const BOTTOM = 300;
const LEGEND_TOP = BOTTOM + 66;
const LEGEND_ROW = 20;
const MARK_ROW = 14;
/** Average width of a character, to plan the room for texts. */
const CHARACTER_WIDTH = 7.2;
/** The text of a mark is not cut below this width. */
const MIN_MARK_WIDTH = 8 * CHARACTER_WIDTH;
/** Staggered lines are this far apart, unless all of them together would be wider than the limit. */
const STAGGER = 5;
const MAX_STAGGER = 44;
const INK = '#17202b';
const GRID = '#dfe4ea';

/** The palette of Okabe and Ito, which colour-blind readers can tell apart, without its yellow. */
const COLOURS = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#e69f00', '#56b4e9', '#000000'] as const;
/** Paths around the origin: circle, square, triangle, diamond, and a triangle that points down. */
const MARKERS = [
  'M-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0',
  'M-3.6-3.6h7.2v7.2h-7.2z',
  'M0-5L4.6 3.6h-9.2z',
  'M0-5L5 0L0 5L-5 0z',
  'M0 5L4.6-3.6h-9.2z',
] as const;
const DASHES = ['none', '6 3', '2 3'] as const;

const label = (x: number, y: number, anchor: 'start' | 'middle' | 'end', text: string, more = ''): string =>
  `<text x="${round(x)}" y="${round(y)}" text-anchor="${anchor}"${more}>${escapeHtml(text)}</text>`;

const shortened = (names: readonly string[], width: number): readonly string[] =>
  shortNames(names.map(printableLine), Math.max(1, Math.floor(width / CHARACTER_WIDTH)));

/** The signs that qualify a point, each with its line in the legend. `path` starts at the point. */
const SIGNS = {
  above: {
    path: 'm0-5v-11m-3.5 4.5l3.5-4.5l3.5 4.5',
    colour: INK,
    text: 'lower bound: calls or failovers did not end in time',
  },
  beyond: {
    path: 'm5 0h11m-4.5-3.5l4.5 3.5l-4.5 3.5',
    colour: INK,
    text: 'lower bound: the other failovers did not end in time',
  },
  outlier: {
    path: 'm-4 3l4-6l4 6',
    colour: INK,
    text: 'off the scale: the number is the highest run',
  },
  partial: {
    path: 'm7-12v8m-3.5-6l7 4m0-4l-7 4',
    colour: INK,
    text: 'only some runs of this cell have the figure',
  },
  FAIL: { path: 'm-8-8l16 16m0-16l-16 16', colour: '#c00000', text: 'FAIL: a run of this cell failed' },
  UNDECIDED: {
    path: 'm-9 0a9 9 0 1 0 18 0a9 9 0 1 0-18 0',
    colour: '#666',
    text: 'UNDECIDED: too few calls were acknowledged',
  },
} as const;

export type Sign = keyof typeof SIGNS;

/** Centres the signs that stand beside their point. */
const LEGEND_SHIFTS: Partial<Record<Sign, Place>> = { above: [0, 10], beyond: [-10, 0], partial: [-7, 8] };

export const signsOfVerdict = (verdict: RunVerdict): readonly Sign[] => (verdict === 'PASS' ? [] : [verdict]);

const signSvg = (sign: Sign, x: number, y: number): string =>
  `<path class="${sign}" d="M${round(x)} ${round(y)}${SIGNS[sign].path}" fill="none" stroke="${SIGNS[sign].colour}" stroke-width="1.5"/>`;

const colourOf = (line: number): string => COLOURS[line % COLOURS.length] ?? INK;

const lineSvg = (line: number, path: string): string =>
  `<path d="${path}" fill="none" stroke="${colourOf(line)}" stroke-width="2" stroke-dasharray="${DASHES[Math.floor(line / COLOURS.length) % DASHES.length]}"/>`;

const markerSvg = (line: number, x: number, y: number, tooltip: string, isHollow = false): string =>
  `<path transform="translate(${round(x)} ${round(y)})" d="${MARKERS[line % MARKERS.length]}" ${isHollow ? `fill="#fff" stroke="${colourOf(line)}" stroke-width="1.5"` : `fill="${colourOf(line)}"`}><title>${escapeHtml(tooltip)}</title></path>`;

export interface PlotSetting {
  readonly title: string;
  /** Follows the title, such as `simulated`. */
  readonly remark: string | null;
  readonly x: Axis;
  readonly y: Axis;
  readonly xTitle: string;
  /** Distance of the horizontal axis' first and last value from the frame. */
  readonly inset: number;
  /** Names of the lines. Empty names give no legend. */
  readonly lines: readonly string[];
  /** Shifts the lines sideways a little, so that equal points and whiskers do not hide each other. */
  readonly isStaggered?: boolean;
  /** Sentences below the legend. */
  readonly notes?: readonly string[];
}

/** A place in the values of the two axes. */
export type Place = readonly [x: number, y: number];

/** Collects the lines and points of one plot. Each method takes the index of its line. */
export class Plot {
  readonly #setting: PlotSetting;
  readonly #drawn: string[] = [];
  readonly #signs = new Set<Sign>();
  /** The highest run above the axis, by horizontal value. */
  readonly #outliers = new Map<number, { readonly max: number; readonly svg: string }>();

  constructor(setting: PlotSetting) {
    this.#setting = setting;
  }

  line(line: number, places: readonly Place[]): void {
    const corners = places.map(([x, y]) => `${round(this.#x(x, line))} ${round(this.#y(y))}`);
    const path = corners.filter((corner, index) => corner !== corners[index - 1]);
    if (path.length > 1) this.#drawn.push(lineSvg(line, `M${path.join('L')}`));
  }

  /** A whisker that leaves the plot ends in an arrow, with `maxText` above it. */
  whisker(line: number, x: number, min: number, max: number, maxText: string): void {
    const middle = this.#x(x, line);
    const top = round(this.#y(max));
    const end = top < TOP ? `V${TOP}m-4 6l4-6l4 6` : `V${top}m-4 0h8`;
    const path = `M${round(middle - 4)} ${round(this.#y(min))}h8m-4 0${end}`;
    this.#drawn.push(`<path d="${path}" fill="none" stroke="${colourOf(line)}"/>`);
    if (top >= TOP || max <= (this.#outliers.get(x)?.max ?? 0)) return;
    this.#signs.add('outlier');
    const svg = label(middle, TOP - 4, 'middle', maxText, ` font-size="11" fill="${colourOf(line)}"`);
    this.#outliers.set(x, { max, svg });
  }

  /** The marker of a lower bound is hollow. */
  point(line: number, place: Place, tooltip: string, signs: readonly Sign[]): void {
    const isBound = signs.includes('above') || signs.includes('beyond');
    this.#drawn.push(markerSvg(line, this.#x(place[0], line), this.#y(place[1]), tooltip, isBound));
    this.signs(line, place, signs);
  }

  /** Writes a small text beside a point. */
  caption(line: number, [x, y]: Place, text: string): void {
    this.#drawn.push(
      label(this.#x(x) - 7, this.#y(y) - 6, 'end', text, ` font-size="10" fill="${colourOf(line)}"`),
    );
  }

  signs(line: number, [x, y]: Place, signs: readonly Sign[]): void {
    for (const sign of signs) {
      this.#signs.add(sign);
      this.#drawn.push(signSvg(sign, this.#x(x, line), this.#y(y)));
    }
  }

  svg(): string {
    const { x, y, remark, xTitle } = this.#setting;
    const remarks = [...(y.isLogarithmic ? ['logarithmic'] : []), ...(remark === null ? [] : [remark])];
    const title = this.#setting.title + (remarks.length === 0 ? '' : ` (${remarks.join(', ')})`);
    const grid = y.marks.map(
      ({ value, text }) =>
        `<path d="M${LEFT} ${round(this.#y(value))}H${RIGHT}" stroke="${GRID}"/>${label(LEFT - 8, this.#y(value) + 4, 'end', text)}`,
    );
    const legend = this.#legend();
    const height = LEGEND_TOP - 10 + legend.length * LEGEND_ROW + (legend.length === 0 ? 0 : 6);
    return [
      `<svg xmlns="http://www.w3.org/2000/svg" class="series-plot" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img" aria-label="${escapeHtml(`${title} by ${xTitle}`)}" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="${INK}">`,
      `<rect width="${WIDTH}" height="${height}" fill="#fff"/>`,
      label(LEFT, 18, 'start', title, ' font-weight="bold" font-size="14"'),
      ...grid,
      `<path d="M${LEFT} ${TOP}V${BOTTOM}H${RIGHT}" fill="none" stroke="${INK}"/>`,
      ...this.#horizontalMarks(),
      label((LEFT + RIGHT) / 2, BOTTOM + 46, 'middle', x.isLogarithmic ? `${xTitle} (logarithmic)` : xTitle),
      ...this.#drawn,
      ...Array.from(this.#outliers.values(), ({ svg }) => svg),
      ...legend,
      '</svg>\n',
    ].join('\n');
  }

  #x(value: number, line?: number): number {
    const { x, inset, lines, isStaggered = false } = this.#setting;
    const step = isStaggered ? Math.min(STAGGER, MAX_STAGGER / lines.length) : 0;
    const shift = line === undefined ? 0 : step * (line - (lines.length - 1) / 2);
    return LEFT + inset + x.shareOf(value) * (RIGHT - LEFT - 2 * inset) + shift;
  }

  #y(value: number): number {
    return BOTTOM - this.#setting.y.shareOf(value) * (BOTTOM - TOP);
  }

  /** A text that would touch the previous one moves to a second row. If it has no room there either, the mark keeps only its stroke. */
  #horizontalMarks(): readonly string[] {
    const { marks } = this.#setting.x;
    const room = Math.max(MIN_MARK_WIDTH, (RIGHT - LEFT) / marks.length - CHARACTER_WIDTH);
    const texts = shortened(
      marks.map(({ text }) => text),
      room,
    );
    const freeFrom = [0, 0];
    return marks.map(({ value }, index) => {
      const x = this.#x(value);
      const text = texts[index] ?? '';
      const half = (CHARACTER_WIDTH * textWidth(text)) / 2;
      const middle = Math.min(x, WIDTH - half - CHARACTER_WIDTH);
      const stroke = `<path d="M${round(x)} ${BOTTOM}v5" stroke="${INK}"/>`;
      const row = freeFrom.findIndex(free => middle - half >= free);
      if (row === -1) return stroke;
      freeFrom[row] = middle + half + CHARACTER_WIDTH / 2;
      return stroke + label(middle, BOTTOM + 18 + row * MARK_ROW, 'middle', text);
    });
  }

  /** Returns the rows of the legend: the lines, the signs that the plot uses, and the notes. */
  #legend(): readonly string[] {
    const { lines } = this.#setting;
    const room = RIGHT - LEFT;
    const names = lines.every(name => name === '') ? [] : shortened(lines, room - 32);
    const entryWidth = Math.min(room, 52 + CHARACTER_WIDTH * Math.max(0, ...names.map(textWidth)));
    const perRow = Math.floor(room / entryWidth);
    const rows: string[] = [];
    for (const [line, name] of names.entries()) {
      const row = Math.floor(line / perRow);
      const x = LEFT + (line % perRow) * entryWidth;
      const y = LEGEND_TOP + row * LEGEND_ROW;
      const sample = lineSvg(line, `M${round(x)} ${y}h26`) + markerSvg(line, x + 13, y, lines[line] ?? '');
      rows[row] = (rows[row] ?? '') + sample + label(x + 32, y + 4, 'start', name);
    }
    for (const sign of this.#signs) {
      const y = LEGEND_TOP + rows.length * LEGEND_ROW;
      const [right, down] = LEGEND_SHIFTS[sign] ?? [0, 0];
      const sample = signSvg(sign, LEFT + 13 + right, y + down);
      rows.push(sample + label(LEFT + 32, y + 4, 'start', SIGNS[sign].text));
    }
    for (const note of this.#setting.notes ?? [])
      rows.push(label(LEFT, LEGEND_TOP + rows.length * LEGEND_ROW + 4, 'start', note));
    return rows;
  }
}
