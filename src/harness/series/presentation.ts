/**
 * What the terminal and the page both show of a series: the lines of its plots, its remarks and its verdict.
 *
 * @module
 */
import { bugText } from '../../base/text/bug-text.ts';
import { grouped, plainCount } from '../../base/text/count.ts';
import { messageOf } from '../../base/text/errors.ts';
import { isBehind } from '../load/open-loop.ts';
import { quantileOf } from '../samples.ts';
import { type Cell, cellName } from './cells.ts';
import { FIGURES, figureText, secondsText } from './figures.ts';
import type { Parameter } from './parameters.ts';
import {
  type CellResult,
  finishedRuns,
  isPartial,
  pooledFailovers,
  type SeriesResult,
  secondsOf,
  seriesVerdict,
} from './series.ts';

/** Returns the parameters with several values. The others are settings of all cells. */
export const variedParameters = (parameters: readonly Parameter[]): readonly Parameter[] =>
  parameters.filter(({ values }) => values.length > 1);

export const variedLabels = ({ labels }: Cell, parameters: readonly Parameter[]): Cell['labels'] =>
  Object.fromEntries(parameters.map(({ name }) => [name, labels[name] ?? '']));

/** The cells that differ only in the parameter of the horizontal axis. */
export interface PlotLine {
  /** The values of the other varied parameters. Empty if there are none. */
  readonly name: string;
  readonly cells: readonly CellResult[];
}

export interface PlotLayout {
  readonly axis: Parameter;
  readonly lines: readonly PlotLine[];
}

/**
 * Returns null if nothing is varied or no cell has finished.
 *
 * @param axisName default: the first varied parameter
 */
export function plotLayout({ plan, cells }: SeriesResult, axisName?: string): PlotLayout | null {
  const varied = variedParameters(plan.parameters);
  const axis = varied.find(({ name }) => name === (axisName ?? name));
  if (axis === undefined || cells.length === 0) return null;
  const others = varied.filter(other => other !== axis);
  const lines = new Map<string, CellResult[]>();
  for (const cell of cells) {
    const name = cellName(variedLabels(cell, others));
    lines.getOrInsert(name, []).push(cell);
  }
  return { axis, lines: Array.from(lines, ([name, ofLine]) => ({ name, cells: ofLine })) };
}

const MAX_MINOR_OUTAGE_SHARE = 0.05;

/** Says in one sentence how long the only cell of a series was without a leader. */
function failoverRemarks({ plan, cells: [cell] }: SeriesResult): readonly string[] {
  if (cell?.failoverMs == null || plan.cells.length > 1) return [];
  const samples = pooledFailovers(cell);
  const longest = quantileOf(samples, 1);
  const median = figureText('failoverMs', cell.failoverMs.median, cell.failoverMs.isLowerBound);
  const max = figureText('failoverMs', longest?.ms ?? 0, longest?.isLowerBound);
  return [
    `After the crash of its leader, the cluster has no leader for ${median} ms. That is the median of ${plainCount(samples.length, 'failover')}; the longest took ${max} ms.`,
  ];
}

/** A cell with outages is left out, because more clients would not help there. */
function rateRemarks({ plan, cells }: SeriesResult): readonly string[] {
  const totals = cells
    .filter(({ unavailableShare }) => (unavailableShare?.median ?? 0) < MAX_MINOR_OUTAGE_SHARE)
    .map(cell => ({
      name: cellName(variedLabels(cell, variedParameters(plan.parameters))),
      sent: cell.runs.reduce((sum, { calls }) => sum + calls, 0),
      unsent: cell.runs.reduce((sum, { unsent }) => sum + unsent, 0),
    }));
  const behind = totals.filter(({ sent, unsent }) => isBehind(sent, unsent));
  const [first] = behind;
  if (first === undefined) return [];
  const where =
    cells.length === 1 ? '' : ` in ${behind.length} of ${cells.length} cells, such as ${first.name}`;
  return [
    `The clients did not keep up with the rate${where}: they sent ${grouped(first.sent)} of about ${grouped(first.sent + first.unsent)} calls. ` +
      'The waiting counts as latency. Each client waits for one reply at a time, so more --clients may reach the rate.',
  ];
}

function risingRemarks(result: SeriesResult): readonly string[] {
  const { plan, cells } = result;
  const names = cells.flatMap(cell =>
    cell.runs
      .filter(({ isSpeedRising }) => isSpeedRising === true)
      .map(() => cellName(variedLabels(cell, variedParameters(plan.parameters)))),
  );
  if (names.length === 0) return [];
  const example = cells.length === 1 ? '' : `, such as one of ${names[0]}`;
  return [
    `The speed was still rising in ${names.length} of ${plainCount(finishedRuns(result), 'run')}${example}, so the throughput of such a run is too low. ` +
      'The nodes may have been cold, or the load of the machine has changed. Raise --warm-up or --seconds.',
  ];
}

function outageRemarks(result: SeriesResult): readonly string[] {
  const { plan, cells } = result;
  const down = cells.flatMap(cell =>
    cell.runs.filter(({ endsInOutage }) => endsInOutage === true).map(() => cell),
  );
  const [first] = down;
  if (first === undefined) return [];
  const name = cellName(variedLabels(first, variedParameters(plan.parameters)));
  return [
    `The cluster was down at the end of ${down.length} of ${plainCount(finishedRuns(result), 'run')}${name === '' ? '' : `, such as one of ${name}`}. ` +
      'The verdict judges the replies and the data, not the availability.',
  ];
}

/** Counts per run are comparable if the longest run is at most this many times as long as the shortest. */
const SIMILAR_LENGTH = 1.5;

/** Returns a warning if the runs differ in length, otherwise nothing. */
export function lengthWarnings(cells: readonly CellResult[]): readonly string[] {
  const seconds = secondsOf(cells.flatMap(({ runs }) => runs));
  if (seconds === null || seconds.max <= SIMILAR_LENGTH * seconds.min) return [];
  return [`The runs lasted ${secondsText(seconds)} s, and more can go wrong in a longer run.`];
}

function lengthRemarks(result: SeriesResult): readonly string[] {
  const { cells } = result;
  const short = cells.flatMap(({ runs }) => runs).filter(({ isTooShort }) => isTooShort);
  const sentences = [...lengthWarnings(cells)];
  if (short.length > 0)
    sentences.push(
      `${short.length} of ${plainCount(finishedRuns(result), 'run')} ended too soon to show errors, elections or outages.`,
    );
  if (sentences.length > 0 && result.plan.load.experiment === 'static')
    sentences.push('--seconds sets the length of all runs.');
  if (cells.some(cell => FIGURES.some(figure => isPartial(cell, figure))))
    sentences.push('* marks a figure that only some runs of the cell have.');
  return sentences.length === 0 ? [] : [sentences.join(' ')];
}

/** Returns what the reader should know about the figures, one paragraph each. */
export const remarksOn = (result: SeriesResult): readonly string[] => [
  ...failoverRemarks(result),
  ...lengthRemarks(result),
  ...outageRemarks(result),
  ...rateRemarks(result),
  ...risingRemarks(result),
  ...scriptRemarks(result),
];

/** Returns each note of the script once, with the number of its runs. */
function scriptRemarks({ cells }: SeriesResult): readonly string[] {
  const runs = cells.flatMap(cell => cell.runs);
  return [...new Set(runs.flatMap(({ notes = [] }) => notes))].map(note => {
    const affected = runs.filter(({ notes }) => notes?.includes(note));
    return `In ${affected.length} of ${plainCount(runs.length, 'run')}, ${note}.`;
  });
}

/** Explains the first run in which a line of the script has failed. */
export function explanationLines({ plan, cells }: SeriesResult): readonly string[] {
  for (const cell of cells) {
    const run = cell.runs.find(({ explanation }) => explanation !== undefined);
    if (run?.explanation === undefined) continue;
    const name = `${cellName(variedLabels(cell, variedParameters(plan.parameters)))} seed ${run.seed}`.trim();
    return [`The end of the run with ${name}:`, ...run.explanation.map(line => `  ${line}`)];
  }
  return [];
}

/** Returns one line for each run that did not pass. */
export const problemLines = ({ plan, cells }: SeriesResult): readonly string[] =>
  cells.flatMap(cell =>
    cell.runs
      .filter(({ verdict }) => verdict !== 'PASS')
      .map(({ verdict, seed, reasons, history }) => {
        const run = `${cellName(variedLabels(cell, variedParameters(plan.parameters)))} seed ${seed}`.trim();
        return `${verdict} ${run}: ${reasons.join('; ')}${history === undefined ? '' : ` (history: ${history})`}`;
      }),
  );

/** Explains the verdict of the whole series in one sentence. */
export function verdictSentence(result: SeriesResult): string {
  const { plan, cells, end, bug } = result;
  if (bug !== undefined) return bugText(bug);
  const runs = `${finishedRuns(result)} of ${plainCount(plan.cells.length * plan.repeats, 'run')}`;
  const verdict = seriesVerdict(result);
  const count = (): string =>
    `${cells.filter(cell => cell.verdict === verdict).length} of ${plainCount(cells.length, 'cell')}`;
  const sentences: string[] = [];
  if (verdict === 'PASS') sentences.push(`${runs} passed`);
  if (verdict === 'FAIL') sentences.push(`${count()} failed`);
  if (verdict === 'UNDECIDED')
    sentences.push(`no run failed, but in ${count()} the store acknowledged too few calls for a verdict`);
  if (end.kind === 'interrupted') sentences.push(`the series was interrupted after ${runs}`);
  if (end.kind === 'error')
    sentences.push(
      `the series ended after ${runs}, because the cell ${cellName(end.cell.labels)} could not run: ${messageOf(end.error)}`,
    );
  return sentences.join('; ');
}
