/**
 * Shows the phases and faults of a run as labelled bars above the charts. Overlapping bars are in separate rows.
 *
 * @module
 */

import { colourOf } from '../../contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../../contract/faults/fault-period.ts';
import type { PhaseCounts } from '../load/measure.ts';
import { barHtml, chartHtml, seconds, type TimeScale } from './chart.ts';

const ROW = 22;
const MAX_ROWS = 8;

interface Period {
  readonly name: string;
  readonly classes: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns the row of each period: the first row without an overlap. */
function rowsOf(periods: readonly Period[]): readonly number[] {
  const freeFromMs: number[] = [];
  return periods.map(({ fromMs, toMs }) => {
    const free = freeFromMs.findIndex(atMs => atMs <= fromMs);
    const row = free === -1 ? freeFromMs.length : free;
    freeFromMs[row] = toMs;
    return Math.min(row, MAX_ROWS - 1);
  });
}

function laneHtml(what: string, periods: readonly Period[], scale: TimeScale): string {
  const rows = rowsOf(periods);
  const bars = periods.map(({ name, classes, fromMs, toMs }, index) =>
    barHtml(
      {
        fromMs,
        toMs,
        y: (rows[index] ?? 0) * ROW,
        classes,
        text: name,
        title: `${name}, ${seconds(fromMs)} to ${seconds(toMs)}`,
      },
      scale,
    ),
  );
  return chartHtml({
    label: `${periods.length} ${what} over time`,
    height: ROW * (1 + Math.max(0, ...rows)),
    scale,
    faults: [],
    marks: [{ y: 9, text: what, hasLine: false }],
    bars: bars.join(''),
    hasTimes: false,
  });
}

export const faultLane = (faults: readonly FaultPeriod[], scale: TimeScale): string =>
  periodLane(
    'faults',
    faults.toSorted((a, b) => a.fromMs - b.fromMs),
    scale,
  );

const periodLane = (what: string, periods: readonly FaultPeriod[], scale: TimeScale): string =>
  laneHtml(
    what,
    periods.map(({ kind, line, fromMs, toMs }) => ({
      name: line,
      classes: `fault-bar ${colourOf(kind)}`,
      fromMs,
      toMs,
    })),
    scale,
  );

/** Phases follow each other, but the last calls of a phase can end during the next one. */
export const phaseLane = (phases: readonly PhaseCounts[], scale: TimeScale): string =>
  laneHtml(
    'phases',
    phases.map(({ phase, fromMs, toMs }, index) => ({
      name: phase,
      classes: 'phase',
      fromMs,
      toMs: Math.min(toMs, phases[index + 1]?.fromMs ?? toMs),
    })),
    scale,
  );
