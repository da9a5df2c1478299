/**
 * Page with the table of all grades and a link to the report of each program.
 *
 * @module
 */
import { framed } from '../../../src/harness/report/frame.ts';
import { embeddedJson, escapeHtml } from '../../../src/harness/report/html.ts';
import type { Challenge } from '../challenge/challenges.ts';
import type { Grade } from './grade.ts';
import {
  type Column,
  causeColumns,
  courseTestsColumns,
  levelColumns,
  MET,
  partVerdictColumns,
  resultText,
  totalText,
} from './grades-table.ts';

function linkOf({ name, page }: Grade): string {
  if (page === null) return escapeHtml(name);
  return `<a href="${page.split('/').map(encodeURIComponent).join('/')}">${escapeHtml(name)}</a>`;
}

export function gradesPage(
  { id, title, line }: Pick<Challenge, 'id' | 'title' | 'line'>,
  grades: readonly Grade[],
  skipped: readonly string[],
): string {
  const columns: readonly Column[] = [
    { head: 'file', cellOf: ({ file }) => file ?? '' },
    { head: 'met', cellOf: ({ outcome }) => MET[outcome] },
    { head: 'result', cellOf: resultText },
    ...courseTestsColumns(grades),
    ...partVerdictColumns(grades),
    ...levelColumns(grades),
    ...causeColumns(grades),
  ];
  const heads = ['program', ...columns.map(({ head }) => head)].map(
    head => `<th scope="col">${escapeHtml(head)}</th>`,
  );
  const rows = grades.map(grade => {
    const cells = [linkOf(grade), ...columns.map(column => escapeHtml(column.cellOf(grade)))];
    return `<tr>${cells.map(cell => `<td>${cell}</td>`).join('')}</tr>`;
  });
  const table = `<div class="scroll"><table><thead><tr>${heads.join('')}</tr></thead><tbody>${rows.join('')}</tbody></table></div>`;
  const others = skipped.length === 0 ? '' : `<p>Skipped: ${escapeHtml(skipped.join(', '))}</p>`;
  return framed({
    title: `Challenge ${id}: ${title}`,
    ok: grades.every(({ isMet }) => isMet),
    lead: `${totalText(grades)}.`,
    facts: line,
    tiles: [],
    sections: [{ id: 'programs', title: 'Programs', body: table + others }],
    data: embeddedJson('timeline-data', {}),
  });
}
