/**
 * Shows the logs of a figure as in figure 6 of the paper: every entry with its term and its command. The columns are those of the whole story, so
 * nothing moves while it plays. Only a story with too many entries folds its first ones when it needs their room: once, or more
 * often on a phone.
 *
 * @module
 */
import { isUp } from '../../../../src/explain/page/recording/view.ts';
import { foreignText, html } from '../../../../src/explain/page/viewer/elements.ts';
import { nameWithSign } from '../../../../src/explain/page/viewer/logs.ts';
import { termIn } from '../../../../src/explain/view/log-columns.ts';
import type { Part } from '../../essay/prose.ts';
import type { LiveNode, LiveView } from '../../session/lab-view.ts';
import { entryText } from '../picture/commands.ts';
import { markedCell } from '../picture/log-cell.ts';

/** Widths in em, including the gap. */
const NAME_EM = 2.9;
const SHORTEST_EM = 3.3;
const CHARACTER_EM = 0.58;
const PADDING_EM = 0.65;
const FOLD_EM = 2;
/** In a wider table, the text would be too small on a phone. */
const WIDEST_EM = 28;
const PHONE = '(max-width: 700px)';

/** The entries up to `folded` share one column, and those up to `last` have their own. */
interface IndexRange {
  readonly folded: number;
  readonly last: number;
}

interface Extra {
  readonly part: Part;
  readonly head: string;
  readonly widthEm: number;
  readonly cellText: (node: LiveNode) => string;
}

/** Columns that appear only in the chapters about them. */
const EXTRAS: readonly Extra[] = [
  {
    part: 'vote',
    head: 'voted for',
    widthEm: 4.2,
    cellText: ({ vote }) => (vote === null ? '–' : `n${vote}`),
  },
  { part: 'members', head: 'members', widthEm: 4.9, cellText: ({ voters }) => voters.join(' ') },
];

const sum = (widths: readonly number[]): number => widths.reduce((all, width) => all + width, 0);

/** Returns whether no two logs ever have different entries at this index. */
const isSettled = (index: number, views: readonly LiveView[]): boolean =>
  views.every(({ nodes }) => new Set(nodes.flatMap(node => termIn(node, index) ?? [])).size <= 1);

export class FigureLogs {
  readonly element = html('div', { class: 'figure-logs' });
  readonly #grid = html('div', { role: 'table', 'aria-label': 'The logs' });
  readonly #extras: readonly Extra[];
  /** The width of each column of entries, from index 1. */
  #widths: readonly number[] = [];
  /** The figure shows the first of these ranges that reaches the end of each log. */
  #earlyRanges: readonly IndexRange[] = [];
  #lastRange: IndexRange = { folded: 0, last: 0 };
  #shown: LiveView | null = null;

  constructor(legend: readonly Part[], rows: number) {
    this.#grid.style.setProperty('--rows', String(rows));
    this.#extras = EXTRAS.filter(({ part }) => legend.includes(part));
    for (const part of ['match', 'next'] as const)
      this.element.classList.toggle(`with-${part}`, legend.includes(part));
    this.element.append(this.#grid);
  }

  /** Makes room for every entry of these pictures. */
  fit(views: readonly LiveView[]): void {
    const widths: number[] = [];
    for (const view of views) {
      for (const node of view.nodes) {
        for (const { index } of node.entries) {
          const width = entryText(node, index, view).length * CHARACTER_EM + PADDING_EM;
          widths[index - 1] = Math.max(SHORTEST_EM, widths[index - 1] ?? 0, width);
        }
      }
    }
    this.#widths = Array.from(widths, width => width ?? SHORTEST_EM);
    const all = widths.length;
    const isTooWide = (folded: number, last: number): boolean => sum(this.#columns(folded, last)) > WIDEST_EM;
    let foldable = 0;
    while (foldable < all && isTooWide(foldable, all) && isSettled(foldable + 1, views)) foldable += 1;
    const isPhone = matchMedia(PHONE).matches;
    const ranges: IndexRange[] = [];
    for (let folded = 0; folded < foldable;) {
      const shortest = isPhone ? folded + 1 : foldable;
      let last = all;
      while (last > shortest && isTooWide(folded, last)) last -= 1;
      ranges.push({ folded, last });
      folded = last;
    }
    this.#earlyRanges = ranges;
    this.#lastRange = { folded: foldable, last: all };
    const ems = Math.max(
      ...[...ranges, this.#lastRange].map(({ folded, last }) => sum(this.#columns(folded, last))),
    );
    this.#grid.style.setProperty('--ems', String(ems));
  }

  /** Returns the widths of all columns, if the entries up to `folded` share one. */
  #columns(folded: number, last: number): readonly number[] {
    return [
      NAME_EM,
      ...this.#extras.map(({ widthEm }) => widthEm),
      ...(folded > 0 ? [FOLD_EM] : []),
      ...this.#widths.slice(folded, last),
    ];
  }

  show(view: LiveView): void {
    if (view === this.#shown) return;
    this.#shown = view;
    const hasRoom = (range: IndexRange): boolean => view.nodes.every(node => node.last <= range.last);
    const { folded, last } = this.#earlyRanges.find(hasRoom) ?? this.#lastRange;
    const indexes = Array.from({ length: last - folded }, (_, at) => folded + at + 1);
    this.#grid.style.gridTemplateColumns = this.#columns(folded, last)
      .map(width => `${width}em`)
      .join(' ');
    const head = (text: string, name = ''): HTMLElement =>
      html('span', { role: 'columnheader', class: name }, text);
    this.#grid.replaceChildren(
      html(
        'div',
        { role: 'row', class: 'head' },
        head('node'),
        ...this.#extras.map(extra => head(extra.head)),
        ...(folded > 0 ? [head(`1–${folded}`, 'index')] : []),
        ...indexes.map(index => head(index === 1 ? 'index 1' : String(index), 'index')),
      ),
      ...view.nodes.map(node => this.#rowOf(node, view, folded, indexes)),
    );
  }

  #rowOf(node: LiveNode, view: LiveView, folded: number, indexes: readonly number[]): HTMLElement {
    const cells = indexes.filter(index => index > node.snapshot).map(index => cellOf(node, index, view));
    if (node.snapshot > folded) {
      const snapshot = html(
        'span',
        { role: 'cell', class: 'snapshot' },
        `snapshot up to index ${node.snapshot}`,
      );
      snapshot.style.gridColumn = `span ${node.snapshot - folded}`;
      cells.unshift(snapshot);
    }
    if (folded > 0) cells.unshift(html('span', { role: 'cell', class: 'fold' }, '…'));
    return html(
      'div',
      { role: 'row', class: isUp(node) ? node.role : 'away' },
      html('b', { role: 'rowheader' }, ...nameWithSign(node)),
      ...this.#extras.map(({ cellText }) => html('div', { role: 'cell', class: 'extra' }, cellText(node))),
      ...cells,
    );
  }
}

function cellOf(node: LiveNode, index: number, view: LiveView): HTMLElement {
  const cell = markedCell(node, index, view);
  cell.setAttribute('role', 'cell');
  const term = termIn(node, index);
  if (term !== null)
    cell.append(html('small', {}, `term ${term}`), foreignText(entryText(node, index, view)));
  return cell;
}
