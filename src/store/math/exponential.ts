/**
 * Exponential functions, logarithms and powers. Each takes the nearest entry of a table, and a Taylor polynomial for the small rest.
 *
 * @module
 */
import { exponentOf, powerOfTwo, scale } from './binary-exponent.ts';
import {
  add,
  divide,
  exactSum,
  lazyTable,
  multiply,
  ONE,
  sumOfSeries,
  type Wide,
  wide,
} from './double-double.ts';

const LN_2 = wide(Math.LN2, 2.3190468138462996e-17);
/** log10(2) in two parts. The first has 40 bits, so that its product with an exponent is exact. */
const LOG10_2 = 0.30102999566361177;
const LOG10_2_REST = 3.694239077158931e-13;
/** Entries of a table between 1 and 2. */
const ENTRIES = 128;
/** Beyond this size of its argument, `exp` is 0 or infinite. */
const EXP_RANGE = 750;

/** 2^(index / ENTRIES) */
const rootOfTwo = lazyTable(ENTRIES, index => {
  const x = multiply(LN_2, wide(index / ENTRIES));
  return sumOfSeries(ONE, n => divide(x, wide(n)));
});

/** log(index / ENTRIES), by log x = 2 atanh((x - 1) / (x + 1)) */
const logOfEntry = lazyTable(2 * ENTRIES, index => {
  const s = divide(wide(index - ENTRIES), wide(index + ENTRIES));
  return sumOfSeries(add(s, s), n => multiply(multiply(s, s), divide(wide(2 * n - 1), wide(2 * n + 1))));
});

/** Returns e^x as `fraction` times 2^`exponent`. */
function splitExp(x: Wide): { readonly fraction: Wide; readonly exponent: number } {
  const count = Math.round(x.high * (ENTRIES / Math.LN2));
  const { high: r, low } = add(x, multiply(LN_2, wide(-count / ENTRIES)));
  const tail = r * r * (1 / 2 + r * (1 / 6 + r * (1 / 24 + r * (1 / 120 + r / 720))));
  const root = rootOfTwo(count & (ENTRIES - 1));
  return {
    fraction: add(root, multiply(root, exactSum(r, low + r * low + tail))),
    exponent: Math.floor(count / ENTRIES),
  };
}

/** Returns e^x times 2^`doublings`. */
function roundedExp(x: Wide, doublings = 0): number {
  if (Number.isNaN(x.high)) return Number.NaN;
  if (Math.abs(x.high) > EXP_RANGE) return x.high > 0 ? Number.POSITIVE_INFINITY : 0;
  const { fraction, exponent } = splitExp(x);
  return scale(fraction.high, exponent + doublings);
}

/** `x` must be positive and finite. */
function wideLog(x: number): Wide {
  // The fraction is near 1, so that no digits cancel for an `x` just below 1.
  const exponent = exponentOf(x * Math.SQRT1_2) + 1;
  const fraction = scale(x, -exponent);
  const index = Math.round(fraction * ENTRIES);
  const { high: s, low } = divide(wide(fraction - index / ENTRIES), exactSum(fraction, index / ENTRIES));
  const square = s * s;
  const tail = s * square * (1 / 3 + square * (1 / 5 + square * (1 / 7 + square / 9)));
  return add(add(multiply(LN_2, wide(exponent)), logOfEntry(index)), exactSum(2 * s, 2 * (low + tail)));
}

/** Returns the logarithm if it is not finite, and otherwise null. */
function specialLog(x: number): number | null {
  if (x > 0) return Number.isFinite(x) ? null : x;
  return x === 0 ? Number.NEGATIVE_INFINITY : Number.NaN;
}

export const exp = (x: number): number => roundedExp(wide(x));
export const log = (x: number): number => specialLog(x) ?? wideLog(x).high;
/** Returns e^x / 2, also where e^x overflows. */
export const halfExp = (x: number): number => roundedExp(wide(x), -1);

/** Rounds where glibc 2.36 does, so that the last digit is that of Redis on Linux. */
export function log10(x: number): number {
  const special = specialLog(x);
  if (special !== null) return special;
  const exponent = exponentOf(x) + (x < 1 ? 1 : 0);
  return exponent * LOG10_2_REST + Math.LOG10E * log(scale(x, -exponent)) + exponent * LOG10_2;
}

/** The special cases follow C: 1 to any power is 1, even to the power of NaN. */
export function pow(x: number, y: number): number {
  if (x === 1 || y === 0) return 1;
  if (Number.isNaN(x) || Number.isNaN(y)) return Number.NaN;
  if (y === 2) return x * x;
  if (x === 2 && Number.isInteger(y)) return powerOfTwo(y);
  if (x < 0 || Object.is(x, -0)) {
    if (Math.floor(y) !== y && x !== 0 && Number.isFinite(x)) return Number.NaN;
    const isOdd = Number.isInteger(y) && !Number.isInteger(y / 2);
    return isOdd ? -pow(-x, y) : pow(-x, y);
  }
  const special = specialLog(x);
  const logarithm = special === null ? wideLog(x) : wide(special);
  const rough = logarithm.high * y;
  return Math.abs(rough) > EXP_RANGE ? exp(rough) : roundedExp(multiply(logarithm, wide(y)));
}
