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
import { livingAt, typeOf, type Value, type ValueType } from '../../store/kv/values/value-types.ts';
import { type ChangedKey, hasConflict, type Write } from './changed-key.ts';
import type { HistoryReplay } from './history-replay.ts';
import { isAlive, isSameState, lacksExpiringData, stateOf } from './key-state.ts';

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

export interface KeySize {
  readonly type: ValueType;
  /** Bytes of a string, or elements of a collection. */
  readonly size: number;
}

export interface Conflict extends DatabaseKey {
  /** Null if the key is missing. */
  readonly before: KeySize | null;
  readonly now: KeySize | null;
  /** The places of the later commands. None for a deleted key with a deadline, or if the host has not received them. */
  readonly later: Listed<string>;
}

export interface Conflicts extends Listed<Conflict> {
  /** Number of the keys that are a conflict only because they, or their deleted fields, had a deadline. They come last. */
  readonly expiring: number;
  /** Number of different later commands. */
  readonly writes: number;
  /** The commands at the listed places. */
  readonly commands: readonly LoggedCommand[];
}

/** Numbers by name, the largest first. */
export type Counts = readonly (readonly [name: string, count: number])[];

export interface UndoPlan {
  /** The selected commands by name, and the keys that differ by database and by prefix. */
  readonly summary: { readonly commands: Counts; readonly databases: Counts; readonly prefixes: Counts };
  /** `--match` with this text selects the writes of this undo. */
  readonly marker: string;
  readonly isResumed: boolean;
  readonly searched: HistoryRange | null;
  /** The first and the last selected command. */
  readonly since: string;
  readonly until: string;
  readonly commands: Listed<LoggedCommand>;
  /** The last selected command of a client. Null if only blocked clients have changed the keys. */
  readonly last: LoggedCommand | null;
  /** Whether `--apply` refuses the selection: it has several commands, and nothing says where it begins. */
  readonly needsStart: boolean;
  /** The age of the first command, if `--apply` refuses the selection because it is old, and its start may be mistyped. */
  readonly doubtfulAgeMs: number | null;
  readonly restore: Listed<DatabaseKey>;
  readonly delete: Listed<DatabaseKey>;
  readonly conflicts: Conflicts;
  /** The keys whose later writes an earlier run of this command has dropped. */
  readonly dropped: Conflicts;
  /** The keys whose earlier deadline has passed. */
  readonly expired: Listed<DatabaseKey>;
  /** Names of the function libraries that still differ. An undo does not restore them. */
  readonly functions: readonly string[];
  /** Number of keys that an earlier undo has restored, or that have their earlier state anyway. */
  readonly unchanged: number;
}

/** `expiring`: the key or a field is missing, and had a deadline. Its owner may have seen it missing, and the log has no reads. */
export type Fate = 'restore' | 'delete' | 'conflict' | 'expiring' | 'unchanged';

export function fateOf({ machine, mistake }: HistoryReplay, key: ChangedKey, withExpiring: boolean): Fate {
  if (key.restoredBy !== null) return 'unchanged';
  if (hasConflict(key)) return 'conflict';
  const [{ before }, { clock }, now] = [key, mistake, stateOf(machine, key.database, key.key)];
  if (isSameState(now, before, clock)) return 'unchanged';
  if (!isAlive(before, clock)) return 'delete';
  return !withExpiring && lacksExpiringData(before, now, clock) ? 'expiring' : 'restore';
}

export const sortedCounts = (counts: ReadonlyMap<string, number>): Counts =>
  [...counts].sort(([, one], [, other]) => other - one);

export function countsBy(keys: readonly DatabaseKey[], nameOf: (key: DatabaseKey) => string): Counts {
  const counts = new Map<string, number>();
  for (const name of keys.map(nameOf)) counts.set(name, (counts.get(name) ?? 0) + 1);
  return sortedCounts(counts);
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

const sizeOf = (value: Value | undefined): KeySize | null =>
  value === undefined
    ? null
    : { type: typeOf(value), size: typeof value === 'string' ? value.length : value.size };

/** Lists up to `max` of the written keys, and as many of the deleted keys with a deadline. */
export function conflictsOf(
  log: HostLog,
  { machine }: HistoryReplay,
  max: number,
  written: readonly ChangedKey[],
  expiring: readonly ChangedKey[] = [],
): Conflicts {
  const listed = [...written.slice(0, max), ...expiring.slice(0, max)];
  const shown = ({ later }: ChangedKey): readonly Write[] => later?.slice(0, max) ?? [];
  return {
    count: written.length + expiring.length,
    expiring: expiring.length,
    items: listed.map(each => ({
      database: each.database,
      key: each.key,
      before: sizeOf(each.before?.value),
      now: sizeOf(livingAt(machine.observed(each.database).peek(each.key)?.value, machine.logTimeMs)),
      later: { count: each.later?.length ?? 0, items: shown(each).map(placeText) },
    })),
    writes: new Set(written.flatMap(({ later }) => later ?? [])).size,
    commands: loggedCommands(log, [...new Set(listed.flatMap(shown))]),
  };
}
