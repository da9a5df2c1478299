/**
 * One process of a node whose clock moves only in the steps that it is sent. `runInSteps` in `course/go/0node/loop.go` is the other side.
 *
 * @module
 */

import { Child, childExitText } from '../../../src/base/system/child.ts';
import { processInfo } from '../../../src/base/system/process-table.ts';
import type { Watchdog } from '../../../src/base/system/watchdog.ts';
import { withoutSecrets } from '../nodes/program-process.ts';
import { GoPanic, ownPlaceIn } from '../program/go-trace.ts';
import type { Program } from '../program/program.ts';
import { LineReader } from '../protocol/line-reader.ts';
import { shown } from '../protocol/read-message.ts';
import { faketimeReader } from './faketime-output.ts';

export type StepResult =
  /** `restMs`: the time after which the node needs its next step, if no message arrives. */
  | { readonly kind: 'done'; readonly lines: readonly string[]; readonly restMs: number }
  | { readonly kind: 'exited'; readonly text: string }
  /** The goroutines never all wait, so the fake clock cannot move. */
  | { readonly kind: 'stuck'; readonly text: string };

interface SteppedOptions {
  readonly program: Program;
  readonly directory: string;
  readonly watchdog: Watchdog;
  readonly onLog: (line: string) => void;
}

const MAX_LINE_BYTES = 32 * 1024 * 1024;
const MAX_LOG_LINE_BYTES = 64 * 1024;
/** Processor time, so the load of the machine does not matter. The longest steps of working programs take a tenth of it. */
const SPIN_MS = 2_000;
/** A node that needs this share of a processor for its virtual time is faster in real time. Work on messages does not count. */
const RESTLESS = { share: 0.5, allowanceMs: 5_000, msPerByte: 0.002 } as const;
export const CHECK_MS = 250;
/** Number of checks in a row after which a step that uses no processor time counts as blocked outside Go's scheduler. */
const IDLE_CHECKS = 40;
const TRACE_LINES = 100;
/** What a process does that cannot run in virtual time. */
const STUCK = {
  spins: 'loops without waiting',
  restless: 'keeps the processor busy, as a loop with a time.Sleep of nanoseconds does',
  blocked: 'waits in a system call',
} as const;
const ACTIVE = /\[(?:running|runnable|syscall|IO wait)/;
const ENVIRONMENT = { GOMAXPROCS: '1', GOGC: '400', GOTRACEBACK: 'single' };

const LAST_OUTPUT_MS = 10_000;

const processorMsOf = (pid: number): number => processInfo(pid)?.processorMs ?? 0;

export class SteppedProcess {
  readonly #options: SteppedOptions;
  readonly #child: Child;
  readonly #ended: Promise<void>;
  readonly #panic = new GoPanic();
  #lastWords = '';
  #lines: string[] = [];
  #finish: ((result: StepResult) => void) | null = null;
  #end: StepResult | null = null;
  /** The processor time that the steps so far may take. */
  #limitMs: number = RESTLESS.allowanceMs;
  /** Real time in which a check has found a step running. */
  #busyMs = 0;
  /** What the checks have seen of the current step. */
  #watched: { readonly firstMs: number; lastMs: number; idle: number } | 'begun' | null = null;
  /** Set when the process is told to print its stacks. */
  #stuck: { readonly how: keyof typeof STUCK; readonly trace: string[] } | null = null;
  /** Whether the stack that is being printed belongs to a goroutine that does not wait for another one or for the clock. */
  #isOfActive = false;

  constructor(options: SteppedOptions) {
    this.#options = options;
    const { program, directory, watchdog } = options;
    const env = { ...withoutSecrets(process.env), ...ENVIRONMENT };
    this.#child = new Child(program.file, program.args, { cwd: directory, env, watchdog });
    this.#read();
    this.#ended = this.#child.finished(LAST_OUTPUT_MS).then(exit => {
      this.#end = this.#endOf(exit.error?.message ?? childExitText(exit));
      this.#finish?.(this.#end);
    });
  }

  /** Lets the time pass, and then delivers the messages. */
  step(ms: number, messages: readonly string[]): Promise<StepResult> {
    if (this.#end !== null) return Promise.resolve(this.#end);
    const input = `${ms} ${messages.length}\n${messages.map(line => `${line}\n`).join('')}`;
    this.#limitMs += RESTLESS.share * ms + RESTLESS.msPerByte * input.length;
    this.#child.stdin?.write(input);
    return new Promise(resolve => {
      this.#finish = result => {
        this.#finish = this.#watched = null;
        resolve(result);
      };
    });
  }

  /** Ends a step that does not end by itself, and a process whose steps take too long. Call it every `CHECK_MS`. */
  check(): void {
    const { pid } = this.#child;
    if (this.#finish === null || this.#stuck !== null || pid === undefined) return;
    this.#busyMs += CHECK_MS;
    if (this.#busyMs > this.#limitMs && processorMsOf(pid) > this.#limitMs) {
      // The stacks would not show which of the sleeps is too short.
      this.#stuck = { how: 'restless', trace: [] };
      this.#child.signal('SIGKILL');
      return;
    }
    if (this.#watched === null) {
      this.#watched = 'begun';
      return;
    }
    const usedMs = processorMsOf(pid);
    if (this.#watched === 'begun') this.#watched = { firstMs: usedMs, lastMs: usedMs, idle: 0 };
    const watched = this.#watched;
    watched.idle = usedMs === watched.lastMs ? watched.idle + 1 : 0;
    watched.lastMs = usedMs;
    const spins = usedMs - watched.firstMs >= SPIN_MS;
    if (!spins && watched.idle < IDLE_CHECKS) return;
    this.#stuck = { how: spins ? 'spins' : 'blocked', trace: [] };
    this.#child.signal('SIGQUIT');
    setTimeout(() => this.#child.signal('SIGKILL'), SPIN_MS).unref();
  }

  /** Ends the process between two steps. It writes its persister's bytes first. */
  kill(): Promise<void> {
    this.#child.stdin?.end('kill\n');
    return this.#ended;
  }

  /** Ends the process at once, without its file. */
  discard(): Promise<void> {
    this.#child.signal('SIGKILL');
    return this.#ended;
  }

  #read(): void {
    const output = new LineReader(MAX_LINE_BYTES, {
      onLine: line => {
        if (!/^\d/.test(line)) this.#lines.push(line);
        else if (this.#stuck === null)
          this.#finish?.({ kind: 'done', lines: this.#lines.splice(0), restMs: Number(line) });
      },
      onTooLong: () => undefined,
    });
    const log = new LineReader(MAX_LOG_LINE_BYTES, {
      onLine: line => this.#logged(line),
      onTooLong: () => undefined,
    });
    this.#child.stdout.on('data', (chunk: Buffer) => {
      this.#limitMs += RESTLESS.msPerByte * chunk.length;
      output.add(chunk);
    });
    this.#child.stderr.on('data', faketimeReader(log)).on('end', () => log.end());
  }

  #logged(line: string): void {
    if (this.#stuck !== null) {
      const { trace } = this.#stuck;
      if (line.startsWith('goroutine ')) this.#isOfActive = ACTIVE.test(line);
      else if (this.#isOfActive && trace.length < TRACE_LINES && line.startsWith('\t')) trace.push(line);
      return;
    }
    if (line.trim() !== '') this.#lastWords = line;
    this.#panic.add(line);
    this.#options.onLog(line);
  }

  #endOf(how: string): StepResult {
    const { program } = this.#options;
    if (this.#stuck !== null) {
      const place = ownPlaceIn(this.#stuck.trace, program);
      const guess = this.#stuck.how === 'spins' ? ', or with a time.Sleep of nanoseconds' : '';
      return { kind: 'stuck', text: `${STUCK[this.#stuck.how]}${place === null ? guess : ` near ${place}`}` };
    }
    const words = this.#lastWords === '' ? '' : `: ${shown(this.#lastWords.trim(), 200)}`;
    return { kind: 'exited', text: this.#panic.text(program) ?? `it ended by itself (${how})${words}` };
  }
}
