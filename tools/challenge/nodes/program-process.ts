/**
 * One process of a node, which can be started, watched, paused and killed together with all processes that it has started.
 *
 * @module
 */

import { Child, type ChildExit, childExitText } from '../../../src/base/system/child.ts';
import type { Watchdog } from '../../../src/base/system/watchdog.ts';
import type { NodeExit } from '../../../src/cluster/supervisor/node-worker.ts';
import type { SupervisedProcess } from '../../../src/cluster/supervisor/supervisor.ts';
import { OwnNodeError, TIMED_OUT } from '../own-node-error.ts';
import { GoPanic } from '../program/go-trace.ts';
import { runnerOf } from '../program/interpreter.ts';
import type { Program } from '../program/program.ts';
import { fileLeftBehind } from '../program/program-files.ts';
import { LineReader } from '../protocol/line-reader.ts';
import { shown } from '../protocol/read-message.ts';
import { InitFailure } from './introduce-node.ts';
import { OutputThrottle } from './output-throttle.ts';

interface ProgramProcessOptions {
  readonly program: Program;
  /** Working directory. */
  readonly directory: string;
  readonly watchdog: Watchdog;
  /** Called for each line on standard output. */
  readonly onOutput: (line: string) => void;
  /** Called for each line on standard error. */
  readonly onLog: (line: string) => void;
  readonly onTooLong: (bytes: number, limit: number) => void;
  /** Called when the program prints more lines than are read, so that it has to wait. */
  readonly onFlood: (linesPerSecond: number) => void;
  readonly onExit?: () => void;
  /** Sends `init` to the program. Resolves when the program is ready. @throws OwnNodeError */
  readonly greet: (process: ProgramProcess) => Promise<void>;
}

/** Maximum length of a line. Longer lines are not valid messages. */
const MAX_LINE_BYTES = 32 * 1024 * 1024;
const MAX_LOG_LINE_BYTES = 64 * 1024;
/** Maximum amount of data that a node has not read yet. Further messages are lost. */
const MAX_UNREAD_BYTES = 32 * 1024 * 1024;
/** Time in which the last output is read after the process has ended. Other processes may keep its pipes open longer. */
const LAST_WORDS_MS = 500;
const KEPT_LINES = 20;

/** Removes this program's own variables, because they may contain passwords and keys. */
export const withoutSecrets = (environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(environment).filter(([name]) => !name.startsWith('RAFTKV_')));

export class ProgramProcess implements SupervisedProcess {
  /** Resolves when the program has replied to `init`. Rejects with the reason if it will not. */
  readonly ready: Promise<void>;
  readonly ended: Promise<NodeExit>;
  readonly #options: ProgramProcessOptions;
  readonly #child: Child;
  readonly #lastLines: string[] = [];
  readonly #panic = new GoPanic();
  #endReason: 'stopped' | 'killed' | null = null;
  #hasEnded = false;
  /** Reason why the program was ended before it was ready. */
  #failure: OwnNodeError | null = null;
  #isHoldingBack = false;
  #output: LineReader | null = null;

  constructor(options: ProgramProcessOptions) {
    this.#options = options;
    const { program, directory: cwd, watchdog } = options;
    this.#child = new Child(program.file, program.args, { cwd, env: withoutSecrets(process.env), watchdog });
    this.#readOutput();
    this.ended = this.#watch();
    this.ready = this.#greet();
    // The supervisor awaits this promise later. An exit before that must not cause an unhandled rejection.
    this.ready.catch(() => {});
  }

  /** Writes bytes that end with a newline. @returns false if the node already has too much unread data */
  write(line: Uint8Array): boolean {
    const { stdin } = this.#child;
    // The pipe of a killed node closes before its exit is reported. That node is not slow.
    if (!stdin?.writable) return true;
    if (stdin.writableLength > MAX_UNREAD_BYTES) return false;
    if (!this.#isHoldingBack) {
      // All messages of one turn are sent in one write.
      this.#isHoldingBack = true;
      stdin.cork();
      process.nextTick(() => {
        this.#isHoldingBack = false;
        stdin.uncork();
      });
    }
    stdin.write(line);
    return true;
  }

  /** Whether the program has printed the beginning of a line without its end. */
  get hasOpenLine(): boolean {
    return this.#output?.hasOpenLine ?? false;
  }

  async kill(): Promise<NodeExit> {
    this.#endReason ??= 'killed';
    this.#child.signal('SIGKILL');
    return this.ended;
  }

  /** Same as `kill`, because the protocol has no message for a clean end. */
  async stop(): Promise<NodeExit> {
    this.#endReason ??= 'stopped';
    this.#child.signal('SIGKILL');
    return this.ended;
  }

  async pause(): Promise<void> {
    this.#child.signal('SIGSTOP');
  }

  resume(): void {
    this.#child.signal('SIGCONT');
  }

  #readOutput(): void {
    const { onOutput, onLog, onTooLong, onFlood } = this.#options;
    const outputGate = new OutputThrottle(this.#child.stdout, onFlood);
    const logGate = new OutputThrottle(this.#child.stderr, onFlood);
    const output = new LineReader(MAX_LINE_BYTES, {
      onLine(line) {
        outputGate.count();
        onOutput(line);
      },
      onTooLong: bytes => onTooLong(bytes, MAX_LINE_BYTES),
    });
    const log = new LineReader(MAX_LOG_LINE_BYTES, {
      onLine: line => {
        logGate.count();
        if (this.#lastLines.push(line) > KEPT_LINES) this.#lastLines.shift();
        this.#panic.add(line);
        onLog(line);
      },
      onTooLong: bytes => onLog(`(a line of ${bytes} bytes)`),
    });
    this.#output = output;
    this.#child.stdout
      .on('data', (chunk: Buffer) => outputGate.pass(() => output.add(chunk)))
      .on('end', () => {
        // A line that our own signal has cut off is no mistake of the program.
        if (this.#endReason === null) output.end();
      });
    this.#child.stderr
      .on('data', (chunk: Buffer) => logGate.pass(() => log.add(chunk)))
      .on('end', () => log.end());
  }

  async #watch(): Promise<NodeExit> {
    const exit = this.#describe(await this.#child.finished(LAST_WORDS_MS));
    this.#hasEnded = true;
    this.#options.onExit?.();
    return exit;
  }

  #describe(exit: ChildExit): NodeExit {
    const exitCode = exit.code ?? -1;
    if (this.#endReason !== null) {
      return { reason: this.#endReason, exitCode, error: null, errorCode: null };
    }
    if (this.#failure !== null) {
      const isSlow = this.#failure instanceof InitFailure && this.#failure.isSilent;
      return {
        reason: 'crashed',
        exitCode,
        error: this.#failure,
        errorCode: isSlow ? TIMED_OUT : this.#failure.code,
      };
    }
    const words = this.#lastWords();
    const { file, isForShell } = this.#options.program;
    // The message comes from a shell that tried to run a program in another language.
    const reason = isForShell
      ? `; a shell ran it, because its first line names no interpreter, such as #!/usr/bin/env ${runnerOf(file)}`
      : '';
    const text =
      exit.error?.message ??
      this.#panic.text(this.#options.program) ??
      `it ended by itself (${childExitText(exit)})${words === '' ? '' : `: ${words}`}${reason}${this.#leftBehindText()}`;
    return {
      reason: 'crashed',
      exitCode,
      error: new OwnNodeError('node-ended', text),
      errorCode: OWN_TIMEOUT.test(words) ? TIMED_OUT : 'node-ended',
    };
  }

  #leftBehindText(): string {
    const { program, directory } = this.#options;
    const file = fileLeftBehind(this.#lastLines, program.directory, directory);
    if (file === null) return '';
    return `; each node runs in a folder of its own: open ${shown(file)} relative to the program's file`;
  }

  /** Returns the last line that names an error, otherwise the last line. Lines that begin with a space or dots are source code in a stack trace. */
  #lastWords(): string {
    const lines = this.#lastLines.filter(line => line.trim() !== '');
    const errorLine = lines.findLast(line => /^(?!\s|\.{3}).*(error|exception|panic|fatal)/i.test(line));
    const line = errorLine ?? lines.at(-1);
    return line === undefined ? '' : shown(line.trim());
  }

  async #greet(): Promise<void> {
    const failed = this.ended.then(({ error }) => {
      throw error ?? new OwnNodeError('node-ended', 'it was stopped while it was starting');
    });
    try {
      await Promise.race([this.#options.greet(this), failed]);
    } catch (error) {
      if (error instanceof OwnNodeError && !this.#hasEnded) this.#failure = error;
      this.#child.signal('SIGKILL');
      throw error;
    }
  }
}

/** Matches the last words of a program that has given up waiting. */
const OWN_TIMEOUT = /time(?:d )?-?out|deadline/i;
