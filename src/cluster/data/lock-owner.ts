/**
 * Identifies the process that holds a data directory, and checks whether this process is still alive.
 *
 * A process id is only meaningful to processes in the same pid namespace, and each container has its own namespace. So
 * an owner also leaves a card in the directory: a Unix socket whose name describes where the owner runs. The kernel
 * reports whether a process listens on this socket, even to other containers, and even if the owner is busy or frozen.
 * This does not work for another machine that shares the directory. For other machines, the owner regularly updates the
 * timestamp of its lock. On Windows, the card is a regular file, and the owner listens on a named pipe instead.
 *
 * If a directory is copied while it is in use, the copy also contains the lock. The card therefore identifies the
 * directory in which it was created.
 *
 * @module
 */

import { createHash, randomBytes } from 'node:crypto';
import { closeSync, lstatSync, openSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { processStart } from '../../base/system/process-table.ts';
import { bootId, descriptorPath, pidNamespace } from '../../base/system/this-process.ts';
import { isWindows } from '../../base/system/windows.ts';
import { codeOf } from '../../base/text/errors.ts';

/** Content of a lock. It must stay below 60 bytes, so that the symbolic link needs no disk space. */
export interface LockOwner {
  readonly pid: number;
  /** Start time of the process in clock ticks since boot. Empty if unknown. */
  readonly startedAt: string;
  /** Id of the owner's card. Locks of earlier versions have no card. */
  readonly id?: string;
}

/** Describes where a process runs. Unknown parts are empty. */
interface Place {
  /** Hash of the kernel's boot id, which changes with every reboot. Windows has no such id, so the host name stands for it. */
  readonly kernel: string;
  /** Id of the process's pid namespace. */
  readonly numbers: string;
  /** Hash of the machine id, which survives reboots. */
  readonly machine: string;
  /**
   * Hash of the directory's device and inode, so a renamed directory keeps it and a copy gets a new one. Empty for
   * earlier versions.
   */
  readonly directory: string;
}

/** Interval at which an owner updates the timestamp of its lock. */
export const TOUCH_INTERVAL_MS = 2_000;
/**
 * A lock whose timestamp has not changed for this time has no live owner. Network file systems show a new timestamp
 * seconds later.
 */
const UNTOUCHED_LIMIT_MS = 12_000;
const LOOK_INTERVAL_MS = 250;
/** Id of the initial pid namespace, which processes outside of containers use. */
const HOST_NUMBERS = '4026531836';
/** Maximum path length for a socket address. */
const LONGEST_ADDRESS = 100;

export interface Card {
  readonly id: string;
  readonly name: string;
  /** Null if the file system does not support sockets. The card is then a regular file. */
  readonly server: Server | null;
}

/** Creates the card of this process. A card needs no disk space except for its name. Returns null if even this fails. */
export async function leaveCard(directory: string): Promise<Card | null> {
  const id = randomBytes(4).toString('hex');
  const { kernel, numbers, machine, directory: own } = here(directory);
  const name = `lock.${id}.${kernel}.${numbers}.${machine}.${own}`;
  const server = createServer(socket => socket.destroy());
  const isOpen = await withAddress(join(directory, name), async path => {
    // The system would cut the path, and create the socket in another folder.
    if (Buffer.byteLength(path) > LONGEST_ADDRESS) return false;
    return new Promise<boolean>(resolve => {
      server.once('error', () => resolve(false));
      // On Windows, another user's connection is denied, which also shows that the pipe exists.
      const access = isWindows() ? {} : { readableAll: true, writableAll: true };
      server.listen({ path, ...access }, () => resolve(true));
    });
  });
  const card = { id, name, server: isOpen ? server.unref() : null };
  if (isOpen && !isWindows()) return card;
  // On Windows, a card without a pipe would mean that its owner has ended.
  if (!isOpen && isWindows()) return null;
  try {
    writeFileSync(join(directory, name), '');
    return card;
  } catch {
    card.server?.close();
    return null;
  }
}

export const selfWith = (id: string): LockOwner => ({
  pid: process.pid,
  startedAt: processStart(process.pid),
  id,
});

/** Checks whether the owner of the lock `file` is alive. This takes several seconds if only the lock's timestamp can show it. */
export async function isAlive(owner: LockOwner, file: string): Promise<boolean> {
  const card = cardOf(owner, dirname(file));
  const self = here(dirname(file));
  const place = placeOf(owner, card);
  if (place === null) return isTouched(file);
  if (place.kernel === self.kernel) {
    const isSocket = card !== null && hasAddress(card);
    if (place.numbers !== self.numbers) return isSocket ? isListening(card) : isTouched(file);
    if (!isRunning(owner)) return false;
    if (!isSocket || (await isListening(card))) return true;
    // A process with this id is alive but does not listen on this card. Either the process holds the original of this
    // copied directory, or it has only reused the owner's process id.
    if (isWindows() || (place.directory !== '' && place.directory !== self.directory)) return false;
    const isCertain = owner.startedAt !== '' && place.directory !== '';
    return isCertain || isTouched(file);
  }
  // The owner ran on this machine, which has rebooted since.
  const isHost = place.numbers === HOST_NUMBERS && self.numbers === HOST_NUMBERS;
  return isHost && place.machine !== '' && place.machine === self.machine ? false : isTouched(file);
}

const hasAddress = (card: string): boolean =>
  isWindows() || lstatSync(card, { throwIfNoEntry: false })?.isSocket() === true;

/** Whether the owner took its lock in another directory or on another machine. Some programs do not copy the card, which is a socket. */
export function isOfOtherDirectory(owner: LockOwner, directory: string): boolean {
  const self = here(directory);
  const place = placeOf(owner, cardOf(owner, directory));
  if (place === null) return true;
  return place.machine !== self.machine || (place.directory !== '' && place.directory !== self.directory);
}

/** Describes the owner for error messages, as seen from this process. */
export function nameOf(owner: LockOwner, directory: string): string {
  const self = here(directory);
  const place = placeOf(owner, cardOf(owner, directory));
  if (place === null) return `process ${owner.pid} elsewhere`;
  if (place.kernel !== self.kernel) return `process ${owner.pid} of another machine`;
  if (place.numbers !== self.numbers) return `process ${owner.pid} of another container`;
  return owner.pid === process.pid ? 'this process' : `process ${owner.pid}`;
}

/**
 * Returns null if the owner's card is missing. A directory of 0.1.0 may hold a lock that names no card. Its owner
 * counts as a process in the same place as this one.
 */
function placeOf({ id }: LockOwner, card: string | null): Place | null {
  if (id === undefined) return { ...here(''), directory: '' };
  const [, , kernel, numbers, machine, directory = ''] = basename(card ?? '').split('.');
  if (kernel === undefined || numbers === undefined || machine === undefined) return null;
  return { kernel, numbers, machine, directory };
}

function cardOf({ id }: LockOwner, directory: string): string | null {
  if (id === undefined || id === '') return null;
  const name = readdirSync(directory).find(entry => entry.startsWith(`lock.${id}.`));
  return name === undefined ? null : join(directory, name);
}

function here(directory: string): Place {
  const stats = statSync(directory, { throwIfNoEntry: false });
  return {
    kernel: digest(isWindows() ? hostname() : bootId()),
    numbers: pidNamespace(),
    machine: digest(read('/etc/machine-id')),
    directory: stats === undefined ? '' : digest(`${stats.dev}:${stats.ino}`),
  };
}

/** Short hash for use in a file name. */
const digest = (text: string): string =>
  text === '' ? '' : createHash('sha256').update(text).digest('hex').slice(0, 12);

export async function isListening(path: string): Promise<boolean> {
  return withAddress(path, address => {
    return new Promise<boolean>(resolve => {
      const socket = connect(address);
      socket.once('connect', () => {
        socket.destroy();
        resolve(true);
      });
      socket.once('error', error => resolve(codeOf(error) !== 'ECONNREFUSED' && codeOf(error) !== 'ENOENT'));
    });
  });
}

/**
 * Returns true if the file's timestamp changes within `limitMs`. The limit counts checks instead of elapsed time: if
 * this process was suspended, it could not see updates in the meantime.
 */
export async function isTouched(file: string, limitMs = UNTOUCHED_LIMIT_MS): Promise<boolean> {
  const before = touchedAt(file);
  for (let looks = 0; looks < limitMs / LOOK_INTERVAL_MS; looks++) {
    await delay(LOOK_INTERVAL_MS);
    if (touchedAt(file) !== before) return true;
  }
  return false;
}

/**
 * Timestamp of the lock, or 0 if the lock is gone. A removed lock counts as touched: its owner has released it, and the
 * caller must check again.
 */
function touchedAt(file: string): number {
  return lstatSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** Socket addresses have a short maximum length. On Linux, a longer path is shortened through a descriptor of its directory. */
async function withAddress<T>(path: string, use: (address: string) => Promise<T>): Promise<T> {
  if (isWindows()) return use(pipeOf(path));
  if (path.length <= LONGEST_ADDRESS) return use(path);
  const directory = openSync(dirname(path), 'r');
  try {
    return await use(join(descriptorPath(directory) ?? dirname(path), basename(path)));
  } finally {
    closeSync(directory);
  }
}

/** The name includes the directory, because nobody listens on the copy of a card. */
const pipeOf = (card: string): string =>
  `\\\\.\\pipe\\raftkv-${here(dirname(card)).directory}-${digest(basename(card))}`;

export function isRunning({ pid, startedAt }: LockOwner): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if (codeOf(error) === 'ESRCH') return false;
  }
  return processStart(pid) === startedAt;
}

/** Returns an empty string if the file cannot be read. */
function read(file: string): string {
  try {
    return readFileSync(file, 'latin1').trim();
  } catch {
    return '';
  }
}
