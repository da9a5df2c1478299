/**
 * Names of the *history*: the log segments and snapshots that a node no longer needs, and keeps so that an operator can undo a mistake.
 *
 * A start ignores these files, also in a version that keeps no history.
 *
 * @module
 */

const HISTORY_NAME = /^history-((wal|snapshot|received)-\d+)$/;
const EXTENSIONS: Readonly<Record<string, string>> = { wal: '.log', snapshot: '.snap' };

export const isHistoryName = (name: string): boolean => HISTORY_NAME.test(name);

/** Returns the name that a segment or a snapshot has in the history. */
export const historyName = (name: string): string => `history-${name.replace(/\.\w+$/, '')}`;

/** Returns the name that a file had before it went into the history. Any other name stays as it is. */
export function formerName(name: string): string {
  const [, stem, kind = ''] = HISTORY_NAME.exec(name) ?? [];
  return stem === undefined || EXTENSIONS[kind] === undefined ? name : stem + EXTENSIONS[kind];
}

/** Name of the empty file which says that the snapshot at `index` came from another node. The log before that snapshot has a gap. */
export const receivedName = (index: number): string => `history-received-${index}`;
