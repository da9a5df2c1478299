/**
 * Reads and changes the binary exponent of a double. ECMAScript does not promise that `**` is exact, even for powers of 2.
 *
 * @module
 */

const BIAS = 1023;
const bits = new DataView(new ArrayBuffer(8));
const LOWEST = -1074;
const POWERS = new Float64Array(BIAS - LOWEST + 1);
for (let at = 0, power = Number.MIN_VALUE; at < POWERS.length; at++, power *= 2) POWERS[at] = power;

/** Returns 2 to the power of an integer. Beyond the range of a double, that is 0 or infinity. */
export function powerOfTwo(exponent: number): number {
  if (exponent > BIAS) return Number.POSITIVE_INFINITY;
  return exponent < LOWEST ? 0 : (POWERS[exponent - LOWEST] ?? Number.NaN);
}

/** Returns the exponent of the highest bit of a finite number other than 0. */
export function exponentOf(value: number): number {
  bits.setFloat64(0, value);
  const biased = (bits.getUint32(0) >>> 20) & 0x7ff;
  return biased === 0 ? exponentOf(value * powerOfTwo(64)) - 64 : biased - BIAS;
}

/** Returns `value` times 2 to the power of `exponent`. Multiplies in several steps, because a large power of 2 is out of the range of a double. */
export function scale(value: number, exponent: number): number {
  const bounded = Math.max(Math.min(exponent, 2200), -2200);
  const half = Math.trunc(bounded / 2);
  const quarter = Math.trunc(half / 2);
  const outer = powerOfTwo(quarter);
  return value * outer * powerOfTwo(half - quarter) * powerOfTwo(bounded - half - quarter) * outer;
}
