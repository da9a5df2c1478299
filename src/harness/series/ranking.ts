/**
 * Chooses the figure that an experiment is about, and names the best cell if the runs can tell it from the others.
 *
 * @module
 */
import { cellName } from './cells.ts';
import { FIGURE_ROWS, type Figure } from './figures.ts';
import { variedLabels, variedParameters } from './presentation.ts';
import { type CellResult, pooledFailovers, type SeriesResult } from './series.ts';

const BEST = {
  throughput: 'the highest throughput',
  p50Ms: 'the lowest median latency',
  failoverMs: 'the shortest failover',
  unavailableShare: 'the least downtime',
} as const satisfies Partial<Record<Figure, string>>;

export type RankedFigure = keyof typeof BEST;

/** Two runs count as equal if they differ by less than this share. */
const MIN_DIFFERENCE = 0.02;
/**
 * One of two equal cells wins all of n rounds with the probability 2 / 2^n, whatever the noise. Likewise, n failovers all lie on one side
 * of their true median. From six on, that is below 5 %.
 */
const SURE_SAMPLES = 6;
/** The sentence names at most this many cells. */
const MAX_NAMED = 4;

export const isRateVaried = ({ plan }: SeriesResult): boolean =>
  new Set(plan.cells.map(({ settings }) => settings.rate)).size > 1;

/** With a fixed rate, all healthy cells have the same throughput, so latency takes its place. */
export function mainFigure(result: SeriesResult): RankedFigure {
  const { plan, cells } = result;
  const { experiment } = plan.load;
  const hasRate = plan.cells.some(({ settings }) => (settings.rate ?? plan.load.rate) !== null);
  const hasFailovers = cells.every(({ failoverMs }) => failoverMs !== null);
  const hasOutages =
    cells.every(({ runs }) => runs.every(({ isTooShort }) => !isTooShort)) &&
    cells.some(({ unavailableShare }) => (unavailableShare?.median ?? 0) > 0);
  if (experiment === 'kill-leader' || (experiment === 'script' && hasFailovers)) return 'failoverMs';
  if (isRateVaried(result)) return 'throughput';
  if (hasOutages && (experiment === 'script' || experiment === 'dynamic' || hasRate))
    return 'unavailableShare';
  return hasRate ? 'p50Ms' : 'throughput';
}

/** Returns a range around the median. From `SURE_SAMPLES` on, it contains the true median with a confidence of at least 95 %. */
function medianRange(cell: CellResult): readonly [number, number] {
  const sorted = pooledFailovers(cell);
  const beyond = Math.max(0, Math.floor((sorted.length - 1.96 * Math.sqrt(sorted.length)) / 2) - 1);
  // A failover without a known end may be the longest.
  const ended = sorted.filter(({ isLowerBound }) => !isLowerBound);
  return [sorted[beyond]?.ms ?? 0, ended[sorted.length - 1 - beyond]?.ms ?? Number.POSITIVE_INFINITY];
}

/** Returns the figures of both cells in each round that has both. These runs have the same seed, and so the same faults. */
const roundsOf = (figure: RankedFigure, best: CellResult, other: CellResult) =>
  best.runs.flatMap(run => {
    const own = run.lowerBounds.includes(figure) ? Number.POSITIVE_INFINITY : run[figure];
    const others = other.runs.find(({ seed }) => seed === run.seed)?.[figure] ?? null;
    return own === null || others === null ? [] : [{ own, others }];
  });

const samplesOf = (figure: RankedFigure, best: CellResult, other: CellResult): number =>
  figure === 'failoverMs'
    ? Math.min(pooledFailovers(best).length, pooledFailovers(other).length)
    : roundsOf(figure, best, other).length;

function isClearlyBetter(figure: RankedFigure, best: CellResult, other: CellResult): boolean {
  const isClearlyLess = (a: number, b: number): boolean => a < (1 - MIN_DIFFERENCE) * b;
  if (best[figure]?.isLowerBound) return false;
  if (figure === 'failoverMs') return isClearlyLess(medianRange(best)[1], medianRange(other)[0]);
  return roundsOf(figure, best, other).every(({ own, others }) =>
    FIGURE_ROWS[figure].better === 'less' ? isClearlyLess(own, others) : isClearlyLess(others, own),
  );
}

/** Returns null if there is nothing to rank. Cells with different rates have different loads, so they are not ranked. */
export function bestValueText(result: SeriesResult): string | null {
  const figure = mainFigure(result);
  const sign = FIGURE_ROWS[figure].better === 'less' ? 1 : -1;
  const [best, ...rest] = result.cells
    .filter(cell => cell.verdict === 'PASS' && cell[figure] !== null)
    .toSorted((a, b) => sign * ((a[figure]?.median ?? 0) - (b[figure]?.median ?? 0)));
  if (best === undefined || rest.length === 0 || isRateVaried(result)) return null;
  const varied = variedParameters(result.plan.parameters);
  const nameOf = (cell: CellResult): string => cellName(variedLabels(cell, varied));
  const equals = [best, ...rest.filter(other => !isClearlyBetter(figure, best, other))];
  if (equals.length === 1) {
    const rounds = best.runs.length === 1 ? ', in a single run' : ', in every round';
    const among = rest.length + 1 < result.cells.length ? ' of the cells that passed' : '';
    const claim = `has ${BEST[figure]}${among}${figure === 'failoverMs' ? '' : rounds}`;
    if (rest.every(other => samplesOf(figure, best, other) >= SURE_SAMPLES))
      return `${nameOf(best)} ${claim}.`;
    const samples = figure === 'failoverMs' ? 'failovers in each cell' : 'rounds';
    return `${nameOf(best)} probably ${claim}. With fewer than ${SURE_SAMPLES} ${samples}, that may be chance: raise --repeat.`;
  }
  const more = equals.length > MAX_NAMED ? [`and ${equals.length - MAX_NAMED} more`] : [];
  const names = [...equals.slice(0, MAX_NAMED).map(nameOf), ...more].join(', ');
  return `No single winner: the runs cannot tell these cells apart for ${BEST[figure]}: ${names}.`;
}
