/**
 * Finds out whether other programs use the machine. Their load changes every timing, so the figures of a busy machine
 * must not reach the manual.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ProcessTimes, processTimesOf } from './process-usage.ts';

/** Largest mean number of cores that other programs may use. */
const MAX_OTHERS_CORES = 0.2;
const SAMPLE_MS = 2_000;

/** Returns why the figures cannot be trusted, or null on a quiet machine. */
export function busyText(othersCores: number): string | null {
  if (othersCores <= MAX_OTHERS_CORES) return null;
  return `the machine is busy: other programs used ${othersCores.toFixed(2)} cores, and at most ${MAX_OTHERS_CORES} are allowed`;
}

/** Returns the cores that are in use while this program sleeps. That includes the programs of other containers. */
export async function coresInUse(): Promise<number> {
  const busyMs = (): number =>
    cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0);
  const before = busyMs();
  await sleep(SAMPLE_MS);
  return (busyMs() - before) / SAMPLE_MS;
}

/** Adds up the CPU time of all processes except `self`, its descendants and the kernel, which also works for `self`. */
export function secondsOfOthers(processes: readonly ProcessTimes[], self: number): number {
  const parents = new Map(processes.map(({ pid, parent }) => [pid, parent]));
  const isOwn = (pid: number | undefined): boolean =>
    pid !== undefined && (pid === self || isOwn(parents.get(pid)));
  return processes
    .filter(({ pid, isKernel }) => !isKernel && !isOwn(pid))
    .reduce((sum, { secondsWithChildren }) => sum + secondsWithChildren, 0);
}

/** Empty on a system without `/proc`. */
function allProcesses(): readonly ProcessTimes[] {
  const pids = existsSync('/proc/self') ? readdirSync('/proc').filter(name => /^\d+$/.test(name)) : [];
  return pids.flatMap(pid => {
    try {
      return [processTimesOf(readFileSync(`/proc/${pid}/stat`, 'utf8'))];
    } catch {
      // The process has just ended, so its parent has its time.
      return [];
    }
  });
}

/** Returns a function that gives the mean number of cores that other programs have used since this call. */
export function watchOthers(): () => number {
  const startMs = performance.now();
  const before = secondsOfOthers(allProcesses(), process.pid);
  return () =>
    (1000 * (secondsOfOthers(allProcesses(), process.pid) - before)) / (performance.now() - startMs);
}
