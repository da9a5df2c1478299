/**
 * Parses arguments with an inner structure: the inline matrix and the groups of a partition.
 *
 * @module
 */

import { plainCount } from '../../../base/text/count.ts';
import { withDecimalPoint } from '../../../base/text/decimal-comma.ts';
import type { ArgumentReader } from './argument-reader.ts';

interface Piece {
  readonly text: string;
  readonly start: number;
}

/**
 * Splits the rest of the line at spaces and at every separator (`;` or `|`). Each separator is a piece of its own. Spaces in quotes split too,
 * because shell users quote the whole matrix.
 */
export const restInPieces = (reader: ArgumentReader, mark: ';' | '|'): readonly Piece[] => {
  const pieces: Piece[] = [];
  const pattern = mark === ';' ? /;|[^;\s]+/g : /\||[^|\s]+/g;
  while (!reader.atEnd) {
    const { text, start, quoted } = reader.next('');
    for (const match of text.matchAll(pattern)) {
      pieces.push({ text: match[0], start: start + match.index + (quoted ? 1 : 0) });
    }
  }
  return pieces;
};

/** Reads a square matrix of probabilities or percentages, such as `0 0.1; 0.1 0`. If the cluster size is known, the matrix must have that size. */
export const readMatrixRows = (reader: ArgumentReader): readonly (readonly number[])[] => {
  const pieces = restInPieces(reader, ';');
  const size = reader.context.nodes ?? sizeOfFirstRow(pieces);
  const rows: number[][] = [[]];
  let end = 0;
  const finishRow = (start: number, found: string): void => {
    const length = rows.at(-1)?.length ?? 0;
    if (length !== size) reader.fail(start, `${plainCount(size, 'value')} in row ${rows.length - 1}`, found);
  };
  for (const { text, start } of pieces) {
    const row = rows.at(-1) ?? [];
    if (text === ';') {
      finishRow(start, `; after ${row.length}`);
      rows.push([]);
    } else {
      if (row.length === size) reader.fail(start, '; or the end of the line', text);
      row.push(cellOf(reader, text, start, rows.length - 1, row.length));
    }
    end = start + text.length;
  }
  if (rows.length > 1 && rows.at(-1)?.length === 0) rows.pop();
  else finishRow(end, 'the end of the line');
  if (rows.length !== size) reader.fail(end, `${size} rows`, String(rows.length));
  checkPercent(reader, pieces);
  return rows;
};

/** Rejects a matrix that mixes percentages and plain numbers, as in a matrix file. Next to 25%, a plain 0.5 could mean half a percent. */
const checkPercent = (reader: ArgumentReader, pieces: readonly Piece[]): void => {
  const isPercent = ({ text }: Piece): boolean => text.endsWith('%');
  if (!pieces.some(isPercent)) return;
  const other = pieces.find(piece => /[1-9]/.test(piece.text) && !isPercent(piece));
  if (other !== undefined) reader.fail(other.start, 'a percent sign as other values have it', other.text);
};

const sizeOfFirstRow = (pieces: readonly Piece[]): number => {
  const mark = pieces.findIndex(piece => piece.text === ';');
  return mark < 0 ? pieces.length : mark;
};

const cellOf = (reader: ArgumentReader, text: string, start: number, row: number, column: number): number => {
  const number = withDecimalPoint(text.replace(/%$/, ''));
  // Percentages are converted as text, because a floating-point division would not turn 7% into exactly 0.07.
  const value = Number(text.endsWith('%') && !/e/i.test(number) ? `${number}e-2` : number);
  const isNumber = /^\+?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(number);
  if (!isNumber || !(value <= 1)) {
    reader.fail(start, `a number 0–1 in row ${row}, column ${column}`, text);
  }
  return value;
};
