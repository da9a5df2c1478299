/**
 * Plots the cumulative distribution of the failover times of each cell, as Figure 16 of the Raft paper does.
 *
 * @module
 */
import { cellName } from './cells.ts';
import { figureText, numberText } from './figures.ts';
import { fittingAxis, linearAxis } from './plot-axes.ts';
import { type Place, Plot, signsOfVerdict } from './plot-frame.ts';
import { variedLabels, variedParameters } from './presentation.ts';
import { type CellResult, pooledFailovers, type SeriesResult } from './series.ts';

/** Room for the arrow of a lower bound at the end of the axis. */
const INSET = 6;

/** A failover without a known end never raises the curve, so the curve of such a cell ends below 100 %, with an arrow. */
function drawCell(plot: Plot, line: number, cell: CellResult, startMs: number): void {
  const samples = pooledFailovers(cell);
  const measured = samples.filter(({ isLowerBound }) => !isLowerBound);
  const steps = measured.flatMap(({ ms }, index): readonly Place[] => [
    [ms, index / samples.length],
    [ms, (index + 1) / samples.length],
  ]);
  const end: Place = [samples.at(-1)?.ms ?? 0, measured.length / samples.length];
  plot.line(line, [...(measured.length === 0 ? [[startMs, 0] as const] : steps), end]);
  const signs = signsOfVerdict(cell.verdict);
  const { median = 0, isLowerBound } = cell.failoverMs ?? {};
  const tooltip = `median ${figureText('failoverMs', median, isLowerBound)} ms of ${samples.length} failovers`;
  if (!isLowerBound) plot.point(line, [median, 0.5], tooltip, signs);
  if (measured.length < samples.length)
    plot.point(line, end, tooltip, ['beyond', ...(isLowerBound ? signs : [])]);
}

/** Returns null if no leader has crashed. @param remark follows the title, such as `simulated` */
export function failoverPlot({ plan, cells: all }: SeriesResult, remark: string | null): string | null {
  const cells = all.filter(({ failoverMs }) => failoverMs !== null);
  if (cells.length === 0) return null;
  const varied = variedParameters(plan.parameters);
  const times = cells.flatMap(cell => pooledFailovers(cell).map(({ ms }) => ms));
  const x = fittingAxis(times, times, numberText);
  // With one parameter, the title names it once, and the legend has room for more lines in a row.
  const only = varied.length === 1 ? varied[0]?.name : undefined;
  const plot = new Plot({
    title: `Failovers that have ended${only === undefined ? '' : `, by ${only}`}`,
    remark,
    x,
    y: linearAxis(1, share => `${Math.round(100 * share)}%`),
    xTitle: 'time without a leader, ms',
    inset: INSET,
    lines: cells.map(cell =>
      only === undefined ? cellName(variedLabels(cell, varied)) : (cell.labels[only] ?? ''),
    ),
  });
  for (const [line, cell] of cells.entries()) drawCell(plot, line, cell, x.marks[0]?.value ?? 0);
  return plot.svg();
}
