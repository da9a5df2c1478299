/**
 * Reduces a recording until the page is small enough for an e-mail. Moments in which only logs grow are merged first, then events that are close together.
 * The remaining moments show the exact state of the cluster.
 *
 * @module
 */

import { grouped } from '../../../base/text/count.ts';
import {
  type CallLine,
  type Delta,
  type Flight,
  isRelative,
  type Note,
  ownerOf,
  type SentMessage,
} from '../recording/page-recording.ts';

/** A moment with absolute times and values. */
export interface DraftMoment {
  readonly atMs: number;
  /** Time of the first change, if the moment gathers several. */
  readonly sinceMs?: number;
  readonly changes: readonly number[];
  readonly notes: readonly Note[];
  /** Undefined: as before. */
  readonly calls?: readonly CallLine[] | undefined;
}

const MAX_CHARACTERS = 3_000_000;
const MAX_MOMENTS = 10_000;
const MAX_FLIGHTS = 10_000;
/** Maximum number of events per moment. */
const MAX_NOTES = 20;

/** Moments within the same interval are merged: `quietMs` applies to moments without events, `reportedMs` to those with events. */
interface Grain {
  readonly quietMs: number;
  readonly reportedMs: number;
}

const GRAINS: readonly Grain[] = [
  { quietMs: 0, reportedMs: 0 },
  { quietMs: 100, reportedMs: 0 },
  { quietMs: 250, reportedMs: 0 },
  { quietMs: 500, reportedMs: 0 },
  { quietMs: 1_000, reportedMs: 0 },
  ...[10, 100, 500, 2_000, 10_000, 60_000, 600_000, 3_600_000, 86_400_000].map(reportedMs => ({
    quietMs: Math.max(1_000, reportedMs),
    reportedMs,
  })),
];
const COARSEST: Grain = { quietMs: Number.POSITIVE_INFINITY, reportedMs: Number.POSITIVE_INFINITY };

const isQuiet = ({ notes }: DraftMoment): boolean => notes.length === 0;
const isSameStretch = (a: DraftMoment, b: DraftMoment, ms: number): boolean =>
  ms > 0 && Math.floor(a.atMs / ms) === Math.floor(b.atMs / ms);

/** Merges moments; later values replace earlier ones. The first moment stays unchanged, because all others are relative to it. */
function merged(moments: readonly DraftMoment[], { quietMs, reportedMs }: Grain): readonly DraftMoment[] {
  const kept: DraftMoment[] = [];
  let together: DraftMoment[] = [];
  const close = (): void => {
    const last = together.at(-1);
    if (last === undefined) return;
    const [only] = together;
    kept.push(together.length === 1 && only !== undefined ? only : joined(together, last.atMs));
    together = [];
  };
  for (const moment of moments) {
    const before = together.at(-1);
    const areQuiet = before !== undefined && isQuiet(before) && isQuiet(moment);
    if (before === undefined || kept.length === 0) close();
    else if (!isSameStretch(before, moment, areQuiet ? quietMs : reportedMs)) close();
    together.push(moment);
  }
  close();
  return kept;
}

function joined(moments: readonly DraftMoment[], atMs: number): DraftMoment {
  const values = new Map<number, number>();
  for (const { changes } of moments) {
    for (let at = 0; at < changes.length; at += 2) values.set(changes[at] ?? 0, changes[at + 1] ?? 0);
  }
  const calls = moments.findLast(moment => moment.calls !== undefined)?.calls;
  return { atMs, calls, changes: [...values].flat(), notes: moments.flatMap(({ notes }) => notes) };
}

/** Estimates the size of the JSON in characters. A change consists of its cell and a small number. */
function sizeOf(moments: readonly DraftMoment[]): number {
  let size = 0;
  for (const { changes, notes, calls = [] } of moments) {
    for (const [, call, reply] of calls) size += 20 + call.length + reply.length;
    size += 10 + 3.5 * changes.length;
    for (const [, , text] of notes.slice(0, MAX_NOTES)) size += 20 + text.length;
  }
  return size;
}

/** Returns the shortest intervals with which the moments fit into the limits. */
function fittingGrain(moments: readonly DraftMoment[]): Grain {
  const fits = (grain: Grain): boolean => {
    const thin = merged(moments, grain);
    return thin.length <= MAX_MOMENTS && sizeOf(thin) <= MAX_CHARACTERS;
  };
  return GRAINS.find(fits) ?? COARSEST;
}

const span = (ms: number): string => (ms < 1_000 ? `${ms} ms` : `${grouped(ms / 1_000)} s`);

interface Limited {
  readonly moments: readonly Delta[];
  readonly flights: readonly Flight[];
  /** Explains in sentences what was left out. */
  readonly leftOut: readonly string[];
}

/** @param sent number of all messages that were sent */
export function withinLimits(
  drafts: readonly DraftMoment[],
  flights: readonly SentMessage[],
  sent: number,
): Limited {
  const grain = fittingGrain(drafts);
  const leftOut: string[] = [];
  const { quietMs, reportedMs } = grain;
  if (quietMs > 0 && reportedMs === 0)
    leftOut.push(`While only logs grow, there is one picture every ${span(quietMs)}.`);
  if (reportedMs > 0) leftOut.push(`Events within ${span(reportedMs)} share one picture.`);
  const thin = merged(drafts, grain);
  const missing = thin.reduce((sum, { notes }) => sum + Math.max(0, notes.length - MAX_NOTES), 0);
  if (missing > 0) leftOut.push(`${grouped(missing)} event lines are left out.`);
  const fewer = fewerFlights(flights);
  const undrawn = sent - fewer.length;
  if (undrawn > 0)
    leftOut.push(`${grouped(undrawn)} messages are not shown, in seconds with very many messages.`);
  return { moments: encoded(thin), flights: withMoments(fewer, thin), leftOut };
}

const tenths = (ms: number): number => Math.round(ms * 10) / 10;

/**
 * Sorts the messages, and finds the first moment of each. A turn of a node takes no time in the simulator, so several moments may have changes from
 * the time of a message. The message then belongs to the last of them that changes its sender.
 */
function withMoments(flights: readonly SentMessage[], moments: readonly DraftMoment[]): readonly Flight[] {
  let next = 0;
  return flights
    .toSorted(([a], [b]) => a - b)
    .map(([atMs, tookMs, from, ...rest]): Flight => {
      while ((moments[next]?.atMs ?? atMs) < atMs) next++;
      let first = next;
      for (
        let at = next;
        (moments[at]?.sinceMs ?? moments[at]?.atMs ?? Number.POSITIVE_INFINITY) <= atMs;
        at++
      )
        if (moments[at]?.changes.some((cell, place) => place % 2 === 0 && ownerOf(cell) === from)) first = at;
      const end = endOf(atMs + Math.abs(tookMs), tookMs < 0, first, moments);
      return [
        tenths(atMs),
        tookMs < 0 ? Math.min(-0.1, tenths(tookMs)) : tenths(tookMs),
        from,
        ...rest,
        first,
        end,
      ];
    });
}

/** The sum of a message's time and its duration differs by less than this from the time of its end. */
const INEXACT_MS = 1e-6;

/** Returns the first moment that is not before `endMs`. Of several at that time, a loss gets the last, so that it follows its cause. */
function endOf(endMs: number, isLoss: boolean, first: number, moments: readonly DraftMoment[]): number {
  const timeOf = (at: number): number => moments[at]?.atMs ?? Number.POSITIVE_INFINITY;
  let end = first;
  while (timeOf(end) < endMs - INEXACT_MS) end++;
  if (isLoss) while (timeOf(end + 1) < endMs + INEXACT_MS) end++;
  return end;
}

function encoded(moments: readonly DraftMoment[]): readonly Delta[] {
  const known = new Map<number, number>();
  let beforeMs = 0;
  return moments.map(({ atMs, changes, notes, calls }): Delta => {
    // The times are rounded as a running sum, so that rounding errors do not add up.
    const afterMs = tenths(atMs - beforeMs);
    beforeMs += afterMs;
    const reported = changes.map((value, at) => {
      const cell = changes[at - 1] ?? 0;
      if (at % 2 === 0 || !isRelative(cell)) return value;
      const by = value - (known.get(cell) ?? 0);
      known.set(cell, value);
      return by;
    });
    if (calls !== undefined) return [afterMs, reported, notes.slice(0, MAX_NOTES), calls];
    return notes.length === 0 ? [afterMs, reported] : [afterMs, reported, notes.slice(0, MAX_NOTES)];
  });
}

/** Keeps the first messages of each second, as many as the limit allows. */
function fewerFlights(flights: readonly SentMessage[]): readonly SentMessage[] {
  for (const max of [Number.POSITIVE_INFINITY, 200, 100, 50, 20, 10, 5, 2, 1]) {
    const counts = new Map<number, number>();
    const kept = flights.filter(([atMs]) => {
      const second = Math.floor(atMs / 1_000);
      const count = (counts.get(second) ?? 0) + 1;
      counts.set(second, count);
      return count <= max;
    });
    if (kept.length <= MAX_FLIGHTS) return kept;
  }
  return [];
}
