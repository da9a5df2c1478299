/**
 * Repeats the system calls for one directory on a disk in memory. That disk knows what a power failure would lose.
 *
 * @module
 */
import fs from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Disk, DiskFile } from '../../../src/store/storage/disk/disk.ts';
import { withFs } from '../../store/storage/disk/pretend.ts';

const { openSync, closeSync, writeSync, ftruncateSync, renameSync, unlinkSync } = fs;

/** Runs a synchronous action. Its syncs reach only `mirror`, and end at once. */
export function withMirroredCalls<Result>(directory: string, mirror: Disk, action: () => Result): Result {
  const files = new Map<number, DiskFile>();
  const directories = new Set<number>();
  const sync = (descriptor: number): void => {
    if (directories.has(descriptor)) mirror.syncDirectory();
    else files.get(descriptor)?.syncNow();
  };
  const calls = {
    openSync(path: string, flags: string, mode?: number) {
      const descriptor = openSync(path, flags, mode);
      const how = flags.startsWith('w') ? 'create' : 'open';
      if (path === directory) directories.add(descriptor);
      else if (dirname(path) === directory) files.set(descriptor, mirror[how](basename(path), 'log'));
      return descriptor;
    },
    closeSync(descriptor: number) {
      files.delete(descriptor);
      directories.delete(descriptor);
      closeSync(descriptor);
    },
    writeSync(descriptor: number, bytes: Uint8Array, start: number, length: number, position: number) {
      const count = writeSync(descriptor, bytes, start, length, position);
      files.get(descriptor)?.write(Uint8Array.from(bytes.subarray(start, start + count)), position);
      return count;
    },
    ftruncateSync(descriptor: number, size: number) {
      ftruncateSync(descriptor, size);
      files.get(descriptor)?.truncate(size);
    },
    renameSync(from: string, to: string) {
      renameSync(from, to);
      mirror.rename(basename(from), basename(to));
    },
    unlinkSync(path: string) {
      unlinkSync(path);
      mirror.remove(basename(path));
    },
    fsyncSync: sync,
    fdatasyncSync: sync,
    fdatasync(descriptor: number, done: (error: null) => void) {
      sync(descriptor);
      done(null);
    },
  };
  return withFs(calls, action);
}
