/**
 * Reverts the changes of some commands: replays the history of a host, makes a plan, and applies it to the running cluster.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { messageOf } from '../../base/text/errors.ts';
import type { DatabaseKey } from '../../cluster/data/affected-keys.ts';
import { DataDirectory } from '../../cluster/data/data-directory.ts';
import { type LogPlace, placeText } from '../../cluster/data/log-place.ts';
import { rangesText } from '../../cluster/data/log-timeline.ts';
import { storedEntries } from '../../cluster/data/stored-entry.ts';
import { type ChangedKey, hasConflict, hasLaterWrites } from './changed-key.ts';
import { HistoryReplay, HostHistory, ifOutOfReach } from './history-replay.ts';
import { isAlive } from './key-state.ts';
import { KeyWriter } from './key-writer.ts';
import { markerFor } from './marker.ts';
import {
  type Conflicts,
  conflictsOf,
  countsBy,
  type Fate,
  fateOf,
  type Listed,
  listedKeys,
  loggedCommands,
  sortedCounts,
  type UndoPlan,
} from './plan.ts';
import { type ConflictRule, Restoration, type RestorationListener } from './restoration.ts';
import { type ClusterAddress, RetryingConnection } from './retrying-connection.ts';
import { hasCertainStart, isOfUndos, isOpenEnded, type Selection } from './selection.ts';

export interface UndoTask {
  readonly directory: string;
  readonly selection: Selection;
  /** Null: only make the plan. */
  readonly cluster: ClusterAddress | null;
  readonly onConflict: ConflictRule;
  /** Whether a deleted key with a deadline is no conflict. */
  readonly withExpiring?: boolean;
  /** Maximum length of the lists in the plan and the result. */
  readonly listed: number;
}

export interface UndoListener extends RestorationListener {
  /** Comes before the first write. */
  readonly planned: (plan: UndoPlan) => void;
}

export interface UndoResult {
  /** Why the run has changed nothing. See `needsStart` and `doubtfulAgeMs` of the plan. */
  readonly refusal: 'no-start' | 'too-old' | 'conflicts' | null;
  readonly restored: number;
  readonly deleted: number;
  /** The keys that clients have written after the plan, and that keep these writes. A key lacks its commands if the host has not received them. */
  readonly newConflicts: Conflicts;
  /** The keys whose later writes this run has dropped. */
  readonly overwritten: Conflicts;
  /** The keys of which this run or an earlier one has dropped a write that no plan has shown, such as the deletion of a missing key. */
  readonly unplanned: Conflicts;
  /** The keys that the run has not reached. */
  readonly left: Listed<DatabaseKey>;
  /** Why the run has ended early. */
  readonly failure: string | null;
  /** Whether some of the keys that are left may have been written. */
  readonly isInDoubt: boolean;
  /** Whether the host's log has shown all writes up to the end of the run. */
  readonly isConfirmed: boolean;
}

/** Time in which a running host stores that an entry is committed. A stopped host never does, and the plan then leaves the entry out. */
const COMMIT_MS = 2_000;
/** Time in which the host must catch up with its cluster. */
const CATCH_UP_MS = 10_000;
/** The version of a key also changes when it expires, or a field does. Such a key gets another try after the replay has seen that. */
const ROUNDS = 3;
/** An older selection needs a certain start. */
const RECENT_MS = 3_600_000;

/** Returns null if the task has no cluster. @throws OperationFailed before the first write */
export async function undo(task: UndoTask, listener: UndoListener): Promise<UndoResult | null> {
  const history = new HostHistory(DataDirectory.salvaged(task.directory));
  const line =
    task.cluster && new RetryingConnection(task.cluster, history.directory.clusterId, listener.isStopped);
  const presentIndex = async (): Promise<number> => {
    const index = line === null ? history.end().last : await line.commitIndex();
    if (await history.reaches(index, line === null ? COMMIT_MS : CATCH_UP_MS)) return index;
    if (line === null) return history.end().committed;
    throw new OperationFailed(`${task.directory} lacks entry ${index} of its cluster: use a host that runs`);
  };
  try {
    listener.progress(null, 'reading the history');
    const end = await presentIndex();
    const replay = new HistoryReplay(history, task.selection, end, Date.now);
    replay.advance(end, share => listener.progress(share, 'replaying the history'));
    const catchUp = async (): Promise<void> => replay.advance(await presentIndex());
    if (line !== null) await catchUp();
    const withExpiring = task.withExpiring === true || isOfUndos(task.selection);
    const fates = Object.groupBy(replay.mistake.keys(), key => fateOf(replay, key, withExpiring));
    const plan = planOf(history, replay, fates, task);
    listener.planned(plan);
    if (line === null) return null;
    return await apply({ task, listener, history, replay, fates, plan, line, catchUp });
  } finally {
    line?.close();
  }
}

type Fates = Partial<Record<Fate, readonly ChangedKey[]>>;

/** Returns the keys that an interrupted run of the same command has restored. */
const restoredEarlier = (
  { isResumed }: HistoryReplay,
  { unchanged = [] }: Fates,
  marker: string,
): readonly ChangedKey[] => (isResumed ? unchanged.filter(({ restoredBy }) => restoredBy === marker) : []);

function planOf(
  history: HostHistory,
  replay: HistoryReplay,
  fates: Fates,
  { selection, listed }: UndoTask,
): UndoPlan {
  const { mistake, machine, searched, isResumed } = replay;
  const { commands, clock } = mistake;
  const [first, last] = [commands[0], commands.at(-1)];
  if (first === undefined || last === undefined) throw nothingSelected(selection, replay);
  const byEntry = Map.groupBy(commands, ({ index }) => index);
  for (const { index, command } of selection.places) {
    const all = byEntry.get(index) ?? [];
    if (command !== undefined || all.length < 2) continue;
    throw new OperationFailed(
      `${all.length} commands of entry ${index} have changed keys, and may come from several clients. Name the mistake as ENTRY.COMMAND: raftkv inspect --log --since ${index} --until ${index} lists them`,
    );
  }
  const log = history.open();
  const isExpired = ({ before, restoredBy }: ChangedKey): boolean =>
    restoredBy === null && before !== null && !isAlive(before, clock);
  const expired = mistake.keys().filter(isExpired).toArray();
  const { libraries } = machine;
  const marker = markerFor(selection.id, { first: first.index, last: last.index });
  const differing = [fates.restore, fates.delete, fates.conflict, fates.expiring].flatMap(keys => keys ?? []);
  const lastOfClient = commands.filter(({ command }) => command !== undefined).slice(-1);
  const ageMs = Date.now() - first.timeMs;
  const exists = (place: LogPlace): boolean => (storedEntries(log, [place])[0]?.commands?.length ?? 0) > 0;
  const isDoubtful = ageMs > RECENT_MS && !isResumed && !hasCertainStart(selection, exists);
  return {
    summary: {
      commands: sortedCounts(mistake.names),
      databases: countsBy(differing, ({ database }) => String(database)),
      prefixes: countsBy(differing, ({ key }) => key.slice(0, key.indexOf(':') + 1)),
    },
    marker,
    isResumed,
    searched,
    since: placeText(first),
    until: placeText(last),
    commands: { count: commands.length, items: loggedCommands(log, commands.slice(0, listed)) },
    last: loggedCommands(log, lastOfClient)[0] ?? null,
    needsStart: isOpenEnded(selection) && commands.length > 1 && !isResumed,
    doubtfulAgeMs: isDoubtful ? ageMs : null,
    restore: listedKeys(fates.restore ?? [], listed),
    delete: listedKeys(fates.delete ?? [], listed),
    conflicts: conflictsOf(log, replay, listed, fates.conflict ?? [], fates.expiring),
    dropped: conflictsOf(log, replay, listed, restoredEarlier(replay, fates, marker).filter(hasLaterWrites)),
    expired: listedKeys(expired, listed),
    functions: [...mistake.libraries].flatMap(([name, code]) => (libraries.get(name) === code ? [] : [name])),
    unchanged: (fates.unchanged ?? []).filter(key => !isExpired(key)).length,
  };
}

function nothingSelected({ places, patterns }: Selection, { searched }: HistoryReplay): Error {
  if (places.length > 0 && patterns.length === 0) {
    return new OperationFailed(
      'the selected commands have changed no key. The log also has commands that failed, and copies that were not executed',
    );
  }
  const where = searched === null ? '' : ` in the history of this host, ${rangesText([searched])}`;
  return new OperationFailed(
    `no command has changed a matching key${where}. A command must have one of the names, and a key must match one of the patterns`,
  );
}

interface Run {
  readonly task: UndoTask;
  readonly listener: UndoListener;
  readonly history: HostHistory;
  readonly replay: HistoryReplay;
  readonly fates: Fates;
  readonly plan: UndoPlan;
  readonly line: RetryingConnection;
  readonly catchUp: () => Promise<void>;
}

async function apply({
  task,
  listener,
  history,
  replay,
  fates,
  plan,
  line,
  catchUp,
}: Run): Promise<UndoResult> {
  const { onConflict, listed } = task;
  const overwrites = onConflict === 'overwrite';
  const hasConflicts = onConflict === 'refuse' && plan.conflicts.count > 0;
  const ofStart = plan.needsStart ? 'no-start' : plan.doubtfulAgeMs === null ? null : 'too-old';
  const refusal = ofStart ?? (hasConflicts ? 'conflicts' : null);
  if (overwrites) replay.mistake.acceptConflicts();
  const planned = [fates.restore, fates.delete, ...(overwrites ? [fates.conflict, fates.expiring] : [])];
  const writer = new KeyWriter(line, plan.marker, overwrites ? replay.machine.lastApplied : 0);
  const restoration = new Restoration(
    replay,
    writer,
    planned.flatMap(keys => keys ?? []),
    listener,
  );
  let failure: string | null = null;
  let isConfirmed = true;
  const attempt = async (step: () => Promise<void>): Promise<void> => {
    try {
      await step();
    } catch (error) {
      if (!(error instanceof OperationFailed)) throw error;
      failure ??= messageOf(error);
    }
  };
  for (let round = 0; round < ROUNDS && refusal === null && restoration.open().length > 0; round++) {
    await attempt(() => restoration.write());
    // The host may be the one that has failed. The versions have protected the writes all the same.
    isConfirmed = failure === null && (await catchUp().then(() => true, ifOutOfReach));
    if (!isConfirmed) break;
  }
  const { kept, left } = restoration.rest();
  const isFinished =
    isConfirmed && failure === null && left.length === 0 && (kept.length === 0 || onConflict === 'keep');
  if (refusal === null && (restoration.hasBegun || plan.isResumed))
    await attempt(() => writer.close(restoration.databases, isFinished, failure === null));
  const written = [...restoration.written.keys()];
  const deleted = [...restoration.written.values()].filter(isDeleted => isDeleted).length;
  const log = history.open();
  const conflicts = (keys: readonly ChangedKey[]): Conflicts => conflictsOf(log, replay, listed, keys);
  return {
    refusal,
    restored: written.length - deleted,
    deleted,
    newConflicts: conflicts(kept),
    overwritten: conflicts(written.filter(overwrites ? hasLaterWrites : hasConflict)),
    unplanned: conflicts([...restoredEarlier(replay, fates, plan.marker), ...written].filter(hasConflict)),
    left: listedKeys(left, listed),
    failure,
    isInDoubt: writer.isInDoubt,
    isConfirmed,
  };
}
