/**
 * `cmsgpack`, compatible with lua-cmsgpack 0.4 in Redis.
 *
 * @module
 */

import type { Args, ArgumentReader } from '../arguments.ts';
import type { Machine } from '../machine.ts';
import { ENTRY_BYTES, SLOT_BYTES, TABLE_BYTES } from '../operations.ts';
import type { Value } from '../value.ts';
import { LuaTable } from '../value.ts';
import { libraryOf, SLOW_CALL_STEPS } from './library.ts';

/** Maximum nesting depth when encoding. Deeper tables are encoded as nil, so that circular references end. */
const MAX_NESTING = 16;
const MAX_DECODED_NESTING = 1000;
const MAX_RESULTS = 8000;

export function messagePackLibrary(reader: ArgumentReader): LuaTable {
  const { machine } = reader.operations;

  /** Decodes up to `limit` values. With `limit` 0 and `offset` 0, decodes all values and returns no offset before them. */
  const unpack = (text: string, limit: number, offset: number): readonly Value[] => {
    if (offset < 0 || limit < 0) {
      throw machine.error(`Invalid request to unpack with offset of ${offset} and limit of ${text.length}.`);
    }
    if (offset > text.length) {
      throw machine.error(`Start offset ${offset} greater than input length ${text.length}.`);
    }
    machine.surcharge(SLOW_CALL_STEPS);
    const unpacker = new Unpacker(reader, text, offset);
    const isAll = limit === 0 && offset === 0;
    const values: Value[] = [];
    while (!unpacker.isAtEnd && (isAll || values.length < limit)) {
      if (values.length >= MAX_RESULTS) {
        throw machine.error(
          'stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)',
        );
      }
      values.push(unpacker.value(0));
    }
    return isAll ? values : [unpacker.isAtEnd ? -1 : unpacker.at, ...values];
  };

  const library = libraryOf({
    pack: (args: Args) => {
      if (args.length === 0) throw reader.error(-1, 'MessagePack pack needs input.');
      return args.map(value => pack(reader, value, 0)).join('');
    },
    unpack: args => unpack(reader.text(args, 0), 0, 0),
    unpack_one: args => unpack(reader.text(args, 0), 1, reader.optionalInteger(args, 1, 0)),
    unpack_limit: args => {
      return unpack(reader.text(args, 0), reader.integer(args, 1), reader.optionalInteger(args, 2, 0));
    },
  });
  library.set('_NAME', 'cmsgpack');
  library.set('_VERSION', 'lua-cmsgpack 0.4.0');
  library.set('_COPYRIGHT', 'Copyright (C) 2012, Salvatore Sanfilippo');
  library.set('_DESCRIPTION', 'MessagePack C implementation for Lua');
  return library;
}

/** Returns the lowest `size` bytes of `value`, highest byte first. */
function bigEndian(value: number, size: number): string {
  if (size === 8) return bigEndian(Math.floor(value / 2 ** 32), 4) + bigEndian(value, 4);
  let text = '';
  for (let shift = 8 * size - 8; shift >= 0; shift -= 8) text += String.fromCharCode((value >> shift) & 0xff);
  return text;
}

/** Encodes a length in its shortest form: within the first byte, in 2 more bytes, or in 4 more bytes. */
function head(length: number, short: number, shortLimit: number, long: number): string {
  if (length < shortLimit) return String.fromCharCode(short | length);
  return length <= 0xffff
    ? String.fromCharCode(long) + bigEndian(length, 2)
    : String.fromCharCode(long + 1) + bigEndian(length, 4);
}

function pack(reader: ArgumentReader, value: Value, level: number): string {
  const { machine } = reader.operations;
  machine.takeSteps(1);
  machine.takeBytes(9);
  if (typeof value === 'string') {
    machine.chargeFlattening(value);
    machine.takeText(value.length);
    const isByte = value.length >= 32 && value.length <= 0xff;
    return (isByte ? `\xd9${String.fromCharCode(value.length)}` : head(value.length, 0xa0, 32, 0xda)) + value;
  }
  if (typeof value === 'boolean') return value ? '\xc3' : '\xc2';
  if (typeof value === 'number') return packNumber(machine, machine.storedNumber(value));
  if (!(value instanceof LuaTable) || level === MAX_NESTING) return '\xc0';
  machine.chargeSteps(value.placeCount >>> 4);
  if (isSequence(value)) {
    const items: string[] = [];
    for (let at = 1, { length } = value; at <= length; at++)
      items.push(pack(reader, value.get(at), level + 1));
    return head(items.length, 0x90, 16, 0xdc) + items.join('');
  }
  const fields: string[] = [];
  for (let place = 0; place < value.placeCount; place++) {
    const field = value.valueAt(place);
    if (field === undefined) continue;
    fields.push(pack(reader, value.keyAt(place), level + 1) + pack(reader, field, level + 1));
  }
  return head(fields.length, 0x80, 16, 0xde) + fields.join('');
}

function isSequence(table: LuaTable): boolean {
  let count = 0;
  let largest = 0;
  for (let place = 0; place < table.placeCount; place++) {
    if (table.valueAt(place) === undefined) continue;
    const key = table.keyAt(place);
    if (typeof key !== 'number' || key <= 0 || !Number.isInteger(key)) return false;
    largest = Math.max(largest, key);
    count++;
  }
  return largest === count;
}

function packNumber(machine: Machine, value: number): string {
  if (value !== (value | 0)) machine.surcharge(SLOW_CALL_STEPS);
  if (Number.isInteger(value) && Math.abs(value) <= 2 ** 63) return packInteger(value);
  const bytes = Buffer.alloc(9);
  if (Math.fround(value) === value) {
    bytes[0] = 0xca;
    bytes.writeFloatBE(value, 1);
    return bytes.toString('latin1', 0, 5);
  }
  bytes[0] = 0xcb;
  bytes.writeDoubleBE(value, 1);
  return bytes.toString('latin1');
}

function packInteger(value: number): string {
  if (value >= 0) {
    if (value <= 127) return String.fromCharCode(value);
    if (value <= 0xff) return `\xcc${bigEndian(value, 1)}`;
    if (value <= 0xffff) return `\xcd${bigEndian(value, 2)}`;
    return value <= 0xffffffff ? `\xce${bigEndian(value, 4)}` : `\xcf${bigEndian(value, 8)}`;
  }
  if (value >= -32) return String.fromCharCode(value & 0xff);
  if (value >= -128) return `\xd0${bigEndian(value, 1)}`;
  if (value >= -32768) return `\xd1${bigEndian(value, 2)}`;
  return value >= -2147483648 ? `\xd2${bigEndian(value, 4)}` : `\xd3${bigEndian(value, 8)}`;
}

/** Holds the bytes of a number while it is decoded. */
const numberBytes = new DataView(new ArrayBuffer(8));

class Unpacker {
  readonly #reader: ArgumentReader;
  readonly #bytes: string;
  at: number;

  constructor(reader: ArgumentReader, text: string, at: number) {
    this.#reader = reader;
    const { machine } = reader.operations;
    // The revised edition charges each string that it decodes instead.
    if (!machine.isRevised) machine.takeText(text.length);
    this.#bytes = text;
    this.at = at;
  }

  get isAtEnd(): boolean {
    return this.at >= this.#bytes.length;
  }

  value(level: number): Value {
    const { machine } = this.#reader.operations;
    machine.takeSteps(1);
    if (level > MAX_DECODED_NESTING) throw machine.stackOverflow();
    const code = this.#bytes.charCodeAt(this.#take(1));
    if (code < 0x80) return code;
    if (code >= 0xe0) return code - 0x100;
    if (code < 0x90) return this.#map(code & 15, level);
    if (code < 0xa0) return this.#array(code & 15, level);
    if (code < 0xc0) return this.#text(code & 31);
    switch (code) {
      case 0xc0:
        return undefined;
      case 0xc2:
        return false;
      case 0xc3:
        return true;
      case 0xca:
        return this.#number(4).getFloat32(0);
      case 0xcb:
        return this.#number(8).getFloat64(0);
      case 0xcc:
      case 0xcd:
      case 0xce:
      case 0xcf:
        return this.#integer(1 << (code - 0xcc), false);
      case 0xd0:
      case 0xd1:
      case 0xd2:
      case 0xd3:
        return this.#integer(1 << (code - 0xd0), true);
      case 0xd9:
      case 0xda:
      case 0xdb:
        return this.#text(this.#integer(1 << (code - 0xd9), false));
      case 0xdc:
      case 0xdd:
        return this.#array(this.#integer(code === 0xdc ? 2 : 4, false), level);
      case 0xde:
      case 0xdf:
        return this.#map(this.#integer(code === 0xde ? 2 : 4, false), level);
      default:
        throw machine.error('Bad data format in input.');
    }
  }

  /** Skips `size` bytes, and returns the position of the first. */
  #take(size: number): number {
    const start = this.at;
    if (start + size > this.#bytes.length)
      throw this.#reader.operations.machine.error('Missing bytes in input.');
    this.at += size;
    return start;
  }

  #number(size: number): DataView {
    const start = this.#take(size);
    for (let at = 0; at < size; at++) numberBytes.setUint8(at, this.#bytes.charCodeAt(start + at));
    return numberBytes;
  }

  #integer(size: number, isSigned: boolean): number {
    const bytes = this.#number(size);
    if (size === 8) return (isSigned ? bytes.getInt32(0) : bytes.getUint32(0)) * 2 ** 32 + bytes.getUint32(4);
    return isSigned ? bytes.getInt32(0) >> (32 - 8 * size) : bytes.getUint32(0) >>> (32 - 8 * size);
  }

  #text(length: number): string {
    const { machine } = this.#reader.operations;
    const start = this.#take(length);
    if (machine.isRevised) machine.takeBytes(length);
    return this.#bytes.slice(start, this.at);
  }

  #array(length: number, level: number): LuaTable {
    const table = new LuaTable();
    this.#reader.operations.machine.takeBytes(TABLE_BYTES);
    for (let at = 0; at < length; at++) {
      this.#reader.operations.machine.takeBytes(SLOT_BYTES);
      table.array.push(this.value(level + 1));
    }
    return table;
  }

  #map(length: number, level: number): LuaTable {
    const table = new LuaTable();
    const { operations } = this.#reader;
    operations.machine.takeBytes(TABLE_BYTES);
    for (let at = 0; at < length; at++) {
      operations.machine.takeBytes(ENTRY_BYTES);
      const key = this.value(level + 1);
      operations.rawSet(table, key, this.value(level + 1));
    }
    return table;
  }
}
