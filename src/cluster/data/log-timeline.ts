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
  for (const { entry, node, isCommitted } of log.entries()) {
    const { index, type, data } = entry;
    if (index !== previous + 1) aheadMs = aheadMsAfter(log, index - 1) ?? aheadMs;
    previous = index;
    const view = viewOf(data);
    const header = type === 'normal' && isWellFormed(data, view) ? readHeader(data, view) : null;
    if (header !== null && header.count > 0 && view.getUint16(BATCH_HEADER_BYTES, true) === OPCODE_CLOCK)
      visitCommands(data, (_opcode, [value]) => (aheadMs = Number(value)));
    yield { entry, node, isCommitted, timeMs: header === null ? null : header.timeMs - aheadMs };
  }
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
