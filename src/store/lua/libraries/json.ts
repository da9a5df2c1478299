/**
 * `cjson`, compatible with lua-cjson 2.1 in Redis.
 *
 * @module
 */
import type { Args, ArgumentReader } from '../arguments.ts';
import { replaceCharged } from '../long-texts.ts';
import { formatGeneral } from '../number-text.ts';
import { isTrue, typeName } from '../operations.ts';
import type { LuaTable, Result, Value } from '../value.ts';
import { decodeJson } from './json-reader.ts';
import {
  ARRAY_MARK,
  checkNesting,
  DEFAULT_JSON_SETTINGS,
  JSON_NULL,
  type JsonSettings,
} from './json-settings.ts';
import { addFunctions, libraryOf, SLOW_CALL_STEPS } from './library.ts';

const ESCAPES: Readonly<Record<string, string>> = {
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\f': '\\f',
  '\r': '\\r',
  '"': '\\"',
  '\\': '\\\\',
  '/': '\\/',
};

/** Memory of the table and the functions that `cjson.new` returns. */
const LIBRARY_BYTES = 4096;
const LIBRARY_STEPS = 50;

export interface JsonLibrary {
  readonly table: LuaTable;
  /** Restores the default settings. */
  readonly reset: () => void;
}

export function jsonLibrary(reader: ArgumentReader): JsonLibrary {
  const settings = { ...DEFAULT_JSON_SETTINGS };
  const table = makeLibrary(reader, settings);
  const reset = (): void => {
    if (!settings.isChanged) return;
    Object.assign(settings, DEFAULT_JSON_SETTINGS);
  };
  return { table, reset };
}

function makeLibrary(reader: ArgumentReader, settings: JsonSettings): LuaTable {
  const { machine } = reader.operations;

  const isOn = (value: Value): boolean => isTrue(value) && !(machine.isRevised && value === 'off');

  const integerSetting =
    (name: 'encodeDepth' | 'decodeDepth' | 'precision', min: number, max: number) =>
    (args: Args): Result => {
      settings.isChanged = true;
      if (args[0] !== undefined) settings[name] = inRange(reader, args, 0, min, max);
      return settings[name];
    };

  const library = libraryOf({
    encode: args => {
      if (args.length !== 1) throw reader.error(0, 'expected 1 argument');
      return new JsonWriter(reader, settings).write(args[0]);
    },
    decode: args => {
      if (args.length !== 1) throw reader.error(0, 'expected 1 argument');
      return decodeJson(reader, reader.text(args, 0), settings);
    },
    new: () => {
      machine.chargeSteps(LIBRARY_STEPS);
      machine.chargeBytes(LIBRARY_BYTES);
      return makeLibrary(reader, { ...DEFAULT_JSON_SETTINGS });
    },
    encode_sparse_array: args => {
      settings.isChanged = true;
      if (args[0] !== undefined) settings.sparseConvert = isOn(args[0]);
      if (args[1] !== undefined) settings.sparseRatio = inRange(reader, args, 1, 0, 2 ** 31 - 1);
      if (args[2] !== undefined) settings.sparseSafe = inRange(reader, args, 2, 0, 2 ** 31 - 1);
      return [settings.sparseConvert, settings.sparseRatio, settings.sparseSafe];
    },
    encode_max_depth: integerSetting('encodeDepth', 1, 2 ** 31 - 1),
    decode_max_depth: integerSetting('decodeDepth', 1, 2 ** 31 - 1),
    encode_number_precision: integerSetting('precision', 1, 14),
    encode_keep_buffer: args => args[0] === undefined || isOn(args[0]),
    encode_invalid_numbers: args => {
      const [value] = args;
      settings.isChanged = true;
      if (value === 'null') settings.encodeInvalidNumbers = 'null';
      else if (value !== undefined) settings.encodeInvalidNumbers = isOn(value) ? 'on' : 'off';
      const chosen = settings.encodeInvalidNumbers;
      return chosen === 'null' ? chosen : chosen === 'on';
    },
    decode_invalid_numbers: args => {
      settings.isChanged = true;
      if (args[0] !== undefined) settings.decodeInvalidNumbers = isOn(args[0]);
      return settings.decodeInvalidNumbers;
    },
  });
  if (machine.followsRedis8) {
    addFunctions(library, {
      decode_array_with_array_mt: args => {
        settings.isChanged = true;
        if (args[0] !== undefined) settings.marksArrays = isOn(args[0]);
        return settings.marksArrays;
      },
    });
  }
  library.set('null', JSON_NULL);
  library.set('_NAME', 'cjson');
  library.set('_VERSION', '2.1.0');
  machine.takeSteps(0);
  return library;
}

function inRange(reader: ArgumentReader, args: Args, at: number, min: number, max: number): number {
  const value = reader.integer(args, at);
  if (value < min || value > max) throw reader.error(at, `expected integer between ${min} and ${max}`);
  return value;
}

interface OpenTable {
  readonly table: LuaTable;
  /** −1 for an object. */
  readonly length: number;
  readonly pieces: string[];
  /** Number of items or places that are done. */
  at: number;
  /** Text before the value that is being encoded. */
  name: string;
}

class JsonWriter {
  readonly #reader: ArgumentReader;
  readonly #settings: JsonSettings;

  constructor(reader: ArgumentReader, settings: JsonSettings) {
    this.#reader = reader;
    this.#settings = settings;
  }

  /** Keeps the open tables in a list, so that their depth needs no JavaScript stack. */
  write(root: Value): string {
    const { machine } = this.#reader.operations;
    const open: OpenTable[] = [];
    let text = this.#begin(root, open);
    for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
      if (text !== null) top.pieces.push(top.name + text);
      const { table, length, pieces } = top;
      if (top.at < length) text = this.#begin(table.get(++top.at), open);
      else if (length < 0 && this.#findField(top)) text = this.#begin(table.valueAt(top.at++), open);
      else {
        open.pop();
        text = length >= 0 ? `[${pieces.join(',')}]` : `{${pieces.join(',')}}`;
        machine.takeBytes(text.length);
      }
    }
    return text ?? '';
  }

  /** Returns the text of a value. For a table, it adds the table to `open` and returns null. */
  #begin(value: Value, open: OpenTable[]): string | null {
    const { machine } = this.#reader.operations;
    machine.takeSteps(1);
    if (typeof value === 'string') return this.#string(value);
    if (typeof value === 'number') return this.#number(value);
    if (typeof value === 'boolean') return String(value);
    if (value === undefined || value === JSON_NULL) return 'null';
    if (typeName(value) !== 'table') throw this.#fail(value, 'type not supported');
    checkNesting(machine, open.length + 1, this.#settings.encodeDepth, 'Cannot serialise, excessive nesting');
    const table = value as LuaTable;
    machine.surcharge(SLOW_CALL_STEPS);
    machine.chargeSteps(table.placeCount >>> 4);
    open.push({ table, length: this.#arrayLength(table), pieces: [], at: 0, name: '' });
    return null;
  }

  /** Returns the length of the array, or −1 if the table must be encoded as an object. */
  #arrayLength(table: LuaTable): number {
    const { machine } = this.#reader.operations;
    if (machine.followsRedis8 && isTrue(table.metatable?.get(ARRAY_MARK))) return table.length;
    let largest = 0;
    let items = 0;
    for (let place = 0; place < table.placeCount; place++) {
      if (table.valueAt(place) === undefined) continue;
      const key = table.keyAt(place);
      if (typeof key !== 'number' || key < 1 || !Number.isInteger(key)) return -1;
      if (key > largest) largest = key;
      items++;
    }
    const { sparseRatio, sparseSafe, sparseConvert } = this.#settings;
    if (sparseRatio > 0 && largest > items * sparseRatio && largest > sparseSafe) {
      if (!sparseConvert) throw this.#fail(table, 'excessively sparse array');
      return -1;
    }
    return largest > 0 ? largest : -1;
  }

  /** Moves to the next field of an object, and encodes its name. Returns false at the end. */
  #findField(open: OpenTable): boolean {
    const { table } = open;
    while (open.at < table.placeCount && table.valueAt(open.at) === undefined) open.at++;
    if (open.at === table.placeCount) return false;
    const key = table.keyAt(open.at);
    if (typeof key !== 'string' && typeof key !== 'number') {
      throw this.#fail(key, 'table key must be a number or string');
    }
    open.name = `${typeof key === 'number' ? `"${this.#number(key)}"` : this.#string(key)}:`;
    return true;
  }

  #string(text: string): string {
    const { machine } = this.#reader.operations;
    machine.chargeFlattening(text);
    machine.takeText(text.length);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what JSON must escape
    const inner = replaceCharged(machine, text, /[\0-\x1f"\\/\x7f]/g, char => {
      return ESCAPES[char] ?? `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
    });
    return `"${inner}"`;
  }

  #number(value: number): string {
    const { encodeInvalidNumbers, precision } = this.#settings;
    if (!Number.isFinite(value)) {
      if (encodeInvalidNumbers === 'off') throw this.#fail(value, 'must not be NaN or Inf');
      if (encodeInvalidNumbers === 'null') return 'null';
      if (Number.isNaN(value)) return 'nan';
    }
    this.#reader.operations.machine.chargeDigits(value);
    return formatGeneral(value, precision);
  }

  #fail(value: Value, reason: string): Error | object {
    return this.#reader.operations.machine.error(`Cannot serialise ${typeName(value)}: ${reason}`);
  }
}
