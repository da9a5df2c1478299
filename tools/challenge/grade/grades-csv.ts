/**
 * The grades as a CSV file (RFC 4180) for a spreadsheet.
 *
 * @module
 */
import { printableLine } from '../../../src/base/text/printable.ts';
import type { Grade } from './grade.ts';
import {
  type Column,
  causeColumns,
  courseTestsColumns,
  levelColumns,
  MET,
  partColumns,
  partVerdictColumns,
  remarkColumns,
} from './grades-table.ts';

/**
 * A spreadsheet runs a cell that begins like a formula, and converts one that looks like a number, a date or a truth value, even in quotes.
 * It keeps the cell as text after an apostrophe.
 */
const NOT_TEXT =
  /^\s*[=+\-@]|^[\t\r']|^[\s\d.,:/%e-]*\d[\s\d.,:/%e-]*$|^(?:true|false)$|^(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[ -]?\d+$/i;

const cell = (text: string, isNumber = false): string =>
  `"${!isNumber && NOT_TEXT.test(text) ? "'" : ''}${text.replaceAll('"', '""')}"`;

/** Without a byte order mark, Excel does not read the file as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';

export function gradesCsv(grades: readonly Grade[]): string {
  const columns: readonly Column[] = [
    { head: 'program', cellOf: ({ name }) => name },
    { head: 'met', cellOf: ({ outcome }) => MET[outcome] },
    { head: 'result', cellOf: ({ result }) => result },
    {
      head: 'test again',
      cellOf: ({ isDoubtful, outcome }) => (isDoubtful || outcome === 'not tested' ? 'yes' : 'no'),
    },
    { head: 'file', cellOf: ({ file }) => file ?? '' },
    ...levelColumns(grades),
    ...causeColumns(grades),
    ...remarkColumns(grades),
    ...partColumns(grades),
    ...courseTestsColumns(grades),
    ...partVerdictColumns(grades),
  ];
  // Only control characters are escaped. Names in Persian and other scripts need invisible ones.
  const rows = grades.map(grade =>
    columns.map(column => column.cellOf(grade).replace(/\p{Cc}/gu, printableLine)),
  );
  return (
    BYTE_ORDER_MARK +
    [columns.map(({ head }) => head), ...rows]
      .map(row => `${row.map((text, at) => cell(text, columns[at]?.isNumber)).join(',')}\r\n`)
      .join('')
  );
}
