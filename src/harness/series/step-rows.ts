/**
 * Sums up the steps of `kill-nodes` and the sizes of `value-size` over the runs of each cell.
 *
 * @module
 */
import { type CellResult, type SeriesResult, type Spread, spreadOf } from './series.ts';

interface StepRow {
  readonly cell: CellResult;
  /** The number of dead nodes, or the size of the values. */
  readonly step: string | number;
  /** One for each heading. */
  readonly spreads: readonly (Spread | null)[];
}

export interface StepRows {
  readonly stepName: string;
  readonly headings: readonly string[];
  readonly rows: readonly StepRow[];
}

function rowsOf(cell: CellResult, headings: readonly string[]): readonly StepRow[] {
  const ofRuns = cell.runs.flatMap(({ table }) => table?.rows ?? []);
  return [...new Set(ofRuns.map(([step = '']) => step))].map(step => {
    const spreads = headings.map((_, column) => {
      const values = ofRuns.filter(([first]) => first === step).map(row => row[column + 1]);
      return spreadOf(values.flatMap(ms => (typeof ms === 'number' ? [{ ms, isLowerBound: false }] : [])));
    });
    return { cell, step, spreads };
  });
}

/** Returns null if the experiment has no steps. */
export function stepRows({ cells }: SeriesResult): StepRows | null {
  const [stepName, ...headings] = cells[0]?.runs[0]?.table?.columns ?? [];
  if (stepName === undefined) return null;
  return { stepName, headings, rows: cells.flatMap(cell => rowsOf(cell, headings)) };
}
