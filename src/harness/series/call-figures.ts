/**
 * Selects the calls of a run's measured time, and returns their figures and outages.
 *
 * @module
 */
import { READS } from '../history/history.ts';
import type { Gap } from '../load/gaps.ts';
import { figuresOf, Tally, type WindowFigures } from '../load/window-figures.ts';
import { type CallSetting, type MeasuredCall, outagesOf } from './outages.ts';

export interface CallFigures extends WindowFigures {
  readonly calls: number;
  readonly acknowledgedWrites: number;
  readonly outages: readonly Gap[];
}

export function callFiguresOf(all: readonly MeasuredCall[], setting: CallSetting): CallFigures {
  const { period, backlogs } = setting;
  const calls = all
    .filter(({ returnMs }) => returnMs >= period.fromMs)
    .sort((a, b) => a.returnMs - b.returnMs);
  const reads = new Tally(calls.filter(({ op }) => READS.has(op)));
  const writes = new Tally(calls.filter(({ op }) => !READS.has(op)));
  return {
    ...figuresOf([reads, writes], period, { backlogs: backlogs ?? [] }),
    calls: calls.length,
    acknowledgedWrites: figuresOf([writes], period).acknowledged,
    outages: outagesOf(calls, setting),
  };
}
