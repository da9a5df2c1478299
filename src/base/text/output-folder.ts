/**
 * A folder with files whose names a command chooses, and which users may edit: grades, tables, units and container files. A hidden file in the
 * folder records their digests, so the command replaces only its own unedited output.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type Readers, writeExactFile } from './output-file.ts';
import { TextError } from './text-error.ts';

/** Has lines `DIGEST  NAME`, as `sha256sum` prints them. */
const RECORD = '.raftkv-written';

const lineOf = (name: string, content: string | Buffer): string =>
  `${createHash('sha256').update(content).digest('hex')}  ${name}`;

export class OutputFolder {
  readonly #path: string;

  /** The folder must exist before the first write. */
  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Call this for all files before the work begins.
   *
   * @param content what the command is going to write, if it knows that already. Replacing an equal file loses nothing
   * @throws TextError if replacing the file would lose the user's work
   */
  check(name: string, content: string | Buffer = ''): void {
    const line = this.#lineOfFile(name);
    if ([null, lineOf(name, ''), lineOf(name, content), ...this.#recorded()].includes(line)) return;
    throw new TextError(
      'file-unwritable',
      join(this.#path, name),
      'this file has been edited, or this command has not written it: move it away first',
    );
  }

  /** Writes the content as it is. After a kill, the file is whole, and still counts as unedited. @throws like `check` */
  write(name: string, content: string | Buffer, readers: Readers = 'owner'): void {
    this.check(name, content);
    const before = this.#lineOfFile(name);
    const kept = this.#recorded().filter(line => line === before || !line.endsWith(`  ${name}`));
    // The digest of a password would let others guess it.
    this.#replace(RECORD, [...new Set([...kept, lineOf(name, content)]), ''].join('\n'), 'owner');
    this.#replace(name, content, readers);
  }

  /** @throws like `check` */
  remove(name: string): void {
    this.check(name);
    rmSync(join(this.#path, name), { force: true });
  }

  #replace(name: string, content: string | Buffer, readers: Readers): void {
    const draft = join(this.#path, dirname(name), `.${basename(name)}.new`);
    writeExactFile(draft, content, readers);
    renameSync(draft, join(this.#path, name));
  }

  #read(name: string): Buffer | null {
    const file = join(this.#path, name);
    return existsSync(file) ? readFileSync(file) : null;
  }

  #lineOfFile(name: string): string | null {
    const content = this.#read(name);
    return content === null ? null : lineOf(name, content);
  }

  #recorded(): readonly string[] {
    return (this.#read(RECORD)?.toString() ?? '').split('\n').filter(line => line !== '');
  }
}
