/**
 * Reads `/proc`. macOS has no `/proc`, and a process can end at any time, so a missing file is no error.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

function orElse<Value>(fallback: Value, read: () => Value): Value {
  try {
    return read();
  } catch {
    return fallback;
  }
}

export const hasProc = (): boolean => existsSync('/proc/self/stat');

/** Returns an empty string if the file cannot be read. */
export const readProc = (path: string): string => orElse('', () => readFileSync(`/proc/${path}`, 'latin1'));

export const listProc = (path: string): readonly string[] => orElse([], () => readdirSync(`/proc/${path}`));

export const readProcLink = (path: string): string => orElse('', () => readlinkSync(`/proc/${path}`));

/** Returns the paths of the files that a process has open. A socket has a name such as `socket:[4711]`. */
export const openFilesOf = (pid: number): readonly string[] =>
  listProc(`${pid}/fd`).map(descriptor => readProcLink(`${pid}/fd/${descriptor}`));
