/**
 * `struct`: encodes numbers and strings with C's memory layout on a 64-bit little-endian machine.
 *
 * @module
 */
import type { Args, ArgumentReader } from '../arguments.ts';
import type { LuaTable, Value } from '../value.ts';
import { libraryOf, SLOW_CALL_STEPS } from './library.ts';

const DEFAULT_ALIGNMENT = 8;
const MAX_INTEGER_BYTES = 32;
const SIZES: Readonly<Record<string, number>> = { b: 1, B: 1, h: 2, H: 2, l: 8, L: 8, f: 4, d: 8, x: 1 };
const INTEGERS = /[bBhHlLiI]/;

interface Option {
  readonly letter: string;
  readonly size: number;
  readonly isBigEndian: boolean;
  readonly padding: number;
}

export function structLibrary(reader: ArgumentReader): LuaTable {
  const { machine } = reader.operations;

  /** Parses a format. `handle` is called for each option and returns how many bytes the option took. */
  const walk = (format: string, start: number, handle: (option: Option, at: number) => number): number => {
    let at = start;
    let alignment = 1;
    let isBigEndian = false;
    const parts = /([\s\S])(\d*)/y;
    for (let next = 0; next < format.length && format[next] !== '\0';) {
      parts.lastIndex = next;
      const [, letter = '', digits = ''] = parts.exec(format) ?? [];
      const takesNumber = /[ciI!]/.test(letter);
      next += takesNumber ? 1 + digits.length : 1;
      if (digits.length > 9 && takesNumber) throw machine.error('integral size overflow');
      const number = digits === '' ? null : Number(digits);
      machine.takeSteps(1);
      machine.chargeSteps(4 + (digits.length >>> 4));
      if (letter === '<' || letter === '>') isBigEndian = letter === '>';
      else if (letter === '!') {
        alignment = number ?? DEFAULT_ALIGNMENT;
        if (!isPowerOfTwo(alignment)) throw machine.error(`alignment ${alignment} is not a power of 2`);
      } else if (letter !== ' ') {
        machine.surcharge(SLOW_CALL_STEPS);
        const size = sizeOf(letter, number);
        const aligned = Math.min(size, alignment);
        const padding = size === 0 || letter === 'c' ? 0 : (aligned - (at & (aligned - 1))) & (aligned - 1);
        at += padding;
        at += handle({ letter, size, isBigEndian, padding }, at);
      }
    }
    return at;
  };

  const sizeOf = (letter: string, number: number | null): number => {
    if (letter === 'c') return number ?? 1;
    if (letter === 's') return 0;
    if (letter !== 'i' && letter !== 'I') {
      const size = SIZES[letter];
      if (size === undefined) throw reader.error(0, `invalid format option '${letter}'`);
      return size;
    }
    const size = number ?? 4;
    if (size > MAX_INTEGER_BYTES) {
      throw machine.error(`integral size ${size} is larger than limit of ${MAX_INTEGER_BYTES}`);
    }
    return size;
  };

  const pack = (args: Args): string => {
    let text = '';
    let next = 1;
    walk(reader.text(args, 0), 0, ({ letter, size, isBigEndian, padding }) => {
      let packed: string;
      if (INTEGERS.test(letter)) packed = packInteger(reader.number(args, next++), size, isBigEndian);
      else if (letter === 'f' || letter === 'd')
        packed = packFloat(machine.storedNumber(reader.number(args, next++)), size, isBigEndian);
      else if (letter === 'x') packed = '\0';
      else {
        const value = reader.text(args, next++);
        const length = size === 0 ? value.length : size;
        if (value.length < length) throw reader.error(next, 'string too short');
        packed = value.slice(0, length) + (letter === 's' ? '\0' : '');
      }
      machine.takeText(padding + packed.length);
      text += '\0'.repeat(padding) + packed;
      return packed.length;
    });
    return text;
  };

  const unpack = (args: Args): readonly Value[] => {
    const format = reader.text(args, 0);
    const data = reader.text(args, 1);
    const start = reader.optionalInteger(args, 2, 1) - 1;
    if (start < 0) throw reader.error(2, 'offset must be 1 or greater');
    const values: Value[] = [];
    const end = walk(format, start, ({ letter, size, isBigEndian }, at) => {
      const need = (length: number): void => {
        if (length < 0 || at + length > data.length) throw reader.error(1, 'data string too short');
      };
      need(size);
      if (INTEGERS.test(letter)) {
        values.push(unpackInteger(data.slice(at, at + size), isBigEndian, letter === letter.toLowerCase()));
      } else if (letter === 'f' || letter === 'd') {
        values.push(unpackFloat(data.slice(at, at + size), isBigEndian));
      } else if (letter === 's') {
        const zero = data.indexOf('\0', at);
        if (zero < 0) machine.chargeRead(data);
        if (zero < 0) throw machine.error('unfinished string in data');
        machine.takeText(zero - at);
        values.push(data.slice(at, zero));
        return zero - at + 1;
      } else if (letter === 'c') {
        let length = size;
        if (size === 0) {
          const before = values.pop();
          if (typeof before !== 'number') throw machine.error("format `c0' needs a previous size");
          length = Math.trunc(before);
          need(length);
        }
        machine.takeText(length);
        values.push(data.slice(at, at + length));
        return length;
      }
      return size;
    });
    return [...values, end + 1];
  };

  return libraryOf({
    pack,
    unpack,
    size: args => {
      return walk(reader.text(args, 0), 0, ({ letter, size }) => {
        if (letter === 's') throw reader.error(0, "option 's' has no fixed size");
        if (letter === 'c' && size === 0) throw reader.error(0, "option 'c0' has no fixed size");
        return size;
      });
    },
  });
}

function isPowerOfTwo(value: number): boolean {
  return value > 0 && (value & (value - 1)) === 0;
}

function inOrder(bytes: Buffer, isBigEndian: boolean): Buffer {
  return isBigEndian ? bytes.reverse() : bytes;
}

function packInteger(value: number, size: number, isBigEndian: boolean): string {
  const integer =
    Number.isFinite(value) && Math.abs(value) < 2 ** 64 ? BigInt(Math.trunc(value)) : -(2n ** 63n);
  const bytes = Buffer.alloc(Math.max(size, 8));
  bytes.writeBigUInt64LE(BigInt.asUintN(64, integer));
  return inOrder(bytes.subarray(0, size), isBigEndian).toString('latin1');
}

function unpackInteger(text: string, isBigEndian: boolean, isSigned: boolean): number {
  const bytes = Buffer.alloc(8);
  inOrder(Buffer.from(text, 'latin1'), isBigEndian).copy(bytes);
  const value = bytes.readBigUInt64LE();
  return Number(isSigned ? BigInt.asIntN(8 * Math.min(text.length, 8), value) : value);
}

function packFloat(value: number, size: number, isBigEndian: boolean): string {
  const bytes = Buffer.alloc(size);
  if (size === 4) bytes.writeFloatLE(value);
  else bytes.writeDoubleLE(value);
  return inOrder(bytes, isBigEndian).toString('latin1');
}

function unpackFloat(text: string, isBigEndian: boolean): number {
  const bytes = inOrder(Buffer.from(text, 'latin1'), isBigEndian);
  return bytes.length === 4 ? bytes.readFloatLE() : bytes.readDoubleLE();
}
