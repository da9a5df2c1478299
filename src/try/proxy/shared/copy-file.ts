/**
 * The file that keeps the copies of keys beyond the end of the process. It has one JSON object per line, and exists only while there is
 * something to restore.
 *
 * @module
 */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { HostPort } from '../../../base/addresses/host-port.js';
import { messageOf } from '../../../base/text/errors.js';
import { ControlError } from '../../../cluster/rpc/control-error.js';
import type { Fingerprint } from './key-state.js';
import { isUsed, Ledger, type LedgerEntry } from './ledger.js';

/** The first line. It contains no password. */
export interface CopyHeader {
  readonly raftkvCopies: 1;
  /** Address of the server, as for `--target`. */
  readonly url: string;
  /** `run_id` of the server; empty if it is not known. */
  readonly runId: string;
  /** The process that writes the file, and its machine. Null when it has given the file up. */
  readonly owner: { readonly pid: number; readonly machine: string } | null;
}

type CopyLine =
  | { readonly scripted: number }
  | { readonly movedUnseen: number }
  | { readonly isGivenUp: true }
  | {
      readonly database: number;
      readonly key: string;
      /** In Base64. A line without it changes only the other fields of the key. */
      readonly value?: string | null;
      readonly expiresAtMs?: number;
      readonly isUsed: boolean;
      readonly isChanged: boolean;
      readonly left: Fingerprint | null;
    };

const LF = 10;

export function copiesFolder(): string {
  const { RAFTKV_COPIES_DIR: own, XDG_STATE_HOME: state } = process.env;
  return resolve(own || join(state || join(homedir(), '.local', 'state'), 'raftkv', 'copies'));
}

/** The names of all files for one server begin with this text. */
export const namePrefixOf = ({ host, port }: HostPort): string => `${host.replace(/[^\w.]/g, '_')}-${port}-`;

export const newCopyPath = (server: HostPort): string =>
  join(copiesFolder(), `${namePrefixOf(server)}${randomBytes(4).toString('hex')}.jsonl`);

export class CopyFile {
  readonly path: string;
  readonly #header: CopyHeader;
  #descriptor: number | null = null;
  /** Lines that `flush` or the next other line takes into the file. */
  readonly #waiting: CopyLine[] = [];
  /** After a failed write, the file may end in half a line, and takes no more lines. */
  #failure: string | null = null;

  constructor(path: string, header: CopyHeader) {
    this.path = path;
    this.#header = header;
  }

  /** Returns when the copies are on disk. @throws ControlError `refused` if a copy of an existing key cannot be written */
  addCopies(entries: readonly LedgerEntry[]): void {
    const hasData = entries.some(({ copy }) => copy?.value != null);
    this.#append(entries.map(copyLineOf), hasData);
    if (!hasData || this.#failure === null) return;
    const why = `cannot write ${this.path}: ${this.#failure}; RAFTKV_COPIES_DIR names another folder`;
    throw new ControlError('refused', why);
  }

  /** Notes who has written the keys. Without the note, a later restore names such a key and leaves it as it is. */
  note(entries: readonly LedgerEntry[]): void {
    this.noteLater(entries);
    this.flush();
  }

  /** Like `note`, but `flush` must follow. */
  noteLater(entries: readonly LedgerEntry[]): void {
    for (const entry of entries)
      this.#waiting.push(entry.copy?.value === null ? copyLineOf(entry) : noteOf(entry));
  }

  flush(): void {
    this.#append([], false);
  }

  noteScripted(database: number): void {
    this.#append([{ scripted: database }], false);
  }

  noteMovedUnseen(database: number): void {
    this.#append([{ movedUnseen: database }], false);
  }

  /** Replaces the file with one that has only these entries. Removes it if there are none. */
  replace(entries: readonly LedgerEntry[]): void {
    this.close();
    if (entries.length === 0) {
      this.#failure = null;
      try {
        rmSync(this.path, { force: true });
      } catch {
        // A folder that cannot be reached contains no file.
      }
      return;
    }
    const next = new CopyFile(`${this.path}.new`, this.#header);
    next.#append(entries.map(copyLineOf), true);
    this.#failure = next.#failure;
    this.#descriptor = next.#descriptor;
    if (next.#failure === null) renameSync(next.path, this.path);
  }

  /** Closes the file, and lets other processes use it although this one still runs. */
  giveUp(): void {
    this.flush();
    if (this.#descriptor !== null) this.#append([{ isGivenUp: true }], false);
    this.close();
    this.#failure = 'the file is closed';
  }

  close(): void {
    this.flush();
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }

  #append(added: readonly CopyLine[], syncs: boolean): void {
    const lines = this.#waiting.length === 0 ? added : [...this.#waiting.splice(0), ...added];
    if (lines.length === 0 || this.#failure !== null) return;
    try {
      this.#descriptor ??= this.#create();
      writeFileSync(this.#descriptor, lines.map(line => `${JSON.stringify(line)}\n`).join(''));
      if (!syncs) return;
      fsyncSync(this.#descriptor);
      syncFolder(dirname(this.path));
    } catch (error) {
      this.#failure = messageOf(error);
    }
  }

  #create(): number {
    mkdirSync(dirname(this.path), { recursive: true, mode: 0o700 });
    const descriptor = openSync(this.path, 'w', 0o600);
    writeFileSync(descriptor, `${JSON.stringify(this.#header)}\n`);
    return descriptor;
  }
}

function syncFolder(folder: string): void {
  if (process.platform === 'win32') return;
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

const noteOf = (entry: LedgerEntry): CopyLine => ({
  database: entry.database,
  key: entry.key,
  isUsed: isUsed(entry),
  isChanged: entry.otherWrites > 0,
  left: entry.left,
});

function copyLineOf(entry: LedgerEntry): CopyLine {
  const { database, key, copy, left } = entry;
  if (copy === null) return noteOf(entry);
  const value = copy.value?.toString('base64') ?? null;
  // Each first write of a key makes such a line, and a spread of `noteOf` is slow.
  return {
    database,
    key,
    isUsed: isUsed(entry),
    isChanged: entry.otherWrites > 0,
    left,
    value,
    expiresAtMs: copy.expiresAtMs,
  };
}

/** Ignores half a line at the end: its command never went to the server. @throws ControlError `refused` */
export function readCopyFile(path: string): { readonly header: CopyHeader; readonly ledger: Ledger } {
  const ledger = new Ledger();
  try {
    const bytes = readFileSync(path);
    let header: CopyHeader | null = null;
    for (let at = 0, end = bytes.indexOf(LF); end >= 0; at = end + 1, end = bytes.indexOf(LF, at)) {
      const line: unknown = JSON.parse(bytes.toString('utf8', at, end));
      if (header !== null) header = take(line as CopyLine, header, ledger);
      else if ((line as CopyHeader | null)?.raftkvCopies === 1) header = line as CopyHeader;
      else break;
    }
    if (header === null) throw new Error('it is not a file with copies of keys');
    return { header, ledger };
  } catch (error) {
    throw new ControlError('refused', `cannot read ${path}: ${messageOf(error)}`);
  }
}

/** Returns the header as it is after this line. */
function take(line: CopyLine, header: CopyHeader, ledger: Ledger): CopyHeader {
  if ('isGivenUp' in line) return { ...header, owner: null };
  if ('scripted' in line) {
    ledger.unobserved.add(line.scripted);
    return header;
  }
  if ('movedUnseen' in line) {
    ledger.movedUnseen.add(line.movedUnseen);
    return header;
  }
  if (typeof line.key !== 'string' || !Number.isInteger(line.database)) throw new Error('a line has no key');
  const entry = ledger.entry(line);
  const { value, expiresAtMs = 0 } = line;
  if (value !== undefined)
    entry.copy = { value: value === null ? null : Buffer.from(value, 'base64'), expiresAtMs };
  entry.isNamed = line.isUsed;
  entry.otherWrites = line.isChanged ? 1 : 0;
  entry.left = line.left;
  return header;
}
