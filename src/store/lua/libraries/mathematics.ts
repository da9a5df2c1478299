/**
 * The `math` library. Its random numbers depend only on a seed. The generator is `lrand48`, which Redis uses too.
 *
 * @module
 */

import { exponentOf, scale } from '../../math/binary-exponent.ts';
import { HUGE_ANGLE } from '../../math/trigonometric.ts';
import type { Args, ArgumentReader } from '../arguments.ts';
import type { LuaTable } from '../value.ts';
import { libraryOf, SLOW_CALL_STEPS } from './library.ts';

/** The state and the multiplier have 48 bits. Their halves are separate numbers, whose products are exact. */
const HALF = 2 ** 24;
const MULTIPLIER_HIGH = 0x5de;
const MULTIPLIER_LOW = 0xece66d;
const INCREMENT = 0xb;
const FIRST_LOW = 0x330e;
const MAX_RANDOM = 2 ** 31 - 1;

const HUGE_NUMBER_STEPS = 20;

export class RandomNumbers {
  #high = 0;
  #low = FIRST_LOW;

  seed(seed: number): void {
    this.#high = seed >>> 8;
    this.#low = ((seed & 0xff) << 16) | FIRST_LOW;
  }

  /** Sets all 48 bits. `seed` sets only the upper 32. */
  setState(state: number): void {
    this.#high = Math.floor(state / HALF);
    this.#low = state % HALF;
  }

  /** Returns a number from 0 (included) to 1 (not included). */
  next(): number {
    const low = this.#low * MULTIPLIER_LOW + INCREMENT;
    const high = this.#high * MULTIPLIER_LOW + this.#low * MULTIPLIER_HIGH + Math.floor(low / HALF);
    this.#low = low & (HALF - 1);
    this.#high = high & (HALF - 1);
    return (((this.#high << 7) | (this.#low >>> 17)) % MAX_RANDOM) / MAX_RANDOM;
  }
}

export function mathLibrary(reader: ArgumentReader, random: RandomNumbers): LuaTable {
  const { machine } = reader.operations;
  const of = (compute: (x: number) => number) => (args: Args) => compute(reader.number(args, 0));
  // Read the second argument first, because this decides which of two invalid arguments the error names.
  const ofTwo = (compute: (x: number, y: number) => number) => (args: Args) => {
    const y = reader.number(args, 1);
    return compute(reader.number(args, 0), y);
  };
  const { math } = machine;
  const slow = (compute: (x: number) => number) => (x: number) => {
    machine.surcharge(SLOW_CALL_STEPS);
    return compute(x);
  };
  const ofAngle = (compute: (x: number) => number) =>
    of(x => {
      machine.surcharge(Math.abs(x) < HUGE_ANGLE ? SLOW_CALL_STEPS : HUGE_NUMBER_STEPS);
      return compute(x);
    });
  const library = libraryOf({
    abs: of(Math.abs),
    acos: of(slow(math.acos)),
    asin: of(slow(math.asin)),
    atan: of(slow(math.atan)),
    atan2: ofTwo((y, x) => {
      machine.surcharge(SLOW_CALL_STEPS);
      return math.atan2(y, x);
    }),
    ceil: of(Math.ceil),
    cos: ofAngle(math.cos),
    cosh: of(slow(math.cosh)),
    deg: of(x => x / (Math.PI / 180)),
    exp: of(slow(math.exp)),
    floor: of(Math.floor),
    fmod: ofTwo((x, y) => {
      // The processor divides a few bits at a time.
      if (Math.abs(x / y) > Number.MAX_SAFE_INTEGER) machine.surcharge(HUGE_NUMBER_STEPS);
      return x % y;
    }),
    frexp: args => splitExponent(reader.number(args, 0)),
    ldexp: args => scale(reader.number(args, 0), reader.integer(args, 1)),
    log: of(slow(math.log)),
    log10: of(slow(math.log10)),
    max: args => {
      let largest = reader.number(args, 0);
      for (let at = 1; at < args.length; at++)
        if (reader.number(args, at) > largest) largest = reader.number(args, at);
      return largest;
    },
    min: args => {
      let min = reader.number(args, 0);
      for (let at = 1; at < args.length; at++)
        if (reader.number(args, at) < min) min = reader.number(args, at);
      return min;
    },
    modf: args => {
      const value = reader.number(args, 0);
      const whole = Math.trunc(value);
      // C gives the fraction the sign of the number, and keeps NaN.
      if (machine.isRevised && !(Math.abs(value - whole) > 0)) return [whole, 0 * Math.sign(value)];
      return [whole, Number.isFinite(value) ? value - whole : 0];
    },
    pow: ofTwo((x, y) => reader.operations.power(x, y)),
    rad: of(x => x * (Math.PI / 180)),
    random: args => {
      const part = random.next();
      if (args.length === 0) return part;
      if (args.length > 2) throw machine.error('wrong number of arguments');
      const low = args.length === 1 ? 1 : reader.integer(args, 0);
      const high = reader.integer(args, args.length - 1);
      if (low > high) throw reader.error(args.length - 1, 'interval is empty');
      return Math.floor(part * (high - low + 1)) + low;
    },
    randomseed: args => {
      random.seed(reader.integer(args, 0));
      return [];
    },
    sin: ofAngle(math.sin),
    sinh: of(slow(math.sinh)),
    sqrt: of(Math.sqrt),
    tan: ofAngle(math.tan),
    tanh: of(slow(math.tanh)),
  });
  library.set('pi', Math.PI);
  library.set('huge', Number.POSITIVE_INFINITY);
  // Name of `fmod` in Lua 5.0.
  library.set('mod', library.get('fmod'));
  return library;
}

/**
 * Returns a fraction and an exponent, so that `value` is the fraction times 2 to the power of the exponent. The fraction is from ½ (included) to 1.
 */
function splitExponent(value: number): readonly [number, number] {
  if (value === 0 || !Number.isFinite(value)) return [value, 0];
  const exponent = exponentOf(value) + 1;
  return [scale(value, -exponent), exponent];
}
