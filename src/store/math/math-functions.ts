/**
 * The mathematical functions whose results ECMAScript leaves to the engine. Replicated code takes them only from here.
 *
 * @module
 */
import { exp, log, log10, pow } from './exponential.ts';
import { cosh, sinh, tanh } from './hyperbolic.ts';
import { acos, asin, atan, atan2, cos, sin, tan } from './trigonometric.ts';

/**
 * These use only operations that IEEE 754 defines exactly, so all versions of Node.js and all processors get the same bits. Nearly every result
 * is that of glibc 2.36. A change of any result needs a new format level.
 */
export const PORTABLE_MATH = {
  acos,
  asin,
  atan,
  atan2,
  cos,
  cosh,
  exp,
  /** Only for lengths whose squares do not overflow. */
  hypot: (x: number, y: number): number => Math.sqrt(x * x + y * y),
  log,
  log10,
  pow,
  sin,
  sinh,
  tan,
  tanh,
} as const;

export type MathFunctions = typeof PORTABLE_MATH;

/** Old log entries need the functions of the engine to keep their results. `pow` changed between Node.js 22 and 24. */
export const ENGINE_MATH: MathFunctions = {
  acos: Math.acos,
  asin: Math.asin,
  atan: Math.atan,
  atan2: Math.atan2,
  cos: Math.cos,
  cosh: Math.cosh,
  exp: Math.exp,
  hypot: Math.hypot,
  log: Math.log,
  log10: Math.log10,
  pow: (x, y) => (x === 1 || (x === -1 && Math.abs(y) === Number.POSITIVE_INFINITY) ? 1 : x ** y),
  sin: Math.sin,
  sinh: Math.sinh,
  tan: Math.tan,
  tanh: Math.tanh,
};
