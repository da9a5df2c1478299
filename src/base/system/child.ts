/**
 * Starts a program in a process group of its own, and ends it together with all processes that it has started.
 *
 * @module
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import type { Readable, Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { addSecretsOfVariables } from '../text/secrets.ts';
import { listProcesses, type ProcessInfo, variableFinder } from './process-table.ts';
import type { Watchdog } from './watchdog.ts';
import { demandPosix } from './windows.ts';

export interface ChildOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Kills the group if this process dies, also after SIGKILL. */
  readonly watchdog?: Watchdog;
  /** Whether processes that leave the group still belong to the child. Finding them takes a look at all processes. */
  readonly followsDaemons?: boolean;
  /** If false, standard input is `/dev/null`. */
  readonly hasInput?: boolean;
  /** Receives what the program writes to descriptor 3. */
  readonly onExtraOutput?: (chunk: Buffer) => void;
}

export interface ChildExit {
  /** Null if a signal ended the process, or if it did not start. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Why the process did not start. */
  readonly error: NodeJS.ErrnoException | null;
}

/** Returns `SIGKILL` or `exit code 3`. */
export const childExitText = ({ code, signal }: ChildExit): string => signal ?? `exit code ${code ?? -1}`;

const POLL_MS = 20;

/** Returns false if no such process or group exists. */
function send(target: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, signal);
  } catch {
    return false;
  }
}

export class Child {
  /** Undefined if the program did not start. */
  readonly pid: number | undefined;
  /** Resolves when the first process has ended. Other processes may still run. */
  readonly exited: Promise<ChildExit>;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Ignores writes after the end of the program. Null without `hasInput`. */
  readonly stdin: Writable | null;
  readonly #first: ChildProcess;
  readonly #closed: Promise<void>;
  readonly #findDaemons: () => readonly number[];
  readonly #watchdog: Watchdog | undefined;
  #isReleased = false;

  /** @throws OperationFailed on Windows, which has no process groups */
  constructor(file: string, args: readonly string[], options: ChildOptions = {}) {
    demandPosix('a feature that starts another program');
    const { cwd, env = process.env, watchdog, followsDaemons = false, hasInput = true } = options;
    // The program may print its variables.
    addSecretsOfVariables(Object.entries(env));
    // Each child has a variable of its own, so the children of a child keep the marks of both.
    const mark = followsDaemons ? `CHILD_OF_RAFTKV_${randomBytes(8).toString('hex')}` : null;
    this.#findDaemons = mark === null ? () => [] : variableFinder(mark);
    const first = spawn(file, args, {
      cwd,
      env: mark === null ? env : { ...env, [mark]: '1' },
      detached: true,
      stdio: [
        hasInput ? 'pipe' : 'ignore',
        'pipe',
        'pipe',
        ...(options.onExtraOutput ? ['pipe' as const] : []),
      ],
    });
    if (options.onExtraOutput) first.stdio[3]?.on('data', options.onExtraOutput);
    this.#first = first;
    this.#watchdog = watchdog;
    this.pid = first.pid;
    this.stdout = first.stdout as Readable;
    this.stderr = first.stderr as Readable;
    this.stdin = first.stdin?.on('error', () => {}) ?? null;
    if (this.pid !== undefined) watchdog?.addGroup(this.pid);
    this.exited = new Promise(resolve => {
      first.on('error', error => resolve({ code: null, signal: null, error }));
      first.once('exit', (code, signal) => resolve({ code, signal, error: null }));
    });
    this.#closed = new Promise(resolve => first.once('close', () => resolve()));
  }

  /** Returns the running processes of the child, the first process first. Empty if the system does not show its processes. */
  processes(maxAgeMs = 0): readonly ProcessInfo[] {
    const daemons = new Set(this.#findDaemons());
    return listProcesses(maxAgeMs)
      .filter(({ pid, group }) => group === this.pid || daemons.has(pid))
      .sort((a, b) => Number(b.pid === this.pid) - Number(a.pid === this.pid));
  }

  /** Sends a signal to all processes. */
  signal(signal: NodeJS.Signals): void {
    if (this.pid === undefined || this.#isReleased) return;
    for (const target of [-this.pid, ...this.#findDaemons()]) send(target, signal);
  }

  signalFirst(signal: NodeJS.Signals): void {
    this.#first.kill(signal);
  }

  /** Sends `signal`, and SIGKILL to the processes that still run after `graceMs`. Resolves when all have ended. */
  async end(signal: NodeJS.Signals, graceMs: number): Promise<void> {
    this.signal(signal);
    if (await this.isGoneWithin(graceMs)) return;
    // A daemon may start another process before it dies.
    await this.isGoneWithin(graceMs, () => this.signal('SIGKILL'));
  }

  async isGoneWithin(limitMs: number, beforeWait?: () => void): Promise<boolean> {
    const endMs = performance.now() + limitMs;
    while (this.#isAlive()) {
      beforeWait?.();
      if (performance.now() > endMs) return false;
      await sleep(POLL_MS);
    }
    return true;
  }

  /**
   * Waits until the first process has ended, kills the others, and reads the rest of the output. Later signals have no effect, because the
   * system may give the id to another group.
   * @param outputMs timeout for the output, because an unknown process can keep the pipes open
   */
  async finished(outputMs: number): Promise<ChildExit> {
    const exit = await this.exited;
    this.signal('SIGKILL');
    if (this.#findDaemons().length > 0) await this.end('SIGKILL', outputMs);
    this.#isReleased = true;
    if (this.pid !== undefined) this.#watchdog?.removeGroup(this.pid);
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([this.#closed, new Promise(resolve => (timer = setTimeout(resolve, outputMs)))]);
    clearTimeout(timer);
    return exit;
  }

  #isAlive(): boolean {
    if (this.pid === undefined || this.#isReleased) return false;
    if (send(-this.pid, 0)) {
      // A signal also reaches zombie processes.
      const all = listProcesses();
      if (all.length === 0 || all.some(({ group }) => group === this.pid)) return true;
    }
    return this.#findDaemons().length > 0;
  }
}
