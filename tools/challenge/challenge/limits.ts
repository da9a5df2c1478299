/**
 * Limits that a challenge sets in addition to its rules: the number of messages per operation, and the time until all nodes know a value.
 *
 * @module
 */
import type { Figure } from '../checkers/check-result.ts';

/** A limit on the sum of the figures with these names. */
export interface Limit {
  readonly name: string;
  readonly figures: readonly string[];
  readonly most: number;
  readonly unit: string;
}

export interface Measured extends Limit {
  readonly value: number;
  readonly isKept: boolean;
}

/** Name of the limit for the slowest message. A single stall of the machine can exceed it. */
export const MAXIMUM_LATENCY = 'maximum latency';

/** Compares figures with their limits. A limit without any measured figure does not count as kept. */
export const measure = (limits: readonly Limit[], figures: readonly Figure[]): readonly Measured[] =>
  limits.map(limit => {
    const found = figures.filter(({ name }) => limit.figures.includes(name));
    const value = found.reduce((sum, figure) => sum + figure.value, 0);
    return { ...limit, value, isKept: found.length > 0 && value < limit.most };
  });

const numberText = (value: number): string => (value < 100 ? value.toFixed(1) : String(Math.round(value)));

/** Example: `messages per operation 23.4, limit 30 ✓` */
export const measuredText = ({ name, value, unit, most, isKept }: Measured): string => {
  const after = unit === '' ? '' : ` ${unit}`;
  return `${name} ${numberText(value)}${after}, limit ${most}${after} ${isKept ? '✓' : '✗'}`;
};
