/**
 * The tables of `kill-leader`, `value-size` and `kill-nodes`. Each row shows the figures of one time window.
 *
 * @module
 */
import { gapsIn, lengthOf } from './load/gaps.ts';
import type { Measured } from './load/measure.ts';
import type { PhaseCalls } from './load/phase-calls.ts';
import { acknowledgementsOf, figuresOf, type WindowFigures } from './load/window-figures.ts';
import { countUpTo } from './samples.ts';
import type { ExperimentTable } from './test-run.ts';

const round1 = (value: number): number => Math.round(value * 10) / 10;

/** Stands for the time of a window without calls. */
const NO_TIME = '-';

/** In JSON, every cell is a number. A time without calls is 0 there, as in `Measurements`. */
export const tableJson = (table: ExperimentTable): ExperimentTable => ({
  ...table,
  rows: table.rows.map(row => row.map(cell => (cell === NO_TIME ? 0 : cell))),
});

export interface LeaderKill {
  readonly node: number;
  readonly atMs: number;
  /** Null if no leader followed. */
  readonly election: { readonly leader: number; readonly elapsedMs: number } | null;
}

/** A round begins with the last acknowledgement before its kill, and ends where the next round begins. */
export function killLeaderTable(
  kills: readonly LeaderKill[],
  { calls, measurements }: Measured,
): ExperimentTable {
  const times = acknowledgementsOf(calls.select());
  const starts = kills.map(({ atMs }, round) => {
    const lastMs = times[countUpTo(times, atMs) - 1] ?? 0;
    if (lastMs > (kills[round - 1]?.atMs ?? 0)) return lastMs;
    // On a busy machine, the first kill can precede the first call.
    return Math.max(atMs, measurements.fromMs);
  });
  const rows = kills.flatMap(({ node, atMs, election }, round) => {
    if (election === null) return [];
    const window = { fromMs: starts[round] ?? atMs, toMs: starts[round + 1] ?? measurements.toMs };
    const { longestGap } = gapsIn(window, times);
    const gapMs = atMs < measurements.toMs ? round1(lengthOf(longestGap)) : NO_TIME;
    return [[round + 1, node, election.leader, round1(election.elapsedMs), gapMs]];
  });
  return {
    title: 'Leader killed',
    columns: ['round', 'killed', 'new leader', 'election ms', 'gap ms'],
    rows,
  };
}

/** One phase of an experiment that has a row for each phase. */
export interface Step {
  /** The number of dead nodes, or the size of the values. */
  readonly value: number;
  readonly phase: string;
  /** How long the clients began calls. */
  readonly durationMs: number;
}

/** The window begins with the first call, because the threads of the clients take a while to start. */
function figuresOfStep({ phase, durationMs }: Step, calls: PhaseCalls, onlyOp?: string): WindowFigures {
  const { fromMs } = calls.periodOf([phase]);
  const selected = calls.select([phase], op => op === (onlyOp ?? op));
  return figuresOf(selected, { fromMs, toMs: fromMs + durationMs });
}

const speedCells = ({ perSecond, p50, p99 }: WindowFigures): readonly (string | number)[] => [
  Math.round(perSecond),
  ...[p50, p99].map(sample => (sample === null ? NO_TIME : round1(sample.ms))),
];

export const valueSizeTable = (steps: readonly Step[], { calls }: Measured): ExperimentTable => ({
  title: 'Value size',
  columns: ['bytes', 'puts/s', 'put p50 ms', 'put p99 ms', 'gets/s', 'get p50 ms', 'get p99 ms'],
  rows: steps.map(step => [
    step.value,
    ...['put', 'get'].flatMap(op => speedCells(figuresOfStep(step, calls, op))),
  ]),
});

/** The first column of the table of `kill-nodes`. */
export const DEAD_COLUMN = 'dead';

export const killNodesTable = (
  steps: readonly Step[],
  nodes: number,
  { calls }: Measured,
): ExperimentTable => ({
  title: `Nodes killed, of ${nodes}`,
  columns: [DEAD_COLUMN, 'acknowledged/s', 'p50 ms', 'p99 ms', 'refused', 'unknown'],
  rows: steps.map(step => {
    const figures = figuresOfStep(step, calls);
    return [step.value, ...speedCells(figures), figures.failed, figures.unknown];
  }),
});
