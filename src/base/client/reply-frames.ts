/**
 * Finds the end of each reply in the bytes that a server sends, in RESP2 and RESP3, without decoding it.
 *
 * @module
 */

const LF = 10;
const CR = 13;
const PLUS = 43;
const INTEGER = 58;
const MINUS = 45;
const DIGIT_0 = 48;
const ARRAY = 42;
const BULK = 36;
const MAP = 37;
const SET = 126;
const PUSH = 62;
const ATTRIBUTE = 124;
const VERBATIM = 61;
const BLOB_ERROR = 33;

/** The types whose line is any text: simple string, error, double, big number, boolean and null. */
const HAS_TEXT_LINE = Uint8Array.from({ length: 256 }, (_, type) =>
  Number('+-,(#_'.includes(String.fromCharCode(type))),
);
/** Lengths up to this one are exact. */
const MAX_LENGTH = 1e15;

/** `next` returns this if the chunk ends before the reply does. */
const INCOMPLETE = -1;
/** Not 0, because a damaged stream can begin a line with that byte. */
const NO_MARKER = -1;

export class ReplyFrames {
  /** First byte of the current reply: `+`, `-`, `*`, … */
  type = 0;
  /** Says what was wrong with the first invalid line. The scanner goes on, because a proxy passes such bytes too. */
  invalid: string | null = null;
  /** Number of values that are missing; 0 between replies. */
  #missing = 0;
  /** Number of bytes that are missing of the current text and its line end. */
  #skip = 0;
  /** First byte of the line that is being read; `NO_MARKER` between lines. */
  #marker = NO_MARKER;
  #value = 0;
  #isNegative = false;
  #hasDigit = false;
  /** Whether the line has a character that belongs to no integer. */
  #hasText = false;

  /** Whether the last chunk ended between two replies. */
  get isBetween(): boolean {
    return this.#missing === 0 && this.#marker === NO_MARKER;
  }

  /** Returns the position after the reply that begins at `at` or in an earlier chunk, or `INCOMPLETE`. */
  next(bytes: Buffer, at: number): number {
    const end = bytes.length;
    let position = at;
    while (position < end) {
      if (this.#skip > 0) {
        const taken = Math.min(this.#skip, end - position);
        position += taken;
        this.#skip -= taken;
        if (this.#skip > 0) return INCOMPLETE;
        if (--this.#missing === 0) return position;
        continue;
      }
      if (this.#marker === NO_MARKER) {
        this.#marker = bytes[position] ?? 0;
        position++;
        this.#value = 0;
        this.#isNegative = false;
        this.#hasDigit = false;
        this.#hasText = false;
        if (this.#missing === 0) {
          this.type = this.#marker;
          this.#missing = 1;
        }
      }
      position = this.#readLine(bytes, position);
      if (position === INCOMPLETE) return INCOMPLETE;
      this.#endLine();
      if (this.#missing === 0) return position;
    }
    return INCOMPLETE;
  }

  /** Returns the position after the line end. Reads the number in the line, if it is one. */
  #readLine(bytes: Buffer, at: number): number {
    for (let position = at; position < bytes.length; position++) {
      const code = bytes[position] ?? 0;
      if (code === LF) return position + 1;
      if (code >= DIGIT_0 && code < DIGIT_0 + 10) {
        this.#value = this.#value * 10 + code - DIGIT_0;
        this.#hasDigit = true;
      } else if (this.#hasDigit || this.#isNegative) this.#hasText ||= code !== CR;
      else if (code === MINUS) this.#isNegative = true;
      else if (code !== PLUS) this.#hasText = true;
    }
    return INCOMPLETE;
  }

  #endLine(): void {
    const marker = this.#marker;
    this.#marker = NO_MARKER;
    if (HAS_TEXT_LINE[marker] === 1) {
      this.#missing--;
      return;
    }
    const count = this.#isNegative ? -1 : this.#value;
    const isLength = this.#isNegative ? this.#value === 1 : this.#value < MAX_LENGTH;
    const isValid = this.#hasDigit && !this.#hasText && (isLength || marker === INTEGER);
    switch (marker) {
      case BULK:
      case VERBATIM:
      case BLOB_ERROR:
        if (count >= 0) this.#skip = count + 2;
        else this.#missing--;
        break;
      case ARRAY:
      case SET:
      case PUSH:
        this.#missing += Math.max(count, 0) - 1;
        break;
      case MAP:
        this.#missing += 2 * Math.max(count, 0) - 1;
        break;
      case ATTRIBUTE:
        // Attributes precede the value that they describe.
        this.#missing += 2 * Math.max(count, 0);
        break;
      default:
        this.#missing--;
        if (marker !== INTEGER)
          this.invalid ??= `unexpected reply type ${JSON.stringify(String.fromCharCode(marker))}`;
    }
    if (!isValid) this.invalid ??= marker === INTEGER ? 'bad integer' : 'bad length';
  }
}
