/**
 * Runs a program to its end and leaves none of its processes behind.
 *
 * The program gets its own process group, so that Ctrl-C and the time limit also end the processes that the program
 * started. Standard input is empty, because a repeated run cannot wait for a person.
 *
 * @module
 */

import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { Child } from '../../src/base/system/child.ts';
import { isFile, isMissingProgram } from '../../src/base/system/search-path.ts';
import { relayOutput } from '../../src/base/text/output.ts';
import type { Launcher, SourceGuard } from './proxy/source/source-guard.ts';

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
  /** Protects the server of `--from`. */
  readonly guard?: SourceGuard | undefined;
  /** For a program that does not end by itself: it is asked to end after this time, and that is not a failure. */
  readonly endAfterMs?: number | undefined;
  /** Awaited before the program or its server is asked to end. The signal tells that it has ended by itself. */
  readonly runOn?: ((ended: AbortSignal) => Promise<void>) | undefined;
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
  /** Only for `ended`: the time after which the program was asked to end. */
  readonly stoppedAfterMs?: number;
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
/** Timeout for reading the rest of the pipes after all writing processes have ended. */
const REST_MS = 1_000;

/** @throws ProgramMissing, and the errors of the guard */
export async function runProgram(options: ProgramOptions): Promise<ProgramEnd> {
  const startedAt = performance.now();
  const guarded = options.guard?.beginRun();
  const child = start(options, guarded?.launcher);
  const tail = new OutputTail(child);
  if (child.pid === undefined) throw missing(options.words, (await child.exited).error ?? new Error());
  const first = child.pid;
  const kill = (): void => child.signal('SIGKILL');
  // If our own process exits, the program's processes must end too.
  process.once('exit', kill);
  options.onStart?.(() => [...new Set([first, ...child.processes().map(({ pid }) => pid)])]);
  let how: HowItEnded = 'exited';
  let ending: Promise<void> | null = null;
  const stop = (reason: HowItEnded, signal: NodeJS.Signals): void => {
    if (how === 'exited') how = reason;
    // Ctrl-C does not wait for the rest of a grace period.
    if (ending !== null && signal === 'SIGINT') kill();
    ending ??= child.end(signal, GRACE_MS);
  };
  const calledOff = (): void => stop('called-off', options.signal?.reason ?? 'SIGTERM');
  const timers = [setTimeout(() => stop('limit', 'SIGTERM'), options.limitMs)];
  const exited = new AbortController();
  let stopped: Pick<ProgramEnd, 'stoppedAfterMs'> = {};
  const endInTime = async (): Promise<void> => {
    await options.runOn?.(exited.signal);
    if (exited.signal.aborted) return;
    stopped = { stoppedAfterMs: performance.now() - startedAt };
    stop('ended', 'SIGTERM');
  };
  if (options.endAfterMs !== undefined) timers.push(setTimeout(() => void endInTime(), options.endAfterMs));
  if (options.signal?.aborted) calledOff();
  options.signal?.addEventListener('abort', calledOff, { once: true });
  try {
    const { code, signal } = await child.exited;
    exited.abort();
    const exitCode = code ?? 128 + (signal ? constants.signals[signal] : 0);
    const elapsedMs = performance.now() - startedAt;
    const leftProcesses = how === 'exited' && !(await child.isGoneWithin(SETTLE_MS));
    if (how !== 'exited' || leftProcesses) await (ending ?? child.end('SIGTERM', GRACE_MS));
    await child.finished(REST_MS);
    const startErrno = await guarded?.end();
    if (startErrno !== undefined) {
      const name = getSystemErrorName(-startErrno);
      throw missing(options.words, Object.assign(new Error(name), { code: name }));
    }
    return { how, exitCode, elapsedMs, ...stopped, output: tail.text(), leftProcesses };
  } finally {
    for (const timer of timers) clearTimeout(timer);
    options.signal?.removeEventListener('abort', calledOff);
    process.off('exit', kill);
  }
}

function start({ words, environment, output }: ProgramOptions, launcher?: Launcher): Child {
  const [name = '', ...args] = [...(launcher?.words ?? []), ...words];
  // Most programs print no colours into a pipe unless they are forced to.
  const hasColours = output === 'shown' && process.stdout.isTTY && process.env.NO_COLOR === undefined;
  const child = new Child(name, args, {
    followsDaemons: true,
    hasInput: false,
    env: {
      ...(hasColours ? { FORCE_COLOR: '1' } : {}),
      ...process.env,
      ...environment,
      ...launcher?.environment,
    },
    ...(launcher === undefined ? {} : { onExtraOutput: launcher.onReport }),
  });
  if (output === 'kept') return child;
  relayOutput(child.stdout, output === 'shown' ? process.stdout : process.stderr);
  relayOutput(child.stderr, process.stderr);
  return child;
}

function missing([name = '', ...args]: readonly string[], error: NodeJS.ErrnoException): ProgramMissing {
  const isLine = args.length === 0 && /\s/.test(name);
  if (isLine) return new ProgramMissing(`${name}: no such program; for a line of the shell: sh -c '${name}'`);
  const code = isMissingProgram(name, error) ? 'ENOENT' : (error.code ?? '');
  const why = (isFile(name) ? OF_FILES : OF_OTHERS)[code];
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

const MAX_BYTES = 32 * 1024;

/** Keeps the last part of a program's output, however long the output is. */
class OutputTail {
  #chunks: Buffer[] = [];
  #held = 0;
  #isCut = false;

  constructor({ stdout, stderr }: Child) {
    for (const stream of [stdout, stderr]) stream.on('data', (chunk: Buffer) => this.#add(chunk));
  }

  /** Returns whole lines of at most 32 KiB. */
  text(): string {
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
