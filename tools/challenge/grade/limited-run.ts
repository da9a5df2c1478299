/**
 * Runs a command with limits on time and memory. Afterwards none of its processes and temporary files are left.
 *
 * @module
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../../../src/base/system/child.ts';
import { canListProcesses } from '../../../src/base/system/process-table.ts';
import type { Watchdog } from '../../../src/base/system/watchdog.ts';
import { withoutSecrets } from '../nodes/program-process.ts';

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
  { readonly kind: 'time' | 'interrupted' } | { readonly kind: 'memory'; readonly usedMib: number };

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

/** Returns a warning that names the limits which this system cannot enforce, or null. */
export const unenforcedText = (): string | null =>
  canListProcesses()
    ? null
    : 'this system has neither /proc nor ps: --memory is not enforced, and a daemon that a program starts is not ended';

export async function limitedRun(
  [file = '', ...args]: readonly string[],
  cwd: string,
  { memoryMib, timeMs, watchdog, signal, isWarned = false, dialogue }: RunOptions,
): Promise<Ended> {
  if (signal.aborted) return { output: '', errors: '', limit: { kind: 'interrupted' }, exitCode: null };
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-grade-'));
  const inherited = dialogue === undefined ? process.env : withoutSecrets(process.env);
  const env = { ...inherited, TMPDIR: scratch };
  const child = new Child(file, args, { cwd, env, watchdog, followsDaemons: true });
  let limit: Limit | null = null;
  const kill = (): void => child.signal('SIGKILL');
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
  if (dialogue === undefined) child.stdin?.end();
  else child.stdin?.write(`${dialogue.line}\n`);
  const interrupt = (): void => stop({ kind: 'interrupted' });
  signal.addEventListener('abort', interrupt, { once: true });
  let timer = setTimeout(() => {
    if (!isWarned) return stop({ kind: 'time' });
    limit ??= { kind: 'time' };
    child.signalFirst('SIGINT');
    timer = setTimeout(kill, WARNING_MS);
  }, timeMs);
  const watch = setInterval(() => {
    // Without a dialogue, the first process is the judge.
    const used = child.processes(WATCH_MS).filter(({ pid }) => pid !== child.pid || dialogue !== undefined);
    const usedMib = used.reduce((sum, one) => sum + one.residentBytes, 0) / 2 ** 20;
    if (usedMib > memoryMib) stop({ kind: 'memory', usedMib });
  }, WATCH_MS);
  await child.exited;
  clearTimeout(timer);
  clearInterval(watch);
  const { code: exitCode } = await child.finished(LAST_OUTPUT_MS);
  signal.removeEventListener('abort', interrupt);
  for (const stream of [child.stdin, child.stdout, child.stderr]) stream?.destroy();
  rmSync(scratch, { recursive: true, force: true });
  return { ...texts, limit, exitCode };
}
