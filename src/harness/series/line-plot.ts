/**
 * Plots one figure of a series against a parameter, and latency against throughput.
 *
 * @module
 */
import { FIGURE_ROWS, FIGURES_BY_LENGTH, type Figure, figureText, numberText } from './figures.ts';
import { type Axis, fittingAxis, nameAxis, parameterAxis, scaleEndOf } from './plot-axes.ts';
import { type Place, Plot, signsOfVerdict } from './plot-frame.ts';
import { lengthWarnings, type PlotLayout } from './presentation.ts';
import { type CellResult, isPartial } from './series.ts';

/** Distance of the first and last number from the ends of the horizontal axis. */
export const INSET = 28;
/** The points of several lines stand side by side within this share of a name's slot, so that equal ones stay visible. */
const SLOT_SHARE = 0.6;

function figureAxis(cells: readonly CellResult[], figure: Figure): Axis {
  const spreads = cells.flatMap(cell => cell[figure] ?? []);
  const values = [...spreads.flatMap(({ min, median }) => [min, median]), scaleEndOf(spreads)];
  const format = (value: number): string => figureText(figure, value);
  const medians = spreads.map(({ median }) => median);
  return fittingAxis(values, medians, format, FIGURE_ROWS[figure].kind === 'count');
}

function notesOn(cells: readonly CellResult[], figure: Figure): readonly string[] {
  if (!FIGURES_BY_LENGTH.includes(figure)) return [];
  const missing = cells.filter(cell => cell[figure] === null).length;
  const absent = `No point for ${missing} of ${cells.length} cells: the runs were too short for this figure.`;
  return [...lengthWarnings(cells), ...(missing === 0 ? [] : [absent])];
}

interface Point {
  readonly cell: CellResult;
  readonly x: number;
}

/** Draws the medians, and a whisker from the lowest to the highest run. A cell without the figure shows its verdict on the axis. */
function draw(plot: Plot, line: number, points: readonly Point[], figure: Figure, isJoined: boolean): void {
  const places = points.flatMap(({ cell, x }): readonly Place[] => {
    const spread = cell[figure];
    return spread === null ? [] : [[x, spread.median]];
  });
  if (isJoined) plot.line(line, places);
  for (const { cell, x } of points) {
    const spread = cell[figure];
    const signs = [...signsOfVerdict(cell.verdict), ...(isPartial(cell, figure) ? ['partial' as const] : [])];
    if (spread === null) {
      plot.signs(line, [x, 0], signs);
      continue;
    }
    const { min, median, max, isLowerBound } = spread;
    const tooltip = `${figureText(figure, median, isLowerBound)} (${figureText(figure, min)} to ${figureText(figure, max)})`;
    plot.whisker(line, x, min, max, figureText(figure, max));
    plot.point(line, [x, median], tooltip, isLowerBound ? ['above', ...signs] : signs);
  }
}

function axisTitle({ name, values: [first] }: PlotLayout['axis']): string {
  if (first?.change.down !== undefined) return 'down (dead followers)';
  return name === 'loss' ? 'loss (share of messages)' : name;
}

/** Values that are no numbers are not joined by a line. @param remark follows the title, such as `simulated` */
export function linePlot({ axis, lines }: PlotLayout, figure: Figure, remark: string | null): string {
  const { name } = axis;
  const cells = lines.flatMap(line => line.cells);
  const positions = new Map(cells.map(cell => [cell.labels[name] ?? '', cell.positions[name] ?? null]));
  const labels = [...positions.keys()];
  const isNumeric = [...positions.values()].every(position => position !== null);
  const plot = new Plot({
    title: FIGURE_ROWS[figure].title,
    remark,
    x: isNumeric
      ? parameterAxis(labels.map(text => ({ text, value: positions.get(text) ?? 0 })))
      : nameAxis(labels),
    y: figureAxis(cells, figure),
    xTitle: axisTitle(axis),
    notes: notesOn(cells, figure),
    isStaggered: isNumeric,
    inset: isNumeric ? INSET : 0,
    lines: lines.map(line => line.name),
  });
  for (const [index, line] of lines.entries()) {
    const shift = SLOT_SHARE * ((index + 0.5) / lines.length - 0.5);
    const xOf = (cell: CellResult): number =>
      isNumeric ? (cell.positions[name] ?? 0) : labels.indexOf(cell.labels[name] ?? '') + shift;
    const points = line.cells.map(cell => ({ cell, x: xOf(cell) })).sort((a, b) => a.x - b.x);
    draw(plot, index, points, figure, isNumeric);
  }
  return plot.svg();
}

/** Each line joins the cells of rising rates. It turns upwards where the cluster or its clients cannot keep up. */
export function latencyPlot({ lines }: PlotLayout, figure: 'p50Ms' | 'p99Ms', remark: string | null): string {
  const cells = lines.flatMap(line => line.cells);
  const throughputOf = (cell: CellResult): number => cell.throughput?.median ?? 0;
  const throughputs = cells.map(throughputOf);
  const plot = new Plot({
    title: FIGURE_ROWS[figure].title,
    remark,
    x: fittingAxis(throughputs, throughputs, numberText),
    y: figureAxis(cells, figure),
    xTitle: 'acknowledged calls per second',
    inset: 0,
    lines: lines.map(line => line.name),
  });
  for (const [index, line] of lines.entries()) {
    const points = line.cells
      .toSorted((a, b) => (a.settings.rate ?? 0) - (b.settings.rate ?? 0))
      .map(cell => ({ cell, x: throughputOf(cell) }));
    draw(plot, index, points, figure, true);
    for (const { cell, x } of points) {
      const spread = cell[figure];
      if (spread !== null) plot.caption(index, [x, spread.median], cell.labels.rate ?? '');
    }
  }
  return plot.svg();
}
