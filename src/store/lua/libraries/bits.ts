/**
 * `bit`: operations on 32-bit integers, as in LuaJIT.
 *
 * @module
 */
import type { Args, ArgumentReader } from '../arguments.ts';
import type { LuaTable } from '../value.ts';
import { libraryOf, SLOW_CALL_STEPS } from './library.ts';

const TWO_32 = 2 ** 32;
/** In a sum with this number, the last bit of a double has the value 1. */
const ROUNDER = 2 ** 52 + 2 ** 51;
const sum = new DataView(new ArrayBuffer(8));

export function bitLibrary(reader: ArgumentReader): LuaTable {
  const toBits = reader.operations.machine.isRevised ? bitsOfSum : lowestBits;
  const bits = (args: Args, at: number): number => toBits(reader.number(args, at));
  const folded = (fold: (a: number, b: number) => number) => (args: Args) => {
    let result = bits(args, 0);
    for (let at = 1; at < args.length; at++) result = fold(result, bits(args, at));
    return result;
  };
  const shift = (move: (value: number, by: number) => number) => (args: Args) => {
    // Read the value before the distance, because this decides which of two invalid arguments the error names.
    const value = bits(args, 0);
    return move(value, bits(args, 1) & 31) | 0;
  };
  return libraryOf({
    arshift: shift((value, by) => value >> by),
    band: folded((a, b) => a & b),
    bnot: args => ~bits(args, 0),
    bor: folded((a, b) => a | b),
    bswap: args => {
      const value = bits(args, 0);
      return (value << 24) | ((value & 0xff00) << 8) | ((value >>> 8) & 0xff00) | (value >>> 24);
    },
    bxor: folded((a, b) => a ^ b),
    lshift: shift((value, by) => value << by),
    rol: shift((value, by) => (value << by) | (value >>> (32 - by))),
    ror: shift((value, by) => (value >>> by) | (value << (32 - by))),
    rshift: shift((value, by) => value >>> by),
    tobit: args => bits(args, 0),
    tohex: args => {
      reader.operations.machine.surcharge(SLOW_CALL_STEPS);
      const value = bits(args, 0);
      const wanted = args.length > 1 ? bits(args, 1) : 8;
      const digits = Math.min(Math.abs(wanted), 8);
      const text = (value >>> 0)
        .toString(16)
        .padStart(8, '0')
        .slice(8 - digits);
      return wanted < 0 ? text.toUpperCase() : text;
    },
  });
}

/** Rounds to the nearest integer, halves to the even one, and returns its lowest 32 bits. */
function lowestBits(value: number): number {
  const below = Math.floor(value);
  const rest = value - below;
  const isUp = rest > 0.5 || (rest === 0.5 && below % 2 !== 0);
  return ((isUp ? below + 1 : below) % TWO_32) | 0;
}

/** Converts as LuaBitOp in Redis does. From 2^51 on, the result differs from `lowestBits`, and hash functions such as FNV get that far. */
function bitsOfSum(value: number): number {
  // The bits of NaN depend on the processor.
  if (Number.isNaN(value)) return 0;
  sum.setFloat64(0, value + ROUNDER);
  return sum.getInt32(4);
}
