/**
 * Runs test files in a process and monitors it from outside, because uvu offers neither isolation nor timeouts.
 *
 * @module
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { isWindows } from '../../src/base/system/windows.ts';
import { newBugFile, takeBugs } from './bug-file.ts';
import { FILES_FD, judge, NEXT_MARK, type Result } from './result.ts';

/** A file that keeps printing is killed after this multiple of the timeout. */
const MAX_LIMITS = 5;
const RUN_FILES = join(import.meta.dirname, 'run-files.ts');
/** Node.js keeps each module here without its types. Code from this cache has no counters for coverage. */
const COMPILE_CACHE = join(import.meta.dirname, '../../node_modules/.cache/compiled');

const running = new Set<ChildProcess>();

/** Kills a process with all processes that it has started. They could otherwise occupy the ports of the next run. */
function end(child: ChildProcess): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The process group no longer exists, or this system has no process groups.
    child.kill('SIGKILL');
  }
}

function timeoutText(output: string, timeoutMs: number): string {
  const hasEnded = /^\s*Total:\s+\d+$/m.test(output);
  const leak = '; its tests had ended, so it has left a timer, socket, thread or process open';
  return `killed after ${timeoutMs} ms without a word${hasEnded ? leak : ''}`;
}

export function endAll(): void {
  for (const child of running) end(child);
}

/**
 * Runs files of `root` in one process until there are no more, or until a file ends the process or prints nothing for `timeoutMs`. Reports
 * each file as soon as it has finished.
 *
 * @param next returns the next file; undefined if this process gets no more
 * @param hasOwnGroup false if the caller's process group is killed from outside
 */
export function runInProcess(
  root: string,
  next: () => string | undefined,
  timeoutMs: number,
  tell: (result: Result) => void,
  hasOwnGroup = true,
): Promise<void> {
  return new Promise(resolve => {
    const bugFile = newBugFile();
    const child = spawn(process.execPath, [RUN_FILES], {
      // With NODE_EXTRA_CA_CERTS, every Node.js process reads all certificates when it starts, which takes three times as long as the rest
      // of the start. Only the tests that install packages need them.
      env: {
        ...process.env,
        FORCE_COLOR: '0',
        NODE_EXTRA_CA_CERTS: undefined,
        TEST_REGISTRY_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS,
        TEST_NO_SKIPS: undefined,
        RAFTKV_BUG_LOG: bugFile,
        NODE_COMPILE_CACHE: process.env.NODE_V8_COVERAGE === undefined ? COMPILE_CACHE : undefined,
      },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      // Creates a separate process group. Windows has none, and would open a console window for each program that a test starts. There,
      // Node.js ends the children of a process together with that process.
      detached: hasOwnGroup && !isWindows(),
    });
    running.add(child);
    const files = child.stdio[FILES_FD] as Writable;
    // The process may have ended before it reads the file.
    files.on('error', () => undefined);
    // A process that ends before it asks for a file counts as a failure of the first one.
    let waiting = next();
    let file = waiting;
    let output = '';
    let startedAt = performance.now();
    let timedOut = false;
    const timer = setTimeout(() => {
      timedOut = true;
      end(child);
      // Processes that have left the group can survive and keep these streams open.
      child.stdout?.destroy();
      child.stderr?.destroy();
    }, timeoutMs);
    const finish = (verdict: string): void => {
      const bugs = takeBugs(bugFile);
      const end = bugs === '' ? verdict : 'raftkv has a bug';
      if (file !== undefined) tell(judge(file, output + bugs, end, performance.now() - startedAt));
    };
    const giveNext = (): void => {
      const given = waiting ?? next();
      // The exit code belongs to the last file, so its result is known when the process has ended.
      if (given === undefined) return void files.end();
      if (waiting === undefined) finish('');
      waiting = undefined;
      file = given;
      output = '';
      startedAt = performance.now();
      files.write(join(root, given));
    };
    const collect = (chunk: string): void => {
      const [first = '', ...others] = chunk.split(NEXT_MARK);
      output += first;
      for (const text of others) {
        giveNext();
        output += text;
      }
      if (performance.now() - startedAt < MAX_LIMITS * timeoutMs) timer.refresh();
    };
    child.stdout?.setEncoding('utf8').on('data', collect);
    child.stderr?.setEncoding('utf8').on('data', collect);
    child.on('close', code => {
      clearTimeout(timer);
      end(child);
      running.delete(child);
      finish(timedOut ? timeoutText(output, timeoutMs) : code === 0 ? '' : `exit ${code}`);
      resolve();
    });
  });
}
