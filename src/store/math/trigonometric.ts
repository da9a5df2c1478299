/**
 * Trigonometric functions and their inverses. Each takes the nearest entry of a table, and a Taylor polynomial for the small rest.
 *
 * @module
 */
import { exponentOf, scale } from './binary-exponent.ts';
import {
  add,
  divide,
  exactSum,
  lazyTable,
  multiply,
  negate,
  ONE,
  productError,
  squareRoot,
  subtract,
  sumError,
  sumOfSeries,
  type Wide,
  wide,
} from './double-double.ts';

const PI = wide(Math.PI, 1.2246467991473532e-16);
const HALF_PI = wide(PI.high / 2, PI.low / 2);
/** The table of sines divides the circle into sectors. */
const SECTORS = 256;
const HALF_TURN = SECTORS / 2;
const QUARTER_TURN = SECTORS / 4;
const SECTOR = wide(PI.high / HALF_TURN, PI.low / HALF_TURN);
/** The next 53 bits of `SECTOR`. */
const SECTOR_REST = -2.9947698097183397e-33 / HALF_TURN;
/** From this size on, an angle needs more bits of pi, which takes much longer. */
export const HUGE_ANGLE = 1e12;
/** Bits of pi that are enough for the largest double. */
const PI_BITS = 1280;
const REST_BITS = 192;
const TANGENTS = 64;
const SINES = 256;
/** Nearer to 1, the series of asin converges too slowly. This is the sine for a GEO distance of 13,000 km. */
const MAX_SERIES_SINE = 0.86;
/** Below this size, the Taylor polynomials need no table. The distances of a GEO search are mostly that small. */
const SMALL = 1 / 128;

const sineOfSector: (index: number) => Wide = lazyTable(SECTORS, index => {
  if (index >= HALF_TURN) return negate(sineOfSector(index - HALF_TURN));
  const x = multiply(SECTOR, wide(Math.min(index, HALF_TURN - index)));
  return sumOfSeries(x, n => divide(multiply(x, x), wide(-2 * n * (2 * n + 1))));
});

/** atan(index / TANGENTS), by Euler's series */
const angleOfTangent = lazyTable(TANGENTS + 1, index => {
  const x = index / TANGENTS;
  return sumOfSeries(divide(wide(x), wide(1 + x * x)), n =>
    divide(wide(2 * n * x * x), wide((2 * n + 1) * (1 + x * x))),
  );
});

/** An angle as whole sectors, and a rest of about half a sector at most. */
interface Reduced extends Wide {
  readonly sectors: number;
}

function reduce(x: number): Reduced {
  if (Math.abs(x) >= HUGE_ANGLE) return reduceHuge(x);
  const sectors = Math.round(x / SECTOR.high);
  // Both subtractions are exact.
  const first = x - sectors * SECTOR.high - productError(sectors, SECTOR.high);
  const second = -sectors * SECTOR.low;
  const low = sumError(first, second) - productError(sectors, SECTOR.low) - sectors * SECTOR_REST;
  return { sectors: sectors & (SECTORS - 1), high: first + second, low };
}

/** Returns atan(1 / n) times 2^PI_BITS. */
function arcCotangent(n: bigint): bigint {
  let sum = 0n;
  for (let odd = 1n, power = (1n << BigInt(PI_BITS)) / n; power !== 0n; odd += 2n, power /= -n * n)
    sum += power / odd;
  return sum;
}

/** Sectors in one radian, times 2^PI_BITS. */
let sectorsPerRadian: bigint | undefined;

function reduceHuge(x: number): Reduced {
  // The divisor is Machin's formula for pi.
  sectorsPerRadian ??=
    (BigInt(HALF_TURN) << BigInt(2 * PI_BITS)) / (16n * arcCotangent(5n) - 4n * arcCotangent(239n));
  const exponent = exponentOf(x) - 52;
  const all = (BigInt(scale(x, -exponent)) * sectorsPerRadian) >> BigInt(PI_BITS - REST_BITS - exponent);
  const rest = BigInt.asIntN(REST_BITS, all);
  const rounded = Number(rest);
  const { high, low } = multiply(SECTOR, wide(rounded, Number(rest - BigInt(rounded))));
  const sectors = Number(((all - rest) >> BigInt(REST_BITS)) & BigInt(SECTORS - 1));
  return { sectors, high: scale(high, -REST_BITS), low: scale(low, -REST_BITS) };
}

/** Returns sin r - r for a small `r`. */
function sineTail(r: number): number {
  const square = r * r;
  return r * square * (-1 / 6 + square * (1 / 120 - square / 5040));
}

/** Uses sin(a + r) = sin a cos r + cos a sin r. */
function wideSine({ sectors, high: r, low }: Reduced, moreSectors: number): Wide {
  const sine = sineOfSector((sectors + moreSectors) % SECTORS);
  const cosine = sineOfSector((sectors + moreSectors + QUARTER_TURN) % SECTORS);
  const square = r * r;
  const cosineTail = square * (-1 / 2 + square * (1 / 24 + square * (-1 / 720 + square / 40_320))) - r * low;
  const linear = cosine.high * r;
  const errors = sumError(sine.high, linear) + productError(cosine.high, r) + sine.low + cosine.low * r;
  return exactSum(sine.high + linear, errors + cosine.high * (low + sineTail(r)) + sine.high * cosineTail);
}

export function sin(x: number): number {
  if (Math.abs(x) < SMALL) return x === 0 ? x : x + sineTail(x);
  return Number.isFinite(x) ? wideSine(reduce(x), 0).high : Number.NaN;
}

export function cos(x: number): number {
  return Number.isFinite(x) ? wideSine(reduce(x), QUARTER_TURN).high : Number.NaN;
}

export function tan(x: number): number {
  if (x === 0) return x;
  if (!Number.isFinite(x)) return Number.NaN;
  const angle = reduce(x);
  return divide(wideSine(angle, 0), wideSine(angle, QUARTER_TURN)).high;
}

/** Returns the angle of a point, from 0 to pi. `y` must not be negative. */
function angleOf(y: Wide, x: Wide): Wide {
  if (x.high < 0) return subtract(PI, angleOf(y, negate(x)));
  if (y.high > x.high) return subtract(HALF_PI, angleOf(x, y));
  const index = Math.round((y.high / x.high) * TANGENTS);
  const near = wide(index / TANGENTS);
  const { high: r, low } = divide(subtract(y, multiply(near, x)), add(x, multiply(near, y)));
  const square = r * r;
  const tail = r * square * (-1 / 3 + square * (1 / 5 + square * (-1 / 7 + square / 9)));
  return add(angleOfTangent(index), exactSum(r, low + tail));
}

/** Returns the square root of 1 - x². */
const otherLeg = (x: number): Wide => squareRoot(multiply(exactSum(1, x), exactSum(1, -x)));

const hasMinus = (x: number): boolean => x < 0 || Object.is(x, -0);

/** The Taylor series of asin around index / SINES: its value, its slope, and the coefficients from the ninth power down to the second. */
const arcSineSeries = lazyTable(SINES, index => {
  const x = index / SINES;
  const slope = divide(ONE, otherLeg(x));
  const higher: number[] = [];
  // The coefficients follow from (1 - x²) y'' = x y'.
  for (let n = 0, before = 0, last = slope.high; n < 8; n++) {
    const next = ((n + 1) * (2 * n + 1) * x * last + n * n * before) / ((n + 1) * (n + 2) * (1 - x * x));
    higher.unshift(next);
    [before, last] = [last, next];
  }
  return { value: angleOf(wide(x), otherLeg(x)), slope, higher };
});

function nearArcSine(x: number): number {
  const index = Math.round(x * SINES);
  const r = x - index / SINES;
  const { value, slope, higher } = arcSineSeries(index);
  let tail = 0;
  for (const coefficient of higher) tail = (tail + coefficient) * r;
  const linear = slope.high * r;
  const errors = sumError(value.high, linear) + productError(slope.high, r) + value.low;
  return value.high + linear + (errors + (slope.low + tail) * r);
}

export function asin(x: number): number {
  const size = Math.abs(x);
  const square = x * x;
  if (size < SMALL)
    return x + x * square * (1 / 6 + square * (3 / 40 + square * (5 / 112 + square * (35 / 1152))));
  if (size <= MAX_SERIES_SINE) return Math.sign(x) * nearArcSine(size);
  return size <= 1 ? Math.sign(x) * angleOf(wide(size), otherLeg(x)).high : Number.NaN;
}

export const acos = (x: number): number =>
  Math.abs(x) <= 1 ? angleOf(otherLeg(x), wide(x)).high : Number.NaN;

export const atan = (x: number): number => atan2(x, 1);

export function atan2(y: number, x: number): number {
  if (Number.isNaN(x) || Number.isNaN(y)) return Number.NaN;
  if (hasMinus(y)) return -atan2(-y, x);
  if (y === 0) return hasMinus(x) ? Math.PI : 0;
  if (!Number.isFinite(y)) return angleOf(ONE, wide(Number.isFinite(x) ? 0 : Math.sign(x))).high;
  if (Math.abs(y / x) < 1e-20) return x < 0 ? Math.PI : y / x;
  const exponent = exponentOf(Math.max(y, Math.abs(x)));
  return angleOf(wide(scale(y, -exponent)), wide(scale(x, -exponent))).high;
}
