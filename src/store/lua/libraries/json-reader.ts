/**
 * `cjson.decode`. It does not use `JSON.parse`, which would move keys that look like numbers to the front.
 *
 * @module
 */

import type { ArgumentReader } from '../arguments.ts';
import { parseNumber, parsePlainNumber } from '../number-text.ts';
import { ENTRY_BYTES, SLOT_BYTES, TABLE_BYTES } from '../operations.ts';
import type { LuaError, Value } from '../value.ts';
import { LuaTable } from '../value.ts';
import { ARRAY_MARK, checkNesting, JSON_NULL, type JsonSettings } from './json-settings.ts';
import { SLOW_CALL_STEPS } from './library.ts';

interface Token {
  /** Name of the token in error texts. */
  readonly kind: string;
  readonly value: Value;
  /** Position of the token, starting with 0. */
  readonly at: number;
}

interface OpenTable {
  readonly table: LuaTable;
  readonly isObject: boolean;
  /** Key of the value that is being read. */
  key: Value;
}

const ARRAY_METATABLE = new LuaTable();
ARRAY_METATABLE.set(ARRAY_MARK, true);
ARRAY_METATABLE.isReadOnly = true;

const endOf = ({ isObject }: OpenTable): string => (isObject ? 'T_OBJ_END' : 'T_ARR_END');

const SCALARS = new Set(['T_STRING', 'T_NUMBER', 'T_BOOLEAN', 'T_NULL']);
const PUNCTUATION: Readonly<Record<string, string>> = {
  '{': 'T_OBJ_BEGIN',
  '}': 'T_OBJ_END',
  '[': 'T_ARR_BEGIN',
  ']': 'T_ARR_END',
  ':': 'T_COLON',
  ',': 'T_COMMA',
};
const ESCAPES: Readonly<Record<string, string>> = {
  b: '\b',
  t: '\t',
  n: '\n',
  f: '\f',
  r: '\r',
  '"': '"',
  '\\': '\\',
  '/': '/',
};
const BLANKS = /[ \t\n\r]*/y;
const NUMBER = /[-+]?(?:0x[\da-f]+|\d+\.?\d*(?:e[-+]?\d+)?|inf(?:inity)?|nan)/iy;
const WORDS: Readonly<Record<string, readonly [string, Value]>> = {
  true: ['T_BOOLEAN', true],
  false: ['T_BOOLEAN', false],
  null: ['T_NULL', JSON_NULL],
};

export function decodeJson(reader: ArgumentReader, text: string, settings: JsonSettings): Value {
  const { machine } = reader.operations;
  if (text.length >= 2 && (text.charCodeAt(0) === 0 || text.charCodeAt(1) === 0)) {
    throw machine.error('JSON parser does not support UTF-16 or UTF-32');
  }
  machine.takeSteps(text.length >>> 4);
  machine.surcharge(SLOW_CALL_STEPS);
  const json = new JsonReader(reader, text, settings);
  const value = json.value();
  const rest = json.next();
  if (rest.kind !== 'T_END') throw json.error('the end', rest);
  return value;
}

class JsonReader {
  readonly #reader: ArgumentReader;
  readonly #text: string;
  readonly #settings: JsonSettings;
  #at = 0;

  constructor(reader: ArgumentReader, text: string, settings: JsonSettings) {
    this.#reader = reader;
    this.#text = text;
    this.#settings = settings;
  }

  error(expected: string, found: Token): LuaError {
    const name = found.kind === 'T_ERROR' ? String(found.value) : found.kind;
    const { machine } = this.#reader.operations;
    return machine.error(`Expected ${expected} but found ${name} at character ${found.at + 1}`);
  }

  /** Keeps the open tables in a list, so that their depth needs no JavaScript stack. */
  value(): Value {
    const open: OpenTable[] = [];
    for (let token = this.next(); ;) {
      let { value } = token;
      const isObject = token.kind === 'T_OBJ_BEGIN';
      if (isObject || token.kind === 'T_ARR_BEGIN') {
        const inner = { table: this.#enter(open.length + 1, isObject), isObject, key: undefined };
        token = this.next();
        value = inner.table;
        if (token.kind !== endOf(inner)) {
          open.push(inner);
          token = this.#member(inner, token);
          continue;
        }
      } else if (!SCALARS.has(token.kind)) throw this.error('value', token);
      const outer = this.#store(value, open);
      if (!('table' in outer)) return outer.whole;
      token = this.#member(outer, this.next());
    }
  }

  /** Adds a value to its table, and closes the tables that end after it. Returns the table that goes on, or else the whole value. */
  #store(value: Value, open: OpenTable[]): OpenTable | { readonly whole: Value } {
    let whole = value;
    for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
      if (top.isObject) top.table.set(top.key, whole);
      else top.table.array.push(whole);
      const token = this.next();
      if (token.kind === 'T_COMMA') return top;
      if (token.kind !== endOf(top))
        throw this.error(`comma or ${top.isObject ? 'object' : 'array'} end`, token);
      open.pop();
      whole = top.table;
    }
    return { whole };
  }

  next(): Token {
    const text = this.#text;
    BLANKS.lastIndex = this.#at;
    BLANKS.exec(text);
    const at = BLANKS.lastIndex;
    this.#at = at + 1;
    const char = text[at];
    if (char === undefined || char === '\0') return { kind: 'T_END', value: undefined, at };
    const punctuation = PUNCTUATION[char];
    if (punctuation !== undefined) return { kind: punctuation, value: undefined, at };
    if (char === '"') return this.#string(at);
    const word = /^(?:true|false|null)/.exec(text.slice(at, at + 5))?.[0];
    const known = word === undefined ? undefined : WORDS[word];
    if (word !== undefined && known !== undefined) {
      this.#at = at + word.length;
      return { kind: known[0], value: known[1], at };
    }
    return this.#number(at);
  }

  #enter(depth: number, isObject: boolean): LuaTable {
    const { machine } = this.#reader.operations;
    checkNesting(machine, depth, this.#settings.decodeDepth, 'Found too many nested data structures');
    machine.takeSteps(1);
    machine.takeBytes(TABLE_BYTES);
    const table = new LuaTable();
    if (!isObject && this.#settings.marksArrays) table.metatable = ARRAY_METATABLE;
    return table;
  }

  /** Reads the key of a member that begins with `token`, if it has one. Returns the first token of its value. */
  #member(open: OpenTable, token: Token): Token {
    if (!open.isObject) {
      this.#take(SLOT_BYTES);
      return token;
    }
    if (token.kind !== 'T_STRING') throw this.error('object key string', token);
    open.key = token.value;
    const colon = this.next();
    if (colon.kind !== 'T_COLON') throw this.error('colon', colon);
    this.#take(ENTRY_BYTES);
    return this.next();
  }

  #take(bytes: number): void {
    this.#reader.operations.machine.takeSteps(1);
    this.#reader.operations.machine.takeBytes(bytes);
  }

  #number(at: number): Token {
    NUMBER.lastIndex = at;
    const match = NUMBER.exec(this.#text)?.[0];
    const value = match === undefined ? undefined : (parsePlainNumber(match) ?? parseNumber(match));
    const isPlain = match !== undefined && /^-?(?:[1-9]|0(?![\dx]))/i.test(match);
    if (match === undefined || value === undefined) return { kind: 'T_ERROR', value: 'invalid token', at };
    if (!isPlain && !this.#settings.decodeInvalidNumbers)
      return { kind: 'T_ERROR', value: 'invalid number', at };
    this.#at = at + match.length;
    return { kind: 'T_NUMBER', value, at };
  }

  #string(start: number): Token {
    const text = this.#text;
    let at = start + 1;
    let value = '';
    let escapes = 0;
    for (;;) {
      const from = at;
      let code = text.charCodeAt(at);
      while (code !== 34 && code !== 92 && code !== 0 && at < text.length) code = text.charCodeAt(++at);
      value += text.slice(from, at);
      if (at >= text.length || code === 0) return { kind: 'T_ERROR', value: 'unexpected end of string', at };
      if (code === 34) break;
      // Each escape adds a node to the tree in which the engine keeps the text.
      if (++escapes % 16 === 0) this.#reader.operations.machine.chargeBytes(16 * 32);
      const letter = text[at + 1] ?? '';
      if (letter === 'u') {
        const found = readUnicode(text, at);
        if (found === null) return { kind: 'T_ERROR', value: 'invalid unicode escape code', at };
        value += found.bytes;
        at = found.end;
        continue;
      }
      const char = ESCAPES[letter];
      if (char === undefined) return { kind: 'T_ERROR', value: 'invalid escape code', at };
      value += char;
      at += 2;
    }
    this.#at = at + 1;
    this.#reader.operations.machine.takeBytes(value.length + 24);
    return { kind: 'T_STRING', value, at: start };
  }
}

/** Reads `\uXXXX`, or two of them for a character beyond 16 bits, and returns the character as UTF-8. */
function readUnicode(text: string, at: number): { readonly bytes: string; readonly end: number } | null {
  const high = unitAt(text, at);
  if (high === null || (high & 0xfc00) === 0xdc00) return null;
  if ((high & 0xf800) !== 0xd800) return { bytes: toUtf8(high), end: at + 6 };
  const low = unitAt(text, at + 6);
  if (low === null || (low & 0xfc00) !== 0xdc00) return null;
  return { bytes: toUtf8(0x10000 + ((high & 0x3ff) << 10) + (low & 0x3ff)), end: at + 12 };
}

function unitAt(text: string, at: number): number | null {
  const match = /^\\u([\da-f]{4})$/i.exec(text.slice(at, at + 6));
  return match === null ? null : Number.parseInt(match[1] ?? '', 16);
}

function toUtf8(code: number): string {
  if (code < 0x80) return String.fromCharCode(code);
  const tail = 0x80 | (code & 0x3f);
  if (code < 0x800) return String.fromCharCode(0xc0 | (code >> 6), tail);
  const middle = 0x80 | ((code >> 6) & 0x3f);
  if (code < 0x10000) return String.fromCharCode(0xe0 | (code >> 12), middle, tail);
  return String.fromCharCode(0xf0 | (code >> 18), 0x80 | ((code >> 12) & 0x3f), middle, tail);
}
