/**
 * Reads the arguments of one command word by word. Errors name the position and the expected argument.
 *
 * @module
 */
import { bytesOfText } from '../../../base/stored-text.ts';
import { withDecimalPoint } from '../../../base/text/decimal-comma.ts';
import { CommandSyntaxError } from './syntax-error.ts';
import type { Token } from './tokenizer.ts';
import { isOneTypoAway } from './typo.ts';

/** Facts about the cluster and the session that the parser checks arguments against. Absent fields are not checked. */
export interface ParseContext {
  /** Number of nodes in the cluster. */
  readonly nodes?: number;
  /** Returns the nodes that will be members when the line runs. Absent if they are unknown. */
  readonly members?: () => readonly number[];
  /** Names set with `let` so far. */
  readonly names?: ReadonlySet<string>;
  /** Clients that `as` has named so far. */
  readonly clients?: ReadonlySet<string>;
  /** Set if `$name` is plain text in the key commands of no named client. */
  readonly isLiteral?: boolean;
  /** Set if the nodes define their own message types, so any message name is valid. */
  readonly anyMessage?: boolean;
}

const OPERATOR = /[<>=!≤≥≠]+/;
const SPELLINGS: Readonly<Record<string, string>> = { '≤': '<=', '≥': '>=', '≠': '!=', '==': '=' };

const MAX_NODE = 254;
const NODE_WORDS = ['leader', 'follower', 'random'] as const;

interface DurationOptions {
  /** Unit, in milliseconds, of a number without a unit. If absent, the unit is required. */
  readonly bareUnitMs?: number;
  readonly signed?: boolean;
  /** Whether the duration must be greater than 0. */
  readonly positive?: boolean;
  readonly what?: string;
}

export class ArgumentReader {
  readonly context: ParseContext;
  #tokens: readonly Token[];
  readonly #lineEnd: number;
  #at = 0;

  constructor(tokens: readonly Token[], context: ParseContext) {
    this.#tokens = tokens;
    this.context = context;
    this.#lineEnd = tokens.at(-1)?.end ?? 0;
  }

  get atEnd(): boolean {
    return this.#at >= this.#tokens.length;
  }

  /** The words that are not consumed yet. */
  get rest(): readonly Token[] {
    return this.#tokens.slice(this.#at);
  }

  /** @throws CommandSyntaxError always */
  fail(start: number, expected: string, found: string): never {
    throw new CommandSyntaxError(start + 1, expected, found);
  }

  /** Reports an error at the next word, or at the end of the line. */
  failHere(expected: string): never {
    const token = this.#tokens[this.#at];
    if (token === undefined) this.fail(this.#lineEnd, expected, 'the end of the line');
    this.fail(token.start, expected, token.quoted ? `"${token.text}"` : token.text);
  }

  next(expected: string): Token {
    const token = this.#tokens[this.#at];
    if (token === undefined) this.failHere(expected);
    this.#at++;
    return token;
  }

  /** Returns the next word without consuming it, or undefined at the end of the line. */
  peek(): Token | undefined {
    return this.#tokens[this.#at];
  }

  /** Returns the text of the word `ahead` positions from here; null if the word is quoted or missing. */
  peekText(ahead = 0): string | null {
    const token = this.#tokens[this.#at + ahead];
    return token === undefined || token.quoted ? null : token.text;
  }

  /** Returns whether the next word is this keyword. Case is ignored, because people and phone keyboards capitalise the first word of a line. */
  peekIs(word: string): boolean {
    return this.peekText()?.toLowerCase() === word;
  }

  /** Consumes the next word if it is this keyword, in any case. */
  keyword(word: string): boolean {
    if (!this.peekIs(word)) return false;
    this.#at++;
    return true;
  }

  /** Consumes the next word only if its case matches too. Use it where any other word is a value or name of the user: `Missing` is then a value. */
  exactKeyword(word: string): boolean {
    return this.peekText() === word && this.keyword(word);
  }

  expectKeyword(word: string): void {
    if (!this.keyword(word)) this.failHere(word);
  }

  /** Reads one word out of a fixed list. */
  choice<W extends string>(words: readonly W[], expected = words.join(', ')): W {
    const text = this.peekText()?.toLowerCase();
    const word = words.find(candidate => candidate.toLowerCase() === text);
    if (word === undefined) this.failHere(expected);
    this.#at++;
    return word;
  }

  /**
   * Makes the first operator of the remaining words a word of its own, in its plain spelling: `term≥3` becomes `term >= 3`.
   *
   * @param isLast whether the words after this one are the user's values, which stay as they are
   */
  splitOperator(isLast: (word: string) => boolean = () => false): void {
    const at = this.#tokens.findIndex(
      ({ text, quoted }, place) => place >= this.#at && !quoted && (OPERATOR.test(text) || isLast(text)),
    );
    const token = this.#tokens[at];
    const found = token && OPERATOR.exec(token.text);
    if (!found) return;
    const [from, to] = [found.index, found.index + found[0].length];
    const part = (start: number, end: number, text = token.text.slice(start, end)): Token[] =>
      text === ''
        ? []
        : [
            {
              text,
              bytes: bytesOfText(text),
              quoted: false,
              start: token.start + start,
              end: token.start + end,
            },
          ];
    const parts = [...part(0, from), ...part(from, to, SPELLINGS[found[0]]), ...part(to, token.text.length)];
    this.#tokens = this.#tokens.toSpliced(at, 1, ...parts);
  }

  /** Reads a word. A number takes the next word as its unit, if `isValid` accepts both together. */
  quantity(expected: string, isValid: (text: string) => boolean): Pick<Token, 'text' | 'start'> {
    const token = this.next(expected);
    const unit = this.peekText() ?? '';
    if (!/\d$/.test(token.text) || !/^[\p{L}%/]/u.test(unit) || !isValid(token.text + unit)) return token;
    this.#at++;
    return { text: token.text + unit, start: token.start };
  }

  /** Reports an error if any arguments are left. */
  end(): void {
    if (!this.atEnd) this.failHere('the end of the line');
  }

  bytes(expected: string): string {
    return this.next(expected).bytes;
  }

  text(expected: string): string {
    const token = this.next(expected);
    if (token.text === '') this.fail(token.start, expected, '""');
    return token.text;
  }

  integer(min: number, max: number, what: string): number {
    const expected = `${what} ${min}–${max}`;
    const token = this.next(expected);
    const value = Number(token.text);
    if (!/^\d+$/.test(token.text) || value < min || value > max) {
      this.fail(token.start, expected, token.text || '""');
    }
    return value;
  }

  /** Reads a decimal number with an optional sign. */
  number(expected: string, accept: (value: number) => boolean): number {
    const token = this.next(expected);
    const text = plainNumber(token.text);
    const value = Number(text);
    const isNumber = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text);
    if (!isNumber || !Number.isFinite(value) || !accept(value)) {
      this.fail(token.start, expected, token.text || '""');
    }
    return value === 0 ? 0 : value;
  }

  /** Reads a probability from 0 to 1, or a percentage. */
  probability(): number {
    const hasSpace = this.peekText(1) === '%';
    const percent = /^(\d+(?:[.,]\d+)?)%$/.exec(`${this.peekText()}${hasSpace ? '%' : ''}`)?.[1];
    const value = percent === undefined ? Number.NaN : Number(`${plainNumber(percent)}e-2`);
    if (value <= 1) {
      this.#at += hasSpace ? 2 : 1;
      return value;
    }
    return this.number('a probability 0–1', value => value >= 0 && value <= 1);
  }

  /** Reads a duration in milliseconds, with a resolution of one microsecond. */
  durationMs(options: DurationOptions = {}): number {
    const expected = options.what ?? 'a time such as 500ms, 2s or 1m';
    const token = this.quantity(expected, text => durationOf(text, 0, true) !== null);
    const ms = durationOf(token.text, options.bareUnitMs ?? 0, options.signed ?? false);
    if (ms === null) this.fail(token.start, expected, token.text || '""');
    if (Math.abs(ms) > LONGEST_MS) this.fail(token.start, 'a time of at most 24 hours', token.text);
    if (options.positive && ms <= 0) this.fail(token.start, 'a time above 0', token.text);
    return ms;
  }

  nodeExpectation(): string {
    return `a node 0–${this.nodeLimit() - 1}`;
  }

  nodeLimit(): number {
    return this.context.nodes ?? MAX_NODE + 1;
  }

  nodeNumber(text: string, start: number): number {
    // Accepts `n1` for node 1, because the terminal UI and messages write it like this.
    const digits = text.replace(/^n(?=\d)/i, '');
    const node = Number(digits);
    if (!/^\d+$/.test(digits) || node >= this.nodeLimit()) {
      const near = this.#nearNode(text);
      const expected = near === null ? this.nodeExpectation() : `${this.nodeExpectation()}, perhaps ${near}`;
      this.fail(start, expected, text === '' ? 'nothing' : text);
    }
    return node;
  }

  #nearNode(text: string): string | null {
    if (this.context.names?.has(text)) return `$${text}`;
    if (text.length < 3) return null;
    return NODE_WORDS.find(word => isOneTypoAway(text.toLowerCase(), word)) ?? null;
  }

  clientName(): string {
    const expected = 'the name of a client, such as worker-1';
    const name = this.peekText() ?? '';
    if (!/^\p{L}[\p{L}\d_.-]*$/u.test(name)) this.failHere(expected);
    this.#at++;
    return name;
  }

  knownName(name: string, start: number): string {
    const names = this.context.names;
    if (names !== undefined && !names.has(name)) {
      this.fail(start, 'a name given with let before', `$${name}`);
    }
    return name;
  }
}

/** Converts the minus sign (U+2212) and the decimal comma that users copy from screens and web pages. */
const plainNumber = (text: string): string => withDecimalPoint(text.replace(/^\u2212/, '-'));

const UNITS_MS: readonly (readonly [name: RegExp, ms: number])[] = [
  [/^(?:[uµμ]s(?:ecs?)?|microseconds?)$/, 0.001],
  [/^(?:ms(?:ecs?)?|millis(?:econds?)?)$/, 1],
  [/^(?:s|secs?|seconds?)$/, 1000],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hrs?|hours?)$/, 3_600_000],
];
const LONGEST_MS = 24 * 3_600_000;

const durationOf = (text: string, bareUnitMs: number, signed: boolean): number | null => {
  const match = /^([+-]?)(\d+\.?\d*|\.\d+)([a-zµμ]*)$/.exec(plainNumber(text).toLowerCase());
  if (match === null || (match[1] !== '' && !signed)) return null;
  const unit =
    match[3] === '' ? bareUnitMs : (UNITS_MS.find(([name]) => name.test(match[3] ?? ''))?.[1] ?? 0);
  const ms = Math.round(Number(match[2]) * unit * 1000) / 1000;
  if (unit === 0) return null;
  return match[1] === '-' && ms !== 0 ? -ms : ms;
};

/** Formats a duration such that `durationMs` reads the same number back: `500ms`, `2s`, `1.5s`. */
export const printDuration = (ms: number): string =>
  Number.isInteger(ms / 100) && Math.abs(ms) >= 1000 ? `${ms / 1000}s` : `${ms}ms`;
