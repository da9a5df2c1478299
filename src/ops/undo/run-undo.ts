/**
 * Reverts the changes of some commands: replays the history of a host, makes a plan, and applies it to the running cluster.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { messageOf } from '../../base/text/errors.ts';
import type { DatabaseKey } from '../../cluster/data/affected-keys.ts';
import { DataDirectory } from '../../cluster/data/data-directory.ts';
import { placeText } from '../../cluster/data/log-place.ts';
import { rangesText } from '../../cluster/data/log-timeline.ts';
import { HistoryReplay, HostHistory, ifOutOfReach } from './history-replay.ts';
import { isAlive } from './key-state.ts';
import { KeyWriter } from './key-writer.ts';
import { markerFor } from './marker.ts';
import type { ChangedKey } from './mistake.ts';
import {
  type Conflicts,
  conflictsOf,
  fateOf,
  hasConflict,
  type Listed,
  listedKeys,
  loggedCommands,
  type UndoPlan,
} from './plan.ts';
import { type ConflictRule, Restoration, type RestorationListener } from './restoration.ts';
import { type ClusterAddress, RetryingConnection } from './retrying-connection.ts';
import type { Selection } from './selection.ts';

export interface UndoTask {
  readonly directory: string;
  readonly selection: Selection;
  /** Null: only make the plan. */
  readonly cluster: ClusterAddress | null;
  readonly onConflict: ConflictRule;
  /** Maximum length of the lists in the plan and the result. */
  readonly listed: number;
}

export interface UndoListener extends RestorationListener {
  /** Comes before the first write. */
  readonly planned: (plan: UndoPlan) => void;
}

export interface UndoResult {
  readonly restored: number;
  readonly deleted: number;
  /** The keys that clients have written after the plan, and that keep these writes. A key lacks its commands if the host has not received them. */
  readonly newConflicts: Conflicts;
  /** The keys whose later writes are dropped. Without `overwrite`, a client has deleted them while they were missing. */
  readonly overwritten: Conflicts;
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
    const plan = planOf(history, replay, task);
    listener.planned(plan);
    if (line === null) return null;
    return await apply({ task, listener, history, replay, plan, line, catchUp });
  } finally {
    line?.close();
  }
}

function planOf(history: HostHistory, replay: HistoryReplay, { selection, listed }: UndoTask): UndoPlan {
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
  const fates = Object.groupBy(mistake.keys(), key => fateOf(replay, key, clock));
  const isExpired = ({ before, isRestored }: ChangedKey): boolean =>
    !isRestored && before !== null && !isAlive(before, clock);
  const expired = mistake.keys().filter(isExpired).toArray();
  const { libraries } = machine;
  return {
    marker: markerFor(selection.id, { first: first.index, last: last.index }),
    isResumed,
    searched,
    since: placeText(first),
    until: placeText(last),
    commands: { count: commands.length, items: loggedCommands(log, commands.slice(0, listed)) },
    restore: listedKeys(fates.restore ?? [], listed),
    delete: listedKeys(fates.delete ?? [], listed),
    conflicts: conflictsOf(log, fates.conflict ?? [], listed),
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
    `no command has changed a matching key, or has that name and has changed a key${where}`,
  );
}

interface Run {
  readonly task: UndoTask;
  readonly listener: UndoListener;
  readonly history: HostHistory;
  readonly replay: HistoryReplay;
  readonly plan: UndoPlan;
  readonly line: RetryingConnection;
  readonly catchUp: () => Promise<void>;
}

async function apply({ task, listener, history, replay, plan, line, catchUp }: Run): Promise<UndoResult> {
  const { onConflict, listed } = task;
  const writer = new KeyWriter(line, plan.marker);
  const restoration = new Restoration(replay, writer, onConflict, listener);
  const isRefused = onConflict === 'refuse' && plan.conflicts.count > 0;
  const known = new Set(restoration.rest().kept);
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
  for (let round = 0; round < ROUNDS && !isRefused && restoration.open().length > 0; round++) {
    await attempt(() => restoration.write());
    // The host may be the one that has failed. The versions have protected the writes all the same.
    isConfirmed = failure === null && (await catchUp().then(() => true, ifOutOfReach));
    if (!isConfirmed) break;
  }
  const { kept, left } = restoration.rest();
  const isFinished = failure === null && left.length === 0 && (kept.length === 0 || onConflict === 'keep');
  if (!isRefused && (restoration.hasBegun || plan.isResumed))
    await attempt(() => writer.close(restoration.databases, isFinished, failure === null));
  const written = [...restoration.written];
  const deleted = written.filter(([, isDeleted]) => isDeleted).length;
  const overwritten = written.flatMap(([key, isDeleted]) =>
    hasConflict(key) && (onConflict === 'overwrite' || !isDeleted) ? [key] : [],
  );
  const log = history.open();
  return {
    restored: written.length - deleted,
    deleted,
    newConflicts: conflictsOf(
      log,
      kept.filter(key => !known.has(key)),
      listed,
    ),
    overwritten: conflictsOf(log, overwritten, listed),
    left: listedKeys(left, listed),
    failure,
    isInDoubt: writer.isInDoubt,
    isConfirmed,
  };
}
