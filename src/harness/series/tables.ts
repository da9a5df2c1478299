/**
 * The tables of a series, for the terminal and the page: what the clients saw, what Raft did, and the failovers.
 *
 * @module
 */
import { printableLine } from '../../base/text/printable.ts';
import { meanOf, medianOf, quantileOf, type Sample } from '../samples.ts';
import { FIGURE_ROWS, FIGURES, type Figure, figureText, secondsText } from './figures.ts';
import { timeLabel, timeoutLabel } from './labels.ts';
import { variedParameters } from './presentation.ts';
import {
  type CellResult,
  isPartial,
  pooledFailovers,
  type SeriesResult,
  type Spread,
  secondsOf,
} from './series.ts';
import { type StepRows, stepRows } from './step-rows.ts';

export interface SeriesTable {
  readonly title: string;
  /** The first columns are the varied parameters. */
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The cell of each row. */
  readonly cells: readonly CellResult[];
  readonly note: string;
}

type Column = readonly [heading: string, textOf: (cell: CellResult) => string];

const SPREAD_NOTE =
  'Each figure is the median of its runs, ± half of their range. Errors and elections are per run. ';

const TABLE_OF: Readonly<Record<Figure, 'calls' | 'raft' | 'failovers'>> = {
  throughput: 'calls',
  p50Ms: 'calls',
  p99Ms: 'calls',
  errors: 'calls',
  elections: 'calls',
  failoverMs: 'failovers',
  unavailableShare: 'raft',
  longestOutageMs: 'raft',
  messagesPerWrite: 'raft',
};

/** Formats the median, and half of the range as a share of it: `3,181 ±4%`. A count or a share shows its range instead: `2-5`. */
function spreadText(cell: CellResult, figure: Figure, spread: Spread | null): string {
  if (spread === null) return '-';
  const { median, min, max, isLowerBound } = spread;
  const text = figureText(figure, median, isLowerBound);
  if (FIGURE_ROWS[figure].kind === 'count') return min === max ? String(min) : `${min}-${max}`;
  if (cell.runs.length === 1 || max === 0 || isLowerBound) return text;
  if (FIGURE_ROWS[figure].kind === 'share')
    return min === max ? text : `${text} (${figureText(figure, min)}-${figureText(figure, max)})`;
  if (max - min > 2 * median) return `${text} (max ${figureText(figure, max)})`;
  return `${text} ±${Math.round((50 * (max - min)) / median)}%`;
}

const figureColumns = (table: (typeof TABLE_OF)[Figure]): readonly Column[] =>
  FIGURES.filter(figure => TABLE_OF[figure] === table).map(figure => [
    FIGURE_ROWS[figure].heading,
    cell => spreadText(cell, figure, cell[figure]) + (isPartial(cell, figure) ? '*' : ''),
  ]);

const SECONDS_COLUMN: Column = ['seconds', ({ runs }) => secondsText(secondsOf(runs) ?? { min: 0, max: 0 })];

/** These columns of the steps are counts. */
const OUTCOMES = ['refused', 'unknown'];

const stepTable = ({ stepName, headings, rows }: StepRows, parameters: readonly Column[]): SeriesTable => ({
  title: 'Steps',
  columns: [...parameters.map(([heading]) => heading), stepName, ...headings],
  rows: rows.map(({ cell, step, spreads }) => [
    ...parameters.map(([, textOf]) => textOf(cell)),
    String(step),
    ...headings.map((heading, at) =>
      spreadText(cell, OUTCOMES.includes(heading) ? 'errors' : 'throughput', spreads[at] ?? null),
    ),
  ]),
  cells: rows.map(({ cell }) => cell),
  note: 'A call that timed out counts with the time that it waited. The other tables cover all steps together.',
});

const failoverColumn = (heading: string, pick: (sorted: readonly Sample[]) => Sample | null): Column => [
  heading,
  cell => {
    const sample = pick(pooledFailovers(cell));
    return sample === null ? '-' : figureText('failoverMs', sample.ms, sample.isLowerBound);
  },
];

const FAILOVER_COLUMNS: readonly Column[] = [
  ['failovers', cell => String(pooledFailovers(cell).length)],
  failoverColumn('median ms', medianOf),
  failoverColumn('mean ms', meanOf),
  failoverColumn('p90 ms', sorted => quantileOf(sorted, 0.9)),
  failoverColumn('max ms', sorted => quantileOf(sorted, 1)),
];

/** Returns the timers that differ between the cells although no parameter names them, such as a heartbeat that follows the election timeout. */
function timerColumns({ plan, cells }: SeriesResult): readonly Column[] {
  const timers: readonly Column[] = [
    ['election_timeout', ({ settings }) => timeoutLabel(settings.config)],
    ['heartbeat_timeout', ({ settings }) => timeLabel(settings.config.heartbeatMs)],
  ];
  const shown = variedParameters(plan.parameters).map(({ name }) => name);
  return timers.filter(([name, textOf]) => !shown.includes(name) && new Set(cells.map(textOf)).size > 1);
}

/** The table `Cells` has a column `runs` only if the series has ended early, so that the cells have different numbers of runs. */
export function seriesTables(result: SeriesResult): readonly SeriesTable[] {
  const { plan, cells } = result;
  const parameters = variedParameters(plan.parameters).map(
    ({ name }): Column => [name, cell => printableLine(cell.labels[name] ?? '')],
  );
  const tableOf = (title: string, own: readonly Column[], note: string): SeriesTable => {
    const columns = [...parameters, ...own];
    const rows = cells.map(cell => columns.map(([, textOf]) => textOf(cell)));
    return { title, columns: columns.map(([heading]) => heading), rows, cells, note };
  };
  const haveEqualRuns = new Set(cells.map(({ runs }) => runs.length)).size <= 1;
  const runs: readonly Column[] = haveEqualRuns ? [] : [['runs', cell => String(cell.runs.length)]];
  const timers = timerColumns(result);
  const tables = [
    tableOf(
      'Cells',
      [['verdict', ({ verdict }) => verdict], ...figureColumns('calls'), ...runs],
      `${plan.repeats === 1 ? '' : SPREAD_NOTE}≥ marks a lower bound: calls timed out, or had not left at the end.`,
    ),
    tableOf(
      'Outages and messages',
      [SECONDS_COLUMN, ...figureColumns('raft')],
      'An outage is a time without any acknowledgement, in which calls at most of the nodes wait 100 ms longer than their links need.',
    ),
  ];
  const steps = stepRows(result);
  if (steps !== null) tables.unshift(stepTable(steps, parameters));
  if (timers.length > 0) tables.unshift(tableOf('Timers', timers, ''));
  if (cells.some(({ failoverMs }) => failoverMs !== null)) {
    const note =
      'A failover lasts from the crash of a leader until a majority has heard the new one. The failovers of all runs are pooled.';
    tables.push(tableOf('Failovers', FAILOVER_COLUMNS, note));
  }
  return tables;
}
