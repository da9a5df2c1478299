/**
 * Turns the calls of a time window into throughput, percentiles, errors and gaps. The summary, the experiments and the series all take
 * their figures from here.
 *
 * @module
 */
import { countUpTo, quantileAmong, type Sample, sortedByTime } from '../samples.ts';
import { GAP_MS, type Gap, type Gaps, gapsIn, lengthOf } from './gaps.ts';
import type { Backlog } from './open-loop.ts';

export interface EndedCall {
  readonly outcome: 'ok' | 'failed' | 'unknown';
  readonly error: string | undefined;
  /** Time of the reply, or the time at which the client gave up. */
  readonly returnMs: number;
  /** Counts from the moment at which the call was due. */
  readonly latencyMs: number;
}

/**
 * A call that timed out counts with the time that its client waited, and so does any other slow failure. Without them, a store would look
 * faster the more calls it leaves unanswered. A quick rejection does not count, because it would make a store without a leader look fast.
 */
const countsForLatency = ({ outcome, error, latencyMs }: EndedCall): boolean =>
  outcome === 'ok' || error === 'timeout' || error === 'TIMEOUT' || latencyMs >= GAP_MS;

/** A group of calls. It keeps only two numbers of each, because a long test has many millions. */
export class Tally {
  readonly counts = { ok: 0, failed: 0, unknown: 0, errors: 0 };
  readonly acknowledgedMs: number[] = [];
  readonly latenciesMs: number[] = [];
  /** The waits of the calls that got no result. Each is a lower bound of a latency. */
  readonly waitsMs: number[] = [];

  constructor(calls: readonly EndedCall[] = []) {
    for (const call of calls) this.add(call);
  }

  add(call: EndedCall): void {
    const { outcome, error, returnMs, latencyMs } = call;
    const isError = outcome !== 'ok' && error !== 'conflict';
    this.counts[outcome] += 1;
    if (isError) this.counts.errors += 1;
    if (outcome === 'ok') this.acknowledgedMs.push(returnMs);
    if (countsForLatency(call)) (isError ? this.waitsMs : this.latenciesMs).push(latencyMs);
  }
}

export interface WindowFigures extends Gaps {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  /** Failed and unknown calls. A transaction that lost a race is no error. */
  readonly errors: number;
  /** Acknowledgements within the window. */
  readonly acknowledged: number;
  readonly perSecond: number;
  /** Number of calls that count for the latency. */
  readonly timed: number;
  readonly p50: Sample | null;
  readonly p99: Sample | null;
  readonly max: Sample | null;
}

interface Circumstances {
  /** Calls that were due but never sent. They count for the percentiles. */
  readonly backlogs?: readonly Backlog[];
  /** Periods in which the clients were stopped on purpose. They do not count as gaps. */
  readonly idle?: readonly Gap[];
}

export const perSecond = (count: number, window: Gap): number =>
  lengthOf(window) > 0 ? count / (lengthOf(window) / 1000) : 0;

/**
 * Only replies within the window count for the throughput and the gaps. All given calls count for the latency and the errors, because the
 * slowest calls are often still open at the end.
 *
 * @param calls none of them has ended before the window
 */
export function figuresOf(
  calls: readonly Tally[],
  window: Gap,
  { backlogs = [], idle = [] }: Circumstances = {},
): WindowFigures {
  const count = (name: keyof Tally['counts']): number =>
    calls.reduce((sum, { counts }) => sum + counts[name], 0);
  const acknowledgedMs = acknowledgementsOf(calls);
  const acknowledged = countUpTo(acknowledgedMs, window.toMs);
  const latenciesMs = sorted(calls.map(tally => tally.latenciesMs));
  const waits = calls.flatMap(({ waitsMs }) => waitsMs.map(ms => ({ ms, isLowerBound: true })));
  const bounds = sortedByTime([...waits, ...backlogs.flatMap(waitsOf)]);
  return {
    ok: count('ok'),
    failed: count('failed'),
    unknown: count('unknown'),
    errors: count('errors'),
    acknowledged,
    perSecond: perSecond(acknowledged, window),
    timed: latenciesMs.length + waits.length,
    p50: quantileAmong(latenciesMs, bounds, 0.5),
    p99: quantileAmong(latenciesMs, bounds, 0.99),
    max: quantileAmong(latenciesMs, bounds, 1),
    ...gapsIn(window, acknowledgedMs, idle),
  };
}

/** Returns the times of the acknowledgements in order. */
export const acknowledgementsOf = (calls: readonly Tally[]): Float64Array =>
  sorted(calls.map(tally => tally.acknowledgedMs));

const sorted = (parts: readonly (readonly number[])[]): Float64Array =>
  new Float64Array(([] as number[]).concat(...parts)).sort();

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
