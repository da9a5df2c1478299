/**
 * Shows the logs of all nodes below each other, as in figures 7 and 8 of the Raft paper: one cell per entry, with its term. This also serves as the
 * table of nodes. The replay page, the reports and the lab all use it, and the lab adds its details.
 *
 * @module
 */
import { type LogColumn, logColumns, termIn } from '../../view/log-columns.ts';
import { isUp, type NodeView, type View } from '../recording/view.ts';
import { html } from './elements.ts';
import { GLYPHS, toneOf } from './node-element.ts';

/** Widths of a cell and of a fold, including the gap, in em. They match `logs.css`. */
export const CELL_EM = 1.9;
export const FOLD_EM = 1.15;
/** A table that is not in the page yet, as for printing, cannot be measured. */
const UNMEASURED_EM = 9 * CELL_EM;

export type TableColumn = LogColumn & { readonly isWide?: boolean };

export interface LogDetails<Shown extends View> {
  /** Returns all that the table depends on. It is drawn again when this changes. */
  readonly contentOf: (view: Shown) => unknown;
  readonly columnsOf: (view: Shown, widthEm: number) => readonly TableColumn[];
  /** Returns a cell without its term. */
  readonly cellOf: (node: Shown['nodes'][number], index: number, view: Shown, isWide: boolean) => HTMLElement;
}

const PLAIN: LogDetails<View> = {
  contentOf: ({ nodes }) => nodes,
  columnsOf({ nodes }, width) {
    const logs = nodes.map(node => ({ ...node, last: Math.max(node.last, node.deletedTo ?? 0) }));
    return logColumns(logs, { width, foldWidth: FOLD_EM, widthOf: () => CELL_EM });
  },
  cellOf: logCell,
};

export class Logs<Shown extends View = View> {
  readonly element: HTMLTableElement;
  readonly #details: LogDetails<Shown>;
  readonly #scale = html('div', { class: 'entries scale', 'aria-hidden': 'true' });
  readonly #body = html('tbody');
  #shown = '';

  constructor(caption: string, details: LogDetails<Shown> = PLAIN) {
    this.#details = details;
    const head = html(
      'tr',
      {},
      ...['node', 'role', 'term', 'vote'].map(name => html('th', { scope: 'col', class: name }, name)),
      html('th', { scope: 'col', class: 'log' }, html('span', { class: 'hidden' }, 'log'), this.#scale),
    );
    this.element = html(
      'table',
      { class: 'logs' },
      html('caption', {}, caption),
      html('thead', {}, head),
      this.#body,
    );
  }

  show(view: Shown): void {
    const width =
      this.#scale.clientWidth / Number.parseFloat(getComputedStyle(this.#scale).fontSize) || UNMEASURED_EM;
    const shown = JSON.stringify([width, this.#details.contentOf(view)]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const columns = this.#details.columnsOf(view, width);
    this.#scale.replaceChildren(...scaleElements(columns));
    this.#body.replaceChildren(...view.nodes.map(node => this.#rowOf(node, view, columns)));
  }

  #rowOf(node: Shown['nodes'][number], view: Shown, columns: readonly TableColumn[]): HTMLElement {
    const { role, term, vote } = node;
    const cells = columns.map(column => {
      if (column.kind === 'fold') return html('span', { class: 'fold' }, node.last >= column.from ? '…' : '');
      const cell = this.#details.cellOf(node, column.index, view, column.isWide === true);
      const entryTerm = termIn(node, column.index);
      if (entryTerm !== null) cell.prepend(html('small', {}, String(entryTerm)));
      return cell;
    });
    return html(
      'tr',
      { class: `${role}${isUp(node) ? '' : ' away'}` },
      html('th', { scope: 'row' }, ...nameWithSign(node)),
      html('td', { class: 'role' }, role === 'serving' ? 'runs' : role),
      html('td', { class: 'term' }, html('span', { class: `chip ${toneOf(term)}` }, String(term))),
      html('td', { class: 'vote' }, vote === null ? '–' : `n${vote}`),
      html(
        'td',
        { class: 'log' },
        html('div', { class: 'entries', role: 'img', 'aria-label': logLabel(node) }, ...cells),
      ),
    );
  }
}

/** Numbers the columns. A large number needs the room of several, so the next ones stay empty. */
function scaleElements(columns: readonly TableColumn[]): readonly HTMLElement[] {
  let free = 0;
  return columns.map((column, at) => {
    if (column.kind === 'fold') return html('span', { class: 'fold' });
    const text = at < free && column.isWide !== true ? '' : String(column.index);
    if (text !== '') free = at + (column.isWide === true ? 1 : Math.ceil(text.length / 3));
    return html('span', { class: column.isWide === true ? 'wide' : '' }, html('small', {}, text));
  });
}

function logLabel({ first, last, commit, shape }: NodeView): string {
  if (last === 0) return 'empty';
  const terms = shape.filter((_, at) => at % 2 === 1).slice(-5);
  const snapshot = first > 1 ? `a snapshot up to ${first - 1}; ` : '';
  return `${snapshot}entries up to ${last}, of terms ${terms.join(', ')}; committed up to ${commit}`;
}

/** Returns a cell without text. Its classes and its title say what is known about the entry. */
export function logCell(node: NodeView, index: number, { leader }: View): HTMLElement {
  const term = termIn(node, index);
  if (index < node.first)
    return html('span', { class: 'packed', title: `entry ${index} of the snapshot` }, '·');
  if (index > node.last && index <= (node.deletedTo ?? 0))
    return html('span', { class: 'differs', title: `entry ${index} is deleted` }, '✕');
  if (term === null) return html('span', { class: index <= node.last ? 'packed' : '' });
  const leaders = leader === null ? null : termIn(leader, index);
  const differs = leaders !== null && leaders !== term;
  const [state, said] =
    index <= node.commit ? ['is-committed', 'committed'] : ['is-open', 'not known to be committed'];
  const title = `entry ${index} of term ${term}, ${said}${differs ? ` (the leader has one of term ${leaders})` : ''}`;
  return html('span', { class: `${toneOf(term)} ${state}${differs ? ' differs' : ''}`, title });
}

export const nameWithSign = ({ node, role }: NodeView): readonly (string | HTMLElement)[] => [
  `n${node}`,
  html('i', { class: 'sign', 'aria-hidden': 'true' }, GLYPHS[role]),
];
