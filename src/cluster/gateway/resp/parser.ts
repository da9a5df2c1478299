/**
 * Incremental parser for the input of clients: RESP arrays of bulk strings, and inline commands.
 *
 * The parser decodes each chunk to latin1 text once and cuts the arguments out of that text. This measured three times faster than decoding
 * every argument.
 *
 * Between chunks the parser holds only the bytes that have arrived, and never allocates memory for an announced length alone.
 *
 * Arguments have one character per byte. Copy arguments that are kept for long, because an argument can keep the text of its whole chunk in
 * memory.
 *
 * @module
 */
import { SHORTEST_SLICE } from '../../../store/kv/bytes/latin1.ts';
import { shrinkable } from '../../../store/thresholds.ts';
import { splitInline } from './inline.ts';
import { ARGUMENT_OVERHEAD_BYTES, DEFAULT_PARSER_LIMITS, type ParserLimits } from './limits.ts';
import { ProtocolError, showByte } from './protocol-error.ts';
import { type Excess, skippedCommand } from './skipped-command.ts';

const CR = 13;
const LF = 10;
const MINUS = 45;
const DIGIT_0 = 48;
const DIGIT_9 = 57;
const ASTERISK = 42;
const DOLLAR = 36;

const INCOMPLETE = -2;
const NO_WORDS: string[] = new Array<string>(0);
/** Maximum number of digits in a length. All numbers of this size are exact in JavaScript; longer ones are invalid input. */
const MAX_LENGTH_DIGITS = 15;
/** Redis accepts this many arguments. */
const MAX_SKIPPED_ARGUMENTS = 2 ** 31 - 1;
/** Up to this number of arguments, the array of a command has its full length from the start, because a growing array over-allocates. */
let MANY_WORDS = 64;
let FIRST_BULK_BUFFER_BYTES = 4096;
/**
 * After this many bytes of an argument, the parser allocates memory for the whole argument and copies the rest only once. The operating
 * system provides the memory only as it is written.
 */
let PREALLOCATION_THRESHOLD_BYTES = 512 * 1024;

shrinkable(size => {
  MANY_WORDS = size(MANY_WORDS, 4);
  FIRST_BULK_BUFFER_BYTES = size(FIRST_BULK_BUFFER_BYTES, 8);
  PREALLOCATION_THRESHOLD_BYTES = size(PREALLOCATION_THRESHOLD_BYTES, 32);
});

/** An argument that spans chunks. */
interface PartialBulk {
  bytes: Buffer;
  filled: number;
  /** Length of the argument and its CRLF. */
  readonly needed: number;
}

export class RequestParser {
  /** These limits may be changed between commands. */
  limits: ParserLimits;
  #text = '';
  #position = 0;
  /** Position from which the search for the end of an inline line continues. */
  #searched = 0;
  /** Number of arguments that are still missing; 0 between commands. */
  #missing = 0;
  /** The first `#wordCount` arguments of the incomplete command. */
  #words = NO_WORDS;
  #wordCount = 0;
  #lastName = '';
  #frameBytes = 0;
  #bulkLength = INCOMPLETE;
  #partial: PartialBulk | null = null;
  /** Why the parser skips the rest of the current command. Null if it keeps the command. */
  #excess: Excess | null = null;
  /** Number of bytes of the current argument that the parser has yet to skip. */
  #bytesToSkip = 0;

  constructor(limits: ParserLimits = DEFAULT_PARSER_LIMITS) {
    this.limits = limits;
  }

  /** Size of the incomplete command that the parser holds, in bytes. */
  get heldBytes(): number {
    const announced = Math.max(this.#bulkLength, 0);
    const begun = this.#partial?.filled ?? 0;
    return this.#frameBytes - announced + begun + this.#text.length - this.#position;
  }

  /**
   * Adds received bytes. Call this only after `next` has returned null. The caller may reuse the chunk afterwards.
   *
   * @throws ProtocolError like `next`
   */
  feed(chunk: Buffer): void {
    let start = Math.min(this.#bytesToSkip, chunk.length);
    this.#bytesToSkip -= start;
    if (this.#partial !== null) {
      start = this.#fill(this.#partial, chunk);
      if (this.#partial !== null) return;
    }
    const line = this.#text.slice(this.#position);
    const decoded = chunk.toString('latin1', start);
    this.#text = line === '' ? decoded : line + decoded;
    this.#searched = line.length;
    this.#position = 0;
  }

  /**
   * Returns the next complete command with its name first, or null if more bytes are needed. Empty commands are skipped.
   *
   * @throws ProtocolError if the input is invalid; the parser cannot read the rest of the stream after that
   */
  next(): string[] | null {
    if (this.#partial !== null || this.#bytesToSkip > 0) return null;
    for (;;) {
      const betweenCommands = this.#missing === 0 && this.#wordCount === 0;
      if (betweenCommands) {
        if (this.#position >= this.#text.length) return null;
        if (this.#text.charCodeAt(this.#position) !== ASTERISK) {
          const words = this.#inline();
          if (words !== null && words.length === 0) continue;
          return words;
        }
        if (!this.#beginArray()) return null;
        if (this.#missing === 0) continue;
      }
      if (!this.#bulks()) return null;
      this.#frameBytes = 0;
      return this.#takeWords();
    }
  }

  #beginArray(): boolean {
    const count = this.#length('multibulk length');
    if (count === INCOMPLETE) return false;
    this.#missing = Math.max(count, 0);
    this.#words = new Array<string>(Math.min(this.#missing, MANY_WORDS));
    const maxCount = this.limits.arguments;
    if (count <= maxCount) return true;
    if (this.limits.skippedBulkBytes === undefined || count > MAX_SKIPPED_ARGUMENTS)
      throw new ProtocolError(`invalid multibulk length (${count} arguments, limit ${maxCount})`);
    this.#skipCommand({ limit: 'arguments', count, maxCount });
    return true;
  }

  /** Reads the missing arguments. Returns false if more bytes are needed. */
  #bulks(): boolean {
    while (this.#missing > 0) {
      if (this.#bulkLength === INCOMPLETE) {
        if (this.#position >= this.#text.length) return false;
        if (this.#text.charCodeAt(this.#position) !== DOLLAR) {
          const got = showByte(this.#text.charAt(this.#position));
          throw new ProtocolError(`expected '$', got '${got}'`);
        }
        const length = this.#length('bulk length');
        if (length === INCOMPLETE) return false;
        this.#checkBulk(length);
        if (this.#excess === null) this.#bulkLength = length;
        else if (!this.#skipBulk(length)) return false;
      }
      const end = this.#position + this.#bulkLength;
      if (end + 2 > this.#text.length) {
        this.#beginPartial();
        return false;
      }
      if (this.#text.charCodeAt(end) !== CR || this.#text.charCodeAt(end + 1) !== LF) {
        throw unterminated();
      }
      this.#push(this.#wordCount === 0 ? this.#nameUpTo(end) : this.#text.slice(this.#position, end));
      this.#position = end + 2;
    }
    return true;
  }

  /** Returns the same string for a repeated name. V8 has hashed that string already, so it finds the command several times faster. */
  #nameUpTo(end: number): string {
    const last = this.#lastName;
    const start = this.#position;
    let at = 0;
    if (end - start === last.length) {
      while (at < last.length && last.charCodeAt(at) === this.#text.charCodeAt(start + at)) at++;
      if (at === last.length) return last;
    }
    const name = this.#text.slice(start, end);
    if (name.length < SHORTEST_SLICE) this.#lastName = name;
    return name;
  }

  #push(argument: string): void {
    if (this.#excess === null) this.#words[this.#wordCount] = argument;
    this.#wordCount++;
    this.#missing--;
    this.#bulkLength = INCOMPLETE;
  }

  /** Returns the arguments of the complete command, and drops all references that would keep a chunk in memory. */
  #takeWords(): string[] {
    const words = this.#excess === null ? this.#words : skippedCommand(this.#excess);
    this.#excess = null;
    this.#words = NO_WORDS;
    this.#wordCount = 0;
    return words;
  }

  #checkBulk(length: number): void {
    const { bulkBytes, frameBytes, skippedBulkBytes } = this.limits;
    if (length < 0 || (length > bulkBytes && length > (skippedBulkBytes ?? 0))) {
      throw new ProtocolError(
        `invalid bulk length (argument ${this.#wordCount + 1} has ${length} bytes, limit ${bulkBytes})`,
      );
    }
    if (this.#excess !== null) return;
    this.#frameBytes += length + ARGUMENT_OVERHEAD_BYTES;
    if (length > bulkBytes) this.#skipCommand({ limit: 'argument', bytes: length });
    else if (this.#frameBytes > frameBytes) {
      if (skippedBulkBytes === undefined)
        throw new ProtocolError(`command too long (limit ${frameBytes} bytes)`);
      this.#skipCommand({ limit: 'command', maxBytes: frameBytes });
    }
  }

  #skipCommand(excess: Excess): void {
    this.#excess = excess;
    this.#words = NO_WORDS;
    this.#frameBytes = 0;
  }

  /** Skips the bytes of an argument, and leaves its CRLF to be read like that of an empty argument. Returns false if more bytes are needed. */
  #skipBulk(length: number): boolean {
    const skipped = Math.min(length, this.#text.length - this.#position);
    this.#position += skipped;
    this.#bytesToSkip = length - skipped;
    this.#bulkLength = 0;
    return this.#bytesToSkip === 0;
  }

  /** Reads `<marker><integer>CRLF` at the current position. If the line is incomplete, the position stays the same. */
  #length(what: string): number {
    const text = this.#text;
    let at = this.#position + 1;
    const negative = text.charCodeAt(at) === MINUS;
    if (negative) at++;
    const firstDigit = at;
    let value = 0;
    let code = text.charCodeAt(at);
    while (code >= DIGIT_0 && code <= DIGIT_9) {
      value = value * 10 + (code - DIGIT_0);
      code = text.charCodeAt(++at);
    }
    if (at - firstDigit > MAX_LENGTH_DIGITS) throw new ProtocolError(`invalid ${what} (too large)`);
    if (at >= text.length) return INCOMPLETE;
    if (code !== CR || at === firstDigit) {
      throw new ProtocolError(`invalid ${what} (unexpected '${showByte(text.charAt(at))}')`);
    }
    if (at + 1 >= text.length) return INCOMPLETE;
    if (text.charCodeAt(at + 1) !== LF) throw new ProtocolError(`invalid ${what} (CR without LF)`);
    this.#position = at + 2;
    return negative ? -Math.max(value, 1) : value;
  }

  #inline(): string[] | null {
    const start = this.#position;
    const end = this.#text.indexOf('\n', Math.max(this.#searched, start));
    const length = (end === -1 ? this.#text.length : end) - start;
    if (length > this.limits.inlineBytes) {
      throw new ProtocolError(`too big inline request (limit ${this.limits.inlineBytes} bytes)`);
    }
    if (end === -1) return null;
    this.#position = end + 1;
    const beforeReturn = this.#text.charCodeAt(end - 1) === CR ? end - 1 : end;
    return splitInline(this.#text.slice(start, Math.max(start, beforeReturn)));
  }

  /** Moves the received part of the current argument out of the text. The parser does not allocate the announced length. */
  #beginPartial(): void {
    const available = this.#text.slice(this.#position);
    const needed = this.#bulkLength + 2;
    const size = Math.min(needed, Math.max(FIRST_BULK_BUFFER_BYTES, available.length * 2));
    const bytes = Buffer.allocUnsafe(size);
    bytes.write(available, 'latin1');
    this.#partial = { bytes, filled: available.length, needed };
    this.#text = '';
    this.#position = 0;
  }

  /** Returns how many bytes of the chunk belonged to the argument. */
  #fill(partial: PartialBulk, chunk: Buffer): number {
    const taken = Math.min(partial.needed - partial.filled, chunk.length);
    const filled = partial.filled + taken;
    if (filled > partial.bytes.length) {
      const wanted =
        filled < PREALLOCATION_THRESHOLD_BYTES ? Math.max(filled, partial.bytes.length * 2) : partial.needed;
      const grown = Buffer.allocUnsafe(Math.min(partial.needed, wanted));
      partial.bytes.copy(grown, 0, 0, partial.filled);
      partial.bytes = grown;
    }
    chunk.copy(partial.bytes, partial.filled, 0, taken);
    partial.filled = filled;
    if (filled < partial.needed) return taken;
    if (partial.bytes[filled - 2] !== CR || partial.bytes[filled - 1] !== LF) throw unterminated();
    this.#partial = null;
    this.#push(partial.bytes.toString('latin1', 0, filled - 2));
    return taken;
  }
}

const unterminated = (): ProtocolError => new ProtocolError('bulk string without CRLF at its end');
