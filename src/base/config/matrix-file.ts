/**
 * Parses the connection matrix: one row per line, or any other common notation for a square of numbers.
 *
 * `matrix[i][j]` is the probability (0–1) that a message from node i to node j is dropped.
 *
 * @module
 */

import { plainCount } from '../text/count.ts';
import { found } from '../text/found.ts';
import { ConfigError } from './config-error.ts';
import { type Cell, type CellRows, isBlank, type Layout, layoutOf } from './matrix-layout.ts';
import { percentUnitAt } from './matrix-unit.ts';

export type MatrixRows = readonly (readonly number[])[];

/**
 * Parses a matrix.
 *
 * @param nodes required size; absent: any square matrix
 * @throws ConfigError with line and column in the file, row and column of the cell, and the expected value
 */
export const parseMatrix = (text: string, file = 'matrix', nodes?: number): MatrixRows => {
  const place = (at: number): { readonly line: number; readonly column: number } => {
    const before = text.slice(0, at);
    return { line: before.split('\n').length, column: at - before.lastIndexOf('\n') };
  };
  const fail = (problem: string, at: number | null = null, withColumn = false): never => {
    const { line, column } = at === null ? { line: 0, column: 0 } : place(at);
    throw new ConfigError('bad-matrix', file, line, problem, withColumn ? column : 0);
  };
  if (isTooLarge(text))
    fail(
      `expected at most ${MAX_NODES} rows of ${MAX_NODES} values, found a far larger text of ${text.length} characters`,
    );
  const layout =
    layoutOf(text) ??
    fail(
      'expected numbers, found source code: run it, and save the matrix as CSV, ' +
        'with numpy.savetxt in Python, write.csv in R or writematrix in MATLAB',
    );
  const { rows, misplaced } = layout;
  if (rows.length === 0) fail('expected at least one row');
  if (misplaced !== undefined)
    fail(`expected the nodes in order, found ${found(misplaced.text)} here`, misplaced.at, true);
  const cut = rows.flat().find(cell => /^(\.{3}|…)$/.test(cell.text));
  if (cut !== undefined)
    fail('the printed matrix is incomplete (…): write it with numpy.savetxt', cut.at, true);
  const pair = text.includes('{') ? rows.flat().find(cell => cell.text.includes(':')) : undefined;
  if (pair !== undefined)
    fail(
      'expected the values of each row as a list such as [0, 0.5, 1], found names with values',
      pair.at,
      true,
    );
  const percent = usesPercent(rows);
  const matrix = rows.map((cells, row) =>
    cells.map((cell, column) => {
      const value = row === column && isBlank(cell) ? 0 : probabilityOf(cell, layout, percent);
      if (typeof value === 'number') return value;
      return fail(`row ${row}, column ${column}: ${value}`, cell.at, true);
    }),
  );
  checkSize(matrix, nodes, (problem, row) =>
    fail(problem, row === null ? null : (rows[row]?.[0]?.at ?? null)),
  );
  const unitAt = percent === 'none' ? percentUnitAt(text, matrix.flat()) : null;
  if (unitAt !== null)
    fail(
      'this text says percent, but the values have no percent sign, so 0.5 could mean 0.5 % or 50 %. ' +
        'Write the values as 0.5%, or remove this text if 1 means that all messages are lost',
      unitAt,
      true,
    );
  return matrix;
};

const MAX_NODES = 255;
/** A value such as `1.5e-01` has three groups of digits. The rest is room for labels and comments. */
const MAX_DIGIT_GROUPS = 4 * MAX_NODES * MAX_NODES;
const MAX_CHARACTERS = 64 * MAX_NODES * MAX_NODES;

/** Finding the layout takes a hundred times the memory of the text, so this cheap test comes first. */
const isTooLarge = (text: string): boolean => {
  if (text.length > MAX_CHARACTERS) return true;
  const digits = /\d+/g;
  let groups = 0;
  while (groups <= MAX_DIGIT_GROUPS && digits.test(text)) groups++;
  return groups > MAX_DIGIT_GROUPS;
};

/** Whether all numbers except 0 have a percent sign, none have, or only some. */
type Percent = 'all' | 'none' | 'some';

const usesPercent = (rows: CellRows): Percent => {
  const numbers = rows.flat().filter(({ text }) => /[1-9]/.test(text) || text.endsWith('%'));
  const marked = numbers.filter(({ text }) => text.endsWith('%')).length;
  if (marked === 0) return 'none';
  return numbers.every(({ text }) => text.endsWith('%')) ? 'all' : 'some';
};

const probabilityOf = ({ text }: Cell, { decimalMark }: Layout, percent: Percent): number | string => {
  const number = (decimalMark === ',' ? text.replace(',', '.') : text).replace(/%$/, '');
  const expected = `expected a number 0–1, found ${found(text)}`;
  if (!/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(number)) return expected;
  const isPercent = text.endsWith('%');
  // Percentages are converted as text, because a floating-point division would not turn 7% into exactly 0.07.
  const value = isPercent ? Number(`${number}e-2`) : Number(number);
  if (percent === 'some' && !isPercent && value !== 0) {
    return `expected a percent sign, as in the other values, found ${found(text)}`;
  }
  if (value >= 0 && value <= 1) return value;
  return !isPercent && value >= 2 && value <= 100
    ? `${expected} (percent is written ${found(text)}%)`
    : expected;
};

/** @param fail called with the wrong row, or with null if the whole matrix is wrong */
const checkSize = (
  matrix: MatrixRows,
  nodes: number | undefined,
  fail: (problem: string, row: number | null) => never,
): void => {
  const isSquare = matrix.every(row => row.length === matrix.length);
  if (isSquare && nodes !== undefined && matrix.length !== nodes)
    fail(sizeProblem(matrix.length, nodes), null);
  const size = nodes ?? matrix.length;
  for (const [row, cells] of matrix.entries()) {
    if (cells.length !== size)
      fail(`row ${row}: expected ${plainCount(size, 'value')}, found ${cells.length}`, row);
  }
  if (matrix.length !== size) fail(`expected ${size} rows, found ${matrix.length}`, null);
};

export const sizeProblem = (size: number, nodes: number): string =>
  `the matrix is ${size}×${size}, the cluster has ${plainCount(nodes, 'node')}`;
