/**
 * Runs all cells of a series several times, and sums up the runs of each cell.
 *
 * The cells take turns: every cell runs once before any cell runs again. A slow minute of the machine thus widens the spread of many cells,
 * and does not make one cell look bad.
 *
 * @module
 */
import type { Bug } from '../../base/text/bug.ts';
import type { RunMetadata } from '../run-metadata.ts';
import { medianOf, type Sample, sortedByTime } from '../samples.ts';
import type { RunResult, RunVerdict, SeriesLoad } from './cell-run.ts';
import type { Cell } from './cells.ts';
import { FIGURES, FIGURES_BY_LENGTH, type Figure } from './figures.ts';
import type { Parameter } from './parameters.ts';

export interface SeriesPlan {
  readonly parameters: readonly Parameter[];
  readonly cells: readonly Cell[];
  readonly load: SeriesLoad;
  readonly repeats: number;
  /** All cells of a round have the same seed. The first round has this one, and each further round the next number. */
  readonly seed: number;
}

/** One run of one cell. Both numbers start at 1. */
export interface Turn {
  readonly cell: Cell;
  readonly cellNumber: number;
  readonly round: number;
  readonly seed: number;
}

export interface SeriesRunner {
  /** Number of runs at the same time. */
  readonly parallel: number;
  run(turn: Turn, signal: AbortSignal): Promise<RunResult>;
}

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  /** Present if the true median may be higher. */
  readonly isLowerBound?: true;
}

/** A figure is null if no run has it. */
export interface CellResult extends Cell, Readonly<Record<Figure, Spread | null>> {
  /** The worst verdict of the runs. */
  readonly verdict: RunVerdict;
  readonly runs: readonly RunResult[];
}

export type SeriesEnd =
  | { readonly kind: 'complete' | 'interrupted' }
  /** A cell could not be run, for example because its cluster did not start. */
  | { readonly kind: 'error'; readonly cell: Cell; readonly error: unknown };

export interface SeriesResult {
  /** The first bug of raftkv. A bug in the warm-up or in the stop of a cluster belongs to no run. */
  readonly bug?: Bug | undefined;
  readonly plan: SeriesPlan;
  /** The cells with at least one finished run. */
  readonly cells: readonly CellResult[];
  readonly end: SeriesEnd;
}

/** The data of a report besides the result itself. */
export interface SeriesDescription {
  readonly title: string;
  /** Command that repeats the series. */
  readonly command: string;
  /** What the simulation models, one sentence each. Null for real clusters. */
  readonly model: readonly string[] | null;
  /** What the user should know about the settings. */
  readonly notes?: readonly string[];
  readonly circumstances: RunMetadata;
}

const SEEDS = 2 ** 32;

/** Never rejects. After an abort or an error, the result contains the runs that had finished. */
export async function runSeries(
  plan: SeriesPlan,
  runner: SeriesRunner,
  signal: AbortSignal,
): Promise<SeriesResult> {
  const turns = Array.from({ length: plan.repeats }, (_, round) =>
    plan.cells.map(
      (cell, index): Turn => ({
        cell,
        cellNumber: index + 1,
        round: round + 1,
        seed: (plan.seed + round) % SEEDS,
      }),
    ),
  ).flat();
  const results = new Map<Turn, RunResult>();
  const errors: SeriesEnd[] = [];
  const waiting = turns.values();
  const work = async (): Promise<void> => {
    for (const turn of waiting) {
      if (signal.aborted || errors.length > 0) return;
      try {
        const result = await runner.run(turn, signal);
        if (!signal.aborted) results.set(turn, result);
      } catch (error) {
        if (!signal.aborted) errors.push({ kind: 'error', cell: turn.cell, error });
      }
    }
  };
  await Promise.all(Array.from({ length: runner.parallel }, work));
  const cells = plan.cells.flatMap(cell => {
    const runs = turns.filter(turn => turn.cell === cell).flatMap(turn => results.get(turn) ?? []);
    return runs.length === 0 ? [] : [cellResultOf(cell, runs)];
  });
  return {
    plan,
    cells,
    end: errors[0] ?? { kind: results.size === turns.length ? 'complete' : 'interrupted' },
  };
}

function worstVerdict(judged: readonly { readonly verdict: RunVerdict }[]): RunVerdict {
  const has = (wanted: RunVerdict): boolean => judged.some(({ verdict }) => verdict === wanted);
  if (has('FAIL')) return 'FAIL';
  return has('UNDECIDED') ? 'UNDECIDED' : 'PASS';
}

export const finishedRuns = ({ cells }: SeriesResult): number =>
  cells.reduce((sum, { runs }) => sum + runs.length, 0);

/** A series that has ended early proves nothing about its other runs, so it never passes. */
export function seriesVerdict({ cells, end, bug }: SeriesResult): RunVerdict | 'INCOMPLETE' {
  const verdict = bug === undefined ? worstVerdict(cells) : 'FAIL';
  return verdict === 'FAIL' || end.kind === 'complete' ? verdict : 'INCOMPLETE';
}

/** Returns the failovers of all runs, sorted by their time. */
export const pooledFailovers = ({ runs }: Pick<CellResult, 'runs'>): readonly Sample[] =>
  sortedByTime(runs.flatMap(({ failovers }) => failovers));

/** Whether the tables and the plots use this figure of the run. */
const isShown = (run: RunResult, figure: Figure): boolean =>
  run[figure] !== null && !(run.isTooShort && FIGURES_BY_LENGTH.includes(figure));

/** Also counts the runs that were too short, because programs expect numbers in the JSON and CSV files. */
export const withAllRuns = (cell: CellResult): CellResult => cellResultOf(cell, cell.runs, () => true);

function cellResultOf(cell: Cell, runs: readonly RunResult[], counts = isShown): CellResult {
  const runsFor = (figure: Figure) => runs.filter(run => counts(run, figure));
  const spreads = Object.fromEntries(FIGURES.map(figure => [figure, figureSpread(runsFor(figure), figure)]));
  return { ...cell, verdict: worstVerdict(runs), ...(spreads as Record<Figure, Spread | null>), runs };
}

/** The median failover is that of all failovers, because a run may have only one or two. */
function figureSpread(runs: readonly RunResult[], figure: Figure): Spread | null {
  const ofRuns = runs.flatMap(run => {
    const value = run[figure];
    return value === null ? [] : [{ ms: value, isLowerBound: run.lowerBounds.includes(figure) }];
  });
  return spreadOf(ofRuns, figure === 'failoverMs' ? pooledFailovers({ runs }) : ofRuns);
}

/** Returns the lengths of the measured times. */
export const secondsOf = (runs: readonly RunResult[]): Spread | null =>
  spreadOf(runs.map(({ seconds }) => ({ ms: seconds, isLowerBound: false })));

/** Whether some runs of the cell lack a figure that others have. Failovers are pooled, so a run may have none. */
export const isPartial = (cell: CellResult, figure: Figure): boolean =>
  figure !== 'failoverMs' && cell[figure] !== null && cell.runs.some(run => !isShown(run, figure));

/** @param values one for each run */
export function spreadOf(values: readonly Sample[], forMedian = values): Spread | null {
  const ofRuns = sortedByTime(values);
  const median = medianOf(sortedByTime(forMedian));
  if (median === null) return null;
  return {
    median: median.ms,
    min: ofRuns[0]?.ms ?? median.ms,
    max: ofRuns.at(-1)?.ms ?? median.ms,
    ...(median.isLowerBound ? { isLowerBound: true } : {}),
  };
}
