/**
 * Controls the process of a row from outside, so that a run which computes or hangs cannot delay the deadline.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { Child, childExitText } from '../../../src/base/system/child.ts';
import type { Watchdog } from '../../../src/base/system/watchdog.ts';
import type { Reply, Run } from './protocol.ts';

const PROGRAM = join(import.meta.dirname, 'row-program.ts');
/** Only this many characters of a process's output are kept. */
const KEPT_OUTPUT = 8_000;
const LAST_OUTPUT_MS = 2_000;

export type Outcome = Reply | { readonly kind: 'cut' };

export interface ProcessOptions {
  /** URL of the module that exports `ROWS`. */
  readonly table: string;
  /** Cuts all runs. */
  readonly signal: AbortSignal;
  /** A run that takes longer fails. */
  readonly hangMs: number;
  readonly onOutput?: (text: string) => void;
}

export class RowProcess {
  /** The process's `os.tmpdir()`. */
  readonly folder = mkdtempSync(join(tmpdir(), 'search-'));
  output = '';
  readonly #child: Child;
  readonly #options: ProcessOptions;
  readonly #replies: AsyncIterator<string>;
  readonly #ended: Promise<string>;

  constructor(name: string, options: ProcessOptions, watchdog: Watchdog) {
    const input = new PassThrough();
    this.#options = options;
    this.#replies = createInterface({ input })[Symbol.asyncIterator]();
    this.#child = new Child(process.execPath, [PROGRAM, options.table, name], {
      // The command that repeats a run sets no variables, so these must not influence the run.
      env: { ...process.env, TMPDIR: this.folder, TEST_SEED: undefined, RAFTKV_LONG_TESTS: undefined },
      watchdog,
      followsDaemons: true,
      onExtraOutput: chunk => input.writable && input.write(chunk),
    });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        if (options.onOutput) options.onOutput(text);
        else this.output = (this.output + text).slice(-KEPT_OUTPUT);
      });
    }
    this.#ended = this.#child
      .finished(LAST_OUTPUT_MS)
      .then(childExitText)
      .finally(() => input.end());
  }

  load(): Promise<Outcome> {
    return this.#outcome();
  }

  run(run: Run): Promise<Outcome> {
    this.output = '';
    this.#child.stdin?.write(`${JSON.stringify(run)}\n`);
    return this.#outcome();
  }

  /** Kills the process, and all processes that it has started. */
  async end({ keepsFiles }: { readonly keepsFiles: boolean }): Promise<void> {
    this.#child.signal('SIGKILL');
    await this.#ended;
    if (!keepsFiles) rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #outcome(): Promise<Outcome> {
    const { signal, hangMs } = this.#options;
    return new Promise(resolve => {
      const settle = (outcome: Outcome): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', cut);
        resolve(outcome);
      };
      const cut = (): void => settle({ kind: 'cut' });
      const fail = (text: string): void => settle({ kind: 'failed', text });
      const timer = setTimeout(fail, hangMs, `the run hangs: no result after ${hangMs / 1000} s`);
      signal.addEventListener('abort', cut);
      void this.#replies.next().then(async ({ done, value }) => {
        if (done) fail(`the process ended without a result: ${await this.#ended}`);
        else settle(JSON.parse(value));
      });
    });
  }
}
