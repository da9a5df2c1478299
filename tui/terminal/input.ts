/**
 * Splits the input of the terminal. A chunk may contain many keys, half a key, or a paste. Keys go on to Ink one by one.
 * This file decodes only what `useInput` does not report: the mouse, pastes, replies of the terminal, and function keys.
 *
 * @module
 */
import {
  colorAnswer,
  reportAnswer,
  STRING,
  STRING_BEGUN,
  STRING_START,
  type TerminalAnswer,
} from './answers.ts';

/**
 * A pressed key. `name` is the character itself, or a name such as `enter`, `up`, `ctrl-c`, `alt-b` or `shift-tab`.
 * `text` is the text that a line editor inserts; it is empty for keys that insert nothing.
 */
export interface KeyPress {
  readonly kind: 'key';
  readonly name: string;
  readonly text: string;
}

/** Part of a bracketed paste, unchanged. A long paste arrives in several parts. */
export interface Paste {
  readonly kind: 'paste';
  readonly text: string;
}

/** A click or a turn of the wheel. Columns and rows start with 0 in the upper left corner. */
export interface MouseEvent {
  readonly kind: 'mouse';
  readonly button: 'left' | 'wheel-up' | 'wheel-down';
  readonly column: number;
  readonly row: number;
}

/** The bytes of one key, for Ink to decode. */
export interface KeyBytes {
  readonly kind: 'bytes';
  readonly bytes: string;
}

export type InputEvent = KeyBytes | KeyPress | Paste | MouseEvent | TerminalAnswer;

const ESCAPE = '\x1b';
const PASTE_START = '\x1b[200~';
const PASTE_END = '\x1b[201~';
/** A longer sequence is invalid: its first byte is then decoded as a single Escape. */
const LONGEST_SEQUENCE = 64;
const LONGEST_STRING = 4_096;

const keyBytes = (bytes: string): KeyBytes => ({ kind: 'bytes', bytes });

/** In the kitty protocol, Escape is no beginning of a sequence, so Ink does not wait for more. */
const ESCAPE_KEY = keyBytes('\x1b[27u');

/** Ink takes a line feed for text. */
const respelled = (character: string): string => (character === '\n' ? '\r' : character);

function plainKey(character: string): KeyBytes | KeyPress {
  const code = character.codePointAt(0) ?? 0;
  // Ink would pass these control characters on as text, or as Ctrl with a sign.
  const isUnknown = code === 0 || (code >= 0x1b && code < 0x20) || (code >= 0x80 && code < 0xa0);
  return isUnknown ? namedKey(`code-${code}`) : keyBytes(respelled(character));
}

/** Ink decodes Alt with letters, digits, Backspace and Enter. After `O` or `[`, it would wait for the rest of a sequence. */
function altKey(character: string): KeyBytes | KeyPress {
  const spelled = respelled(character);
  const isKnown = /^[\b\x7f\r\da-zA-NP-Z]$/.test(spelled);
  return isKnown ? keyBytes(ESCAPE + spelled) : namedKey(`alt-${character === ' ' ? 'space' : character}`);
}

const namedKey = (name: string): KeyPress => ({ kind: 'key', name, text: '' });

/** Arrows, Home, End, Shift-Tab, Delete, Page Up and Page Down, with or without modifiers. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
const KNOWN_TO_INK = /^\x1b(?:O[A-DFH]|\[(?:1;[1-8])?[A-DFHZ]|\[[13-8](?:;[1-8])?~)$/;

/** Keys to which Ink gives no name, by their first parameter and their final byte. */
const OTHER_KEYS: Readonly<Record<string, string>> = {
  M: 'enter',
  '2~': 'insert',
  ...Object.fromEntries([...'PQRS'].map((final, at) => [final, `f${at + 1}`])),
  ...Object.fromEntries(
    [11, 12, 13, 14, 15, 17, 18, 19, 20, 21, 23, 24].map((code, at) => [`${code}~`, `f${at + 1}`]),
  ),
};

/** Decodes the modifiers that xterm sends as the second parameter (1 + shift 1 + alt 2 + ctrl 4): `1;5` → `ctrl-`. */
function modifiers(parameter: string | undefined): string {
  const bits = Number(parameter ?? '1') - 1;
  return (bits & 4 ? 'ctrl-' : '') + (bits & 2 ? 'alt-' : '') + (bits & 1 ? 'shift-' : '');
}

const MOUSE_BUTTONS: Readonly<Record<string, MouseEvent['button']>> = {
  0: 'left',
  64: 'wheel-up',
  65: 'wheel-down',
};

/** Parses `CSI < button ; column ; row M`, with positions from 1. Returns null for releases and for buttons without a function. */
function mouseEvent(parameters: string, final: string): MouseEvent | null {
  const [code = '', column, row] = parameters.slice(1).split(';');
  const button = MOUSE_BUTTONS[code];
  if (final !== 'M' || button === undefined) return null;
  return { kind: 'mouse', button, column: Number(column) - 1, row: Number(row) - 1 };
}

/** Returns null for unknown replies of the terminal, and for keys without a function. */
function sequenceEvent(parameters: string, final: string): Exclude<InputEvent, Paste> | null {
  if (parameters.startsWith('<')) return mouseEvent(parameters, final);
  if (/[<=>?]/.test(parameters)) return reportAnswer(parameters, final);
  const [first, second] = parameters.split(';');
  const name = OTHER_KEYS[final === '~' ? `${first}~` : final];
  return name === undefined ? null : namedKey(modifiers(second) + name);
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
const SEQUENCE = /^\x1b(?:\[([0-9;:<=>?]*)[ -/]*([@-~])|O([@-~]))/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
const SEQUENCE_BEGUN = /^\x1b(?:\[[0-9;:<=>?]*[ -/]*|O)?$/;
/** Matches the beginning of a terminal's reply, which is longer than Escape and a key, so that nobody can have typed it. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
const REPORT_BEGUN = /^\x1b\[[0-9;:<=>?]+[ -/]*$/;
/** Matches a sequence whose beginning arrived so early that it was decoded as a key. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
const CONTINUED = /^\x1b(?:\[[0-9;:<=>?]*[A-Zcn~]|\[[<=>?]?\d|\]\d)/;

export class InputSplitter {
  #rest = '';
  #pasting = false;
  /** The input that was decoded as Escape, or as Alt with a character, because nothing followed in time. */
  #taken = '';
  /** Whether a reply of the terminal is expected. An Escape is then probably the beginning of the reply, and not a key. */
  #isAwaiting = false;

  /** Whether the input so far may be the beginning of a longer sequence. Call `flush` if no more input follows. */
  get pending(): boolean {
    return this.#rest !== '';
  }

  /** Decodes all complete input. The incomplete end is kept for the next chunk. */
  push(chunk: string): InputEvent[] {
    const continued = this.#taken + chunk;
    this.#rest += CONTINUED.test(continued) ? continued : chunk;
    this.#taken = '';
    const events: InputEvent[] = [];
    while (this.#rest !== '') {
      const before = this.#rest.length;
      const event = this.#pasting ? this.#paste() : this.#next();
      if (event !== null) events.push(event);
      if (this.#rest.length === before) break;
    }
    return events;
  }

  /** Decodes the incomplete end as keys: a single Escape is the Escape key. The beginning of a terminal's reply is kept until `giveUp`. */
  flush(): InputEvent[] {
    if (this.#pasting || this.#rest === '' || this.#isReport()) return [];
    const [first = '', second, ...others] = this.#rest;
    if (first === ESCAPE && this.#isAwaiting) return [];
    if (first === ESCAPE && others.length === 0) {
      this.#taken = this.#take(this.#rest.length);
      return [second === undefined ? ESCAPE_KEY : altKey(second)];
    }
    const event = first === ESCAPE ? this.#afterEscape() : plainKey(this.#take(first.length));
    const rest = this.#take(this.#rest.length);
    return [event, ...this.push(rest), ...this.flush()];
  }

  /** Call this after a query: a reply is expected until the terminal sends its last reply, or until `giveUp`. */
  awaitAnswer(): void {
    this.#isAwaiting = true;
  }

  get isAwaiting(): boolean {
    return this.#isAwaiting;
  }

  /** Stops waiting for replies. An incomplete reply is dropped, and held keys are returned. */
  giveUp(): InputEvent[] {
    this.#isAwaiting = false;
    this.#taken = '';
    if (this.#isReport()) this.#rest = '';
    return this.flush();
  }

  #isReport(): boolean {
    return REPORT_BEGUN.test(this.#rest) || STRING_BEGUN.test(this.#rest);
  }

  #take(length: number): string {
    const text = this.#rest.slice(0, length);
    this.#rest = this.#rest.slice(length);
    return text;
  }

  #next(): Exclude<InputEvent, Paste> | null {
    const code = this.#rest.codePointAt(0) ?? 0;
    if (this.#rest[0] !== ESCAPE) {
      const isHalfCharacter = code >= 0xd800 && code < 0xdc00 && this.#rest.length === 1;
      return isHalfCharacter ? null : plainKey(this.#take(code > 0xffff ? 2 : 1));
    }
    if (this.#rest.startsWith(PASTE_START)) {
      this.#take(PASTE_START.length);
      this.#pasting = true;
      return null;
    }
    const match = SEQUENCE.exec(this.#rest);
    if (match !== null) {
      this.#take(match[0].length);
      if (KNOWN_TO_INK.test(match[0])) return keyBytes(match[0]);
      const event = sequenceEvent(match[1] ?? '', match[2] ?? match[3] ?? '');
      if (event?.kind === 'answer' && event.says === 'done') this.#isAwaiting = false;
      return event;
    }
    const said = STRING.exec(this.#rest);
    if (said !== null) {
      this.#take(said[0].length);
      return colorAnswer(said[1] ?? '');
    }
    if (SEQUENCE_BEGUN.test(this.#rest) && this.#rest.length < LONGEST_SEQUENCE) return null;
    if (STRING_START.test(this.#rest) && this.#rest.length < LONGEST_STRING) return null;
    return this.#afterEscape();
  }

  /** Decodes an Escape that begins no sequence: Alt with a character, or the Escape key. */
  #afterEscape(): KeyBytes | KeyPress {
    this.#take(1);
    const following = this.#rest[0];
    // A user who types Escape and `:` over a slow connection means two keys. The command must not run as single keys.
    if (following === undefined || [ESCAPE, '[', ':'].includes(following)) return ESCAPE_KEY;
    const code = this.#rest.codePointAt(0) ?? 0;
    return altKey(this.#take(code > 0xffff ? 2 : 1));
  }

  /** Returns the paste up to its end mark. A possible beginning of the end mark is kept for the next chunk. */
  #paste(): Paste | null {
    const end = this.#rest.indexOf(PASTE_END);
    if (end >= 0) {
      const text = this.#take(end);
      this.#take(PASTE_END.length);
      this.#pasting = false;
      return text === '' ? null : { kind: 'paste', text };
    }
    let kept = Math.min(PASTE_END.length - 1, this.#rest.length);
    while (!this.#rest.endsWith(PASTE_END.slice(0, kept))) kept--;
    const text = this.#take(this.#rest.length - kept);
    return text === '' ? null : { kind: 'paste', text };
  }
}
