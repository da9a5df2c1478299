/**
 * Gives each entry of a host's log its Unix time, and finds how far back the host can go.
 *
 * @module
 */
import { localTime } from '../../base/text/local-time.ts';
import { BATCH_HEADER_BYTES, readHeader, viewOf } from '../../store/kv/batch/batch.ts';
import { isWellFormed } from '../../store/kv/batch/batch-check.ts';
import { OPCODE_CLOCK } from '../../store/kv/commands/log-commands.ts';
import { visitCommands } from '../../store/kv/describe-batch.ts';
import { aheadMsIn, CLOCK_WITHIN_BYTES } from '../../store/kv/snapshot/snapshot-format.ts';
import type { HostEntry, HostLog } from './host-log.ts';
import type { LogSpan, Moment } from './log-place.ts';

export interface TimedEntry extends HostEntry {
  /** Null if the entry has no batch, such as the first entry of a leader. */
  readonly timeMs: number | null;
}

/** Consecutive entries. The host can rebuild the state before each of them. */
export interface HistoryRange {
  readonly first: number;
  last: number;
  /** Times of the first and the last batch. Null if there is none. */
  fromMs: number | null;
  toMs: number | null;
}

export function* timeline(log: HostLog): Generator<TimedEntry, void> {
  let previous = 0;
  let aheadMs = 0;
  // Log time never goes back, although a new leader may stamp an earlier time.
  let logTimeMs = 0;
  for (const { entry, node, isCommitted } of log.entries()) {
    const { index, type, data } = entry;
    if (index !== previous + 1) aheadMs = aheadMsAfter(log, index - 1) ?? aheadMs;
    previous = index;
    const view = viewOf(data);
    const header = type === 'normal' && isWellFormed(data, view) ? readHeader(data, view) : null;
    if (header !== null && header.count > 0 && view.getUint16(BATCH_HEADER_BYTES, true) === OPCODE_CLOCK)
      visitCommands(data, (_opcode, [value]) => (aheadMs = Number(value)));
    logTimeMs = Math.max(logTimeMs, header?.timeMs ?? 0);
    yield { entry, node, isCommitted, timeMs: header === null ? null : logTimeMs - aheadMs };
  }
}

/** Thrown if the log has passed a time more than once. */
class AmbiguousTime extends Error {
  override readonly name = 'AmbiguousTime';
  readonly code = 'ambiguous-time';
}

/** Returns the index of the first entry from a time on. After the last entry, that is the index of the next one. @throws AmbiguousTime */
export function indexAt(log: HostLog, atMs: number): number {
  let last = log.snapshots.at(-1)?.index ?? 0;
  let first: number | undefined;
  let again: number | undefined;
  for (const { entry, timeMs } of timeline(log)) {
    last = Math.max(last, entry.index);
    if (timeMs === null) continue;
    if (timeMs >= atMs) first ??= entry.index;
    else if (first !== undefined) again = entry.index + 1;
  }
  if (again === undefined) return first ?? last + 1;
  throw new AmbiguousTime(
    `a clock has jumped, so the log reaches ${localTime(atMs)} twice: at entry ${first} and at entry ${again}. Name an entry in place of the time`,
  );
}

/** Returns the part of the log between two moments, which are both included. @throws AmbiguousTime */
export function spanBetween(log: HostLog, since: Moment = { index: 1 }, until?: Moment): LogSpan {
  const first = 'index' in since ? since : { index: indexAt(log, since.timeMs) };
  if (until === undefined) return { first, last: { index: Number.POSITIVE_INFINITY } };
  return { first, last: 'index' in until ? until : { index: indexAt(log, until.timeMs + 1) - 1 } };
}

/** Returns log time minus Unix time in the first readable snapshot from `index` on. */
function aheadMsAfter(log: HostLog, index: number): number | null {
  for (const snapshot of log.snapshots.filter(each => each.index >= index)) {
    const aheadMs = log.readSnapshot(snapshot, reader => aheadMsIn(reader.read(0, CLOCK_WITHIN_BYTES)));
    if (aheadMs !== null) return aheadMs;
  }
  return null;
}

/** A host has several ranges if it has missed entries, and has received a snapshot instead. */
export function historyRanges(log: HostLog): readonly HistoryRange[] {
  const bases = new Set([0, ...log.snapshots.map(({ index }) => index)]);
  const ranges: HistoryRange[] = [];
  for (const { entry, timeMs } of timeline(log)) {
    const { index } = entry;
    let range = ranges.at(-1);
    if (range?.last !== index - 1) {
      if (!bases.has(index - 1)) continue;
      range = { first: index, last: index, fromMs: null, toMs: null };
      ranges.push(range);
    }
    range.last = index;
    range.fromMs ??= timeMs;
    range.toMs = timeMs ?? range.toMs;
  }
  return ranges;
}

export function rangesText(ranges: readonly HistoryRange[]): string {
  const texts = ranges.map(({ first, last, fromMs, toMs }) => {
    const times = fromMs === null || toMs === null ? '' : ` (${localTime(fromMs)} to ${localTime(toMs)})`;
    return `entries ${first}–${last}${times}`;
  });
  return texts.join(', ') || 'no entries';
}
