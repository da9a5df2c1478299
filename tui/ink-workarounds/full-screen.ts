/**
 * The `stdout` of Ink: the alternate screen of the terminal, which is restored however the program ends.
 *
 * Reason: Ink 8 replaces the end of a row from a column that it has measured, but terminals disagree about the width of some
 * characters. It also erases before it writes, which can flicker, and clears the screen for each full frame on Windows. So this
 * stream takes whole frames from Ink, and overwrites the rows that have changed.
 * Ends with: no version is known to. Check `incrementalRendering` and `alternateScreen` at each upgrade.
 *
 * @module
 */
import { EventEmitter } from 'node:events';
import { writeSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { isSimple, textWidth } from '../../src/base/display/clusters.ts';
import { asciiOutput } from '../terminal/ascii-output.ts';

/** The part of a terminal's output stream that this module uses. */
export interface TerminalOutput extends NodeJS.EventEmitter {
  readonly columns: number;
  readonly rows: number;
  readonly writableNeedDrain: boolean;
  write(text: string): boolean;
}

/** Alternate screen, hidden cursor, no line wrap, bracketed paste, and reports of background changes. */
const ENTER = '\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h\x1b[?2031h';
const HOME = '\x1b[H';
export const CLEAR = `\x1b[2J${HOME}`;
/** Restores the terminal. The screen is cleared first, because tmux moves lines of a resized alternate screen to the normal screen. */
const LEAVE =
  '\x1b[?2031l\x1b[?1006l\x1b[?1000l\x1b[?2026l\x1b[0m\x1b[2J\x1b[H\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l';
/** Reports of clicks and of the wheel, with coordinates of any size. */
const MOUSE_ON = '\x1b[?1000h\x1b[?1006h';
const MOUSE_OFF = '\x1b[?1006l\x1b[?1000l';
/** Synchronized output (DEC 2026): the terminal shows a frame in one step. Other terminals ignore these codes. */
const BEGIN = '\x1b[?2026h';
const END = '\x1b[?2026l';

const ERASE_REST = '\x1b[K';
/** Moves to the next row. In the last row, it does not scroll as a line feed does. */
const NEXT_ROW = '\x1b[E';

export interface FullScreenOptions {
  readonly output: TerminalOutput;
  readonly isAscii: boolean;
  /** Writes synchronously, for the moment when the event loop no longer runs. */
  readonly writeNow?: (text: string) => void;
  /** Receives everything that is written. */
  readonly onWrite?: (text: string) => void;
}

function writeToTerminal(text: string): void {
  try {
    writeSync(1, text);
  } catch {
    // The terminal was closed, or its buffer is full. The error cannot be reported anywhere.
  }
}

/** Terminals disagree about the width of some characters. In a row with such characters, each edge of a frame is moved to its column. */
const withPinnedEdges = (row: string): string =>
  row.replace(
    /[│┃]/g,
    (edge, at: number) => `\x1b[${textWidth(stripVTControlCharacters(row.slice(0, at))) + 1}G${edge}`,
  );

export class FullScreen extends EventEmitter {
  readonly #options: FullScreenOptions;
  readonly #output: TerminalOutput;
  readonly #writeNow: (text: string) => void;
  readonly #onWrite: (text: string) => void;
  /** The newest frame that the terminal has not received. */
  #frame: string | null = null;
  /** The rows on the screen. Null: the next frame clears the screen first. */
  #shown: readonly string[] | null = [];
  #isOpen = false;
  #hasMouse = false;
  #isWaiting = false;

  constructor(options: FullScreenOptions) {
    super();
    this.#options = options;
    this.#output = options.output;
    this.#writeNow = options.writeNow ?? writeToTerminal;
    this.#onWrite = options.onWrite ?? (() => {});
  }

  get columns(): number {
    return this.#output.columns || 80;
  }

  get rows(): number {
    return this.#output.rows || 24;
  }

  get size(): { readonly columns: number; readonly rows: number } {
    return { columns: this.columns, rows: this.rows };
  }

  /** @param question query to the terminal; it is left out of a recording, because the player's terminal would reply to it */
  open(question = ''): void {
    if (this.#isOpen) return;
    this.#isOpen = true;
    this.#shown = [];
    const mouse = this.#hasMouse ? MOUSE_ON : '';
    this.#onWrite(ENTER + CLEAR + mouse);
    this.#output.write(ENTER + question + CLEAR + mouse);
  }

  /** Turns the mouse reports of the terminal on or off. While they are on, selecting text needs the Shift key. */
  setMouse(on: boolean): void {
    this.#hasMouse = on;
    if (this.#isOpen) this.#write(on ? MOUSE_ON : MOUSE_OFF);
  }

  /** Restores the terminal. It may be called at any time, and repeatedly. */
  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#onWrite(LEAVE);
    this.#writeNow(LEAVE);
  }

  /** Sends a sequence that draws nothing and does not belong in a recording, such as text for the clipboard. */
  send(sequence: string): void {
    if (this.#isOpen) this.#output.write(sequence);
  }

  /**
   * Takes a whole frame, which may begin with `CLEAR`. The terminal receives the last frame of each turn.
   *
   * @param onWritten Ink waits for this call before it reports the error of a component
   */
  write(text: string, onWritten?: () => void): boolean {
    if (onWritten !== undefined) queueMicrotask(onWritten);
    if (text === '') return true;
    if (this.#frame === null) queueMicrotask(() => this.#flush());
    if (text.startsWith(CLEAR)) this.#shown = null;
    this.#frame = text.replace(CLEAR, '');
    return true;
  }

  #flush(): void {
    const frame = this.#frame;
    if (frame === null || this.#isWaiting) return;
    if (this.#isOpen && this.#output.writableNeedDrain) {
      this.#awaitDrain();
      return;
    }
    this.#frame = null;
    if (!this.#isOpen) return;
    const shown = this.#shown;
    const rows = frame.split('\n');
    this.#shown = rows;
    const changes = rows.map((row, y) => (row === shown?.[y] ? '' : this.#replacing(row)));
    if (changes.some(change => change !== ''))
      this.#write(BEGIN + (shown === null ? CLEAR : HOME) + changes.join(NEXT_ROW) + END);
  }

  /** The cursor stays on the last cell of a full row, so erasing the rest would erase this cell. */
  #replacing(inkRow: string): string {
    const row = this.#options.isAscii ? asciiOutput(inkRow) : inkRow;
    const text = stripVTControlCharacters(row);
    if (!isSimple(text)) return ERASE_REST + withPinnedEdges(row);
    return text.length < this.columns ? row + ERASE_REST : row;
  }

  #write(text: string): void {
    this.#onWrite(text);
    this.#output.write(text);
  }

  /** A slow terminal misses the frames until its buffer is empty, and then receives the newest one. */
  #awaitDrain(): void {
    this.#isWaiting = true;
    this.#output.once('drain', () => {
      this.#isWaiting = false;
      this.#flush();
    });
  }
}
