/**
 * Checks the arguments of built-in functions, with Lua's error texts. Positions start with 0.
 *
 * @module
 */
import { numberText } from './number-text.ts';
import { type Operations, typeName } from './operations.ts';
import type { LuaError, Value } from './value.ts';
import { LuaTable } from './value.ts';

export type Args = readonly Value[];

export class ArgumentReader {
  readonly operations: Operations;

  constructor(operations: Operations) {
    this.operations = operations;
  }

  /** Returns a string argument. A number is converted to a string. */
  text(args: Args, at: number): string {
    const value = args[at];
    this.operations.machine.chargeFlattening(value);
    if (typeof value === 'string') return value;
    this.operations.machine.chargeDigits(value);
    if (typeof value === 'number') return numberText(value);
    throw this.wrongType(args, at, 'string');
  }

  optionalText(args: Args, at: number, otherwise: string): string {
    return args[at] === undefined ? otherwise : this.text(args, at);
  }

  number(args: Args, at: number): number {
    const value = args[at];
    if (typeof value === 'number') return value;
    const number = this.operations.toNumber(value);
    if (number === undefined) throw this.wrongType(args, at, 'number');
    return number;
  }

  /** Returns an integer argument, rounded towards zero. A number outside of 64 bits becomes the smallest 64-bit integer, as on x86. */
  integer(args: Args, at: number): number {
    return toInteger(this.number(args, at));
  }

  optionalInteger(args: Args, at: number, otherwise: number): number {
    return args[at] === undefined ? otherwise : this.integer(args, at);
  }

  table(args: Args, at: number): LuaTable {
    const value = args[at];
    if (value instanceof LuaTable) return value;
    throw this.wrongType(args, at, 'table');
  }

  any(args: Args, at: number): Value {
    if (at >= args.length) throw this.error(at, 'value expected');
    return args[at];
  }

  wrongType(args: Args, at: number, expected: string): LuaError {
    const found = at < args.length ? typeName(args[at]) : 'no value';
    return this.error(at, `${expected} expected, got ${found}`);
  }

  error(at: number, message: string): LuaError {
    return this.operations.machine.argumentError(at + 1, message);
  }
}

const SMALLEST_INTEGER = -(2 ** 63);

export function toInteger(value: number): number {
  if (!(Math.abs(value) < 2 ** 63)) return SMALLEST_INTEGER;
  // Adding 0 converts −0 to 0, because integers have no negative zero.
  return Math.trunc(value) + 0;
}
