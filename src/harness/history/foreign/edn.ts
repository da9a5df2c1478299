/**
 * Parses EDN, the data format of Clojure, in which Jepsen and porcupine write histories.
 *
 * The text can come in pieces. Only one value is held at a time, so a history can be larger than memory.
 *
 * @module
 */

/** An EDN keyword (`:name`) or symbol. */
export class Keyword {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }
}

export type EdnMap = ReadonlyMap<string, Edn>;
/** An EDN value. Lists, vectors and sets become arrays. Keywords as map keys become their names, and other keys become text. */
export type Edn = null | boolean | number | bigint | string | Keyword | readonly Edn[] | EdnMap;

/** Thrown if the text is not valid EDN. */
export class EdnError extends Error {
  override readonly name = 'EdnError';
  /** Line number, starting at 1. */
  readonly line: number;
  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

/** Internal error of the reader. `at` is a position in the buffered text. */
class ReadError extends Error {
  readonly at: number;
  /** Set if the text ended too early. The next piece may complete the value. */
  readonly isCut: boolean;
  constructor(at: number, message: string, isCut = false) {
    super(message);
    this.at = at;
    this.isCut = isCut;
  }
}

const MARKS = { quote: 0x22, hash: 0x23, semicolon: 0x3b, backslash: 0x5c, underscore: 0x5f };
const ZERO = 0x30;
const NINE = 0x39;
const CLOSING: ReadonlyMap<number, string> = new Map([
  [0x28, ')'],
  [0x5b, ']'],
  [0x7b, '}'],
]);
const OPEN_MAP = 0x7b;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };
const MAX_DEPTH = 100;
/** Whole numbers with at most this many digits are exact as a double. */
const SAFE_DIGITS = 15;
const MAX_KEYWORDS = 10_000;

const isBlank = (code: number): boolean =>
  code <= 0x20 || code === 0x2c || (code > 0x7f && /\s/.test(String.fromCharCode(code)));
const ENDS_WORD: ReadonlySet<number> = new Set(Array.from('()[]{}";', mark => mark.charCodeAt(0)));
const endsWord = (code: number): boolean => isBlank(code) || ENDS_WORD.has(code);

export class EdnReader {
  readonly #pieces: Iterator<string>;
  readonly #keywords = new Map<string, Keyword>();
  #text = '';
  #at = 0;
  #depth = 0;
  /** Line number at position `#counted`. */
  #line = 1;
  #counted = 0;

  constructor(pieces: Iterable<string>) {
    this.#pieces = pieces[Symbol.iterator]();
  }

  /** Returns a reader for a single text. */
  static of(text: string): EdnReader {
    return new EdnReader([text]);
  }

  /** Line number where the next value begins, starting at 1. */
  get line(): number {
    this.#whole(() => this.#pass());
    return this.#lineAt(this.#at);
  }

  get isAtEnd(): boolean {
    this.#whole(() => this.#pass());
    return this.#at >= this.#text.length;
  }

  /** The unread part of the buffered text. */
  get rest(): string {
    return this.isAtEnd ? '' : this.#text.slice(this.#at);
  }

  /** Consumes the mark if it comes next. */
  takes(mark: string): boolean {
    return this.#whole(() => this.#takes(mark));
  }

  /** @throws EdnError */
  value(): Edn {
    return this.#whole(() => this.#value());
  }

  /** Runs `read`. If it reaches the end of the buffer, loads more text and runs `read` again. */
  #whole<T>(read: () => T): T {
    for (;;) {
      const start = this.#at;
      this.#depth = 0;
      try {
        const result = read();
        if (this.#at < this.#text.length || !this.#extend(start)) return result;
      } catch (error) {
        if (!(error instanceof ReadError)) throw error;
        if (!error.isCut || !this.#extend(start)) throw new EdnError(this.#lineAt(error.at), error.message);
      }
    }
  }

  /** Loads more text. Returns false at the end of the input. The buffer at least doubles each time, so a long value is parsed only a few times. */
  #extend(start: number): boolean {
    const parts: string[] = [];
    const wanted = this.#text.length - start;
    for (let length = 0; length <= wanted; length += parts.at(-1)?.length ?? 0) {
      const { value, done } = this.#pieces.next();
      if (done === true) break;
      parts.push(value);
    }
    if (parts.length === 0) return false;
    this.#lineAt(start);
    this.#counted -= start;
    this.#text = this.#text.slice(start) + parts.join('');
    this.#at = 0;
    return true;
  }

  /** Returns the line number of a position. Positions must be requested in ascending order. */
  #lineAt(at: number): number {
    for (let end = this.#text.indexOf('\n', this.#counted); end !== -1 && end < at;) {
      this.#line += 1;
      this.#counted = end + 1;
      end = this.#text.indexOf('\n', this.#counted);
    }
    return this.#line;
  }

  /** Skips white space, comments and values after `#_`, up to the next value. */
  #pass(): void {
    const text = this.#text;
    while (this.#at < text.length) {
      const code = text.charCodeAt(this.#at);
      if (isBlank(code)) this.#at += 1;
      else if (code === MARKS.semicolon) {
        const end = text.indexOf('\n', this.#at);
        this.#at = end === -1 ? text.length : end + 1;
      } else if (code === MARKS.hash && text.charCodeAt(this.#at + 1) === MARKS.underscore) {
        this.#at += 2;
        this.#value();
      } else return;
    }
  }

  #takes(mark: string): boolean {
    this.#pass();
    if (this.#text[this.#at] !== mark) return false;
    this.#at += 1;
    return true;
  }

  #value(): Edn {
    this.#pass();
    const start = this.#at;
    if (start >= this.#text.length) throw new ReadError(start, 'expected a value, found the end', true);
    const code = this.#text.charCodeAt(start);
    if (code === MARKS.quote) return this.#string();
    if (code === MARKS.hash) return this.#tagged();
    const closing = CLOSING.get(code);
    if (closing === undefined) return this.#word();
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH)
      throw new ReadError(start, `expected at most ${MAX_DEPTH} brackets within each other`);
    this.#at += 1;
    const value = code === OPEN_MAP ? this.#map(start) : this.#items(start, closing);
    this.#depth -= 1;
    return value;
  }

  #items(start: number, closing: string): readonly Edn[] {
    const items: Edn[] = [];
    while (!this.#closes(start, closing)) items.push(this.#value());
    return items;
  }

  #map(start: number): EdnMap {
    const map = new Map<string, Edn>();
    while (!this.#closes(start, '}')) {
      const key = this.#value();
      if (this.#closes(start, '}')) throw new ReadError(start, 'expected a value for every key of the map');
      map.set(key instanceof Keyword ? key.name : String(key), this.#value());
    }
    return map;
  }

  #closes(start: number, closing: string): boolean {
    if (this.#takes(closing)) return true;
    if (this.#at < this.#text.length) return false;
    const problem = `expected ${closing} for the ${this.#text[start]} here, found the end`;
    throw new ReadError(start, problem, true);
  }

  #string(): string {
    const text = this.#text;
    const start = this.#at;
    let read = '';
    let from = start + 1;
    for (let at = from; at < text.length; at += 1) {
      const code = text.charCodeAt(at);
      if (code === MARKS.quote) {
        this.#at = at + 1;
        return read + text.slice(from, at);
      }
      if (code !== MARKS.backslash) continue;
      const mark = text[at + 1] ?? '';
      const isCode = mark === 'u';
      const character = isCode
        ? String.fromCharCode(Number.parseInt(text.slice(at + 2, at + 6), 16))
        : (ESCAPES[mark] ?? mark);
      read += text.slice(from, at) + character;
      at += isCode ? 5 : 1;
      from = at + 1;
    }
    throw new ReadError(start, 'expected " at the end of the text that begins here', true);
  }

  /** Parses a value that begins with `#`: `#{…}` is a set, and `#tag value` becomes its value. */
  #tagged(): Edn {
    const start = this.#at;
    this.#at += 1;
    if (this.#text.charCodeAt(this.#at) === OPEN_MAP) {
      this.#at += 1;
      return this.#items(start, '}');
    }
    this.#word();
    return this.#value();
  }

  #word(): Edn {
    const text = this.#text;
    const start = this.#at;
    let end = start;
    let isWhole = true;
    let number = 0;
    for (; end < text.length; end += 1) {
      const code = text.charCodeAt(end);
      if (code >= ZERO && code <= NINE) number = number * 10 + code - ZERO;
      else if (endsWord(code)) break;
      else isWhole = false;
    }
    if (end === start)
      throw new ReadError(start, `expected a value, found ${text[start] ?? 'the end'}`, end >= text.length);
    this.#at = end;
    if (isWhole && end - start <= SAFE_DIGITS) return number;
    return this.#meaningOf(text.slice(start, end));
  }

  #meaningOf(word: string): Edn {
    const known = this.#keywords.get(word);
    if (known !== undefined) return known;
    if (word === 'nil') return null;
    if (word === 'true' || word === 'false') return word === 'true';
    if (/^[+-]?\d+N?$/.test(word)) {
      const whole = BigInt(word.replace(/^\+|N$/g, ''));
      return Number.isSafeInteger(Number(whole)) ? Number(whole) : whole;
    }
    if (/^[+-]?\d+(\.\d*)?(e[+-]?\d+)?M?$/i.test(word)) return Number(word.replace(/M$/, ''));
    const keyword = new Keyword(word.replace(/^:/, ''));
    if (this.#keywords.size < MAX_KEYWORDS) this.#keywords.set(word, keyword);
    return keyword;
  }
}
