/**
 * Controls the terminal: raw input, signals, suspension with Ctrl-Z, and restoring the terminal.
 *
 * @module
 */

import { exitCodeOf, onStopSignal } from '../../src/base/system/interrupts.ts';
import { isWindows } from '../../src/base/system/windows.ts';
import { type InputEvent, InputSplitter } from './input.ts';

/** Time after which an incomplete escape sequence is decoded as the Escape key. */
const ESCAPE_WAIT_MS = 30;
/** Timeout for a reply of the terminal. A later reply is still decoded correctly. */
const ANSWER_WAIT_MS = 1_000;
/** Time after which the screen returns if the shell does not suspend the program (no job control). */
const STOP_WAIT_MS = 300;

export interface TerminalEvents {
  onInput(events: readonly InputEvent[]): void;
  onResize(): void;
  /** Called if a signal requests the end, with the exit code for this signal, or if the terminal was closed. */
  onEnd(exitCode: number): void;
}

interface AlternateScreen {
  open(question: string): void;
  close(): void;
}

export class Terminal {
  readonly #screen: AlternateScreen;
  readonly #events: TerminalEvents;
  readonly #splitter = new InputSplitter();
  readonly #cleanUp: (() => void)[] = [];
  #flush: NodeJS.Timeout | null = null;
  #giveUp: NodeJS.Timeout | null = null;
  #onSettled: () => void = () => {};
  #isSuspended = false;

  constructor(screen: AlternateScreen, events: TerminalEvents) {
    this.#screen = screen;
    this.#events = events;
  }

  /** @param question query to the terminal; its replies arrive as input */
  open(question = ''): void {
    const { stdin, stdout } = process;
    stdin.setEncoding('utf8');
    this.#listen(stdin, 'data', (chunk: string) => this.#onData(chunk));
    const onHangup = (): void => this.#events.onEnd(exitCodeOf('SIGHUP'));
    this.#listen(stdin, 'end', onHangup);
    this.#listen(stdin, 'error', onHangup);
    this.#listen(stdout, 'error', onHangup);
    this.#listen(stdout, 'resize', () => this.#events.onResize());
    this.#cleanUp.push(
      onStopSignal(signal => {
        this.#events.onEnd(exitCodeOf(signal));
        return true;
      }),
    );
    this.#listen(process, 'SIGTSTP', () => this.suspend());
    this.#listen(process, 'SIGCONT', () => this.#resume());
    this.#listen(process, 'exit', () => this.release());
    if (question !== '') {
      this.#splitter.awaitAnswer();
      this.#waitForReport();
    }
    this.#take(question);
  }

  /** Resolves when all replies of the terminal have arrived or timed out, so that none of them can reach the shell. */
  async settled(): Promise<void> {
    if (!this.#splitter.isAwaiting) return;
    await new Promise<void>(resolve => {
      this.#onSettled = resolve;
    });
  }

  /** Restores the terminal and stops reading input. */
  close(): void {
    this.release();
    if (this.#flush !== null) clearTimeout(this.#flush);
    if (this.#giveUp !== null) clearTimeout(this.#giveUp);
    for (const remove of this.#cleanUp.splice(0)) remove();
    process.stdin.pause();
    process.stdin.unref();
  }

  /** Restores the terminal synchronously. It may be called from anywhere. */
  release(): void {
    if (process.stdin.isTTY) process.stdin.setRawMode(false);
    this.#screen.close();
  }

  /** Suspends the whole job. Ctrl-Z does the same in a program that does not read single keys. */
  suspend(): void {
    if (this.#isSuspended || isWindows()) return;
    this.#isSuspended = true;
    this.release();
    process.removeAllListeners('SIGTSTP');
    process.kill(0, 'SIGTSTP');
    setTimeout(() => this.#resume(), STOP_WAIT_MS).unref();
  }

  #take(question = ''): void {
    process.stdin.setRawMode(true);
    process.stdin.resume();
    this.#screen.open(question);
  }

  #resume(): void {
    if (!this.#isSuspended) return;
    this.#isSuspended = false;
    this.#listen(process, 'SIGTSTP', () => this.suspend());
    this.#take();
    this.#events.onResize();
  }

  #onData(chunk: string): void {
    if (this.#flush !== null) clearTimeout(this.#flush);
    this.#flush = null;
    this.#emit(this.#splitter.push(chunk));
    if (!this.#splitter.isAwaiting) this.#onSettled();
    if (!this.#splitter.pending) return;
    // A reply that has begun gets the full timeout again, however late the terminal started it.
    if (this.#giveUp !== null) this.#waitForReport();
    this.#flush = setTimeout(() => {
      this.#emit(this.#splitter.flush());
      if (this.#splitter.pending) this.#waitForReport();
    }, ESCAPE_WAIT_MS);
  }

  #waitForReport(): void {
    if (this.#giveUp !== null) clearTimeout(this.#giveUp);
    this.#giveUp = setTimeout(() => {
      this.#giveUp = null;
      this.#emit(this.#splitter.giveUp());
      this.#onSettled();
    }, ANSWER_WAIT_MS);
  }

  #emit(events: readonly InputEvent[]): void {
    if (events.length > 0) this.#events.onInput(events);
  }

  #listen(source: NodeJS.EventEmitter, name: string, listener: (...args: never[]) => void): void {
    const typed = listener as (...args: unknown[]) => void;
    source.on(name, typed);
    this.#cleanUp.push(() => source.off(name, typed));
  }
}
