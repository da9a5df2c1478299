/**
 * Renders the program's components for tests: as text, or in Ink with a terminal that only collects its output.
 *
 * @module
 */
import { EventEmitter } from 'node:events';
import * as assert from 'uvu/assert';
import { textWidth } from '../../src/base/display/clusters.ts';
import { loadApp } from '../../tui/app/load-app.ts';
import type { MountedApp } from '../../tui/app/mount.tsx';
import { FullScreen, type TerminalOutput } from '../../tui/ink-workarounds/full-screen.ts';
import { KeyStream } from '../../tui/ink-workarounds/key-stream.ts';
import type { Pointed } from '../../tui/state/pointed.ts';
import type { CommandLanguage } from '../../tui/state/prompt/command-language.ts';
import type { State } from '../../tui/state/state.ts';
import { StateStore } from '../../tui/state/store.ts';
import type { KeyPress } from '../../tui/terminal/input.ts';
import { createTheme, type Theme } from '../../tui/theme/theme.ts';
import { SMALL_LANGUAGE } from './fixtures.ts';

const { mount, screenText } = await loadApp();

const PLAIN = createTheme('dark', 0, false);

export const screenLines = (state: State, language = SMALL_LANGUAGE, theme = PLAIN): readonly string[] =>
  screenText({ state, theme, language }).split('\n');

/** Checks that no row is too wide, and that each row that begins with a frame ends with one in the last column. */
export function assertFits(lines: readonly string[], columns: number): void {
  for (const line of lines) {
    const where = `${columns} columns: ${line}\n${lines.join('\n')}`;
    assert.ok(textWidth(line) <= columns, where);
    if (/^[│┃┌┏└┗]/.test(line)) assert.ok(textWidth(line) === columns && /[│┃┐┓┘┛]$/.test(line), where);
  }
}

export class FakeTerminal extends EventEmitter implements TerminalOutput {
  columns = 80;
  rows = 24;
  writableNeedDrain = false;
  #written = '';

  write(text: string): boolean {
    this.#written += text;
    return true;
  }

  /** Returns the output since the last call. */
  take(): string {
    const written = this.#written;
    this.#written = '';
    return written;
  }
}

interface RunOptions {
  readonly theme?: Theme;
  readonly language?: CommandLanguage;
  readonly onKey?: (key: KeyPress) => void;
  readonly onError?: (error: unknown) => void;
  readonly now?: () => number;
  /** Receives all that Ink writes, at once. */
  readonly onInk?: (text: string) => void;
}

export interface RunningApp extends MountedApp {
  readonly store: StateStore;
  readonly keys: KeyStream;
  readonly terminal: FakeTerminal;
}

export function runApp(state: State, options: RunOptions = {}): RunningApp {
  const { theme = PLAIN, language = SMALL_LANGUAGE, onKey = () => {}, now, onInk } = options;
  const terminal = Object.assign(new FakeTerminal(), { columns: state.columns, rows: state.rows });
  const store = new StateStore(state, now);
  const stdout = new FullScreen({ output: terminal, isAscii: theme.ascii, writeNow: () => {} });
  stdout.open();
  terminal.take();
  if (onInk !== undefined) {
    stdout.write = text => {
      onInk(text);
      return true;
    };
  }
  const keys = new KeyStream();
  const { onError = (error: unknown): void => assert.unreachable(String(error)) } = options;
  const app = mount({
    stdin: keys,
    stdout,
    store,
    themes: () => theme,
    language,
    onKey,
    onError,
  });
  const unmount = (): void => {
    store.close();
    app.unmount();
  };
  return { ...app, unmount, store, keys, terminal };
}

/** Returns Ink's first frame with its colours. */
export function drawnOutput(state: State, theme: Theme): string {
  let output = '';
  const onInk = (text: string): void => {
    output ||= text;
  };
  runApp(state, { theme, onInk }).unmount();
  return output;
}

export function pointedAt(state: State, language: CommandLanguage, column: number, row: number): Pointed {
  const app = runApp(state, { language });
  const pointed = app.pointedAt(column, row);
  app.unmount();
  return pointed;
}

/** Returns the text of the Nodes panel in one line. */
export const ringWords = (screen: string): string =>
  screen.replace(/^(?:┃([^┃]*)┃.*|.*)$/gm, '$1').replace(/\s+/g, ' ');

/** Returns the texts of a node's cells in the Log panel of the overview, while they show commands. */
export function logCells(frame: string, node: number): readonly string[] {
  const row = new RegExp(`[┃│]{2}[ ▶]+n${node} +\\S (.*).$`, 'm').exec(frame)?.[1] ?? '';
  const cells = row.split('│').map(cell => cell.trim().split(/ {2,}| …$/, 1)[0] ?? '');
  return cells.filter(
    cell => /^(?:\d+|✕)(?: |$)/.test(cell) && !/^\d+ (?:wrong|behind|uncommitted)/.test(cell),
  );
}
