/**
 * Records what a migration writes, so that a later run can tell its own keys in the target from those of others. The file only grows, and
 * has one JSON value per line:
 *
 * ```
 * {"raftkvMigration":2,"from":"…","to":"…"}    the two stores
 * {"pid":7,"startedAt":"…","place":"…"}        a run has begun
 * {"runId":"…"}                                the run copies from this process of the source
 * "…"                                          the fingerprints of a page as base64, durable before the page is written
 * {"database":3,"written":"…"}                 the same for another database than 0
 * ```
 *
 * Up to 0.10.0, the file was one line of version 1, without fingerprints. A run continues such a file with the other lines. Up to
 * 0.14.0, it had further kinds of lines, which are ignored.
 *
 * @module
 */

import {
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { InvalidOperation } from '../../base/console/cli-error.ts';
import { processStart } from '../../base/system/process-table.ts';
import { bootId, pidNamespace } from '../../base/system/this-process.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { isRunning } from '../../cluster/data/lock-owner.ts';
import { syncDirectory } from '../../store/storage/disk/make-directory.ts';
import { type Fingerprint, Fingerprints } from './fingerprints.ts';
import { MigrationStopped } from './migration-stopped.ts';

interface Header {
  readonly raftkvMigration: 1 | 2;
  readonly from: string;
  readonly to: string;
  /** Only in version 1: keys that were copied and then removed from the source, as base64. */
  readonly gone?: readonly string[];
}

interface Run {
  readonly pid: number;
  readonly startedAt: string;
  /** The machine and the container in which the process id is valid. */
  readonly place: string;
}

export interface EarlierRuns {
  /** The `runId` of the source from which the last run has copied. */
  readonly runId: string | undefined;
  /** The databases to which a run has written. */
  readonly databases: ReadonlyMap<number, EarlierCopy>;
}

/** What earlier runs have written to one database. */
export interface EarlierCopy {
  readonly written: Fingerprints;
  /** Present if an older version has begun the migration. That version has recorded only the keys that the source has deleted. */
  readonly older?: { readonly gone: ReadonlySet<string> };
}

const NEWLINE = 0x0a;

export class MigrationCheckpoint {
  readonly file: string;
  readonly #from: string;
  readonly #to: string;
  /** Size of the file as this run has last seen it, or null if there was no file. Another size means that another run uses the file. */
  #size: number | null = null;

  constructor(file: string, from: string, to: string) {
    this.file = file;
    this.#from = from;
    this.#to = to;
  }

  /**
   * Returns null if there was no earlier run.
   * @throws InvalidOperation if the file belongs to another migration or has another format, MigrationStopped if its last run is still alive
   */
  read(): EarlierRuns | null {
    const content = this.#content();
    this.#size = content?.length ?? null;
    if (content === null || content.length === 0) return null;
    const [header, ...lines] = valuesIn(content);
    if (!isHeader(header))
      throw new InvalidOperation(
        `${this.file}: expected a checkpoint of raftkv migrate; use another --checkpoint`,
      );
    if (header.from !== this.#from || header.to !== this.#to) {
      throw new InvalidOperation(
        `${this.file} belongs to the migration from ${header.from} to ${header.to}; delete it, or use another --checkpoint`,
      );
    }
    const last = lines.findLast(isRun);
    if (last !== undefined && isAlive(last)) {
      throw new MigrationStopped(
        `process ${last.pid} is still running this migration. Wait for it, or end it and run the same command again`,
      );
    }
    const databases = new Map<number, EarlierCopy>();
    for (const [database, pages] of pagesIn(lines))
      databases.set(database, { written: new Fingerprints(pages) });
    if (header.raftkvMigration === 1) {
      const gone = (header.gone ?? []).map(text => Buffer.from(text, 'base64').toString('latin1'));
      databases.set(0, {
        written: new Fingerprints([]),
        ...databases.get(0),
        older: { gone: new Set(gone) },
      });
    }
    return { runId: lines.findLast(isSource)?.runId, databases };
  }

  /** Returns the fingerprints of all runs, including this one. */
  written(database: number): Fingerprints {
    return new Fingerprints(pagesIn(valuesIn(this.#content() ?? Buffer.alloc(0))).get(database) ?? []);
  }

  /** Records that this process runs the migration. Call this after `read`. */
  begin(): void {
    const header: Header = { raftkvMigration: 2, from: this.#from, to: this.#to };
    const run: Run = { pid: process.pid, startedAt: processStart(process.pid), place: here() };
    // A killed run may have left half a line.
    this.#append(`${this.#size ? '' : JSON.stringify(header)}\n${JSON.stringify(run)}\n`);
  }

  addSource(runId: string): void {
    this.#append(`${JSON.stringify({ runId })}\n`);
  }

  /** Call this before each write to the target. @throws MigrationStopped if another run has taken over */
  add(database: number, fingerprints: readonly Fingerprint[]): void {
    const written = Buffer.concat(fingerprints).toString('base64');
    this.#append(
      written === '' ? '' : `${JSON.stringify(database === 0 ? written : { database, written })}\n`,
    );
  }

  /** Like `add`, before a write that needs no fingerprints. @throws MigrationStopped if another run has taken over */
  confirm(): void {
    this.#append('');
  }

  /** Leaves the file to another run that has taken over. */
  remove(): void {
    if (statSync(this.file, { throwIfNoEntry: false })?.size === this.#size)
      rmSync(this.file, { force: true });
  }

  #content(): Buffer | null {
    try {
      return readFileSync(this.file);
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return null;
      throw new InvalidOperation(`${this.file}: ${messageOf(error)}; use another --checkpoint`);
    }
  }

  #append(text: string): void {
    const isNew = this.#size === null;
    const size = (this.#size ?? 0) + Buffer.byteLength(text);
    let file: number | undefined;
    try {
      file = openSync(this.file, isNew ? 'ax' : constants.O_WRONLY | constants.O_APPEND, 0o600);
      if (fstatSync(file).size !== (this.#size ?? 0)) throw this.#takenOver();
      writeFileSync(file, text);
      fsyncSync(file);
      if (fstatSync(file).size !== size) throw this.#takenOver();
      if (isNew) syncDirectory(dirname(this.file));
      this.#size = size;
    } catch (error) {
      if (error instanceof MigrationStopped) throw error;
      if (codeOf(error) === (isNew ? 'EEXIST' : 'ENOENT')) throw this.#takenOver();
      const other = isNew ? ', or name another file with --checkpoint' : '';
      throw new MigrationStopped(
        `the checkpoint cannot be written: ${messageOf(error)}. When that is fixed, run the same command again${other}`,
      );
    } finally {
      if (file !== undefined) closeSync(file);
    }
  }

  #takenOver(): MigrationStopped {
    return new MigrationStopped(
      `${this.file} has been changed or removed, probably by another run of this migration. Unless that run succeeds, run the same command again`,
    );
  }
}

const here = (): string => `${hostname()} ${bootId()} ${pidNamespace()}`;

/** A run on another machine cannot be checked. If it is alive, it stops at its next page, because the file has changed. */
const isAlive = (run: Run): boolean =>
  run.place === here() && run.pid !== process.pid && run.startedAt !== '' && isRunning(run);

/** Returns the value of each line, or null for a torn line. */
function valuesIn(content: Buffer): unknown[] {
  const values: unknown[] = [];
  for (let start = 0; start < content.length;) {
    const newline = content.indexOf(NEWLINE, start);
    const end = newline < 0 ? content.length : newline;
    try {
      values.push(JSON.parse(content.toString('utf8', start, end)));
    } catch {
      values.push(null);
    }
    start = end + 1;
  }
  return values;
}

/** Returns the fingerprints of the written pages by database. */
function pagesIn(lines: readonly unknown[]): Map<number, Buffer[]> {
  const pages = new Map<number, Buffer[]>();
  for (const line of lines) {
    const page = typeof line === 'string' ? { database: 0, written: line } : line;
    if (!isPage(page)) continue;
    if (!pages.has(page.database)) pages.set(page.database, []);
    pages.get(page.database)?.push(Buffer.from(page.written, 'base64'));
  }
  return pages;
}

function isHeader(value: unknown): value is Header {
  if (typeof value !== 'object' || value === null) return false;
  const { raftkvMigration, from, to, gone = [] } = value as Partial<Record<keyof Header, unknown>>;
  const areTexts = Array.isArray(gone) && [from, to, ...gone].every(text => typeof text === 'string');
  return (raftkvMigration === 1 || raftkvMigration === 2) && areTexts;
}

const isPage = (value: unknown): value is { readonly database: number; readonly written: string } =>
  typeof value === 'object' && value !== null && 'written' in value;

const isSource = (value: unknown): value is { readonly runId: string } =>
  typeof value === 'object' && value !== null && 'runId' in value;

const isRun = (value: unknown): value is Run =>
  typeof value === 'object' && value !== null && 'pid' in value && Number.isInteger(value.pid);
