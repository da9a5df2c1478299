/**
 * The operators that compare two numbers.
 *
 * @module
 */

export const OPERATORS = ['>=', '<=', '!=', '=', '>', '<'] as const;

export type Operator = (typeof OPERATORS)[number];

/** The operator that says the same after both sides have changed places. */
export const MIRRORED: Readonly<Record<Operator, Operator>> = {
  '>=': '<=',
  '<=': '>=',
  '!=': '!=',
  '=': '=',
  '>': '<',
  '<': '>',
};

export const compare = (actual: number, operator: Operator, wanted: number): boolean => {
  switch (operator) {
    case '=':
      return actual === wanted;
    case '!=':
      return actual !== wanted;
    case '<':
      return actual < wanted;
    case '<=':
      return actual <= wanted;
    case '>':
      return actual > wanted;
    case '>=':
      return actual >= wanted;
  }
};
