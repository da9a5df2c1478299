/**
 * A real terminal for tests: a shell in tmux, on a separate tmux server.
 *
 * @module
 */

import { execFileSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { saveView } from '../../tui/prompt/view-file.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { childrenOf } from '../helpers/processes.ts';

export function hasTmux(): boolean {
  try {
    execFileSync('tmux', ['-V'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

const AFTER_LINE_MS = 300;
const NO_LEADER_NOTE = 'there is no leader to kill';

let count = 0;

export class TmuxTerminal {
  readonly #socket = `raftkv-test-${process.pid}-${++count}`;

  /** Starts a shell with job control and this environment. Variables with the value undefined are removed. The program starts with `view`; null: as for a new user. */
  constructor(
    columns: number,
    rows: number,
    environment: Readonly<Record<string, string | undefined>>,
    view: 'tables' | null = 'tables',
  ) {
    if (view !== null && environment.XDG_STATE_HOME !== undefined) saveView(environment, view);
    const settings = Object.entries(environment).flatMap(([name, value]) =>
      value === undefined ? ['-u', name] : [`${name}=${value}`],
    );
    const unset = settings.filter((word, at) => word === '-u' || settings[at - 1] === '-u');
    const set = settings.filter(word => !unset.includes(word));
    const shell = ['env', ...unset, ...set, '/bin/sh', '-i'];
    this.#tmux(
      '-f',
      '/dev/null',
      'new-session',
      '-d',
      '-s',
      't',
      '-x',
      `${columns}`,
      '-y',
      `${rows}`,
      ...shell,
    );
  }

  /** Types text without interpreting it. */
  type(text: string): void {
    this.#tmux('send-keys', '-t', 't', '-l', text);
  }

  /** Presses keys by their names in tmux, such as `Enter`, `C-c`, `Escape` and `Up`. */
  press(...keys: readonly string[]): void {
    this.#tmux('send-keys', '-t', 't', ...keys);
  }

  run(line: string): void {
    this.type(line);
    this.press('Enter');
  }

  /**
   * Runs a line in the program's prompt. The pause afterwards is necessary, because keys that follow immediately would belong to the next
   * line. The pause begins when the program has taken the line, which can be late on a busy machine.
   */
  async runInPrompt(line: string): Promise<void> {
    const isOpen = (screen: string): boolean => screen.includes('enter run');
    this.type(`:${line}`);
    await this.waitFor(`the typed line ${line}`, screen => isOpen(screen) && screen.includes(line));
    this.press('Enter');
    await this.waitFor('the end of the command line', screen => !isOpen(screen));
    await delay(AFTER_LINE_MS);
  }

  /** Presses K until the screen shows the result. The key fails during an election, which a busy machine causes at any time. */
  async killLeader(isKilled: (screen: string) => boolean): Promise<void> {
    const failures = (screen: string): string => screen.match(/\S+ you kill leader +✗/g)?.at(-1) ?? '';
    for (;;) {
      const led = await this.waitFor('a leader', screen => /★ n\d/.test(screen));
      const before = failures(led);
      // If the program already knows of the election, it sends no command and shows a note.
      const hasNewNote = (shown: string): boolean =>
        shown.includes(NO_LEADER_NOTE) && !led.includes(NO_LEADER_NOTE);
      this.type('K');
      const screen = await this.waitFor(
        'the kill',
        shown => isKilled(shown) || hasNewNote(shown) || ![before, ''].includes(failures(shown)),
      );
      if (isKilled(screen)) return;
    }
  }

  paste(text: string, isBracketed: boolean): void {
    this.#tmux('set-buffer', text);
    this.#tmux('paste-buffer', '-t', 't', ...(isBracketed ? ['-p'] : []));
  }

  resize(columns: number, rows: number): void {
    this.#tmux('resize-window', '-t', 't', '-x', `${columns}`, '-y', `${rows}`);
  }

  screen(): string {
    return this.#tmux('capture-pane', '-p', '-t', 't');
  }

  /** Returns a property of the tmux pane, such as `alternate_on` or `cursor_flag` (`1` or `0`) or `pane_pid`. */
  fact(name: string): string {
    return this.#tmux('display-message', '-p', '-t', 't', `#{${name}}`).trim();
  }

  /** Returns the running processes that the shell has started. */
  children(): readonly number[] {
    return childrenOf(Number(this.fact('pane_pid')));
  }

  /** Sets the background that the terminal reports on request. */
  background(color: string): void {
    this.#tmux('set-option', '-g', 'window-style', `bg=${color}`);
  }

  /** Waits until a text on the screen has this colour. `codes` is the end of an escape sequence. */
  async waitForColor(codes: string, limitMs = HANG_MS): Promise<void> {
    const endMs = performance.now() + limitMs;
    while (!this.#tmux('capture-pane', '-e', '-p', '-t', 't').includes(codes)) {
      if (performance.now() > endMs) throw new Error(`no ${codes} on\n${this.screen()}`);
      await delay(40);
    }
  }

  /** Pauses between two pieces of input. This pause is part of the tested behaviour. */
  pause(ms: number): Promise<void> {
    return delay(ms);
  }

  /**
   * Waits until the condition holds, and returns the screen.
   *
   * @throws Error with the screen after a timeout
   */
  async waitFor(what: string, holds: (screen: string) => boolean, limitMs = HANG_MS): Promise<string> {
    const endMs = performance.now() + limitMs;
    for (;;) {
      const screen = this.screen();
      if (holds(screen)) {
        // tmux may have read only the upper part of this frame.
        const later = this.screen();
        return holds(later) ? later : screen;
      }
      if (performance.now() > endMs) throw new Error(`waited for ${what}; the screen is\n${screen}`);
      await delay(40);
    }
  }

  close(): void {
    try {
      this.#tmux('kill-server');
    } catch {
      // The process has already ended.
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #tmux(...args: readonly string[]): string {
    return execFileSync('tmux', ['-L', this.#socket, ...args], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }
}
