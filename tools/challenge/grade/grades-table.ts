/**
 * The columns of the table, which the terminal, the page and the CSV file share.
 *
 * @module
 */

import { tableLines } from '../../../src/base/display/table.ts';
import { printableLine } from '../../../src/base/text/printable.ts';
import { LAB_PARTS, type LabPart, SCENE_LEVELS } from '../scenes/levels.ts';
import type { TestsVerdict } from '../scenes/part-verdicts.ts';
import type { Grade, GradeOutcome, LevelMark } from './grade.ts';

export interface Column {
  readonly head: string;
  /** Whether a spreadsheet should read the cells as numbers. No text of a student may be in them. */
  readonly isNumber?: true;
  cellOf(grade: Grade): string;
}

export const MET: Readonly<Record<GradeOutcome, string>> = {
  passed: 'yes',
  partly: 'partly',
  failed: 'no',
  'not tested': 'not tested',
};

/** Returns a column for each level that some program was tested in. */
export const levelColumns = (grades: readonly Grade[]): readonly Column[] =>
  SCENE_LEVELS.filter(level => grades.some(({ levels }) => levels?.[level] !== undefined)).map(level => ({
    head: level,
    cellOf: ({ levels }): LevelMark | '' => (levels === undefined ? 'not tested' : (levels[level] ?? '')),
  }));

/** Returns a column for each part that some lab was tested in. */
export const partColumns = (grades: readonly Grade[]): readonly Column[] =>
  LAB_PARTS.filter(part => grades.some(({ parts }) => parts?.[part] !== undefined)).map(part => ({
    head: `part ${part}`,
    cellOf: ({ parts }) => parts?.[part] ?? '',
  }));

const countText = (tests: TestsVerdict | null | undefined): string =>
  tests == null ? '' : `${tests.passed} of ${tests.total}`;

/** Returns the column that answers who passes the course's own tests, if they ran. */
export const courseTestsColumns = (grades: readonly Grade[]): readonly Column[] =>
  grades.some(({ courseTests }) => courseTests !== undefined)
    ? [{ head: 'tests passed', cellOf: ({ courseTests }) => countText(courseTests) }]
    : [];

/** Returns the columns with the two verdicts on each part, if the course's tests ran. */
export function partVerdictColumns(grades: readonly Grade[]): readonly Column[] {
  const ofPart = (part: LabPart): readonly Column[] => [
    { head: `tests ${part}`, cellOf: ({ partVerdicts }) => partVerdicts?.[part]?.tests?.outcome ?? '' },
    { head: `tests passed ${part}`, cellOf: ({ partVerdicts }) => countText(partVerdicts?.[part]?.tests) },
    { head: `beyond ${part}`, cellOf: ({ partVerdicts }) => partVerdicts?.[part]?.beyond?.outcome ?? '' },
  ];
  const parts = LAB_PARTS.filter(part =>
    grades.some(({ partVerdicts }) => partVerdicts?.[part] !== undefined),
  );
  if (parts.length === 0) return [];
  return [
    ...parts.flatMap(ofPart),
    { head: 'rounds', isNumber: true, cellOf: ({ courseTests }) => String(courseTests?.rounds ?? '') },
    { head: 'failed tests', cellOf: ({ failedTests = [] }) => failedTests.join(', ') },
  ];
}

/** Returns a column for each cause that was found in the class. */
export function causeColumns(grades: readonly Grade[]): readonly Column[] {
  const titles = new Set(grades.flatMap(({ causes = [] }) => causes.map(({ title }) => title)));
  return [...titles].sort().map(title => ({
    head: title,
    cellOf: ({ causes }) => (causes?.some(one => one.title === title) ? 'found' : ''),
  }));
}

/** Returns those columns with remarks that some row needs. */
export const remarkColumns = (grades: readonly Grade[]): readonly Column[] =>
  [
    { head: 'why not tested', cellOf: ({ why }: Grade) => why ?? '' },
    { head: 'choice', cellOf: ({ choice }: Grade) => choice ?? '' },
  ].filter(({ cellOf }) => grades.some(grade => cellOf(grade) !== ''));

export function totalText(grades: readonly Grade[]): string {
  const countOf = (outcome: GradeOutcome): number => grades.filter(one => one.outcome === outcome).length;
  return [
    `${countOf('passed')} of ${grades.length} meet the challenge`,
    ...(countOf('partly') === 0 ? [] : [`${countOf('partly')} partly`]),
    ...(countOf('not tested') === 0 ? [] : [`${countOf('not tested')} could not be tested`]),
  ].join(', ');
}

export const resultText = ({ result, isDoubtful, why, choice }: Grade): string =>
  [
    result,
    isDoubtful ? ' (perhaps only because this machine was busy: test it again)' : '',
    why === undefined ? '' : ` [${why}]`,
    choice === undefined ? '' : `; ${choice}`,
  ].join('');

const MARKS: Readonly<Record<GradeOutcome, string>> = {
  passed: '✓',
  partly: '~',
  failed: '✗',
  'not tested': '?',
};

/** The causes stand in the result, so the terminal needs no columns for them. */
export function gradesText(grades: readonly Grade[], skipped: readonly string[]): string {
  const columns: readonly Column[] = [
    { head: '  hand-in', cellOf: ({ outcome, name }) => `${MARKS[outcome]} ${name}` },
    { head: 'file', cellOf: ({ file }) => file ?? '' },
    ...courseTestsColumns(grades),
    ...levelColumns(grades),
    {
      head: 'result',
      cellOf: grade => `${grade.outcome === 'not tested' ? 'not tested: ' : ''}${resultText(grade)}`,
    },
  ];
  const rows = [
    columns.map(({ head }) => head),
    ...grades.map(grade => columns.map(column => printableLine(column.cellOf(grade)))),
  ];
  return [
    ...tableLines(rows),
    ...(skipped.length === 0 ? [] : [`skipped: ${printableLine(skipped.join(', '))}`]),
    totalText(grades),
  ].join('\n');
}
