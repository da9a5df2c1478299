/**
 * Numbers of about 106 bits, as the sum of two doubles (Dekker, "A floating-point technique for extending the available precision", 1971).
 * Operands must be finite and below 2^995.
 *
 * @module
 */

export interface Wide {
  /** The double that is nearest to the number. */
  readonly high: number;
  readonly low: number;
}

export const wide = (high: number, low = 0): Wide => ({ high, low });
export const ONE = wide(1);

/** A product with 2^27 + 1 splits a double into halves whose products are exact. */
const SPLITTER = 134_217_729;

/** Returns the rounding error of `a + b`. */
export function sumError(a: number, b: number): number {
  const rounded = a + b;
  const partOfB = rounded - a;
  return a - (rounded - partOfB) + (b - partOfB);
}

/** Returns the rounding error of `a * b`. */
export function productError(a: number, b: number): number {
  const highA = SPLITTER * a - (SPLITTER * a - a);
  const highB = SPLITTER * b - (SPLITTER * b - b);
  const lowA = a - highA;
  const lowB = b - highB;
  return highA * highB - a * b + highA * lowB + lowA * highB + lowA * lowB;
}

export const exactSum = (a: number, b: number): Wide => ({ high: a + b, low: sumError(a, b) });

export const negate = ({ high, low }: Wide): Wide => wide(-high, -low);

export const add = (a: Wide, b: Wide): Wide =>
  exactSum(a.high + b.high, sumError(a.high, b.high) + (a.low + b.low));

export const subtract = (a: Wide, b: Wide): Wide => add(a, negate(b));

export const multiply = (a: Wide, b: Wide): Wide =>
  exactSum(a.high * b.high, productError(a.high, b.high) + (a.high * b.low + a.low * b.high));

export function divide(a: Wide, b: Wide): Wide {
  const quotient = a.high / b.high;
  const rest = a.high - quotient * b.high - productError(quotient, b.high) + a.low - quotient * b.low;
  return exactSum(quotient, rest / b.high);
}

export function squareRoot(a: Wide): Wide {
  if (a.high === 0) return a;
  const root = Math.sqrt(a.high);
  return exactSum(root, (a.high - root * root - productError(root, root) + a.low) / (2 * root));
}

/** Adds the terms of a series until they no longer matter. Term `n` is the term before it times `ratio(n)`, and `first` is term 0. */
export function sumOfSeries(first: Wide, ratio: (n: number) => Wide): Wide {
  let sum = first;
  for (let n = 1, term = first; Math.abs(term.high) > 1e-34; n++) {
    term = multiply(term, ratio(n));
    sum = add(sum, term);
  }
  return sum;
}

/** Returns a table for the indexes below `size`, which computes each entry at its first use. */
export function lazyTable<Entry>(size: number, compute: (index: number) => Entry): (index: number) => Entry {
  const entries = new Array<Entry | undefined>(size).fill(undefined);
  return index => (entries[index] ??= compute(index));
}
