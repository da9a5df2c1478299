/**
 * The `stdout` of Ink: the alternate screen of the terminal, which is restored however the program ends.
 *
 * Reason: Ink 6 expects to write below a shell's prompt, and clears the terminal for each frame that fills it. This stream tells
 * Ink that there is always room, so that Ink writes only the changed rows, and it keeps these rows from scrolling.
 * Ends with: Ink 7.0, whose incremental rendering works for a frame that fills the terminal.
 *
 * @module
 */
import { EventEmitter } from 'node:events';
import { writeSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { isSimple, textWidth } from '../../src/base/display/clusters.js';
import { asciiOutput } from '../terminal/ascii-output.js';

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
/** A row that Ink has changed: it moves to the first column, writes the text and erases the rest. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
const CHANGED_ROW = /(?<=\x1b\[1G)([^\n]*?)\x1b\[K(?=\n)/g;

export interface FullScreenOptions {
  readonly output: TerminalOutput;
  readonly isAscii: boolean;
  /** Called when Ink must write all rows again, because frames were skipped for a slow terminal. */
  readonly onSkipped: () => void;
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
  isSimple(row)
    ? row
    : row.replace(
        /[│┃]/g,
        (edge, at: number) => `\x1b[${textWidth(stripVTControlCharacters(row.slice(0, at))) + 1}G${edge}`,
      );

export class FullScreen extends EventEmitter {
  /** The number of rows that Ink sees. */
  readonly rows = Number.POSITIVE_INFINITY;
  readonly #options: FullScreenOptions;
  readonly #output: TerminalOutput;
  readonly #writeNow: (text: string) => void;
  readonly #onWrite: (text: string) => void;
  /** What Ink has written in this turn. */
  #frame = '';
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

  get size(): { readonly columns: number; readonly rows: number } {
    return { columns: this.columns, rows: this.#output.rows || 24 };
  }

  /** @param question query to the terminal; it is left out of a recording, because the player's terminal would reply to it */
  open(question = ''): void {
    if (this.#isOpen) return;
    this.#isOpen = true;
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

  /** Takes Ink's output. The terminal receives all output of one turn at once. */
  write(text: string): boolean {
    if (this.#frame === '') queueMicrotask(() => this.#flush());
    this.#frame += text;
    return true;
  }

  #flush(): void {
    const frame = this.#frame;
    this.#frame = '';
    if (!this.#isOpen || frame === '' || this.#isWaiting) return;
    if (this.#output.writableNeedDrain) {
      this.#awaitDrain();
      return;
    }
    const rows = (this.#options.isAscii ? asciiOutput(frame) : frame).replace(CHANGED_ROW, (_, row) =>
      this.#replacing(row),
    );
    // Ink moves up to its first row. From the top of the screen, this arrives there wherever the cursor was.
    this.#write(BEGIN + HOME + rows.split('\n').map(withPinnedEdges).join(NEXT_ROW) + END);
  }

  /** The cursor stays on the last cell of a full row, so erasing the rest would erase this cell. */
  #replacing(row: string): string {
    const text = stripVTControlCharacters(row);
    if (!isSimple(text)) return ERASE_REST + row;
    return text.length < this.columns ? row + ERASE_REST : row;
  }

  #write(text: string): void {
    this.#onWrite(text);
    this.#output.write(text);
  }

  #awaitDrain(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#output.once('drain', () => {
      this.#isWaiting = false;
      this.#options.onSkipped();
    });
  }
}
