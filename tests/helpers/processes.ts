/**
 * Finds other processes on this machine.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { hasProc, readProc } from '../../src/base/system/proc-files.ts';
import { listProcesses } from '../../src/base/system/process-table.ts';

/** Returns the command line of each running process, with spaces between the words. */
export const commandLines = (): readonly string[] =>
  hasProc()
    ? listProcesses().map(({ pid }) => readProc(`${pid}/cmdline`).replaceAll('\0', ' ').trim())
    : spawnSync('ps', ['axww', '-o', 'command='], { encoding: 'utf8' })
        .stdout.split('\n')
        .map(line => line.trim());

/** Returns whether a process with exactly this command line is running. */
export const isRunning = (words: readonly string[]): boolean => commandLines().includes(words.join(' '));

export const childrenOf = (pid: number): readonly number[] =>
  listProcesses().flatMap(one => (one.parent === pid ? [one.pid] : []));
