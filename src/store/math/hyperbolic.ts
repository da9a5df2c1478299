/**
 * Hyperbolic functions. They use the identities that fdlibm documents, and round where glibc 2.36 does. The double nearest to the true value
 * would differ from the result of Redis on Linux for about a tenth of all inputs.
 *
 * @module
 */
import { powerOfTwo } from './binary-exponent.ts';
import { exp, halfExp } from './exponential.ts';

/** log 2 in two parts. The first has 32 bits, so that its product with a small integer is exact. */
const LN_2 = 0.6931471803691238;
const LN_2_REST = 1.9082149292705877e-10;
/** From here on, e^-x is too small to change e^x. */
const ONE_SIDED = 22;
/** Below this size, sinh x rounds to x. */
const TINY = powerOfTwo(-28);

/** Returns (6 / r) (coth(r / 2) - 2 / r) by its Taylor polynomial in h = r² / 2. */
function cothSeries(h: number): number {
  const tail = 1 / 249_480 + h * (-691 / 3_405_402_000 + h / 97_297_200);
  return 1 - h / 30 + h * h * (1 / 630 - h / 12_600) + h * h * h * h * tail;
}

/** Returns e^x - 1 as 2^k (1 + r + tail) - 1, for an `x` from -2 to 44. */
function expm1(x: number): number {
  const k = Math.round(x * Math.LOG2E);
  const r = x - k * LN_2 - k * LN_2_REST;
  const lost = x - k * LN_2 - r - k * LN_2_REST;
  const h = (r * r) / 2;
  const series = cothSeries(h);
  const t = 3 - (series * r) / 2;
  const tail = h + (r * (h * ((t - series) / (6 - r * t)) + lost) + lost);
  const power = powerOfTwo(k);
  if (k === 1 && r < -0.25) return 2 * (r + 0.5 + tail);
  if (k < -1 || k > 56) return power * (r + tail + 1) - 1;
  return power * (k < 20 ? r + tail + (1 - 1 / power) : r + (tail - 1 / power) + 1);
}

export function sinh(x: number): number {
  const size = Math.abs(x);
  if (size < TINY) return x;
  if (!(size < ONE_SIDED)) return Math.sign(x) * halfExp(size);
  const t = expm1(size);
  return (Math.sign(x) / 2) * (size < 1 ? 2 * t - (t * t) / (t + 1) : t + t / (t + 1));
}

export function cosh(x: number): number {
  const size = Math.abs(x);
  if (!(size < ONE_SIDED)) return halfExp(size);
  if (size < Math.LN2 / 2) {
    const t = expm1(size);
    return 1 + (t * t) / (2 * (1 + t));
  }
  const growth = exp(size);
  return (growth + 1 / growth) / 2;
}

export function tanh(x: number): number {
  const size = Math.abs(x);
  if (x === 0 || !(size < ONE_SIDED)) return Math.sign(x);
  const t = expm1(size < 1 ? -2 * size : 2 * size);
  return Math.sign(x) * (size < 1 ? -t / (t + 2) : 1 - 2 / (t + 2));
}
