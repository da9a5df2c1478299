/**
 * Formats and parses numbers exactly as C does. For ties, JavaScript rounds up, but C rounds to an even digit.
 *
 * @module
 */
import { powerOfTwo } from '../math/binary-exponent.ts';

/** Number of digits that is always enough to tell a double from a tie. */
const MAX_DIGITS = 100;
/** A decimal number with this many digits returns unchanged from a double. */
const EXACT_DIGITS = 15;

/** Formats a number as Lua does: `%.14g`. */
export function numberText(value: number): string {
  return formatGeneral(value, 14);
}

/** Returns `inf`, `-nan` and so on, or null for a finite number. */
function specialText(value: number): string | null {
  if (Number.isFinite(value)) return null;
  if (Number.isNaN(value)) return '-nan';
  return value > 0 ? 'inf' : '-inf';
}

/** Returns the engine's own text of a number if `%g` certainly gives the same, and otherwise null. That is many times faster than rounding. */
function shortestText(value: number, precision: number): string | null {
  const size = Math.abs(value);
  if (size < 1e-4 || size > Number.MAX_SAFE_INTEGER) return null;
  const isInteger = Number.isInteger(value);
  if (!isInteger && precision > EXACT_DIGITS) return null;
  const text = String(value);
  const digits = text.length - (value < 0 ? 1 : 0) - (isInteger ? 0 : 1);
  return digits <= precision ? text : null;
}

/** Formats with `%.{precision}g`. `keepZeros` corresponds to the flag `#`. */
export function formatGeneral(value: number, precision: number, keepZeros = false): string {
  const special = specialText(value) ?? (keepZeros ? null : shortestText(value, precision));
  if (special !== null) return special;
  const digits = precision === 0 ? 1 : precision;
  if (value === 0) {
    const zeros = keepZeros ? `.${'0'.repeat(digits - 1)}` : '';
    return (Object.is(value, -0) ? '-0' : '0') + zeros;
  }
  const scientific = formatExponent(value, digits - 1);
  const at = scientific.indexOf('e');
  const exponent = Number(scientific.slice(at + 1));
  if (exponent < -4 || exponent >= digits) {
    const mantissa = scientific.slice(0, at);
    return (keepZeros ? mantissa : withoutZeros(mantissa)) + scientific.slice(at);
  }
  const plain = movePoint(scientific.slice(0, at), exponent);
  return keepZeros ? plain : withoutZeros(plain);
}

/** Writes a mantissa such as `-1.25` without its exponent. The mantissa must have all digits before the new point. */
function movePoint(mantissa: string, exponent: number): string {
  const sign = mantissa.startsWith('-') ? '-' : '';
  const digits = mantissa.charAt(sign.length) + mantissa.slice(sign.length + 2);
  if (exponent < 0) return `${sign}0.${'0'.repeat(-exponent - 1)}${digits}`;
  const fraction = digits.slice(exponent + 1);
  return sign + digits.slice(0, exponent + 1) + (fraction === '' ? '' : `.${fraction}`);
}

/** Formats with `%.{precision}e`. */
export function formatExponent(value: number, precision: number): string {
  const special = specialText(value);
  if (special !== null) return special;
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  const size = Math.abs(value);
  const kept = Math.min(precision, MAX_DIGITS);
  let text = size.toExponential(kept);
  if (kept < MAX_DIGITS && size.toExponential(kept + 1).includes('5e')) {
    const longer = size.toExponential(MAX_DIGITS);
    const cut = kept === 0 ? 2 : 2 + kept;
    if (isTie(longer.slice(cut, longer.indexOf('e')))) {
      const truncated = kept === 0 ? longer.slice(0, 1) : longer.slice(0, cut);
      if (isEven(truncated)) text = truncated + longer.slice(longer.indexOf('e'));
    }
  }
  const at = text.indexOf('e');
  const mantissa = text.slice(0, at);
  const exponent = text.slice(at + 1);
  const zeros = '0'.repeat(precision - kept);
  const digits = exponent.slice(1).padStart(2, '0');
  return `${sign}${mantissa}${zeros}e${exponent.charAt(0)}${digits}`;
}

/** Formats with `%.{precision}f`. */
export function formatFixed(value: number, precision: number): string {
  const special = specialText(value);
  if (special !== null) return special;
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  const size = Math.abs(value);
  if (size >= 1e21) return sign + String(BigInt(size)) + (precision === 0 ? '' : `.${'0'.repeat(precision)}`);
  const kept = Math.min(precision, MAX_DIGITS);
  let text = size.toFixed(kept);
  if (kept < MAX_DIGITS && size.toFixed(kept + 1).endsWith('5')) {
    const longer = size.toFixed(MAX_DIGITS);
    const point = longer.indexOf('.');
    if (isTie(longer.slice(point + 1 + kept))) {
      const truncated = longer.slice(0, kept === 0 ? point : point + 1 + kept);
      if (isEven(truncated)) text = truncated;
    }
  }
  return sign + text + '0'.repeat(precision - kept);
}

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HEXADECIMAL = /^([+-]?)0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const SHORT_HEXADECIMAL = /^0x[\da-f]{1,13}$/i;
const SPECIAL = /^([+-]?)(?:(inf|infinity)|(nan(?:\(\w*\))?))$/i;
/** The blanks of C's `isspace`, without the other blanks of Unicode. */
/** The look-behind lets a match begin only at the first blank of a run. Without it, the time grows with the square of the length. */
const BLANKS = /^[ \t-\r]+|(?<![ \t-\r])[ \t-\r]+$/g;

/** Returns the part of a text that C reads as a number: up to the first zero byte, without blanks around it. */
export const numberPart = (text: string): string => untilZero(text).replace(BLANKS, '');

/** Cuts a text at its first zero byte, as C does. */
export function untilZero(text: string): string {
  const zero = text.indexOf('\0');
  return zero < 0 ? text : text.slice(0, zero);
}

/** Parses a short number such as `12` or `-0.5` many times faster than `parseNumber`. Returns undefined for every other text. */
export function parsePlainNumber(text: string): number | undefined {
  if (text.length > EXACT_DIGITS) return undefined;
  const start = text[0] === '-' ? 1 : 0;
  let digits = 0;
  // The divisor is 0 before the point. Both numbers are exact, so only the division rounds.
  let divisor = 0;
  for (let at = start; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 48;
    if (digit >= 0 && digit <= 9) {
      digits = 10 * digits + digit;
      divisor *= 10;
    } else if (text[at] === '.' && divisor === 0 && at > start) divisor = 1;
    else return undefined;
  }
  return text.length === start ? undefined : (start === 0 ? digits : -digits) / (divisor || 1);
}

/** Parses a number as Lua does for a string operand. Returns undefined if the text is not a number. */
export function parseNumber(source: string): number | undefined {
  if (DECIMAL.test(source) || SHORT_HEXADECIMAL.test(source)) return Number(source);
  const text = numberPart(source);
  if (DECIMAL.test(text)) return Number(text);
  const hexadecimal = HEXADECIMAL.exec(text);
  if (hexadecimal !== null) return parseHexadecimal(hexadecimal);
  const special = SPECIAL.exec(text);
  if (special === null) return undefined;
  if (special[3] !== undefined) return Number.NaN;
  return special[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}

function parseHexadecimal(match: RegExpExecArray): number | undefined {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = match;
  const digits = whole + fraction;
  if (digits === '') return undefined;
  // Convert the digits to an exact integer first, so that the value is rounded only once.
  const size = Number(BigInt(`0x${digits}`)) * powerOfTwo(Number(exponent) - 4 * fraction.length);
  return sign === '-' ? -size : size;
}

function isTie(rest: string): boolean {
  return rest.charCodeAt(0) === 53 && /^50*$/.test(rest);
}

function isEven(digits: string): boolean {
  return digits.charCodeAt(digits.length - 1) % 2 === 0;
}

function withoutZeros(text: string): string {
  return text.includes('.') ? text.replace(/\.?0+$/, '') : text;
}
