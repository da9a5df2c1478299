/**
 * Each transaction of an undo begins with `EXISTS MARKER`. So a later replay recognises what an undo has written, and a rerun finds the commands
 * that an interrupted run has selected. The marker is `raftkv-undo:SELECTION:FIRST-LAST`: a hash of the command line, and the entries of the
 * first and the last selected command. A second key names the last entry whose writes the user has agreed to drop.
 *
 * @module
 */
import type { HostLog } from '../../cluster/data/host-log.ts';
import type { StoredCommand } from '../../cluster/data/stored-entry.ts';
import { PART, partOf } from '../../store/kv/batch/batch-parts.ts';

const PREFIX = 'raftkv-undo:';
const ACCEPTED = `${PREFIX}accepted-`;
/** A run that has left nothing to do deletes the key with this ending. No such key exists, but the log keeps the command. */
export const FINISHED = ':finished';
/** More than the length of two indexes and `FINISHED`. */
const REST_BYTES = 48;

export interface EntryRange {
  readonly first: number;
  readonly last: number;
}

export const markerFor = (selection: string, { first, last }: EntryRange): string =>
  `${PREFIX}${selection}:${first}-${last}`;

/** Whether an undo uses this key for itself. */
export const isUndoKey = (key: string): boolean => key.startsWith(PREFIX);

/** Returns null unless the commands are a transaction of an undo. */
export function markerIn([first = []]: readonly StoredCommand[]): string | null {
  const [name, key = ''] = first;
  return name === 'exists' && isUndoKey(key) ? key : null;
}

/** Returns the first command of each transaction. @param acceptedIndex 0 without `--overwrite` */
export const markingCommand = (marker: string, acceptedIndex: number): readonly string[] => [
  'EXISTS',
  marker,
  ACCEPTED + acceptedIndex,
];

/** Returns the last entry whose writes this transaction of an undo may drop. */
export const acceptedIndexIn = ([first = []]: readonly StoredCommand[]): number =>
  Number(first[2]?.slice(ACCEPTED.length) ?? 0);

/** Returns the entries that the last run with this selection has selected. Null if that run has finished, or if there was none. */
export function unfinishedRange(log: HostLog, selection: string): EntryRange | null {
  const start = Buffer.from(`${PREFIX}${selection}:`);
  let rest = '';
  for (const { entry } of log.entries()) {
    const data = Buffer.from(entry.data.buffer, entry.data.byteOffset, entry.data.length);
    const found = data.lastIndexOf(start);
    if (found < 0) continue;
    const text = data.toString('latin1', found + start.length, found + start.length + REST_BYTES);
    // A part of a large batch may end within the marker.
    if (text.length === REST_BYTES || partOf(data) === PART.none) rest = text;
  }
  const [, first, last, finished] = new RegExp(`^(\\d+)-(\\d+)(${FINISHED})?`).exec(rest) ?? [];
  return first === undefined || finished !== undefined ? null : { first: Number(first), last: Number(last) };
}
