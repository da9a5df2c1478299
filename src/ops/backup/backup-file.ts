/**
 * The backup file format: a description of the backup, the state, and a checksum over both.
 *
 * ```
 * "RKVBACK\n", u32 length of the description, description (JSON), state, u32 CRC-32 of everything before
 * ```
 * The state is the stream described in `src/store/kv/snapshot/snapshot-format.ts`. Numbers are little-endian.
 *
 * @module
 */

import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  linkSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { codeOf } from '../../base/text/errors.ts';
import { keepPrivate } from '../../base/text/output-file.ts';
import { reasonOf } from '../../cluster/data/file-reasons.ts';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../../store/kv/level.ts';
import { checksum } from '../../store/storage/checksum.ts';
import { syncDirectory } from '../../store/storage/disk/make-directory.ts';
import { renameFile } from '../../store/storage/disk/rename-file.ts';
import { BackupFileError, damaged } from './backup-error.ts';
import type { InputFile } from './input-file.ts';

const MAGIC = Buffer.from('RKVBACK\n', 'latin1');
const HEAD_BYTES = MAGIC.length + 4;
const CHECKSUM_BYTES = 4;
const DESCRIPTION_BYTES_MAX = 64 * 1024;
/** The memory is checked at each read, and small hashes take 20 times their bytes. */
const READ_BYTES = 128 * 1024;

export interface BackupDescription {
  /** Level of the cluster when the backup was taken. This level is also the format of the file. */
  readonly level: number;
  readonly clusterId: string;
  /** Index of the last log entry that the backup contains. */
  readonly index: number;
  readonly term: number;
  /** Number of voters in the cluster when the backup was taken. */
  readonly nodes: number;
  readonly stateBytes: number;
  readonly takenAtMs: number;
}

const STDOUT = 1;
const PAUSE_MS = 2;
/** Matches the temporary file of a backup, such as `night.backup.5f3a09c1.unfinished`. The group is the final name. */
const TEMPORARY_NAME = /^(.+)\.[0-9a-f]{8}\.unfinished$/s;

export const isStandardOutput = (path: string): boolean => path === '-' || path === '/dev/stdout';

/** @throws BackupFileError `cannot-write` */
function openNew(file: string, path: string): number {
  try {
    return openSync(file, 'wx', 0o600);
  } catch (error) {
    const why = existsSync(dirname(path)) ? reasonOf(error) : `there is no folder ${dirname(path)}`;
    throw new BackupFileError('cannot-write', `backup ${path} cannot be written: ${why}`);
  }
}

/**
 * Writes a backup or an RDB file to a temporary file next to `path`. Each writer has a file of its own, so a stalled backup cannot write into its retry.
 * `finish` syncs this file to disk and gives it the name `path`. The path `-` means standard output, where an aborted backup lacks its
 * checksum.
 */
export class NewFile {
  readonly #path: string;
  /** Null for standard output. */
  readonly #temporary: string | null;
  readonly #descriptor: number;
  #isOpen = true;

  /** @throws BackupFileError `backup-exists`, `cannot-write` */
  constructor(path: string) {
    if (!isStandardOutput(path)) demandNew(path);
    this.#path = path;
    this.#temporary = isStandardOutput(path) ? null : `${path}.${randomBytes(4).toString('hex')}.unfinished`;
    this.#descriptor = this.#temporary === null ? STDOUT : openNew(this.#temporary, path);
    keepPrivate(this.#descriptor);
  }

  write(bytes: Uint8Array): void {
    try {
      writeFully(this.#descriptor, bytes);
    } catch (error) {
      const name = this.#temporary === null ? 'on standard output' : this.#path;
      const why = WRITE_REASONS[codeOf(error) ?? ''] ?? reasonOf(error);
      throw new BackupFileError('cannot-write', `backup ${name} cannot be written: ${why}`, { cause: error });
    }
  }

  finish(): void {
    if (fstatSync(this.#descriptor).isFile()) fsyncSync(this.#descriptor);
    if (this.#temporary === null) return;
    this.#close();
    publish(this.#temporary, this.#path);
    syncDirectory(dirname(this.#path));
    removeAttempts(this.#path);
  }

  abort(): void {
    if (this.#temporary === null) return;
    this.#close();
    rmSync(this.#temporary, { force: true });
  }

  #close(): void {
    if (this.#isOpen) closeSync(this.#descriptor);
    this.#isOpen = false;
  }
}

/** Puts the description before the state that it receives, and the checksum after it. */
export class BackupFileWriter extends NewFile {
  #checksum = 0;

  /** @throws BackupFileError `backup-exists`, `cannot-write` */
  constructor(path: string, { level, ...description }: BackupDescription) {
    super(path);
    const text = Buffer.from(JSON.stringify({ format: level, ...description }));
    const head = Buffer.alloc(HEAD_BYTES);
    MAGIC.copy(head);
    head.writeUInt32LE(text.length, MAGIC.length);
    try {
      this.write(Buffer.concat([head, text]));
    } catch (error) {
      this.abort();
      throw error;
    }
  }

  override write(bytes: Uint8Array): void {
    this.#checksum = checksum(bytes, this.#checksum);
    super.write(bytes);
  }

  override finish(): void {
    const end = Buffer.alloc(CHECKSUM_BYTES);
    end.writeUInt32LE(this.#checksum);
    this.write(end);
    super.finish();
  }
}

/**
 * Reads a backup from beginning to end. `take` receives the bytes of the state in order and must not keep the buffer.
 * The bytes are only verified once this function returns.
 * @throws BackupFileError `cannot-read`, `not-a-backup`, `backup-format`, `backup-damaged`
 */
export function readBackup(input: InputFile, take: (bytes: Uint8Array) => void): BackupDescription {
  const { name } = input;
  const head = input.read(HEAD_BYTES);
  if (!head.subarray(0, MAGIC.length).equals(MAGIC) || head.length < HEAD_BYTES) {
    const what = head.length === 0 ? 'it is empty' : 'nor is it an RDB file';
    throw new BackupFileError('not-a-backup', `${name} is no backup of this program: ${what}`);
  }
  const text = input.read(Math.min(head.readUInt32LE(MAGIC.length), DESCRIPTION_BYTES_MAX));
  const description = parseDescription(text, name);
  const size = HEAD_BYTES + text.length + description.stateBytes + CHECKSUM_BYTES;
  let position = HEAD_BYTES + text.length;
  const read = (length: number): Buffer => {
    const part = input.read(length);
    position += part.length;
    if (part.length < length) throw damaged(name, `it has ${position} bytes, not ${size}`);
    return part;
  };
  let sum = checksum(text, checksum(head, 0));
  for (let left = description.stateBytes; left > 0; left -= READ_BYTES) {
    const part = read(Math.min(READ_BYTES, left));
    sum = checksum(part, sum);
    take(part);
  }
  if (read(CHECKSUM_BYTES).readUInt32LE() !== sum) throw damaged(name, 'its checksum does not match');
  if (input.read(1).length > 0) throw damaged(name, `it has more than ${size} bytes`);
  return description;
}

function parseDescription(text: Buffer, path: string): BackupDescription {
  let raw: Partial<BackupDescription> & { readonly format?: number };
  try {
    raw = JSON.parse(text.toString()) as typeof raw;
  } catch {
    throw damaged(path, 'its description cannot be read');
  }
  const { format = 0, clusterId, index, term, nodes, stateBytes, takenAtMs } = raw;
  if (!(format >= FIRST_LEVEL && format <= NEWEST_LEVEL)) {
    const message = `${path} is of format ${format}; this version reads ${FIRST_LEVEL} to ${NEWEST_LEVEL}`;
    throw new BackupFileError('backup-format', message);
  }
  const numbers = [index, term, nodes, stateBytes, takenAtMs];
  if (typeof clusterId !== 'string' || !numbers.every(value => Number.isSafeInteger(value))) {
    throw damaged(path, 'its description cannot be read');
  }
  return { ...(raw as BackupDescription), level: format };
}

function demandNew(path: string): void {
  if (!isTaken(path)) return;
  const message = `${path} exists already, and a backup never replaces a file: choose another name`;
  throw new BackupFileError('backup-exists', message);
}

/** A symbolic link takes its name even if its target is missing. */
function isTaken(path: string): boolean {
  try {
    lstatSync(path);
    return true;
  } catch {
    return false;
  }
}

/** Creates a hard link, which fails if the name exists. A rename would replace a file that has appeared since the last check. */
function publish(temporary: string, path: string): void {
  try {
    linkSync(temporary, path);
  } catch {
    demandNew(path);
    // Some file systems, such as FAT, have no hard links.
    renameFile(temporary, path);
  }
  rmSync(temporary, { force: true });
}

/** Removes the temporary files of killed or stalled backups to `path`. They can never get that name, because it is taken now. */
function removeAttempts(path: string): void {
  try {
    for (const name of readdirSync(dirname(path))) {
      const file = join(dirname(path), name);
      if (TEMPORARY_NAME.exec(name)?.[1] === basename(path) && beginsAsBackup(file)) rmSync(file);
    }
  } catch {
    // The backup is complete, even if this user may not list the folder or remove the files of another user.
  }
}

function beginsAsBackup(file: string): boolean {
  if (!lstatSync(file).isFile()) return false;
  const descriptor = openSync(file, 'r');
  try {
    const start = Buffer.alloc(MAGIC.length);
    const length = readSync(descriptor, start);
    const text = start.toString('latin1', 0, length);
    return MAGIC.toString('latin1').startsWith(text) || text.startsWith('REDIS');
  } finally {
    closeSync(descriptor);
  }
}

const WRITE_REASONS: Readonly<Record<string, string>> = {
  ENOSPC: 'its disk is full',
  EPIPE: 'the reader has closed the pipe',
};

function writeFully(descriptor: number, bytes: Uint8Array): void {
  for (let done = 0; done < bytes.length;) {
    try {
      done += writeSync(descriptor, bytes, done, bytes.length - done);
    } catch (error) {
      // A pipe is full until its reader catches up.
      if (codeOf(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
    }
  }
}
