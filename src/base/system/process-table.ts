/**
 * Describes the running processes of this machine, from `/proc` or else from `ps`. A zombie process counts as ended.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { hasProc, listProc, readProc } from './proc-files.ts';

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly processorMs: number;
  readonly residentBytes: number;
}

/** Linux counts in hundredths of a second. */
const TICK_MS = 10;
const MAX_PS_BYTES = 256 * 2 ** 20;

/** Returns the fields of `/proc/PID/stat` from the third on. The second field, a name in parentheses, may contain any character. */
function statFields(pid: number): readonly string[] {
  const stat = readProc(`${pid}/stat`);
  return stat === '' ? [] : stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

const isZombie = (state = ''): boolean => /^[ZX]/.test(state);

function fromProc(pid: number): readonly ProcessInfo[] {
  const fields = statFields(pid);
  if (fields.length === 0 || isZombie(fields[0])) return [];
  const [parent = 0, group = 0, user = 0, system = 0] = [1, 2, 11, 12].map(at => Number(fields[at]));
  return [
    {
      pid,
      parent,
      group,
      processorMs: (user + system) * TICK_MS,
      // `stat` counts pages, whose size differs between machines.
      get residentBytes() {
        return 1024 * Number(/^VmRSS:\s+(\d+)/m.exec(readProc(`${pid}/status`))?.[1] ?? 0);
      },
    },
  ];
}

/** Runs `ps` with options that procps and macOS both know. Returns the lines, or null if `ps` is missing. */
function ps(...args: readonly string[]): readonly string[] | null {
  const { error, stdout } = spawnSync('ps', args, { encoding: 'latin1', maxBuffer: MAX_PS_BYTES });
  return error === undefined ? stdout.split('\n').filter(line => line !== '') : null;
}

/** Reads `1-02:03:04` of procps and `0:01.25` of macOS. */
function durationMs(text: string): number {
  const [clock = '', days = 0] = text.split('-').reverse();
  const seconds = clock.split(':').reduce((sum, part) => 60 * sum + Number(part), 0);
  return 1_000 * (86_400 * Number(days) + seconds);
}

function fromPs(...selection: readonly string[]): readonly ProcessInfo[] {
  const columns = ['pid', 'ppid', 'pgid', 'rss', 'time', 'stat'].flatMap(name => ['-o', `${name}=`]);
  return (ps(...selection, ...columns) ?? []).flatMap(line => {
    const words = line.trim().split(/\s+/);
    const [pid = 0, parent = 0, group = 0, kib = 0] = words.map(Number);
    if (isZombie(words[5])) return [];
    return [{ pid, parent, group, processorMs: durationMs(words[4] ?? ''), residentBytes: kib * 1024 }];
  });
}

const procIds = (): number[] => listProc('').map(Number).filter(Number.isInteger);

/** Whether this system shows its processes. If not, the other functions find none. */
export const canListProcesses = (): boolean => processInfo(process.pid) !== null;

let lastList = { atMs: -Infinity, processes: [] as readonly ProcessInfo[] };

/** @param maxAgeMs lets several watchers share one look at all processes of the machine */
export function listProcesses(maxAgeMs = 0): readonly ProcessInfo[] {
  if (performance.now() - lastList.atMs >= maxAgeMs)
    lastList = { processes: hasProc() ? procIds().flatMap(fromProc) : fromPs('-A'), atMs: performance.now() };
  return lastList.processes;
}

/** Returns null if the process has ended. */
export const processInfo = (pid: number): ProcessInfo | null =>
  (hasProc() ? fromProc(pid) : fromPs('-p', String(pid)))[0] ?? null;

/** Returns the start time in clock ticks since boot, `ended` for a zombie process, or an empty string if the time is unknown. */
export function processStart(pid: number): string {
  const fields = statFields(pid);
  return isZombie(fields[0]) ? 'ended' : (fields[19] ?? '');
}

/**
 * Returns a function that finds the processes with the environment variable `name`. A daemon can leave its process group, but keeps its
 * environment. Call this before the first such process starts: the function skips older processes, which saves most of its time.
 */
export function variableFinder(name: string): () => readonly number[] {
  if (!hasProc()) {
    // Without a dash, `e` adds the environment to the command on both systems.
    const lines = (): readonly string[] => ps('axeww', '-o', 'pid=', '-o', 'command=') ?? [];
    return () => lines().flatMap(line => (line.includes(` ${name}=`) ? [Number.parseInt(line, 10)] : []));
  }
  let unmarked = procIds();
  return () => {
    const others = new Set(procIds());
    // The system may give the id of an ended process to a new one.
    unmarked = unmarked.filter(pid => others.delete(pid));
    return [...others].filter(pid => {
      const environment = readProc(`${pid}/environ`);
      const isMarked = `\0${environment}`.includes(`\0${name}=`);
      // A process has the variable from its start or never, but its environment is empty during exec(2).
      if (!isMarked && environment !== '') unmarked.push(pid);
      return isMarked;
    });
  };
}
