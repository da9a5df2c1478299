/**
 * Sorts the keys of a mistake by what an undo does with them, and describes that as data.
 *
 * @module
 */
import type { DatabaseKey } from '../../cluster/data/affected-keys.ts';
import type { HostLog } from '../../cluster/data/host-log.ts';
import { placeText } from '../../cluster/data/log-place.ts';
import type { HistoryRange } from '../../cluster/data/log-timeline.ts';
import { type StoredCommand, storedEntries } from '../../cluster/data/stored-entry.ts';
import type { HistoryReplay } from './history-replay.ts';
import { isAlive, isSameState, stateOf } from './key-state.ts';
import type { ChangedKey, Write } from './mistake.ts';

/** The first items of a list. */
export interface Listed<Item> {
  readonly count: number;
  readonly items: readonly Item[];
}

export interface LoggedCommand {
  /** `ENTRY.COMMAND`, or only the entry for blocked clients. */
  readonly place: string;
  readonly timeMs: number;
  readonly database: number;
  /** Several for a transaction, and none for blocked clients. Null if the history has lost the entry meanwhile. */
  readonly commands: readonly StoredCommand[] | null;
}

export interface Conflicts extends Listed<DatabaseKey & { readonly later: Listed<string> }> {
  /** Number of different later commands. */
  readonly writes: number;
  /** The commands at the listed places. */
  readonly commands: readonly LoggedCommand[];
}

export interface UndoPlan {
  /** `--match` with this text selects the writes of this undo. */
  readonly marker: string;
  readonly isResumed: boolean;
  readonly searched: HistoryRange | null;
  /** The first and the last selected command. */
  readonly since: string;
  readonly until: string;
  readonly commands: Listed<LoggedCommand>;
  readonly restore: Listed<DatabaseKey>;
  readonly delete: Listed<DatabaseKey>;
  readonly conflicts: Conflicts;
  /** The keys whose earlier deadline has passed. */
  readonly expired: Listed<DatabaseKey>;
  /** Names of the function libraries that still differ. An undo does not restore them. */
  readonly functions: readonly string[];
  /** Number of keys that an earlier undo has restored, or that have their earlier state anyway. */
  readonly unchanged: number;
}

export type Fate = 'restore' | 'delete' | 'conflict' | 'unchanged';

export const hasConflict = ({ later }: ChangedKey): boolean => later !== null && later.length > 0;

export function fateOf({ machine, mistake }: HistoryReplay, key: ChangedKey, clock = mistake.clock): Fate {
  if (key.isRestored) return 'unchanged';
  if (hasConflict(key)) return 'conflict';
  if (isSameState(stateOf(machine, key.database, key.key), key.before, clock)) return 'unchanged';
  return isAlive(key.before, clock) ? 'restore' : 'delete';
}

export const listedKeys = (keys: readonly DatabaseKey[], max: number): Listed<DatabaseKey> => ({
  count: keys.length,
  items: keys.slice(0, max).map(({ database, key }) => ({ database, key })),
});

export function loggedCommands(log: HostLog, writes: readonly Write[]): readonly LoggedCommand[] {
  const stored = storedEntries(log, writes);
  return writes.map((write, at) => ({
    place: placeText(write),
    timeMs: write.timeMs,
    database: write.database,
    commands: write.command === undefined ? [] : (stored[at]?.commands ?? null),
  }));
}

export function conflictsOf(log: HostLog, keys: readonly ChangedKey[], max: number): Conflicts {
  const listed = keys
    .slice(0, max)
    .map(({ database, key, later }) => ({ database, key, later: later ?? [] }));
  return {
    count: keys.length,
    items: listed.map(({ later, ...key }) => ({
      ...key,
      later: { count: later.length, items: later.slice(0, max).map(placeText) },
    })),
    writes: new Set(keys.flatMap(({ later }) => later ?? [])).size,
    commands: loggedCommands(log, [...new Set(listed.flatMap(({ later }) => later.slice(0, max)))]),
  };
}
