/**
 * Says what was known at the time of the cursor. Each view of the past takes its lines, fates and calls from here.
 *
 * @module
 */
import type { RecentCall } from '../../src/cluster/control/clients/recent-calls.ts';
import type { EventLine, EventLines } from './event-lines.ts';
import type { State } from './state.ts';

/** Returns the time that the screen shows, in milliseconds since the epoch; infinity in the present. */
export function shownTimeMs({ cursor, status }: Pick<State, 'cursor' | 'status'>): number {
  if (cursor?.isLive !== true) return Number.POSITIVE_INFINITY;
  return cursor.stage === undefined ? cursor.atMs : (status?.atMs ?? cursor.atMs);
}

/** Dates the replies and fates that are new in `after`. Each changed line keeps what it has said until then. */
export function withChangesAt(before: EventLines, after: EventLines, atMs: number): EventLines {
  const earlier = new Map(before.lines.map(line => [line.id, line]));
  const lines = after.lines.map(line => {
    const old = earlier.get(line.id);
    return old === undefined || old === line ? line : { ...line, earlier: { line: old, untilMs: atMs } };
  });
  return { ...after, lines };
}

/** Returns a line with the reply and the fate that it had at a time; null: the line came later. */
export function lineAsOf(line: EventLine, atMs: number): EventLine | null {
  if (line.atMs > atMs) return null;
  let shown = line;
  while (shown.earlier !== undefined && shown.earlier.untilMs > atMs) shown = shown.earlier.line;
  return shown;
}

/** Returns null if the call came later. */
export function callAsOf(call: RecentCall, atMs: number): RecentCall | null {
  if (call.atMs > atMs) return null;
  // The record does not say when a call without a reply has ended.
  const hasEnded = (call.toldAtMs ?? Number.POSITIVE_INFINITY) <= atMs;
  return hasEnded
    ? call
    : { ...call, isOpen: true, outcome: 'unknown', reply: null, told: null, toldAtMs: null };
}
