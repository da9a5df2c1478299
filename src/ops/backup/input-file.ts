/**
 * Reads a backup from beginning to end, from a file, a pipe or standard input.
 *
 * @module
 */
import { closeSync, existsSync, fstatSync, openSync } from 'node:fs';
import { isStandardInput, nameOfFile, readAvailable } from '../../base/text/read-text.ts';
import { BackupFileError } from './backup-error.ts';
import { describeFolder } from './wrong-file.ts';

/** Called before each read. `done` is the share of the file that was read, or null if its size is unknown. */
export type ReadWatch = (name: string, done: number | null) => void;

export class InputFile {
  /** Name for messages. */
  readonly name: string;
  readonly path: string;
  readonly #descriptor: number;
  readonly #watch: ReadWatch;
  /** Null for a pipe. */
  readonly #size: number | null;
  #position = 0;
  /** Bytes that `peek` has read ahead. */
  #ahead: Buffer = Buffer.alloc(0);

  /** @param path `-` means standard input @throws BackupFileError `cannot-read` */
  constructor(path: string, watch: ReadWatch = () => {}) {
    this.#watch = watch;
    this.name = nameOfFile(path);
    this.path = path;
    try {
      this.#descriptor = isStandardInput(path) ? 0 : openSync(path, 'r');
    } catch (error) {
      throw this.#unreadable(existsSync(path) ? 'this user may not read it' : 'there is no such file', error);
    }
    const stats = fstatSync(this.#descriptor);
    this.#size = stats.isFile() ? stats.size : null;
    if (!stats.isDirectory()) return;
    this.close();
    throw this.#unreadable(`expected a file, found ${describeFolder(path) ?? 'a folder'}`);
  }

  /** Returns fewer bytes than `length` only at the end of the file. */
  read(length: number): Buffer {
    this.#watch(this.name, this.#size === null || this.#position === 0 ? null : this.#position / this.#size);
    const bytes = Buffer.allocUnsafe(length);
    let total = this.#ahead.copy(bytes);
    this.#ahead = this.#ahead.subarray(total);
    while (total < length) {
      const count = readAvailable(this.#descriptor, bytes.subarray(total));
      if (count === 0) break;
      total += count;
      this.#position += count;
    }
    return bytes.subarray(0, total);
  }

  /** Like `read`, but the next call returns the same bytes again. */
  peek(length: number): Buffer {
    const bytes = this.read(length);
    this.#ahead = Buffer.concat([bytes, this.#ahead]);
    return bytes;
  }

  close(): void {
    if (this.#descriptor !== 0) closeSync(this.#descriptor);
  }

  #unreadable(why: string, cause?: unknown): BackupFileError {
    return new BackupFileError('cannot-read', `backup ${this.name} cannot be read: ${why}`, { cause });
  }
}
