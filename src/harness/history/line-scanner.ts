/**
 * Parses operations directly from the bytes of a history. This works for lines in the project's own format: one flat object in plain ASCII without
 * escapes, beginning with `client`, `op` and `key`. For any other line, the scanner returns `other-form`, and the caller uses the JSON parser.
 *
 * For a line of another thread's share, only the first three fields are read, and no strings are created.
 *
 * @module
 */
import {
  HISTORY_FIELDS,
  needsOutput,
  type Operation,
  type OperationOutcome,
  type OperationOutput,
} from './history.ts';
import { HistoryClock } from './history-clock.ts';
import { TextPool } from './text-pool.ts';

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_LIST = 0x5d;
const OPEN = 0x7b;
const CLOSE = 0x7d;
const DIGIT_0 = 0x30;
const DIGIT_9 = 0x39;
const LAST_ASCII = 0x7f;
/** Maximum number of digits that are always exact as a double. */
const MAX_DIGITS = 15;

/** Result for a line: `foreign` if its key belongs to another share, `other-form` if it needs the JSON parser, or the operation. */
export type Scanned = 'foreign' | 'other-form' | Operation;

type Scalar = string | number | boolean | null | readonly string[];
/** Returned if the bytes are not a scalar that this scanner supports. */
const NO_SCALAR = Symbol('no scalar');

/** Collects the fields of a line. Each field may occur once. */
class Draft {
  key: string | null = null;
  #client: number | null = null;
  #op: string | null = null;
  #value: Operation['value'];
  #output: OperationOutput | undefined;
  #ok: OperationOutcome | null = null;
  #callNs: number | null = null;
  #returnNs: number | null | undefined;
  #node: number | null = null;

  /** Stores a field. Returns false if the field is a duplicate or has the wrong type. */
  take(name: string, scalar: Scalar | typeof NO_SCALAR): boolean {
    if (scalar === NO_SCALAR) return false;
    switch (name) {
      case 'client':
        if (this.#client !== null || typeof scalar !== 'number') return false;
        this.#client = scalar;
        return true;
      case 'op':
        if (this.#op !== null || typeof scalar !== 'string') return false;
        this.#op = scalar;
        return true;
      case 'value':
        if (this.#value !== undefined || typeof scalar === 'boolean') return false;
        this.#value = scalar;
        return true;
      case 'output':
        if (this.#output !== undefined) return false;
        this.#output = scalar;
        return true;
      case 'ok':
        if (this.#ok !== null || (typeof scalar !== 'boolean' && scalar !== 'unknown')) return false;
        this.#ok = scalar;
        return true;
      case 'call_ns':
        if (this.#callNs !== null || typeof scalar !== 'number') return false;
        this.#callNs = scalar;
        return true;
      case 'return_ns':
        if (this.#returnNs !== undefined || (typeof scalar !== 'number' && scalar !== null)) return false;
        this.#returnNs = scalar;
        return true;
      case 'node':
        this.#node = typeof scalar === 'number' ? scalar : null;
        return true;
      default:
        // Fields that only reports use are ignored. Unknown fields are left to the JSON parser, which reports them.
        return HISTORY_FIELDS.includes(name);
    }
  }

  /** Returns the operation if all required fields are present and consistent. */
  operation(): Operation | 'other-form' {
    const operation = this.#withoutNode();
    if (operation === 'other-form' || this.#node === null) return operation;
    return Object.assign(operation, { node: this.#node });
  }

  #withoutNode(): Operation | 'other-form' {
    const client = this.#client;
    const op = this.#op;
    const { key } = this;
    const ok = this.#ok;
    const callNs = this.#callNs;
    const value = this.#value;
    const output = this.#output;
    const reported = this.#returnNs;
    const returnNs = ok === 'unknown' ? null : reported;
    if (client === null || op === null || key === null || ok === null || callNs === null) return 'other-form';
    if (returnNs === undefined || (returnNs === null && ok !== 'unknown')) return 'other-form';
    if (typeof reported === 'number' && reported < callNs) return 'other-form';
    if (output === undefined && ok === true && needsOutput(op)) return 'other-form';
    if (value === undefined) {
      if (output === undefined) return { client, op, key, ok, callNs, returnNs };
      return { client, op, key, output, ok, callNs, returnNs };
    }
    if (output === undefined) return { client, op, key, value, ok, callNs, returnNs };
    return { client, op, key, value, output, ok, callNs, returnNs };
  }
}

export class LineScanner {
  readonly #isOwn: (keyHash: number) => boolean;
  readonly #clock: HistoryClock;
  readonly #keys = new TextPool();
  readonly #names = new TextPool();
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;
  #end = 0;

  /**
   * @param isOwn returns whether a key belongs to this share, given its hash (`TextPool.hashOf`)
   * @param clock clock of the file, shared with the JSON parser
   */
  constructor(isOwn: (keyHash: number) => boolean, clock: HistoryClock = new HistoryClock()) {
    this.#isOwn = isOwn;
    this.#clock = clock;
  }

  /** Parses the line from `start` to `end`, without its line ending. */
  scan(bytes: Buffer, start: number, end: number): Scanned {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
    if (!this.#takes(OPEN) || bytes[end - 1] !== CLOSE) return 'other-form';
    const draft = new Draft();
    do {
      const name = this.#name();
      if (name === null) return 'other-form';
      if (name !== 'key') {
        if (!draft.take(name, this.#scalar(name))) return 'other-form';
        continue;
      }
      const keyHash = this.#key(draft);
      if (keyHash === null) return 'other-form';
      if (!this.#isOwn(keyHash)) return 'foreign';
    } while (this.#takes(COMMA));
    return this.#at === end - 1 ? draft.operation() : 'other-form';
  }

  /** Reads the key and returns its hash; null if the key is a duplicate or not plain ASCII. */
  #key(draft: Draft): number | null {
    if (draft.key !== null || !this.#takes(QUOTE)) return null;
    const start = this.#at;
    const hash = this.#hashText();
    if (hash !== null) draft.key = this.#keys.text(this.#bytes, start, this.#at - 1, hash);
    return hash;
  }

  #takes(byte: number): boolean {
    if (this.#at >= this.#end || this.#bytes[this.#at] !== byte) return false;
    this.#at += 1;
    return true;
  }

  /** Reads a field name with its colon (`"name":`); null if something else comes next. */
  #name(): string | null {
    if (!this.#takes(QUOTE)) return null;
    const start = this.#at;
    const hash = this.#hashText();
    if (hash === null) return null;
    const name = this.#names.text(this.#bytes, start, this.#at - 1, hash);
    return this.#takes(COLON) ? name : null;
  }

  /** Skips plain text and its closing quote, and returns its hash; null if the text is not plain ASCII. */
  #hashText(): number | null {
    const bytes = this.#bytes;
    const end = this.#end;
    let hash = TextPool.FIRST_HASH;
    for (let at = this.#at; at < end; at += 1) {
      const byte = bytes[at] as number;
      if (byte === QUOTE) {
        this.#at = at + 1;
        return hash >>> 0;
      }
      if (byte === BACKSLASH || byte < 0x20 || byte > LAST_ASCII) return null;
      hash = TextPool.nextHash(hash, byte);
    }
    return null;
  }

  #scalar(field: string): Scalar | typeof NO_SCALAR {
    switch (this.#bytes[this.#at]) {
      case QUOTE:
        return this.#text(field === 'op' || field === 'ok' ? this.#names : null);
      case OPEN_LIST:
        return this.#list();
      case 0x74: // t
        return this.#word('true') ? true : NO_SCALAR;
      case 0x66: // f
        return this.#word('false') ? false : NO_SCALAR;
      case 0x6e: // n
        return this.#word('null') ? null : NO_SCALAR;
      default:
        return field === 'call_ns' || field === 'return_ns' ? this.#time() : this.#number();
    }
  }

  /** @param pool pool for strings that occur often; null for others */
  #text(pool: TextPool | null): string | typeof NO_SCALAR {
    this.#at += 1;
    const start = this.#at;
    const hash = this.#hashText();
    if (hash === null) return NO_SCALAR;
    if (pool !== null) return pool.text(this.#bytes, start, this.#at - 1, hash);
    return this.#bytes.toString('latin1', start, this.#at - 1);
  }

  /** Reads a list of plain texts. */
  #list(): readonly string[] | typeof NO_SCALAR {
    this.#at += 1;
    const items: string[] = [];
    if (this.#takes(CLOSE_LIST)) return items;
    do {
      if (this.#bytes[this.#at] !== QUOTE) return NO_SCALAR;
      const item = this.#text(null);
      if (item === NO_SCALAR) return NO_SCALAR;
      items.push(item);
    } while (this.#takes(COMMA));
    return this.#takes(CLOSE_LIST) ? items : NO_SCALAR;
  }

  #word(word: string): boolean {
    for (let index = 0; index < word.length; index += 1) {
      if (this.#bytes[this.#at + index] !== word.charCodeAt(index)) return false;
    }
    this.#at += word.length;
    return true;
  }

  #time(): number | typeof NO_SCALAR {
    const start = this.#at;
    const short = this.#number();
    if (short !== NO_SCALAR) return this.#clock.read(short) ?? NO_SCALAR;
    let at = start;
    while ((this.#bytes[at] as number) >= DIGIT_0 && (this.#bytes[at] as number) <= DIGIT_9) at += 1;
    if (at - start <= MAX_DIGITS || (this.#bytes[at] !== COMMA && this.#bytes[at] !== CLOSE))
      return NO_SCALAR;
    this.#at = at;
    return this.#clock.read(this.#bytes.toString('latin1', start, at)) ?? NO_SCALAR;
  }

  /**
   * Reads a number. Whole numbers are computed digit by digit, others are parsed from their text. Numbers with too many digits are left to the JSON
   * parser.
   */
  #number(): number | typeof NO_SCALAR {
    const bytes = this.#bytes;
    const start = this.#at;
    const digits = bytes[start] === MINUS ? start + 1 : start;
    let at = digits;
    let whole = 0;
    for (let byte = bytes[at] as number; byte >= DIGIT_0 && byte <= DIGIT_9; byte = bytes[at] as number) {
      whole = whole * 10 + (byte - DIGIT_0);
      at += 1;
    }
    const isWhole = bytes[at] === COMMA || bytes[at] === CLOSE;
    const isLeadingZero = bytes[digits] === DIGIT_0 && at - digits > 1;
    if (at === digits || isLeadingZero) return NO_SCALAR;
    if (isWhole && at - digits <= MAX_DIGITS) {
      this.#at = at;
      return digits === start ? whole : -whole;
    }
    if (bytes[at] !== POINT || at - digits > MAX_DIGITS) return NO_SCALAR;
    while (at < this.#end && bytes[at] !== COMMA && bytes[at] !== CLOSE) at += 1;
    this.#at = at;
    const text = bytes.toString('latin1', start, at);
    return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : NO_SCALAR;
  }
}
