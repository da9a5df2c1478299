/**
 * Prevents two processes from using the same data directory. The lock is a symbolic link whose target describes the
 * owner. A symbolic link is created atomically and needs no disk space, so a node can also start on a full disk. On
 * file systems without symbolic links (SMB, exFAT) and on Windows, the lock is a regular file.
 *
 * If the owner of a lock has ended, another process takes the lock over. Several processes may try this at once, so
 * each dead lock has exactly one successor: the process that creates the link named after the dead lock. The successor
 * then renames its link to replace the dead lock.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isWindows } from '../../base/system/windows.ts';
import { codeOf } from '../../base/text/errors.ts';
import { makeDataDirectory } from '../../store/storage/disk/make-directory.ts';
import { renameFile } from '../../store/storage/disk/rename-file.ts';
import { type Owner, otherOwnerOf, returnFiles } from './directory-owner.ts';
import { reasonOf } from './file-reasons.ts';
import {
  type Card,
  isAlive,
  isListening,
  isOfOtherDirectory,
  type LockOwner,
  leaveCard,
  nameOf,
  selfWith,
} from './lock-owner.ts';
import { keepTouching } from './lock-touch.ts';

const LOCK_FILE = 'lock';
/** Names of the lock, of the successors' links, and of the owners' cards. */
const LOCK_FILES = /^lock(\.[0-9a-f.]+)?$/;

/** True for lock files. A directory that contains only lock files still counts as empty. */
export const isLockFile = (name: string): boolean => LOCK_FILES.test(name);

/** Whether the directory is a copy that contains the lock of its original. */
export function wasCopiedInUse(directory: string): boolean {
  const content = readLock(join(directory, LOCK_FILE));
  return content !== null && isOfOtherDirectory(ownerOf(content), directory);
}

/** Thrown if a live process uses the directory. `pid` is the id of this process. */
export class DirectoryLocked extends Error {
  override readonly name = 'DirectoryLocked';
  readonly code = 'directory-locked';
  readonly pid: number;
  constructor(directory: string, owner: LockOwner) {
    super(`data directory ${directory} is in use by ${nameOf(owner, directory)}`);
    this.pid = owner.pid;
  }
}

/** Thrown if the directory cannot be created or written to. */
export class DirectoryUnusable extends Error {
  override readonly name = 'DirectoryUnusable';
  readonly code = 'directory-unusable';
  constructor(directory: string, cause: unknown, advice = '') {
    super(`data directory ${directory} cannot be used: ${reasonOf(cause)}${advice}`, { cause });
  }
}

export class DirectoryLock {
  readonly #directory: string;
  readonly #content: string;
  readonly #card: Card | null;
  readonly #dataOwner: Owner | null;
  readonly #stopTouching: () => void;
  readonly #onExit = (): void => this.#remove();

  /** Only for `lock`, once this process holds the lock. */
  constructor(directory: string, content: string, card: Card | null) {
    this.#directory = directory;
    this.#content = content;
    this.#card = card;
    this.#dataOwner = otherOwnerOf(directory);
    this.#stopTouching = keepTouching(join(directory, LOCK_FILE));
    process.once('exit', this.#onExit);
  }

  /**
   * Creates the directory if necessary and locks it.
   * @throws DirectoryLocked, DirectoryUnusable
   */
  static acquire(directory: string): Promise<DirectoryLock> {
    return usable(directory, () => {
      makeDataDirectory(directory);
      return lock(directory);
    });
  }

  /** Like `acquire`, but the directory must exist. @throws DirectoryLocked, DirectoryUnusable */
  static acquireExisting(directory: string): Promise<DirectoryLock> {
    return usable(directory, () => {
      if (statSync(directory, { throwIfNoEntry: false }) === undefined) throw new Error('it does not exist');
      return lock(directory);
    });
  }

  release(): void {
    process.removeListener('exit', this.#onExit);
    this.#stopTouching();
    this.#remove();
    this.#card?.server?.close();
  }

  [Symbol.dispose](): void {
    this.release();
  }

  /** Gives the files that root has created to the owner of the data. Every writer holds the lock, and its release does this too. */
  keepOwner(): void {
    if (this.#dataOwner !== null) returnFiles(this.#directory, this.#dataOwner);
  }

  #remove(): void {
    this.keepOwner();
    if (readLock(join(this.#directory, LOCK_FILE)) === this.#content) remove(this.#directory, LOCK_FILE);
    if (this.#card !== null) remove(this.#directory, this.#card.name);
  }
}

async function usable<T>(directory: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    throw error instanceof DirectoryLocked ? error : new DirectoryUnusable(directory, error);
  }
}

async function lock(directory: string): Promise<DirectoryLock> {
  const card = await leaveCard(directory);
  const content = JSON.stringify(selfWith(card?.id ?? ''));
  try {
    while (!(await tryLock(directory, content)));
    await removeLeftOver(directory, card?.name ?? '');
    return new DirectoryLock(directory, content, card);
  } catch (error) {
    card?.server?.close();
    if (card !== null) remove(directory, card.name);
    throw error;
  }
}

/**
 * Returns false if other processes changed the locks in the meantime; the caller then tries again.
 * @throws DirectoryLocked if a live process holds the lock
 */
async function tryLock(directory: string, content: string): Promise<boolean> {
  const dead: string[] = [];
  for (let name = LOCK_FILE; ; name = successorOf(dead.at(-1) ?? '')) {
    const file = join(directory, name);
    if (makeLock(content, file)) {
      if (dead.length === 0) return true;
      // The name may be free only because its previous link has already replaced the lock. So check that the dead locks
      // are unchanged.
      const isNext = namesOf(dead).every((link, i) => readLock(join(directory, link)) === dead[i]);
      if (isNext) renameFile(file, join(directory, LOCK_FILE));
      else rmSync(file, { force: true });
      return isNext;
    }
    const found = await readWritten(file);
    if (found === null) return false;
    const owner = ownerOf(found);
    if (owner.pid !== 0 && (await isAlive(owner, file))) throw new DirectoryLocked(directory, owner);
    dead.push(found);
  }
}

/** Names of the links with these contents. The first link is the lock itself. */
const namesOf = (contents: readonly string[]): readonly string[] =>
  contents.map((_, i) => (i === 0 ? LOCK_FILE : successorOf(contents[i - 1] ?? '')));

const successorOf = (content: string): string =>
  `${LOCK_FILE}.${createHash('sha256').update(content).digest('hex').slice(0, 12)}`;

/** Returns false if the link already exists. */
function makeLock(content: string, file: string): boolean {
  if (isWindows()) return makeFile(content, file);
  try {
    symlinkSync(content, file);
    return true;
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false;
    if (WITHOUT_LINKS.some(code => codeOf(error) === code)) return makeFile(content, file);
    throw error;
  }
}

/**
 * Error codes of file systems without symbolic links. `EPERM` also occurs where this process may not create files;
 * creating a regular file then fails too.
 */
const WITHOUT_LINKS = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EINVAL'];

/**
 * Creates the lock as a regular file. The content is written shortly after the file appears. A process that finds the
 * file empty for too long takes the lock over, so the content is read back to check for this.
 */
function makeFile(content: string, file: string): boolean {
  try {
    const descriptor = openSync(file, 'wx', 0o600);
    try {
      writeSync(descriptor, content);
    } finally {
      closeSync(descriptor);
    }
    return readLock(file) === content;
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false;
    throw error;
  }
}

/** Time limit for the owner to write the content of a new lock file. The owner needs only two system calls for this. */
const WRITTEN_WITHIN_MS = 2_000;
const LOOK_INTERVAL_MS = 50;

/** Like `readLock`, but waits while the lock file is still empty. */
async function readWritten(file: string): Promise<string | null> {
  for (let waitedMs = 0; waitedMs < WRITTEN_WITHIN_MS; waitedMs += LOOK_INTERVAL_MS) {
    const found = readLock(file);
    if (found !== '') return found;
    await delay(LOOK_INTERVAL_MS);
  }
  return readLock(file);
}

/**
 * Removes the files of dead owners. A card whose socket accepts connections belongs to a live process that is about to
 * check the lock.
 */
async function removeLeftOver(directory: string, own: string): Promise<void> {
  for (const name of readdirSync(directory)) {
    if (!isLockFile(name) || name === LOCK_FILE || name === own) continue;
    if (!(await isListening(join(directory, name)))) remove(directory, name);
  }
}

const remove = (directory: string, name: string): void => rmSync(join(directory, name), { force: true });

/** Returns null if there is no lock. */
function readLock(file: string): string | null {
  try {
    return isWindows() ? readFileSync(file, 'utf8') : readlinkSync(file);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return null;
    // The lock is a regular file, because the file system has no symbolic links.
    if (codeOf(error) === 'EINVAL') return readFileSync(file, 'utf8');
    throw error;
  }
}

/** Returns `NOBODY` (process 0) if the content of the lock cannot be parsed. */
function ownerOf(content: string): LockOwner {
  try {
    const owner = JSON.parse(content) as Partial<LockOwner>;
    return typeof owner.pid === 'number'
      ? { ...owner, pid: owner.pid, startedAt: owner.startedAt ?? '' }
      : NOBODY;
  } catch {
    return NOBODY;
  }
}

const NOBODY: LockOwner = { pid: 0, startedAt: '' };
