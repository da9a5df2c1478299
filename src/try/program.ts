/**
 * Runs a program to its end and leaves none of its processes behind.
 *
 * The program gets its own process group, so that Ctrl-C and the time limit also end the processes that the program
 * started. Standard input is empty, because a repeated run cannot wait for a person.
 *
 * @module
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { relayOutput } from '../base/text/output.js';

export interface ProgramOptions {
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /**
   * `shown`: the output goes to our standard output and standard error; `errors`: all output goes to our standard
   * error; `kept`: nothing is printed.
   */
  readonly output: 'shown' | 'errors' | 'kept';
  readonly limitMs: number;
  /** A line of the shell that starts a server for the program. `serve.ts` runs both. */
  readonly serve?: string | undefined;
  /** For a program that does not end by itself: it is asked to end after this time, and that is not a failure. */
  readonly endAfterMs?: number | undefined;
  /** Aborts the run. The reason of the abort is the signal that the program receives, such as SIGINT. */
  readonly signal?: AbortSignal | undefined;
  /** Called when the program has started, with a function that lists its processes, the first one first. */
  readonly onStart?: (processes: () => readonly number[]) => void;
}

/**
 * `exited`: the program ended by itself; `ended`: its time (`endAfterMs`) was over; `limit`: it reached the time limit;
 * `called-off`: the run was aborted.
 */
type HowItEnded = 'exited' | 'ended' | 'limit' | 'called-off';

export interface ProgramEnd {
  readonly how: HowItEnded;
  /** Exit code as in a shell: 128 plus the number of the signal if a signal ended the program. */
  readonly exitCode: number;
  readonly elapsedMs: number;
  /** Last part of the output. */
  readonly output: string;
  /** Whether processes of the program were still running after the program had exited. They have been ended since. */
  readonly leftProcesses: boolean;
}

/** Thrown if the program does not exist or cannot be executed. */
export class ProgramMissing extends Error {
  override readonly name = 'ProgramMissing';
  readonly code = 'program-missing';
}

/** Time between SIGTERM and SIGKILL. */
const GRACE_MS = 3_000;
/** Time in which child processes may end after the program. */
const SETTLE_MS = 200;
const LOOK_EVERY_MS = 20;

/** @throws ProgramMissing */
export async function runProgram(options: ProgramOptions): Promise<ProgramEnd> {
  const startedAt = performance.now();
  const mark = `${process.pid}-${Math.round(startedAt * 1000)}`;
  const older = new Set(processes());
  const child = start(options, mark);
  const tail = new OutputTail(child);
  const gone = endOf(child, options.words);
  const group = new ProcessGroup(await started(child, gone), mark, older);
  options.onStart?.(() => group.members);
  let how: HowItEnded = 'exited';
  const stop = (reason: HowItEnded, signal: NodeJS.Signals): void => {
    if (how === 'exited') how = reason;
    void group.end(signal);
  };
  const calledOff = (): void => stop('called-off', options.signal?.reason ?? 'SIGTERM');
  const timers = [setTimeout(() => stop('limit', 'SIGTERM'), options.limitMs)];
  if (options.endAfterMs !== undefined)
    timers.push(setTimeout(() => stop('ended', 'SIGTERM'), options.endAfterMs));
  if (options.signal?.aborted) calledOff();
  options.signal?.addEventListener('abort', calledOff, { once: true });
  try {
    const exitCode = await gone;
    const elapsedMs = performance.now() - startedAt;
    const leftProcesses = how === 'exited' && !(await group.isGoneWithin(SETTLE_MS));
    if (how !== 'exited' || leftProcesses) await group.end('SIGTERM');
    return { how, exitCode, elapsedMs, output: await tail.end(), leftProcesses };
  } finally {
    for (const timer of timers) clearTimeout(timer);
    options.signal?.removeEventListener('abort', calledOff);
    group.release();
  }
}

function start({ words, environment, output }: ProgramOptions, mark: string): ChildProcess {
  const [name = '', ...args] = words;
  // Most programs print no colours into a pipe unless they are forced to.
  const hasColours = output === 'shown' && process.stdout.isTTY && process.env.NO_COLOR === undefined;
  const child = spawn(name, args, {
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...(hasColours ? { FORCE_COLOR: '1' } : {}), ...process.env, ...environment, [MARK]: mark },
  });
  if (output === 'kept') return child;
  relayOutput(child.stdout, output === 'shown' ? process.stdout : process.stderr);
  relayOutput(child.stderr, process.stderr);
  return child;
}

/** Resolves with the exit code. */
const endOf = (child: ChildProcess, words: readonly string[]): Promise<number> =>
  new Promise((resolve, reject) => {
    child.once('error', error => reject(missing(words, error)));
    child.once('exit', (code, signal) => resolve(code ?? 128 + (signal ? constants.signals[signal] : 0)));
  });

/** Returns the process id. A program that could not be started has none, and the promise rejects. */
const started = async (child: ChildProcess, gone: Promise<number>): Promise<number> =>
  child.pid ?? (await gone.then(() => 0));

function missing([name = '', ...args]: readonly string[], error: NodeJS.ErrnoException): ProgramMissing {
  const isLine = args.length === 0 && /\s/.test(name);
  if (isLine) return new ProgramMissing(`${name}: no such program; for a line of the shell: sh -c '${name}'`);
  const isFile = statSync(name, { throwIfNoEntry: false })?.isFile() ?? false;
  const why = (isFile ? OF_FILES : OF_OTHERS)[error.code ?? ''];
  return new ProgramMissing(`${name}: ${why ?? error.message}`);
}

const OF_OTHERS: Readonly<Record<string, string>> = {
  ENOENT: 'no such program',
  EACCES: 'it may not be executed',
};
const OF_FILES: Readonly<Record<string, string>> = {
  ENOENT:
    'what its first line names is not there; with line ends of Windows, the end of the line belongs to that name',
  EACCES: 'it may not be executed: chmod +x it, or put the name of what runs it in front',
};

/** The program and all processes that it started. */
class ProcessGroup {
  readonly #id: number;
  readonly #mark: string;
  /** Processes that ran before the program. Their files are not read, which saves most of the time of a look. */
  readonly #older: ReadonlySet<number>;
  readonly #kill = (): void => this.#send('SIGKILL');
  #ending: Promise<void> | null = null;

  constructor(id: number, mark: string, older: ReadonlySet<number>) {
    this.#id = id;
    this.#older = older;
    this.#mark = mark;
    // If our own process exits, the program's processes must end too.
    process.once('exit', this.#kill);
  }

  get members(): readonly number[] {
    const grouped = processes().filter(id => groupOf(id) === this.#id);
    return [...new Set([this.#id, ...grouped, ...this.#marked])];
  }

  get lives(): boolean {
    return isGroupAlive(this.#id) || this.#marked.length > 0;
  }

  /** The processes whose environment has the mark, also daemons that left the group. None if the system does not show the environment. */
  get #marked(): readonly number[] {
    const entry = `${MARK}=${this.#mark}`;
    return processes().filter(id => !this.#older.has(id) && read(id, 'environ').split('\0').includes(entry));
  }

  /**
   * Sends the signal to all processes, and SIGKILL to those that still run after a grace period. A second call with
   * SIGINT kills them at once.
   */
  end(signal: NodeJS.Signals): Promise<void> {
    if (this.#ending !== null && signal === 'SIGINT') this.#send('SIGKILL');
    this.#ending ??= this.#end(signal);
    return this.#ending;
  }

  release(): void {
    process.off('exit', this.#kill);
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    if (!this.lives) return;
    this.#send(signal);
    if (await this.isGoneWithin(GRACE_MS)) return;
    this.#send('SIGKILL');
    await this.isGoneWithin(GRACE_MS);
  }

  async isGoneWithin(limitMs: number): Promise<boolean> {
    const until = performance.now() + limitMs;
    while (this.lives) {
      if (performance.now() > until) return false;
      await sleep(LOOK_EVERY_MS);
    }
    return true;
  }

  #send(signal: NodeJS.Signals): void {
    for (const target of [-this.#id, ...this.#marked]) {
      try {
        process.kill(target, signal);
      } catch {
        // The process has ended in the meantime.
      }
    }
  }
}

/** Environment variable that marks a program and all processes that it starts. */
const MARK = 'RAFTKV_TRY';

/** Whether any process of the group is still running. */
function isGroupAlive(id: number): boolean {
  try {
    process.kill(-id, 0);
  } catch {
    return false;
  }
  // The signal also reaches zombies.
  const all = processes();
  return all.length === 0 || all.some(member => groupOf(member) === id);
}

function processes(): readonly number[] {
  try {
    return readdirSync('/proc').map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}

/** Returns the process group, or null if the process has ended. A zombie process counts as ended. */
function groupOf(id: number): number | null {
  // The process name in parentheses may contain any character, also spaces and parentheses.
  const [state, , group] = read(id, 'stat')
    .replace(/^.*\) /s, '')
    .split(' ');
  return state === undefined || state === 'Z' || state === 'X' ? null : Number(group);
}

function read(id: number, file: string): string {
  try {
    return readFileSync(`/proc/${id}/${file}`, 'latin1');
  } catch {
    // The process has ended or belongs to another user.
    return '';
  }
}

const MAX_BYTES = 32 * 1024;
/** Timeout for reading the rest of the pipes after all writing processes have ended. */
const REST_MS = 1_000;

/** Keeps the last part of a program's output, however long the output is. */
class OutputTail {
  readonly #streams: readonly NodeJS.ReadableStream[];
  #chunks: Buffer[] = [];
  #held = 0;
  #isCut = false;

  constructor({ stdout, stderr }: ChildProcess) {
    this.#streams = [stdout, stderr].filter(stream => stream !== null);
    for (const stream of this.#streams) stream.on('data', (chunk: Buffer) => this.#add(chunk));
  }

  /** Waits until the output ends, and returns whole lines of at most 32 KiB. */
  async end(): Promise<string> {
    const signal = AbortSignal.timeout(REST_MS);
    await Promise.allSettled(this.#streams.map(stream => finished(stream, { signal })));
    this.#shorten();
    const text = Buffer.concat(this.#chunks).toString('utf8');
    return this.#isCut ? text.replace(/^[^\n]*\n/, '') : text;
  }

  #add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#held += chunk.length;
    if (this.#held > 4 * MAX_BYTES) this.#shorten();
  }

  #shorten(): void {
    if (this.#held <= MAX_BYTES) return;
    this.#chunks = [Buffer.from(Buffer.concat(this.#chunks).subarray(-MAX_BYTES))];
    this.#held = MAX_BYTES;
    this.#isCut = true;
  }
}
