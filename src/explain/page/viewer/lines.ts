/**
 * A table of the lines that the nodes wrote to their logs, by time and with one column for each node. It follows the moment of the recording.
 *
 * @module
 */
import type { LogLine } from '../recording/page-recording.ts';
import { foreignText, html } from './elements.ts';

/** Number of lines before and after the current one that are in the page. More would make it slow. */
const AROUND = 200;

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

/** Filters by what programs write before a value, such as `term=3`, `"term": 3` or `T3`. */
const FILTERS = [
  { name: 'term', pattern: (value: string) => `\\b(?:term|T)\\W{0,4}${escaped(value)}(?!\\w)` },
  { name: 'key', pattern: (value: string) => `\\bkey\\W{0,4}${escaped(value)}(?!\\w)` },
  { name: 'text', pattern: escaped },
] as const;

export class Lines {
  readonly element = html('section', { class: 'lines', 'aria-label': 'Logs of the nodes' });
  readonly #lines: readonly LogLine[];
  readonly #columns: readonly number[];
  readonly #inputs: readonly HTMLInputElement[];
  readonly #body = html('tbody');
  readonly #view: HTMLElement;
  readonly #goTo: (ms: number) => void;
  #wanted: readonly LogLine[];
  #rows = new Map<LogLine, HTMLElement>();
  #atMs = 0;

  constructor(lines: readonly LogLine[], goTo: (ms: number) => void) {
    this.#lines = lines;
    this.#wanted = lines;
    this.#goTo = goTo;
    this.#columns = [...new Set(lines.map(([, node]) => node))].sort((a, b) => a - b);
    this.#inputs = FILTERS.map(({ name }) => html('input', { type: 'search', size: 10, 'aria-label': name }));
    for (const input of this.#inputs) input.addEventListener('input', () => this.#filter());
    const names = this.#columns.map(node =>
      html('th', { scope: 'col' }, node === -1 ? 'others' : `n${node}`),
    );
    const head = html('thead', {}, html('tr', {}, html('th', { scope: 'col' }, 'time'), ...names));
    this.#view = html('div', { tabindex: 0, role: 'region', 'aria-label': 'Lines by time' });
    const caption = html('caption', { class: 'hidden' }, 'Lines by time, with a column for each node');
    this.#view.append(html('table', {}, caption, head, this.#body));
    const labels = this.#inputs.map((input, at) => html('label', {}, `${FILTERS[at]?.name} `, input));
    this.element.append(html('h2', {}, 'Logs of the nodes'), html('p', {}, ...labels), this.#view);
  }

  /** Marks the last line up to this moment, and scrolls the table to it. The page itself does not scroll. */
  show(atMs: number): void {
    this.#atMs = atMs;
    const next = this.#wanted.findIndex(([ms]) => ms > atMs);
    const at = Math.max(0, (next === -1 ? this.#wanted.length : next) - 1);
    const line = this.#wanted[at];
    if (line !== undefined && !this.#rows.has(line)) this.#draw(at);
    for (const [other, row] of this.#rows) row.toggleAttribute('aria-current', other === line);
    const row = line === undefined ? undefined : this.#rows.get(line);
    if (row !== undefined) this.#view.scrollTop = row.offsetTop - this.#view.clientHeight / 2;
  }

  #draw(at: number): void {
    const shown = this.#wanted.slice(Math.max(0, at - AROUND), at + AROUND);
    this.#rows = new Map(shown.map(line => [line, this.#rowOf(line)]));
    this.#body.replaceChildren(...this.#rows.values());
  }

  #rowOf([ms, node, text]: LogLine): HTMLElement {
    const time = html('button', { type: 'button' }, (ms / 1_000).toFixed(3));
    time.addEventListener('click', () => this.#goTo(ms));
    const cells = this.#columns.map(column =>
      html('td', {}, ...(column === node ? [foreignText(text)] : [])),
    );
    return html('tr', {}, html('td', {}, time), ...cells);
  }

  #filter(): void {
    const patterns = this.#inputs.flatMap(({ value }, at) =>
      value.trim() === '' ? [] : [new RegExp(FILTERS[at]?.pattern(value.trim()) ?? '', 'i')],
    );
    this.#wanted = this.#lines.filter(([, , text]) => patterns.every(pattern => pattern.test(text)));
    this.#rows = new Map();
    this.#body.replaceChildren();
    this.show(this.#atMs);
  }
}
