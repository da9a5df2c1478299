/**
 * Parses and prints 64-bit floating-point numbers as Redis does. Parsing follows `strtod`. `formatNumber` prints as Redis 8.8 does, and
 * `formatDouble` prints 17 significant digits (`%.17g`), as Redis 7.0 does.
 *
 * @module
 */

import { powerOfTwo } from '../../math/binary-exponent.ts';
import { parseInteger } from './integer.ts';

/** Number of digits up to which a double holds every integer exactly. */
const EXACT_TEXT = 15;
const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HEXADECIMAL = /^([+-]?)0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const INFINITE = /^([+-]?)inf(?:inity)?$/i;
const BITS_OF_DIGIT = 4;
const PRINTED_DIGITS = 17;
/** Limits outside of which `%.17g` prints an exponent. */
const FIXED_EXPONENT_MIN = -4;
const FIXED_MIN = 1e-4;
const FIXED_END = 1e17;
const ZERO = 48;
const WHOLE_END = 2 ** 62;
/** `formatNumber` writes no exponent up to this many decimal places, this exponent, or this many zeros at the end of a whole number. */
const PLAIN_PLACES = 6;
const PLAIN_EXPONENT = 3;
const PLAIN_ZEROS = 7;
/**
 * A number with exactly 18 significant digits, the last one a 5, lies halfway between two numbers with 17 digits. All such doubles have this
 * denominator.
 */
const TIE_DENOMINATOR = 2 ** 26;
const EXACT_DIGITS = 60;

/** Fast path for short integers, the most frequent numbers. Returns null for any other text. */
const parseShort = (text: string): number | null =>
  text.length <= EXACT_TEXT ? (parseInteger(text) as number | null) : null;

/** Returns null if the text is not a number, or is out of the range of a double. */
export function parseDouble(text: string): number | null {
  const short = parseShort(text);
  if (short !== null) return short;
  const value = numberOf(text);
  if (value === null) return null;
  const isOutOfRange = Number.isFinite(value) ? value === 0 && hasDigits(text) : !INFINITE.test(text);
  return isOutOfRange ? null : value;
}

/** Parses like `strtod` alone, for the limits of ranges: leading blanks are allowed, and an empty text is 0. */
export function parseLooseDouble(text: string): number | null {
  const short = parseShort(text);
  if (short !== null) return short;
  const end = text.indexOf('\0');
  const number = (end < 0 ? text : text.slice(0, end)).replace(/^[ \t-\r]+/, '');
  return text === '' || end === 0 ? 0 : numberOf(number);
}

function numberOf(text: string): number | null {
  if (DECIMAL.test(text)) return Number(text);
  const infinite = INFINITE.exec(text);
  if (infinite !== null) return infinite[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  const match = HEXADECIMAL.exec(text);
  if (match === null) return null;
  const [, sign, whole = '', fraction = '', exponent = '0'] = match;
  if (whole.length + fraction.length === 0) return null;
  const magnitude =
    Number(BigInt(`0x${whole}${fraction}`)) * powerOfTwo(Number(exponent) - BITS_OF_DIGIT * fraction.length);
  return sign === '-' ? -magnitude : magnitude;
}

/** Whether the number in the text is not zero. */
function hasDigits(text: string): boolean {
  const digits = /^[+-]?0x/i.test(text) ? text.replace(/^[+-]?0x|p.*$/gi, '') : text.replace(/e.*$/i, '');
  return /[1-9a-f]/i.test(digits);
}

/**
 * Writes a whole number up to 2^62 as an integer, and any other number with the fewest digits that identify it. The layout is that of `fpconv_dtoa`
 * in Redis 8.8, whose Grisu2 needs one more digit for about one number in two thousand.
 */
export function formatNumber(value: number): string {
  if (Number.isSafeInteger(value) || !Number.isFinite(value)) return formatDouble(value);
  if (Number.isInteger(value) && Math.abs(value) <= WHOLE_END) return String(BigInt(value));
  const scientific = value.toExponential();
  const [mantissa = '', exponentText] = scientific.split('e');
  const digits = mantissa.replace(/[-.]/g, '');
  const exponent = Number(exponentText);
  const places = digits.length - 1 - exponent;
  if (places > 0)
    return places <= PLAIN_PLACES || Math.abs(exponent) <= PLAIN_EXPONENT ? String(value) : scientific;
  return -places > PLAIN_ZEROS ? scientific : (value < 0 ? '-' : '') + digits + '0'.repeat(-places);
}

/** Formats a score as Redis 7.0 does in a small sorted set: a whole number as an integer. */
export function formatScore(value: number): string {
  const isWhole = Number.isInteger(value) && Math.abs(value) < WHOLE_END;
  return isWhole ? String(BigInt(value)) : formatDouble(value);
}

export function formatDouble(value: number): string {
  if (Number.isSafeInteger(value)) return Object.is(value, -0) ? '-0' : String(value);
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  const size = Math.abs(value);
  const isPlain = size >= FIXED_MIN && size < FIXED_END && !Number.isInteger(value * TIE_DENOMINATOR);
  return isPlain ? withoutLastZeros(value.toPrecision(PRINTED_DIGITS)) : formatDigits(digitsOf(value));
}

/** Removes the trailing zeros of a number with a decimal point. */
function withoutLastZeros(text: string): string {
  let end = text.length;
  while (text.charCodeAt(end - 1) === ZERO) end--;
  return text.slice(0, end);
}

/** `text` is a number in exponential notation. */
function formatDigits(text: string): string {
  const [mantissa = '', exponentText = '0'] = text.split('e');
  const exponent = Number(exponentText);
  const sign = mantissa.startsWith('-') ? '-' : '';
  const digits = mantissa.replace(/[-.]/g, '').replace(/0+$/, '');
  if (exponent < FIXED_EXPONENT_MIN || exponent >= PRINTED_DIGITS) {
    const fraction = digits.length > 1 ? `.${digits.slice(1)}` : '';
    const size = String(Math.abs(exponent)).padStart(2, '0');
    return `${sign}${digits[0]}${fraction}e${exponent < 0 ? '-' : '+'}${size}`;
  }
  if (exponent < 0) return `${sign}0.${'0'.repeat(-exponent - 1)}${digits}`;
  const whole = digits.slice(0, exponent + 1).padEnd(exponent + 1, '0');
  const fraction = digits.slice(exponent + 1);
  return sign + whole + (fraction === '' ? '' : `.${fraction}`);
}

/**
 * Returns 17 significant digits and an exponent. For a value halfway between two such numbers, C picks the even one and JavaScript the larger one.
 */
function digitsOf(value: number): string {
  const rounded = value.toExponential(PRINTED_DIGITS - 1);
  if (!Number.isInteger(value * TIE_DENOMINATOR)) return rounded;
  const [exact = '', exponent] = value.toExponential(EXACT_DIGITS).split('e');
  const cut = exact.length - (EXACT_DIGITS - PRINTED_DIGITS + 1);
  const isTie = /^50*$/.test(exact.slice(cut));
  const isEven = Number(exact[cut - 1]) % 2 === 0;
  return isTie && isEven ? `${exact.slice(0, cut)}e${exponent}` : rounded;
}
