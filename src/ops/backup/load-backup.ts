/**
 * Loads a backup or an RDB file of Redis into memory, and selects the newest of several backups.
 *
 * @module
 */
import { KIND_BYTES, kindOfFile } from '../../base/text/file-kind.ts';
import { isStandardInput } from '../../base/text/read-text.ts';
import type { AppliedState } from '../../store/kv/applied-state.ts';
import { KvError } from '../../store/kv/kv-error.ts';
import { Restorer } from '../../store/kv/snapshot/snapshot-restorer.ts';
import { BackupFileError, damaged } from './backup-error.ts';
import { type BackupDescription, readBackup } from './backup-file.ts';
import { InputFile, type ReadWatch } from './input-file.ts';
import { isRdb, type RdbDescription, readRdb } from './rdb-file.ts';
import { wrongFileText } from './wrong-file.ts';

export interface LoadedBackup {
  readonly backup: BackupDescription;
  readonly state: AppliedState;
  /** Null unless the file is an RDB file. */
  readonly rdb: RdbDescription | null;
}

/** Reads and verifies the whole file. @param path `-` means standard input @throws BackupFileError */
export function loadBackup(path: string, watch?: ReadWatch): LoadedBackup {
  return withInput(new InputFile(path, watch), path, input => {
    if (isRdb(input)) return readRdb(input);
    const restorer = new Restorer();
    try {
      const backup = readBackup(input, bytes => restorer.push(bytes));
      return { backup, state: restorer.finish(), rdb: null };
    } catch (error) {
      throw error instanceof KvError ? damaged(input.name, error.message) : error;
    }
  });
}

export interface Candidate {
  readonly file: string;
  readonly backup: BackupDescription;
}

/**
 * Verifies backups of one cluster and sorts them, newest first. As in an election, the term of the last entry decides before its index: a
 * deposed leader can have a longer log that lacks acknowledged writes.
 *
 * @throws BackupFileError
 */
export function newestFirst(files: readonly string[]): readonly Candidate[] {
  if (files.some(isStandardInput)) {
    throw new BackupFileError('not-comparable', 'standard input cannot be one of several backups');
  }
  const candidates = files.map(file => ({ file, backup: withInput(new InputFile(file), file, describe) }));
  const [first] = candidates;
  const other = candidates.find(({ backup }) => backup.clusterId !== first?.backup.clusterId);
  if (first !== undefined && other !== undefined) {
    const message = `${first.file} and ${other.file} are backups of different clusters, so their entries cannot be compared: name only one cluster's backups`;
    throw new BackupFileError('not-comparable', message);
  }
  return candidates.sort(({ backup: a }, { backup: b }) => b.term - a.term || b.index - a.index);
}

function describe(input: InputFile): BackupDescription {
  if (!isRdb(input)) return readBackup(input, () => undefined);
  const message = `${input.name} is an RDB file, and RDB files are not merged: restore one file, and copy further data with raftkv migrate`;
  throw new BackupFileError('not-comparable', message);
}

function withInput<T>(input: InputFile, path: string, use: (input: InputFile) => T): T {
  try {
    const kind = kindOfFile(input.peek(KIND_BYTES).toString('latin1'));
    if (kind === null || kind === 'backup' || kind === 'rdb') return use(input);
    throw new BackupFileError('not-a-backup', `${input.name} is no backup, but ${wrongFileText(kind, path)}`);
  } finally {
    input.close();
  }
}
