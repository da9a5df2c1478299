/**
 * Runs a command with limits on time and memory. Afterwards none of its processes and temporary files are left.
 *
 * @module
 */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Watchdog } from '../../cluster/external/process-nodes/watchdog.js';
import { withoutSecrets } from '../nodes/program-process.js';
import { killMarked, MARK } from './marked-processes.js';
import { processesOf } from './memory-use.js';

export interface RunLimits {
  /** Memory limit of all processes that the command starts. */
  readonly memoryMib: number;
  readonly timeMs: number;
  /** Kills the registered processes if this program ends early. */
  readonly watchdog: Watchdog;
  readonly signal: AbortSignal;
}

interface RunOptions extends RunLimits {
  /** Whether the command gets Ctrl-C at its time limit, and some time to print what it has so far. */
  readonly isWarned?: boolean;
  /** A line for standard input. The command is ended as soon as its output matches `until`. */
  readonly dialogue?: { readonly line: string; readonly until: RegExp };
}

export type Limit =
  | { readonly kind: 'time' | 'interrupted' }
  | { readonly kind: 'memory'; readonly usedMib: number };

export interface Ended {
  readonly output: string;
  readonly errors: string;
  /** Limit that ended the command early, or null. */
  readonly limit: Limit | null;
  readonly exitCode: number | null;
}

const WATCH_MS = 250;
/** Time to read the last output of an ended process whose pipes stay open. */
const LAST_OUTPUT_MS = 10_000;
const WARNING_MS = 30_000;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

export async function limitedRun(
  [file = '', ...args]: readonly string[],
  cwd: string,
  { memoryMib, timeMs, watchdog, signal, isWarned = false, dialogue }: RunOptions,
): Promise<Ended> {
  if (signal.aborted) return { output: '', errors: '', limit: { kind: 'interrupted' }, exitCode: null };
  const mark = randomUUID();
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-grade-'));
  const inherited = dialogue === undefined ? process.env : withoutSecrets(process.env);
  const child = spawn(file, args, {
    cwd,
    detached: true,
    env: { ...inherited, [MARK]: mark, TMPDIR: scratch },
  });
  const { pid } = child;
  if (pid !== undefined) watchdog.add(-pid);
  let limit: Limit | null = null;
  const kill = (): void => {
    void killMarked(mark);
    child.kill('SIGKILL');
  };
  const stop = (why: Limit): void => {
    limit ??= why;
    kill();
  };
  const texts = { output: '', errors: '' };
  const keep = (name: keyof typeof texts) => (text: string) => {
    if (texts[name].length < MAX_OUTPUT_BYTES) texts[name] += text;
    if (name === 'output' && dialogue?.until.test(text)) kill();
  };
  child.stdout.setEncoding('utf8').on('data', keep('output'));
  child.stderr.setEncoding('utf8').on('data', keep('errors'));
  child.stdin.on('error', () => {});
  if (dialogue === undefined) child.stdin.end();
  else child.stdin.write(`${dialogue.line}\n`);
  const interrupt = (): void => stop({ kind: 'interrupted' });
  signal.addEventListener('abort', interrupt, { once: true });
  let timer = setTimeout(() => {
    if (!isWarned) return stop({ kind: 'time' });
    limit ??= { kind: 'time' };
    child.kill('SIGINT');
    timer = setTimeout(kill, WARNING_MS);
  }, timeMs);
  const watch = setInterval(() => {
    // The judge process has the mark too.
    const used = processesOf(pid ?? -1, mark, WATCH_MS).filter(
      one => one.pid !== pid || dialogue !== undefined,
    );
    const usedMib = used.reduce((sum, one) => sum + one.memoryMib, 0);
    if (usedMib > memoryMib) stop({ kind: 'memory', usedMib });
  }, WATCH_MS);
  let lastOutput: NodeJS.Timeout | undefined;
  const exitCode = await new Promise<number | null>(resolve => {
    child.once('error', () => resolve(null));
    // All output has been read.
    child.once('close', resolve);
    // A daemon may keep the pipes open.
    child.once('exit', code => {
      clearTimeout(timer);
      void killMarked(mark);
      lastOutput = setTimeout(() => resolve(code), LAST_OUTPUT_MS);
    });
  });
  clearTimeout(lastOutput);
  clearTimeout(timer);
  clearInterval(watch);
  signal.removeEventListener('abort', interrupt);
  if (pid !== undefined) watchdog.remove(-pid);
  for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
  await killMarked(mark);
  rmSync(scratch, { recursive: true, force: true });
  return { ...texts, limit, exitCode };
}
