/**
 * Formats a series for the terminal: tables, and bars of its two main figures.
 *
 * @module
 */
import { shortNames } from '../../base/display/short-names.ts';
import { fit, wrap } from '../../base/display/text.ts';
import { printableLine } from '../../base/text/printable.ts';
import { tableText } from '../summary.ts';
import { FIGURE_ROWS, type Figure, figureText } from './figures.ts';
import { modelRemarks } from './model-remarks.ts';
import { scaleEndOf } from './plot-axes.ts';
import { type PlotLayout, plotLayout, problemLines, remarksOn, variedParameters } from './presentation.ts';
import { bestValueText, mainFigure, type RankedFigure } from './ranking.ts';
import type { CellResult, SeriesDescription, SeriesResult, Spread } from './series.ts';
import { type SeriesTable, seriesTables } from './tables.ts';

/** The figure whose bars stand beside those of the main figure. */
const SECOND_FIGURE: Readonly<Record<RankedFigure, Figure>> = {
  throughput: 'p99Ms',
  p50Ms: 'p99Ms',
  failoverMs: 'longestOutageMs',
  unavailableShare: 'elections',
};

const EIGHTHS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'] as const;
const FIGURE_COLUMNS = 7;
const MAX_LABEL_COLUMNS = 24;
const MIN_BAR_COLUMNS = 10;
const MAX_BAR_COLUMNS = 40;
/** Maximum number of runs whose problems the terminal shows. The report has all. */
const MAX_PROBLEMS = 10;

/** Draws the median as a bar, and a line from there to the highest run. An arrow shows that this run lies beyond the scale. */
function barText(spread: Spread | null, scaleEnd: number, columns: number): string {
  if (spread === null || scaleEnd === 0) return '';
  const eighths = Math.ceil((8 * columns * spread.median) / scaleEnd);
  const bar = '█'.repeat(Math.floor(eighths / 8)) + EIGHTHS[eighths % 8];
  const whisker = Math.round((columns * Math.min(spread.max, scaleEnd)) / scaleEnd) - bar.length;
  const end = spread.max > scaleEnd ? '→' : '┤';
  return whisker > 0 ? `${bar}${'─'.repeat(whisker - 1)}${end}` : bar;
}

/** Returns the rows of all cells, each line of the plot below its name. */
const groupedRows = ({ lines }: PlotLayout, rowOf: (cell: CellResult) => string): readonly string[] =>
  lines.flatMap(({ name, cells }) => [...(name === '' ? [] : [printableLine(name)]), ...cells.map(rowOf)]);

/** Draws one row for each cell. All bars of a figure have the same linear scale. */
function plotText(layout: PlotLayout, figures: readonly Figure[], columns: number): string {
  const { axis, lines } = layout;
  const labelOf = (cell: CellResult): string => printableLine(cell.labels[axis.name] ?? '');
  const cells = lines.flatMap(line => line.cells);
  const labelColumns = Math.min(
    MAX_LABEL_COLUMNS,
    Math.max(axis.name.length, ...cells.map(cell => labelOf(cell).length)),
  );
  const room = Math.floor((columns - labelColumns - 3) / figures.length) - FIGURE_COLUMNS - 2;
  const barColumns = Math.max(MIN_BAR_COLUMNS, Math.min(MAX_BAR_COLUMNS, room));
  const row = (label: string, parts: readonly string[]): string =>
    `  ${fit(label, labelColumns)} ${parts.map(part => part.padEnd(FIGURE_COLUMNS + barColumns + 2)).join('')}`.trimEnd();
  const labels = [...new Set(cells.map(labelOf))];
  const shortLabels = shortNames(labels, labelColumns);
  const cellRow = (cell: CellResult): string =>
    row(
      shortLabels[labels.indexOf(labelOf(cell))] ?? '',
      figures.map(figure => {
        const spread = cell[figure];
        const scaleEnd = scaleEndOf(cells.flatMap(other => other[figure] ?? []));
        const number = spread === null ? '-' : figureText(figure, spread.median, spread.isLowerBound);
        return `${number.padStart(FIGURE_COLUMNS)} ${barText(spread, scaleEnd, barColumns)}`;
      }),
    );
  const head = row(
    axis.name,
    figures.map(figure => ` ${FIGURE_ROWS[figure].heading} (${FIGURE_ROWS[figure].better} is better)`),
  );
  return [head, ...groupedRows(layout, cellRow)].join('\n');
}

/** If the table is wider than the terminal, only the first parameter keeps its column. The others become headings. */
function cellsText(table: SeriesTable, result: SeriesResult, columns: number): string {
  const whole = tableText(table);
  const layout = plotLayout(result);
  const fits = whole.split('\n').every(line => line.length <= columns);
  if (fits || layout === null) return whole;
  const parameters = variedParameters(result.plan.parameters).length;
  const narrow = (row: readonly string[]): readonly string[] => row.toSpliced(1, parameters - 1);
  const [title, head, ...rows] = tableText({
    title: table.title,
    columns: narrow(table.columns),
    rows: table.rows.map(narrow),
  }).split('\n');
  const rowOf = (cell: CellResult): string => rows.filter((_, at) => table.cells[at] === cell).join('\n');
  return [title, head, ...groupedRows(layout, rowOf)].join('\n');
}

/** Returns everything except the verdict. @param columns width of the terminal */
export function seriesText(description: SeriesDescription, result: SeriesResult, columns: number): string {
  const paragraph = (text: string): string => wrap(text, columns - 1).join('\n');
  const settings = Object.entries(description.circumstances.settings).map(
    ([name, value]) => `${name}: ${value}`,
  );
  const parts = [`${description.title}\n${paragraph(settings.join('; '))}`];
  if (description.model !== null) parts.push(paragraph(description.model.join(' ')));
  for (const table of result.cells.length === 0 ? [] : seriesTables(result))
    parts.push(`${cellsText(table, result, columns)}\n${paragraph(table.note)}`.trimEnd());
  const layout = plotLayout(result);
  const figure = mainFigure(result);
  if (layout !== null) parts.push(plotText(layout, [figure, SECOND_FIGURE[figure]], columns));
  parts.push(
    ...[...remarksOn(result), ...modelRemarks(description, result)].map(printableLine).map(paragraph),
  );
  const best = bestValueText(result);
  if (best !== null) parts.push(paragraph(printableLine(best)));
  const problems = problemLines(result);
  const more = problems.length > MAX_PROBLEMS ? [`and ${problems.length - MAX_PROBLEMS} more`] : [];
  if (problems.length > 0) parts.push([...problems.slice(0, MAX_PROBLEMS), ...more].join('\n'));
  return parts.join('\n\n');
}
