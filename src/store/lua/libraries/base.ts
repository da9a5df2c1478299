/**
 * The global functions that do not belong to a library.
 *
 * @module
 */
import type { ArgumentReader } from '../arguments.ts';
import { position } from '../machine.ts';
import { numberPart } from '../number-text.ts';
import { isTrue, toText, typeName } from '../operations.ts';
import {
  first,
  LuaError,
  LuaFunction,
  LuaTable,
  listOf,
  NOTHING,
  type Result,
  Userdata,
  type Value,
} from '../value.ts';
import { addFunctions, SLOW_CALL_STEPS } from './library.ts';

/** Number of steps charged for a protected call, because catching an exception is much slower than other steps. */
const CATCH_STEPS = 100;
const MAX_UNPACKED = 8000;
const TWO_64 = 2n ** 64n;

export interface BaseOptions {
  /** Compiles a text for `loadstring`. */
  readonly load: (source: string, chunk: string) => LuaFunction;
  /** Converts a caught error to the value that `pcall` returns. */
  readonly caught: (value: Value) => Value;
}

export function addBase(globals: LuaTable, reader: ArgumentReader, options: BaseOptions): void {
  const { operations } = reader;
  const { machine } = operations;

  const chargeMessage = ({ value }: LuaError): void => {
    if (typeof value === 'string') machine.chargeBytes(value.length);
  };

  /** Calls `callee`. An error ends only this call. */
  const protect = (callee: Value, args: readonly Value[], handle: (error: LuaError) => Value): Result => {
    machine.takeSteps(CATCH_STEPS);
    const { sites, depth, stackBytes, nativeBytes, callbacks } = machine;
    try {
      const results = listOf(operations.callBack(callee, args));
      machine.chargeSteps(results.length >>> 4);
      return [true, ...results];
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      Object.assign(machine, { sites, depth, stackBytes, nativeBytes, callbacks });
      chargeMessage(error);
      return [false, handle(error)];
    }
  };

  const load = (source: string, name: string): Result => {
    machine.takeSteps(source.length);
    machine.chargeRead(name);
    try {
      return options.load(source, name);
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      chargeMessage(error);
      // Parsing up to the error took time too.
      machine.chargeSteps(CATCH_STEPS + 2 * source.length);
      return [undefined, error.value];
    }
  };

  const next = new LuaFunction(args => {
    const table = reader.table(args, 0);
    machine.chargeRead(args[1]);
    let place = table.placeAfter(args[1]);
    if (place < 0) {
      // The key is a number that was in the array part earlier in the iteration. Continue with the other keys.
      if (typeof args[1] !== 'number') throw machine.error("invalid key to 'next'");
      place = table.array.length;
    }
    for (const end = table.placeCount; place < end; place++) {
      const value = table.valueAt(place);
      if (value !== undefined) return [table.keyAt(place), value];
      machine.takeSteps(1);
    }
    return undefined;
  });
  operations.next = next;
  globals.set('next', next);

  const nextIndex = new LuaFunction(args => {
    const at = reader.integer(args, 1) + 1;
    const value = reader.table(args, 0).get(at);
    return value === undefined ? NOTHING : [at, value];
  });

  addFunctions(globals, {
    assert: args => {
      if (isTrue(reader.any(args, 0))) return args;
      throw new LuaError(
        position(machine.isRevised ? machine.siteAt(1) : null) +
          reader.optionalText(args, 1, 'assertion failed!'),
        machine.siteAt(1),
      );
    },
    // Always return 0, because memory usage differs between machines.
    collectgarbage: args => {
      reader.optionalText(args, 0, 'collect');
      return 0;
    },
    gcinfo: () => [0, 0],
    error: args => {
      const [value] = args;
      const level = reader.optionalInteger(args, 1, 1);
      const site = machine.siteAt(1);
      const place = level > 0 ? position(machine.siteAt(level)) : '';
      const text = machine.isRevised && level <= 0 ? undefined : toText(value);
      throw new LuaError(text === undefined ? value : place + text, site);
    },
    getmetatable: args => {
      const metatable = operations.metatableOf(reader.any(args, 0));
      if (metatable === null) return undefined;
      return metatable.get('__metatable') ?? metatable;
    },
    setmetatable: args => {
      const table = reader.table(args, 0);
      const metatable = args[1];
      if (args.length < 2 || (metatable !== undefined && !(metatable instanceof LuaTable))) {
        throw reader.error(1, 'nil or table expected');
      }
      if (table.metatable?.get('__metatable') !== undefined)
        throw machine.error('cannot change a protected metatable');
      if (table.isReadOnly) throw new LuaError('Attempt to modify a readonly table', machine.siteAt(1));
      table.metatable = metatable ?? null;
      return table;
    },
    ipairs: args => [nextIndex, reader.table(args, 0), 0],
    pairs: args => [next, reader.table(args, 0), undefined],
    loadstring: args => {
      const source = reader.text(args, 0);
      return load(source, reader.optionalText(args, 1, source));
    },
    load: args => {
      const [source] = args;
      if (!(source instanceof LuaFunction)) throw reader.wrongType(args, 0, 'function');
      let text = '';
      for (;;) {
        const piece = first(operations.callBack(source, []));
        if (piece === undefined || piece === '') break;
        if (typeof piece !== 'string') return [undefined, 'reader function must return a string'];
        machine.takeBytes(piece.length);
        text += piece;
      }
      return load(text, reader.optionalText(args, 1, '=(load)'));
    },
    newproxy: args => {
      const proxy = new Userdata();
      const [like] = args;
      if (like === true) proxy.metatable = new LuaTable();
      else if (like instanceof Userdata) proxy.metatable = like.metatable;
      else if (isTrue(like)) throw reader.error(0, 'boolean or proxy expected');
      return proxy;
    },
    pcall: args => protect(reader.any(args, 0), args.slice(1), error => options.caught(error.value)),
    xpcall: args => {
      if (args.length < 2) throw reader.error(1, 'value expected');
      return protect(args[0], [], error => first(operations.callBack(args[1], [error.value])));
    },
    rawequal: args => {
      machine.chargeRead(args[0]);
      return reader.any(args, 0) === reader.any(args, 1);
    },
    rawget: args => {
      machine.chargeRead(args[1]);
      return reader.table(args, 0).get(reader.any(args, 1));
    },
    rawset: args => {
      const table = reader.table(args, 0);
      operations.rawSet(table, reader.any(args, 1), reader.any(args, 2));
      return table;
    },
    select: args => {
      if (args[0] === '#') return args.length - 1;
      const from = reader.integer(args, 0);
      const start = from < 0 ? args.length + from : from;
      if (start < 1) throw reader.error(0, 'index out of range');
      return args.slice(start);
    },
    tonumber: args => {
      const base = reader.optionalInteger(args, 1, 10);
      if (base === 10) return operations.toNumber(reader.any(args, 0));
      const text = reader.text(args, 0);
      if (base < 2 || base > 36) throw reader.error(1, 'base out of range');
      machine.chargeSteps(text.length >>> 1);
      machine.surcharge(SLOW_CALL_STEPS + Math.min(text.length, 64));
      return parseInBase(text, base, machine.isRevised);
    },
    tostring: args => operations.toString(reader.any(args, 0)),
    type: args => typeName(reader.any(args, 0)),
    unpack: args => {
      const table = reader.table(args, 0);
      const from = reader.optionalInteger(args, 1, 1);
      const to = reader.optionalInteger(args, 2, table.length);
      const count = to - from + 1;
      if (count <= 0) return NOTHING;
      if (count >= MAX_UNPACKED) throw machine.error('too many results to unpack');
      machine.takeSteps(count >>> 3);
      if (from >= 1 && to <= table.array.length) return table.array.slice(from - 1, to);
      machine.surcharge(count >>> 2);
      const values: Value[] = [];
      for (let at = 0; at < count; at++) values.push(table.get(from + at));
      return values;
    },
  });
  globals.set('_G', globals);
  globals.set('_VERSION', 'Lua 5.1');
}

/**
 * Parses like `strtoul`: surrounding blanks, a sign, and `0x` for base 16 are allowed.
 * @param roundsOnce false: a large number is rounded after each digit, as in the older editions
 */
function parseInBase(text: string, base: number, roundsOnce: boolean): number | undefined {
  const match = /^([+-]?)(.*)$/s.exec(numberPart(text));
  const digits = (match?.[2] ?? '').toLowerCase();
  const plain = base === 16 ? digits.replace(/^0x(?=.)/, '') : digits;
  if (!/^[\da-z]+$/.test(plain)) return undefined;
  let value = 0;
  for (const digit of plain) {
    const worth = Number.parseInt(digit, 36);
    if (worth >= base) return undefined;
    value = value * base + worth;
  }
  if (roundsOnce && value > Number.MAX_SAFE_INTEGER) return unsignedLong(plain, base, match?.[1] === '-');
  const size = Math.min(value, 2 ** 64);
  return match?.[1] === '-' ? (size === 0 ? 0 : 2 ** 64 - size) : size;
}

function unsignedLong(digits: string, base: number, isNegative: boolean): number {
  let value = 0n;
  for (const digit of digits) {
    value = value * BigInt(base) + BigInt(Number.parseInt(digit, 36));
    if (value >= TWO_64) return Number(TWO_64);
  }
  return Number(isNegative ? TWO_64 - value : value);
}
