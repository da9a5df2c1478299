/**
 * Finds processes by a mark in their environment. Every process that a program starts inherits it. A daemon can leave its process group, but
 * keeps the environment.
 *
 * This works only on Linux. On other systems no process is found, and only the process groups of the nodes are ended.
 *
 * @module
 */
import { readdirSync, readFileSync } from 'node:fs';

export const MARK = 'GRADED_PROGRAM';
const PAGE_KIB = 4;
const PATTERN = new RegExp(`(?:^|\\0)${MARK}=([^\\0]*)`);

interface MarkedProcess {
  readonly pid: number;
  readonly memoryMib: number;
}

/** Returns the living processes with the mark. */
const processesWith = (mark: string): readonly MarkedProcess[] => allMarked().get(mark) ?? [];

/** Processes without a mark at the last look. A process gets its mark at its start, or never. */
let unmarked: ReadonlySet<string> = new Set();
let lastLook: { readonly atMs: number; readonly found: ReturnType<typeof allMarked> } | null = null;

/** Like `processesWith`, but the result may be a moment old. Several watchers then share one look at all processes of the machine. */
export function recentProcessesWith(mark: string, maxAgeMs: number): readonly MarkedProcess[] {
  if (lastLook === null || performance.now() - lastLook.atMs > maxAgeMs)
    lastLook = { atMs: performance.now(), found: allMarked(unmarked) };
  return lastLook.found.get(mark) ?? [];
}

/** Returns all living processes with any mark, by mark. @param others processes that need no look */
function allMarked(others: ReadonlySet<string> = new Set()): ReadonlyMap<string, readonly MarkedProcess[]> {
  const found = new Map<string, MarkedProcess[]>();
  const withoutMark = new Set<string>();
  for (const pid of processIds()) {
    try {
      const [, mark] = others.has(pid)
        ? []
        : (PATTERN.exec(readFileSync(`/proc/${pid}/environ`, 'latin1')) ?? []);
      if (mark === undefined) {
        withoutMark.add(pid);
        continue;
      }
      const pages = Number(readFileSync(`/proc/${pid}/statm`, 'latin1').split(' ')[1]);
      if (pages === 0) continue;
      const same = found.get(mark) ?? [];
      same.push({ pid: Number(pid), memoryMib: (pages * PAGE_KIB) / 1024 });
      found.set(mark, same);
    } catch {
      // The process has ended meanwhile, or belongs to another user.
    }
  }
  unmarked = withoutMark;
  return found;
}

let hasProc: boolean | undefined;

export function canFindMarked(): boolean {
  hasProc ??= processIds().includes(String(process.pid));
  return hasProc;
}

function processIds(): readonly string[] {
  try {
    return readdirSync('/proc').filter(name => /^\d+$/.test(name));
  } catch {
    return [];
  }
}

/** Kills these processes until none are left, because a process may start others before it ends. */
export async function killMarked(mark: string): Promise<void> {
  for (let left = processesWith(mark); left.length > 0; left = processesWith(mark)) {
    for (const { pid } of left) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // The process has already ended.
      }
    }
    await new Promise(resolve => setTimeout(resolve, 20));
  }
}
