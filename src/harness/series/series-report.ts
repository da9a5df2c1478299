/**
 * Creates the files of a series: CSV tables, JSON with all settings, SVG plots, and a page with all of them.
 *
 * @module
 */

import { tableJson } from '../experiment-tables.ts';
import { countTile, framed } from '../report/frame.ts';
import { escapeHtml, type Section, table } from '../report/html.ts';
import { failoverPlot } from './failover-plot.ts';
import { FIGURE_ROWS, FIGURES, type Figure } from './figures.ts';
import { latencyPlot, linePlot } from './line-plot.ts';
import { modelRemarks } from './model-remarks.ts';
import { plotLayout, problemLines, remarksOn, verdictSentence } from './presentation.ts';
import { bestValueText, isRateVaried, mainFigure } from './ranking.ts';
import {
  type CellResult,
  finishedRuns,
  pooledFailovers,
  type SeriesDescription,
  type SeriesPlan,
  type SeriesResult,
  type Spread,
  secondsOf,
  seriesVerdict,
  withAllRuns,
} from './series.ts';
import { STEP_FIGURES, seriesStepPlots, stepFileOf } from './step-plot.ts';
import { type StepRows, stepRows } from './step-rows.ts';
import { seriesTables } from './tables.ts';

const CELLS_FILE = 'series.csv';
const STEPS_FILE = 'steps.csv';
const FAILOVERS_FILE = 'failovers.csv';
const FAILOVER_PLOT_FILE = 'failover_cdf.svg';
const LATENCIES = ['p50Ms', 'p99Ms'] as const;

const plotFileOf = (figure: Figure): string => `${FIGURE_ROWS[figure].name}.svg`;
const latencyFileOf = (figure: Figure): string => `${FIGURE_ROWS[figure].name}_by_throughput.svg`;

/** The files that only the report of a series has. */
export const SERIES_FILES: readonly string[] = [
  CELLS_FILE,
  STEPS_FILE,
  FAILOVERS_FILE,
  ...FIGURES.map(plotFileOf),
  ...LATENCIES.map(latencyFileOf),
  ...STEP_FIGURES.map(stepFileOf),
  FAILOVER_PLOT_FILE,
];

type CsvRow = readonly (string | number)[];

function csvField(value: string | number): string {
  if (typeof value === 'number')
    return String(value < 1 ? Number(value.toPrecision(3)) : Math.round(value * 1000) / 1000);
  // A spreadsheet would run a file name such as `=1+1` as a formula.
  const text = /^[=+@-]/.test(value) ? `'${value}` : value;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

const csvOf = (rows: readonly CsvRow[]): string =>
  rows.map(row => `${row.map(csvField).join(',')}\n`).join('');

const cellColumns = ({ parameters }: SeriesPlan): CsvRow => ['cell', ...parameters.map(({ name }) => name)];

/** A parameter that is a number has that number, times in milliseconds. */
const cellFields = (plan: SeriesPlan, { values, labels, positions }: CellResult): CsvRow => [
  1 + plan.cells.findIndex(cell => cell.values === values),
  ...plan.parameters.map(({ name }) => String(positions[name] ?? labels[name] ?? '')),
];

const spreadColumns = (name: string): CsvRow => [name, `${name}_min`, `${name}_max`];

const spreadFields = (spread: Spread | null): CsvRow =>
  spread === null ? ['', '', ''] : [spread.median, spread.min, spread.max];

function stepsCsv(plan: SeriesPlan, { stepName, headings, rows }: StepRows): string {
  const names = headings.map(heading => heading.replace('/s', ' per second').replaceAll(' ', '_'));
  return csvOf([
    [...cellColumns(plan), stepName, ...names.flatMap(spreadColumns)],
    ...rows.map(({ cell, step, spreads }) => [
      ...cellFields(plan, cell),
      step,
      ...spreads.flatMap(spreadFields),
    ]),
  ]);
}

/** Returns one row for each cell. */
export function seriesCsv({ plan, cells }: SeriesResult): string {
  const figureColumns = FIGURES.flatMap(figure => spreadColumns(FIGURE_ROWS[figure].name));
  const rows = cells
    .map(withAllRuns)
    .map(cell => [
      ...cellFields(plan, cell),
      cell.verdict,
      cell.runs.length,
      ...FIGURES.flatMap(figure => spreadFields(cell[figure])),
      pooledFailovers(cell).length,
      FIGURES.flatMap(figure => (cell[figure]?.isLowerBound ? [FIGURE_ROWS[figure].name] : [])).join(' '),
      ...spreadFields(secondsOf(cell.runs)),
      cell.runs.filter(({ isTooShort }) => isTooShort).length,
    ]);
  return csvOf([
    [
      ...cellColumns(plan),
      'verdict',
      'runs',
      ...figureColumns,
      'failovers',
      'lower_bounds',
      ...spreadColumns('seconds'),
      'short_runs',
    ],
    ...rows,
  ]);
}

/** Returns the CSV files by name: the cells, and the steps and the failovers if there were any. */
export function seriesCsvFiles(result: SeriesResult): ReadonlyMap<string, string> {
  const { plan, cells } = result;
  const failovers = cells.flatMap(cell => {
    const fields = cellFields(plan, cell);
    return cell.runs.flatMap(run =>
      run.failovers.map(({ ms, isLowerBound }) => [...fields, run.seed, ms, isLowerBound ? 1 : 0]),
    );
  });
  const files = new Map([[CELLS_FILE, seriesCsv(result)]]);
  const steps = stepRows(result);
  if (steps !== null) files.set(STEPS_FILE, stepsCsv(plan, steps));
  if (failovers.length > 0)
    files.set(
      FAILOVERS_FILE,
      csvOf([[...cellColumns(plan), 'seed', 'failover_ms', 'is_lower_bound'], ...failovers]),
    );
  return files;
}

export function seriesJson(description: SeriesDescription, result: SeriesResult): object {
  const { parameters, load, repeats, seed } = result.plan;
  const verdict = seriesVerdict(result);
  return {
    ok: verdict === 'PASS',
    verdict,
    reason: verdictSentence(result),
    isComplete: result.end.kind === 'complete',
    ...description,
    seed,
    repeats,
    load,
    parameters: Object.fromEntries(
      parameters.map(({ name, values }) => [name, values.map(({ text }) => text)]),
    ),
    rankedBy: mainFigure(result),
    cells: result.cells.map(cell => ({
      ...withAllRuns(cell),
      runs: cell.runs.map(run => ({ ...run, table: run.table && tableJson(run.table) })),
    })),
  };
}

/** Returns the plots by file name, the most telling one first. A figure that no cell has gets no plot. */
export function seriesPlots({ model }: SeriesDescription, result: SeriesResult): ReadonlyMap<string, string> {
  const remark = model === null ? null : 'simulated';
  const plots = new Map(seriesStepPlots(result, remark));
  const byRate = isRateVaried(result) ? plotLayout(result, 'rate') : null;
  if (byRate !== null)
    for (const figure of LATENCIES) plots.set(latencyFileOf(figure), latencyPlot(byRate, figure, remark));
  const failovers = failoverPlot(result, remark);
  if (failovers !== null) plots.set(FAILOVER_PLOT_FILE, failovers);
  const layout = plotLayout(result);
  if (layout === null) return plots;
  for (const figure of new Set([mainFigure(result), ...FIGURES]))
    if (result.cells.some(cell => cell[figure] !== null))
      plots.set(plotFileOf(figure), linePlot(layout, figure, remark));
  return plots;
}

/** The link contains the file, so it also works if the page is passed on alone. */
const saveLink = (name: string, type: string, content: string, text: string): string =>
  `<a class="screen" download="${name}" href="data:${type};base64,${Buffer.from(content).toString('base64')}">${text}</a>`;

const paragraphs = (texts: readonly string[]): string =>
  texts.map(text => `<p>${escapeHtml(text)}</p>`).join('');

function plotsHtml(plots: ReadonlyMap<string, string>): string {
  const figures = Array.from(
    plots,
    ([name, svg]) =>
      `<figure>${svg}<figcaption>${saveLink(name, 'image/svg+xml', svg, 'Save as SVG')}</figcaption></figure>`,
  );
  return `<p class="soft">A marker is the median of the runs of a cell. Its whisker spans the lowest and the highest run.</p><div class="figures">${figures.join('')}</div>`;
}

export function seriesPage(description: SeriesDescription, result: SeriesResult): string {
  const { title, command, model, notes = [], circumstances } = description;
  const plots = seriesPlots(description, result);
  const problems = problemLines(result);
  const tables = seriesTables(result).map(({ title: name, columns, rows, note }) =>
    table(columns, rows, `${name}. ${note}`.trim()),
  );
  const links = Array.from(
    seriesCsvFiles(result),
    ([name, csv]) => `<p>${saveLink(name, 'text/csv', csv, `Save ${name}`)}</p>`,
  );
  const remarks = paragraphs([...notes, ...remarksOn(result), ...modelRemarks(description, result)]);
  const sections: Section[] = [];
  if (plots.size > 0) sections.push({ id: 'plots', title: 'Plots', body: plotsHtml(plots) });
  sections.push({ id: 'cells', title: 'Cells', body: [...tables, remarks, ...links].join('') });
  if (problems.length > 0)
    sections.push({ id: 'problems', title: 'Runs that did not pass', body: paragraphs(problems) });
  if (model !== null) sections.push({ id: 'model', title: 'What is simulated', body: paragraphs(model) });
  const verdict = seriesVerdict(result);
  const sentence = verdictSentence(result);
  return framed({
    title,
    ok: verdict === 'PASS',
    verdict,
    lead: `${sentence.charAt(0).toUpperCase()}${sentence.slice(1)}. ${bestValueText(result) ?? ''}`.trim(),
    facts: command,
    circumstances,
    tiles: [
      countTile(result.cells.length, 'cell'),
      countTile(finishedRuns(result), 'run'),
      countTile(
        result.cells.flatMap(({ runs }) => runs).reduce((sum, { calls }) => sum + calls, 0),
        'call',
      ),
      {
        ...countTile(problems.length, 'run that did not pass', 'runs that did not pass'),
        tone: problems.length === 0 ? 'good' : 'bad',
      },
    ],
    sections,
    data: '',
  });
}
