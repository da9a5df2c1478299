/**
 * Splits a program into tokens, as `llex.c` of Lua 5.1 does.
 *
 * @module
 */
import { parseNumber } from './number-text.ts';
import { LuaError } from './value.ts';

/** The tokens `name`, `string` and `number` carry a value. For every other token, `kind` is its text. */
export interface Token {
  readonly kind: string;
  readonly text: string;
  readonly number: number;
  readonly line: number;
}

const KEYWORDS = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(
    ' ',
  ),
);
export const END = '<eof>';

const NAME_START = /[A-Za-z_]/;
const NAME_PART = /\w/;
const DIGIT = /\d/;
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

export class Lexer {
  readonly #source: string;
  readonly #chunk: string;
  #at = 0;
  #line = 1;
  #name = /\w*/y;

  constructor(source: string, chunk: string) {
    this.#source = source;
    this.#chunk = chunk;
    // Skip a first line that is meant for the shell (`#!`).
    if (source.startsWith('#')) while (this.#at < source.length && source[this.#at] !== '\n') this.#at++;
  }

  get line(): number {
    return this.#line;
  }

  next(): Token {
    this.#skipBlanks();
    const start = this.#at;
    const char = this.#source[start];
    if (char === undefined) return this.#token(END, '');
    if (NAME_START.test(char)) return this.#readName();
    if (DIGIT.test(char)) return this.#readNumber();
    const after = this.#source[start + 1] ?? '';
    switch (char) {
      case '"':
      case "'":
        return this.#readString(char);
      case '[': {
        const level = this.#longBracketLevel();
        if (level >= 0) return this.#token('string', this.#readLong(level, 'string'));
        if (level === -2)
          throw this.#error('invalid long string delimiter', this.#source.slice(start, this.#at));
        return this.#operator('[');
      }
      case '=':
      case '<':
      case '>':
      case '~':
        return this.#operator(after === '=' ? char + after : char);
      case '.':
        if (DIGIT.test(after)) return this.#readNumber();
        if (after !== '.') return this.#operator('.');
        return this.#operator(this.#source[start + 2] === '.' ? '...' : '..');
      default:
        return this.#operator(char);
    }
  }

  /** Returns the error for `token`, whose text is shown after `near`. */
  error(message: string, token: Token): LuaError {
    const shown = token.kind === 'string' || token.kind === 'name' || token.kind === 'number';
    return this.#error(message, shown ? token.text : token.kind);
  }

  #error(message: string, near: string | null): LuaError {
    const cut = near === null ? '' : ` near '${shownText(near)}'`;
    return new LuaError(`${this.#chunk}:${this.#line}: ${message}${cut}`);
  }

  #token(kind: string, text: string, number = 0): Token {
    return { kind, text, number, line: this.#line };
  }

  #operator(text: string): Token {
    this.#at += text.length;
    return this.#token(text, text);
  }

  #skipBlanks(): void {
    const source = this.#source;
    for (;;) {
      const code = source.charCodeAt(this.#at);
      if (code === 10 || code === 13) this.#endLine();
      else if (code === 32 || code === 9 || code === 11 || code === 12) this.#at++;
      else if (code === 45 && source.charCodeAt(this.#at + 1) === 45) this.#skipComment();
      else return;
    }
  }

  #skipComment(): void {
    this.#at += 2;
    if (this.#source[this.#at] === '[') {
      const level = this.#longBracketLevel();
      if (level >= 0) {
        this.#readLong(level, 'comment');
        return;
      }
    }
    for (;;) {
      const char = this.#source[this.#at];
      if (char === undefined || char === '\n' || char === '\r') return;
      this.#at++;
    }
  }

  /** Skips a line end. CR LF and LF CR count as one line end. */
  #endLine(): void {
    const char = this.#source[this.#at];
    this.#at++;
    const next = this.#source[this.#at];
    if ((next === '\n' || next === '\r') && next !== char) this.#at++;
    this.#line++;
  }

  #readName(): Token {
    this.#name.lastIndex = this.#at;
    const text = this.#name.exec(this.#source)?.[0] ?? '';
    this.#at += text.length;
    return this.#token(KEYWORDS.has(text) ? text : 'name', text);
  }

  #readNumber(): Token {
    const start = this.#at;
    const source = this.#source;
    while (/[\d.]/.test(source[this.#at] ?? '')) this.#at++;
    if (/[eE]/.test(source[this.#at] ?? '')) {
      this.#at++;
      if (/[+-]/.test(source[this.#at] ?? '')) this.#at++;
    }
    while (NAME_PART.test(source[this.#at] ?? '')) this.#at++;
    const text = source.slice(start, this.#at);
    const number = parseNumber(text);
    if (number === undefined) throw this.#error('malformed number', text);
    return this.#token('number', text, number);
  }

  /**
   * Moves past a long bracket such as `[==[` and returns the number of `=`. Returns −1 for a single bracket, without moving. Returns −2 for an
   * incomplete long bracket such as `[=`, and moves past its `=`.
   */
  #longBracketLevel(): number {
    let at = this.#at + 1;
    while (this.#source[at] === '=') at++;
    const level = at - this.#at - 1;
    if (this.#source[at] === '[') {
      this.#at = at + 1;
      return level;
    }
    if (level === 0) return -1;
    this.#at = at;
    return -2;
  }

  #readLong(level: number, what: 'string' | 'comment'): string {
    const start = this.#at;
    const close = `]${'='.repeat(level)}]`;
    const end = this.#source.indexOf(close, start);
    const text = end < 0 ? this.#source.slice(start) : this.#source.slice(start, end);
    const lines = text.replace(/\r\n|\n\r|\r/g, '\n');
    for (const char of lines) if (char === '\n') this.#line++;
    if (end < 0) throw this.#error(`unfinished long ${what}`, END);
    this.#at = end + close.length;
    return lines.startsWith('\n') ? lines.slice(1) : lines;
  }

  #readString(quote: string): Token {
    const source = this.#source;
    const start = this.#at++;
    let text = '';
    for (;;) {
      const from = this.#at;
      let code = source.charCodeAt(this.#at);
      while (
        code !== quote.charCodeAt(0) &&
        code !== 92 &&
        code !== 10 &&
        code !== 13 &&
        this.#at < source.length
      ) {
        code = source.charCodeAt(++this.#at);
      }
      text += source.slice(from, this.#at);
      const char = source[this.#at];
      if (char === undefined) throw this.#error('unfinished string', END);
      if (char === quote) break;
      if (char !== '\\') throw this.#error('unfinished string', source.slice(start, this.#at));
      this.#at++;
      text += this.#readEscape(start);
    }
    this.#at++;
    return this.#token('string', text);
  }

  #readEscape(start: number): string {
    const char = this.#source[this.#at] ?? '';
    if (char === '\n' || char === '\r') {
      this.#endLine();
      return '\n';
    }
    const digits = /^\d{1,3}/.exec(this.#source.slice(this.#at, this.#at + 3))?.[0];
    if (digits !== undefined) {
      this.#at += digits.length;
      if (Number(digits) > 255)
        throw this.#error('escape sequence too large', this.#source.slice(start, this.#at));
      return String.fromCharCode(Number(digits));
    }
    this.#at += char.length;
    return ESCAPES[char] ?? char;
  }
}

/** Escapes a control character, which would break the line of the error text. */
function shownText(text: string): string {
  return text.length === 1 && text < ' ' ? `char(${text.charCodeAt(0)})` : text;
}
