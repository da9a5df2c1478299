/**
 * Estimates the number of distinct elements from the registers. The estimator is by Otmar Ertl, "New cardinality estimation algorithms for
 * HyperLogLog sketches" (arXiv:1702.01284). The operations have the same order as in Redis 7.0, so the resulting doubles are identical.
 *
 * @module
 */
import { HASH_BITS, REGISTERS } from './registers.ts';

/** The constant 0.5 / ln 2. */
const ALPHA = 0.7213475204444817;

/** @param registers one byte per register */
export function estimate(registers: Uint8Array): number {
  const histogram = new Array<number>(64).fill(0);
  for (const register of registers) histogram[register] = (histogram[register] ?? 0) + 1;
  const inBin = (value: number) => histogram[value] ?? 0;
  let z = REGISTERS * tau((REGISTERS - inBin(HASH_BITS + 1)) / REGISTERS);
  for (let value = HASH_BITS; value >= 1; value--) z = (z + inBin(value)) * 0.5;
  z += REGISTERS * sigma(inBin(0) / REGISTERS);
  return Math.round((ALPHA * REGISTERS * REGISTERS) / z);
}

function sigma(start: number): number {
  if (start === 1) return Number.POSITIVE_INFINITY;
  let x = start;
  let y = 1;
  let z = x;
  for (;;) {
    x *= x;
    const before = z;
    z += x * y;
    y += y;
    if (z === before) return z;
  }
}

function tau(start: number): number {
  if (start === 0 || start === 1) return 0;
  let x = start;
  let y = 1;
  let z = 1 - x;
  for (;;) {
    x = Math.sqrt(x);
    const before = z;
    y *= 0.5;
    z -= (1 - x) * (1 - x) * y;
    if (z === before) return z / 3;
  }
}
