/**
 * The descriptors of real files in this thread. A removed file stays readable until its last descriptor is closed. Its space then returns
 * to the file system in small pieces, one file at a time.
 *
 * Some file systems notify the disk about every freed block (ext4 and XFS with `discard`), and no sync of another file finishes meanwhile.
 * Freeing the 130 MB of a snapshot at once delayed all logs by 25 to 50 ms. With pieces of 8 MiB the delay is 5 ms.
 *
 * @module
 */
import { closeSync, fstatSync, ftruncate, openSync, statSync } from 'node:fs';

const PIECE_BYTES = 8 * 1024 * 1024;
/** Pause between two pieces, in which waiting syncs finish and others begin. */
const PAUSE_MS = 5;
/** Maximum size of a file whose space is freed at once. Freeing more takes milliseconds. */
const REMOVED_AT_ONCE_BYTES = 1024 * 1024;
/** Other users of this machine must not read clients' data. */
const OWNER_ONLY = 0o600;

interface Inode {
  readonly id: string;
  descriptors: number;
  /** Whether this program has removed the file. A file that another program has deleted may still be rescued, so it stays whole. */
  isRemoved: boolean;
}

/** Names change and several `Disk` objects can share a directory, so files are identified by device and inode number. */
const inodes = new Map<string, Inode>();

export class OpenFile {
  readonly descriptor: number;
  readonly #inode: Inode;

  /** @throws the error of the operating system */
  constructor(path: string, flags: 'wx+' | 'r+') {
    this.descriptor = openSync(path, flags, OWNER_ONLY);
    const { dev, ino } = fstatSync(this.descriptor, { bigint: true });
    const id = `${dev}:${ino}`;
    this.#inode = inodes.get(id) ?? { id, descriptors: 0, isRemoved: false };
    this.#inode.descriptors++;
    inodes.set(id, this.#inode);
  }

  /** Runs `unlink`, which takes the name `path` from its file. The file's space is freed after its last reader has closed it. */
  static remove(path: string, unlink: () => void): void {
    const held = heldOpen(path);
    try {
      unlink();
      if (held !== null) held.#inode.isRemoved = true;
    } finally {
      held?.close();
    }
  }

  /** Call this once. */
  close(): void {
    const inode = this.#inode;
    inode.descriptors--;
    if (inode.descriptors === 0) inodes.delete(inode.id);
    const last = inode.descriptors === 0 && inode.isRemoved ? fstatSync(this.descriptor) : null;
    // A hard link elsewhere (`cp -al`) shares the content, so such a file must not be truncated.
    if (last?.nlink === 0 && last.size > REMOVED_AT_ONCE_BYTES)
      giveBack({ descriptor: this.descriptor, size: last.size });
    else closeSync(this.descriptor);
  }
}

/** Opens a large file, so that its content outlives its name. Returns null if its space is freed at once. */
function heldOpen(path: string): OpenFile | null {
  // On Windows, an open file keeps its name.
  if (process.platform === 'win32') return null;
  try {
    return statSync(path).size > REMOVED_AT_ONCE_BYTES ? new OpenFile(path, 'r+') : null;
  } catch {
    return null;
  }
}

interface RemovedFile {
  readonly descriptor: number;
  readonly size: number;
}

/** Files without a name and without a reader. The first one is being truncated. */
const waiting: RemovedFile[] = [];

/** Frees the space of the file, and closes the descriptor at the end. */
function giveBack(file: RemovedFile): void {
  waiting.push(file);
  if (waiting.length === 1) shrink(file);
}

function shrink({ descriptor, size }: RemovedFile): void {
  const left = Math.max(0, size - PIECE_BYTES);
  ftruncate(descriptor, left, error => {
    // If the file cannot be truncated, all its space is freed at once.
    if (error !== null || left === 0) end(descriptor);
    else afterPause(() => shrink({ descriptor, size: left }));
  });
}

/** Closes a removed file in this thread. A kill would cancel an asynchronous `close`, and the file would then stay open until the process ends. */
function end(descriptor: number): void {
  try {
    closeSync(descriptor);
  } catch {
    // Errors of a removed file no longer matter.
  }
  waiting.shift();
  const [next] = waiting;
  if (next !== undefined) afterPause(() => shrink(next));
}

/** The timer does not keep a finished program alive: the operating system frees the rest when the process ends. */
function afterPause(action: () => void): void {
  setTimeout(action, PAUSE_MS).unref();
}
