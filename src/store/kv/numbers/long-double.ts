/**
 * Adds numbers as Redis does on x86, where INCRBYFLOAT and HINCRBYFLOAT calculate with 64 significant bits and reply with 17 decimal places. The
 * calculation uses integers, so that the result is the same on every machine.
 *
 * @module
 */
import { addDecimals, type Decimal } from './decimal.ts';

const SIGNIFICANT_BITS = 64;
const PRINTED_PLACES = 17;
const OVERFLOW = 1n << 16384n;

/** Level from which sums are rounded as in Redis. Below this level, sums are exact. */
const SUMS_AS_REDIS = 3;

/** Returns null if the sum would not be finite. */
export const addAt = (level: number, a: Decimal, b: Decimal): Decimal | null =>
  level < SUMS_AS_REDIS ? addDecimals(a, b) : addAsRedis(a, b);

function addAsRedis(a: Decimal, b: Decimal): Decimal | null {
  const sum = addDecimals(toNearest(a), toNearest(b));
  if (sum === null) return null;
  const nearest = toNearest(sum);
  if (magnitudeOf(nearest.units) >= OVERFLOW * 10n ** BigInt(nearest.scale)) return null;
  if (nearest.scale <= PRINTED_PLACES) return nearest;
  const units = divide(nearest.units, 10n ** BigInt(nearest.scale - PRINTED_PLACES));
  return { units, scale: PRINTED_PLACES, infinite: false };
}

/** Rounds to the nearest number with 64 significant bits. The result is exact. */
function toNearest(value: Decimal): Decimal {
  if (value.infinite || value.units === 0n) return value;
  const divisor = 10n ** BigInt(value.scale);
  // The quotient has as many bits as the difference of the bit lengths, or one more.
  let shift = SIGNIFICANT_BITS - (bitsOf(magnitudeOf(value.units)) - bitsOf(divisor));
  if (bitsOf(scaled(magnitudeOf(value.units), shift) / scaled(divisor, -shift)) > SIGNIFICANT_BITS) shift--;
  const mantissa = divide(scaled(value.units, shift), scaled(divisor, -shift));
  if (shift <= 0) return { units: mantissa << BigInt(-shift), scale: 0, infinite: false };
  // m / 2^s = m · 5^s / 10^s
  return { units: mantissa * 5n ** BigInt(shift), scale: shift, infinite: false };
}

/** Returns `value` times 2^shift if `shift` is positive, otherwise `value`. */
const scaled = (value: bigint, shift: number): bigint => (shift > 0 ? value << BigInt(shift) : value);

const magnitudeOf = (value: bigint): bigint => (value < 0n ? -value : value);

const bitsOf = (value: bigint): number => value.toString(2).length;

/** Divides and rounds to the nearest integer, halves to the even one. */
function divide(value: bigint, divisor: bigint): bigint {
  const magnitude = magnitudeOf(value);
  const quotient = magnitude / divisor;
  const twiceRest = (magnitude % divisor) * 2n;
  const isUp = twiceRest > divisor || (twiceRest === divisor && quotient % 2n === 1n);
  const rounded = isUp ? quotient + 1n : quotient;
  return value < 0n ? -rounded : rounded;
}
