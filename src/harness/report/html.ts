/**
 * Small building blocks of the report page.
 *
 * @module
 */
import { directionOf, isolatePhrases, isolateWords } from '../../base/text/direction.ts';
import { escapeMarkup } from '../../base/text/markup.ts';
import { printable } from '../../base/text/printable.ts';

/** Escapes text for HTML elements and attributes. Also escapes control characters, such as those that would reorder the text around them. */
export const escapeHtml = (text: string): string => escapeMarkup(printable(text));

/** Escapes a command or a reply, and keeps its words in their order, whatever their direction. */
export const wordsHtml = (text: string): string =>
  isolateWords(printable(text), escapeMarkup, word => `<bdi>${escapeMarkup(word)}</bdi>`).join('');

/** Escapes a sentence that may run from right to left. */
export const sentenceHtml = (text: string): string =>
  `<bdi dir="${directionOf(text)}">${isolatePhrases(printable(text), escapeMarkup, phrase => `<bdi>${escapeMarkup(phrase)}</bdi>`).join('')}</bdi>`;

/** A section of the page, with an entry in the navigation. */
export interface Section {
  readonly id: string;
  readonly title: string;
  readonly body: string;
}

export const sectionHtml = ({ id, title, body }: Section): string =>
  `<section id="${id}" class="card" aria-labelledby="${id}-title"><h2 id="${id}-title">${escapeHtml(title)}</h2>${body}</section>`;

/** Returns the heading of a chart or table within a section. */
export const heading = (title: string): string => `<h3>${escapeHtml(title)}</h3>`;

type Cell = string | number | Foldout | { readonly sentence: string };

/** A cell whose text opens more lines. */
export interface Foldout {
  readonly text: string;
  readonly lines: readonly string[];
}

const foldoutHtml = ({ text, lines }: Foldout): string =>
  `<details><summary>${escapeHtml(text)}</summary>${lines.map(line => `<p>${escapeHtml(line)}</p>`).join('')}</details>`;

/** Formats a number with thousands separators, such as `16,138`. */
export const grouped = (value: number, decimals = 2): string =>
  value.toLocaleString('en-US', { maximumFractionDigits: decimals });

function cellContent(cell: Cell): string {
  if (typeof cell !== 'object') return typeof cell === 'number' ? grouped(cell) : wordsHtml(cell);
  return 'sentence' in cell ? sentenceHtml(cell.sentence) : foldoutHtml(cell);
}

const isNumeric = (cell: Cell | undefined): boolean =>
  typeof cell === 'number' || (typeof cell === 'string' && /^-?\d+(\.\d+)?$/.test(cell));

/** @param caption what the table shows; also the accessible name of the scroll area */
export const table = (
  columns: readonly string[],
  rows: readonly (readonly Cell[])[],
  caption: string,
  classOfRow: (index: number) => string = () => '',
): string => {
  const isNumber = (column: number): boolean => rows.length > 0 && rows.every(row => isNumeric(row[column]));
  const cellHtml = (value: Cell, column: number): string =>
    `<td${isNumber(column) ? ' class="number"' : ''}>${cellContent(value)}</td>`;
  const head = columns
    .map(
      (name, column) =>
        `<th scope="col"${isNumber(column) ? ' class="number"' : ''}>${escapeHtml(name)}</th>`,
    )
    .join('');
  const body = rows
    .map((row, index) => {
      const name = classOfRow(index);
      return `<tr${name === '' ? '' : ` class="${name}"`}>${row.map(cellHtml).join('')}</tr>`;
    })
    .join('');
  return `<div class="scroll" tabindex="0" role="region" aria-label="${escapeHtml(caption)}"><table><caption>${escapeHtml(caption)}</caption><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table></div>`;
};

/** Embeds data for the page's script. `<` is escaped, so no text in the data can close the element. */
export const embeddedJson = (id: string, value: unknown): string =>
  `<script type="application/json" id="${id}">${JSON.stringify(value).replace(/</g, '\\u003c')}</script>`;

/** Returns an entry of a legend: a colour with its meaning. */
export const swatch = (classes: string, name: string): string =>
  `<span class="swatch"><i class="${escapeHtml(classes)}" aria-hidden="true"></i>${escapeHtml(name)}</span>`;
