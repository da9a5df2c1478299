/**
 * Measures the memory of the processes that a command has started: through /proc, or else through `ps`, as on macOS.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { canFindMarked, recentProcessesWith } from './marked-processes.js';

interface ListedProcess {
  readonly pid: number;
  readonly parent: number;
  readonly memoryMib: number;
}

let lastLook: { readonly atMs: number; readonly all: readonly ListedProcess[] } | null = null;

/** Returns no processes if `ps` does not work. Several watchers share one look. */
function listedByPs(maxAgeMs: number): readonly ListedProcess[] {
  if (lastLook !== null && performance.now() - lastLook.atMs <= maxAgeMs) return lastLook.all;
  const { stdout } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'rss='], { encoding: 'utf8' });
  const all = [...(stdout ?? '').matchAll(/^ *(\d+) +(\d+) +(\d+)/gm)].map(([, pid, parent, kib]) => ({
    pid: Number(pid),
    parent: Number(parent),
    memoryMib: Number(kib) / 1024,
  }));
  lastLook = { atMs: performance.now(), all };
  return all;
}

/** Returns the process and all that it has started. Without /proc, a daemon that has left its parent is missing. */
export function processesOf(
  pid: number,
  mark: string,
  maxAgeMs: number,
): readonly Omit<ListedProcess, 'parent'>[] {
  if (canFindMarked()) return recentProcessesWith(mark, maxAgeMs);
  const all = listedByPs(maxAgeMs);
  const tree = new Set(all.filter(one => one.pid === pid));
  for (const { pid: parent } of tree) for (const one of all) if (one.parent === parent) tree.add(one);
  return [...tree];
}

/** Returns a warning that names the limits which this system cannot enforce, or null. */
export function unenforcedText(): string | null {
  if (canFindMarked()) return null;
  return listedByPs(0).some(({ pid, memoryMib }) => pid === process.pid && memoryMib > 0)
    ? 'this system has no /proc: a daemon that a program starts is not ended, and --memory does not count it'
    : 'this system has neither /proc nor ps: --memory is not enforced, and a daemon that a program starts is not ended';
}
