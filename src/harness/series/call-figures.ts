/**
 * Computes the figures of a run that come from the calls of its clients: throughput, latency, errors and outages.
 *
 * @module
 */
import { READS } from '../history/history.js';
import { countsForLatency, type Gap } from '../load/measure.js';
import type { Backlog } from '../load/open-loop.js';
import { type CallSetting, type MeasuredCall, outagesOf } from './outages.js';
import { quantileOf, type Sample, sortedByTime } from './samples.js';

export interface CallFigures {
  readonly calls: number;
  /** Both count only replies within the measured time. */
  readonly acknowledged: number;
  readonly acknowledgedWrites: number;
  readonly errors: number;
  readonly p50: Sample | null;
  readonly p99: Sample | null;
  readonly outages: readonly Gap[];
}

/** Number of samples that stand for the unsent calls of one client. */
const BACKLOG_SAMPLES = 100;

/** The unsent calls became due at even intervals. Each has waited at least until the end of the load. */
function waitsOf({ calls, longestWaitMs }: Backlog): readonly Sample[] {
  const length = Math.min(calls, BACKLOG_SAMPLES);
  return Array.from({ length }, (_, index) => ({
    ms: (longestWaitMs * (index + 1)) / length,
    isLowerBound: true,
    weight: calls / length,
  }));
}

/** A call that is still open at the end counts for the latency and the errors. Otherwise the slowest calls would be left out. */
export function callFiguresOf(all: readonly MeasuredCall[], setting: CallSetting): CallFigures {
  const { period, backlogs } = setting;
  const calls = all
    .filter(({ returnMs }) => returnMs >= period.fromMs)
    .sort((a, b) => a.returnMs - b.returnMs);
  const acknowledged = calls.filter(({ outcome, returnMs }) => outcome === 'ok' && returnMs <= period.toMs);
  const latencies = sortedByTime([
    ...calls.filter(countsForLatency).map(({ latencyMs, outcome, error }) => ({
      ms: latencyMs,
      isLowerBound: outcome !== 'ok' && error !== 'conflict',
    })),
    ...(backlogs ?? []).flatMap(waitsOf),
  ]);
  return {
    calls: calls.length,
    acknowledged: acknowledged.length,
    acknowledgedWrites: acknowledged.filter(({ op }) => !READS.has(op)).length,
    errors: calls.filter(({ outcome, error }) => outcome !== 'ok' && error !== 'conflict').length,
    p50: quantileOf(latencies, 0.5),
    p99: quantileOf(latencies, 0.99),
    outages: outagesOf(calls, setting),
  };
}
