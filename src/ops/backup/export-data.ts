/**
 * Creates a backup from a data directory, even if only some of its nodes are left. The files in the directory do not change.
 *
 * @module
 */

import { codeOf } from '../../base/text/errors.ts';
import { DirectoryLock, DirectoryUnusable } from '../../cluster/data/directory-lock.ts';
import { HostLog } from '../../cluster/data/host-log.ts';
import {
  isUndo,
  type ReplayOptions,
  type StoredState,
  skippedPlaces,
} from '../../cluster/data/log-replay.ts';
import { replayedState } from '../../cluster/data/replayed-state.ts';
import { type StoredEntry, storedEntries } from '../../cluster/data/stored-entry.ts';
import type { BackupDescription } from './backup-file.ts';
import { type Saved, saveBackup } from './save-backup.ts';

export interface ExportedData extends Omit<StoredState, 'machine'>, Saved {
  readonly backup: BackupDescription;
  readonly keys: number;
  /** Number of those keys whose TTL has ended by now. */
  readonly expiredKeys: number;
  /** Unix time of the last batch in the backup. */
  readonly timeMs: number;
  /** The entries and commands that were not executed. */
  readonly skipped: readonly StoredEntry[];
}

/**
 * Writes the state in the directory to `file`. The host must be stopped, except for an undo.
 * @throws EntryCrashes, StateDiffers, DirectoryLocked, DirectoryUnusable, DataDirectoryError, NothingStored, BackupFileError
 */
export async function exportData(
  directory: string,
  file: string,
  options: Pick<ReplayOptions, 'skip' | 'skipCommands' | 'before' | 'isChecked'> = { isChecked: true },
): Promise<ExportedData> {
  const lock = isUndo(options) ? null : await lockUnlessReadOnly(directory);
  try {
    const { state, ...facts } = await replayedState(directory, options);
    const places = skippedPlaces(options);
    const skipped = places.length === 0 ? [] : storedEntries(HostLog.at(directory), places);
    const backup: BackupDescription = {
      level: state.level,
      clusterId: facts.clusterId,
      index: state.index,
      term: state.term,
      nodes: Math.max(1, facts.voters),
      stateBytes: state.parts.reduce((sum, part) => sum + part.length, 0),
      takenAtMs: Date.now(),
    };
    const saved = await saveBackup(file, backup, () => state.parts);
    const { keys, expiredKeys, timeMs } = state;
    return { ...facts, ...saved, backup, keys, expiredKeys, timeMs, skipped };
  } finally {
    lock?.release();
  }
}

/** Returns null on a read-only file system: no lock can be written there, and no process can change the files. */
async function lockUnlessReadOnly(directory: string): Promise<DirectoryLock | null> {
  try {
    return await DirectoryLock.acquireExisting(directory);
  } catch (error) {
    const { cause } = error instanceof DirectoryUnusable ? error : { cause: null };
    if (codeOf(cause) === 'EROFS') return null;
    throw error;
  }
}
