/**
 * Appends to a file that several threads write, without mixing their data.
 *
 * Linux and macOS keep each append whole. Wine 8 finds the end of the file and writes in two steps, so two threads overwrite each other. On
 * Windows the threads therefore take turns.
 *
 * @module
 */
import { writeSync } from 'node:fs';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { isWindows } from './windows.ts';

const LOCK_NAME = 'raftkv append lock';
const FREE = 0;
const TAKEN = 1;
/** A thread that is killed during its write never frees the lock. The next thread takes the lock after this time. */
const MAX_WAIT_MS = 1_000;

/** A thread inherits the lock if its parent has loaded this module. */
function sharedLock(): Int32Array {
  const inherited: unknown = getEnvironmentData(LOCK_NAME);
  const memory = inherited instanceof SharedArrayBuffer ? inherited : new SharedArrayBuffer(4);
  setEnvironmentData(LOCK_NAME, memory);
  return new Int32Array(memory);
}

const lock = isWindows() ? sharedLock() : null;

function writeAll(descriptor: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(descriptor, bytes, at);
}

/** @param descriptor of a file in append mode */
export function appendWhole(descriptor: number, bytes: Uint8Array): void {
  if (lock === null) {
    writeAll(descriptor, bytes);
    return;
  }
  while (Atomics.compareExchange(lock, 0, FREE, TAKEN) === TAKEN) {
    if (Atomics.wait(lock, 0, TAKEN, MAX_WAIT_MS) === 'timed-out') break;
  }
  try {
    writeAll(descriptor, bytes);
  } finally {
    Atomics.store(lock, 0, FREE);
    Atomics.notify(lock, 0);
  }
}
