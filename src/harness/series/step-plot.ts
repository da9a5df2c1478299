/**
 * Plots the steps of `kill-nodes`: throughput and latency against the number of dead nodes.
 *
 * @module
 */
import { DEAD_COLUMN } from '../experiment-tables.ts';
import type { ExperimentTable } from '../test-run.ts';
import { cellName } from './cells.ts';
import { FIGURE_ROWS, figureText } from './figures.ts';
import { INSET } from './line-plot.ts';
import { fittingAxis, parameterAxis, scaleEndOf } from './plot-axes.ts';
import { Plot } from './plot-frame.ts';
import { variedLabels, variedParameters } from './presentation.ts';
import type { SeriesResult, Spread } from './series.ts';
import { stepRows } from './step-rows.ts';

/** In the order of the table's columns. */
export const STEP_FIGURES = ['throughput', 'p50Ms', 'p99Ms'] as const;

type StepFigure = (typeof STEP_FIGURES)[number];

interface StepPoint {
  /** Name of the line. */
  readonly name: string;
  readonly dead: number;
  readonly spreads: readonly (Spread | null)[];
}

export const stepFileOf = (figure: StepFigure): string => `${FIGURE_ROWS[figure].name}_by_dead_nodes.svg`;

function stepPlot(all: readonly StepPoint[], figure: StepFigure, remark: string | null): string {
  const points = all.flatMap(({ name, dead, spreads }) => {
    const spread = spreads[STEP_FIGURES.indexOf(figure)];
    return spread == null ? [] : [{ name, dead, ...spread }];
  });
  const lines = [...new Set(all.map(({ name }) => name))];
  const medians = points.map(({ median }) => median);
  const format = (value: number): string => figureText(figure, value);
  const plot = new Plot({
    title: FIGURE_ROWS[figure].title,
    remark,
    x: parameterAxis(
      [...new Set(all.map(({ dead }) => dead))].map(value => ({ text: String(value), value })),
    ),
    y: fittingAxis([...points.map(({ min }) => min), ...medians, scaleEndOf(points)], medians, format),
    xTitle: 'dead nodes',
    isStaggered: true,
    inset: INSET,
    lines,
  });
  for (const [line, name] of lines.entries()) {
    const own = points.filter(point => point.name === name);
    plot.line(
      line,
      own.map(({ dead, median }) => [dead, median]),
    );
    for (const { dead, min, median, max } of own) {
      plot.whisker(line, dead, min, max, format(max));
      plot.point(line, [dead, median], format(median), []);
    }
  }
  return plot.svg();
}

/** Returns the plots by file name, with one line for each cell. Other experiments have none. */
export function seriesStepPlots(result: SeriesResult, remark: string | null): ReadonlyMap<string, string> {
  const steps = stepRows(result);
  if (steps?.stepName !== DEAD_COLUMN) return new Map();
  const varied = variedParameters(result.plan.parameters);
  const points = steps.rows.map(({ cell, step, spreads }) => ({
    name: cellName(variedLabels(cell, varied)),
    dead: Number(step),
    spreads,
  }));
  return new Map(STEP_FIGURES.map(figure => [stepFileOf(figure), stepPlot(points, figure, remark)]));
}

/** Returns the plots of a single test. */
export function testStepPlots({ columns, rows }: ExperimentTable): readonly string[] {
  if (columns[0] !== DEAD_COLUMN || rows.length === 0) return [];
  const points = rows.map(([dead, ...cells]) => ({
    name: '',
    dead: Number(dead),
    spreads: cells.map(cell => (typeof cell === 'number' ? { min: cell, median: cell, max: cell } : null)),
  }));
  return STEP_FIGURES.map(figure => stepPlot(points, figure, null));
}
