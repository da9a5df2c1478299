/**
 * Saves a snapshot as a backup, or as an RDB file if the name ends in `.rdb`.
 *
 * @module
 */

import { exportRdb, type SnapshotChunks } from '../../cluster/common/rdb-export.ts';
import { EXPIRING_RDB_VERSION, RDB_VERSION } from '../../store/kv/rdb/value-kinds.ts';
import { type BackupDescription, BackupFileWriter, NewFile } from './backup-file.ts';

export interface Saved {
  /** Present if the file is an RDB file. */
  readonly rdbVersion?: number | undefined;
}

export const isRdbName = (file: string): boolean => /\.rdb$/i.test(file);

/** @throws BackupFileError; for an RDB file also DataMissing, and KvError if the snapshot is damaged */
export async function saveBackup(
  file: string,
  backup: BackupDescription,
  chunks: SnapshotChunks,
): Promise<Saved> {
  const writer = isRdbName(file) ? new NewFile(file) : new BackupFileWriter(file, backup);
  try {
    const rdb = isRdbName(file) ? await exportRdb(chunks, backup.takenAtMs) : null;
    for await (const bytes of rdb?.pieces() ?? chunks()) writer.write(bytes);
    writer.finish();
    return rdb === null ? {} : { rdbVersion: rdb.version };
  } catch (error) {
    writer.abort();
    throw error;
  }
}

/** Returns a line that names the servers that load an RDB file, or nothing for a backup. */
export function readersText({ rdbVersion }: Saved): string {
  if (rdbVersion === undefined) return '';
  const readers =
    rdbVersion === EXPIRING_RDB_VERSION
      ? 'Redis 7.4 and later, because fields of a hash have TTLs. For Valkey, use raftkv migrate'
      : `Redis ${rdbVersion === RDB_VERSION ? '7.0' : '3.2'} and later, and Valkey`;
  return `\nRDB version ${rdbVersion}, for ${readers}`;
}
