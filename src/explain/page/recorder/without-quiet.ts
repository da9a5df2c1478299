/**
 * Removes periods of a recording in which nothing happens, so that viewers need not wait.
 *
 * @module
 */
import { cellOf, QUORUM, type SentMessage } from '../recording/page-recording.ts';
import type { DraftMoment } from './within-limits.ts';

/** Minimum length of a period that is removed. Shorter ones give the viewer time to look. */
const QUIET_MS = 4_000;
/** This much time is kept at each end of a removed period. */
const KEPT_MS = 1_000;
/** Identifies the timer column of every node. Changes of timers alone do not count as events. */
const COLUMNS = cellOf(1, 'activity') - cellOf(0, 'activity');
const TIMER = cellOf(0, 'timer');

interface Cut {
  readonly fromMs: number;
  readonly toMs: number;
}

const isTimer = (cell: number): boolean => cell < QUORUM && cell % COLUMNS === TIMER;

const isEventful = ({ changes, notes, calls }: DraftMoment): boolean =>
  notes.length > 0 || calls !== undefined || changes.some((cell, at) => at % 2 === 0 && !isTimer(cell));

export interface Shortened {
  readonly moments: readonly DraftMoment[];
  readonly flights: readonly SentMessage[];
  readonly cutMs: number;
  /** Converts a time of the run to that of the shortened recording. */
  readonly timeOf: (atMs: number) => number;
}

export function withoutQuiet(moments: readonly DraftMoment[], flights: readonly SentMessage[]): Shortened {
  const times = [
    ...moments.filter(isEventful).map(({ atMs }) => atMs),
    ...flights.flatMap(([atMs, tookMs]) => [atMs, atMs + Math.abs(tookMs)]),
    moments.at(-1)?.atMs ?? 0,
  ].sort((one, other) => one - other);
  const cuts = times.flatMap((toMs, at): readonly Cut[] => {
    const fromMs = times[at - 1] ?? toMs;
    return toMs - fromMs > QUIET_MS ? [{ fromMs: fromMs + KEPT_MS, toMs: toMs - KEPT_MS }] : [];
  });
  if (cuts.length === 0) return { moments, flights, cutMs: 0, timeOf: atMs => atMs };
  const removedBefore = (atMs: number): number =>
    cuts.reduce((sum, { fromMs, toMs }) => sum + Math.max(0, Math.min(atMs, toMs) - fromMs), 0);
  const timeOf = (atMs: number): number => atMs - removedBefore(atMs);
  const isCut = (atMs: number): boolean => cuts.some(({ fromMs, toMs }) => atMs > fromMs && atMs < toMs);
  const kept: DraftMoment[] = [];
  let passed: number[] = [];
  for (const moment of moments) {
    if (isCut(moment.atMs)) {
      passed = [...passed, ...moment.changes];
      continue;
    }
    const changes = passed.length === 0 ? moment.changes : latest([...passed, ...moment.changes]);
    kept.push({
      ...moment,
      changes,
      atMs: timeOf(moment.atMs),
      sinceMs: timeOf(moment.sinceMs ?? moment.atMs),
    });
    passed = [];
  }
  const moved = flights.map(([atMs, tookMs, ...rest]): SentMessage => {
    const cutMs = removedBefore(atMs + Math.abs(tookMs)) - removedBefore(atMs);
    return [timeOf(atMs), tookMs - Math.sign(tookMs) * cutMs, ...rest];
  });
  return { moments: kept, flights: moved, cutMs: removedBefore(Number.POSITIVE_INFINITY), timeOf };
}

/** Merges changes (alternating cells and values). The last value of each cell counts. */
function latest(changes: readonly number[]): readonly number[] {
  const values = new Map<number, number>();
  for (let at = 0; at < changes.length; at += 2) values.set(changes[at] ?? 0, changes[at + 1] ?? 0);
  return [...values].flat();
}
