/**
 * Adds the details of the lab to the table of logs: the command of each entry, and the leader's matchIndex and nextIndex.
 *
 * @module
 */
import { html, orderedWords } from '../../../../src/explain/page/viewer/elements.ts';
import {
  CELL_EM,
  FOLD_EM,
  type LogDetails,
  Logs,
  type TableColumn,
} from '../../../../src/explain/page/viewer/logs.ts';
import { logColumns, termIn } from '../../../../src/explain/view/log-columns.ts';
import type { LiveView } from '../../session/lab-view.ts';
import { commandsAt, entryText, isOwn } from './commands.ts';
import { isGuiltyAt, markedCell } from './log-cell.ts';

/** Width of a cell with its command, including the gap, in em. It matches `picture.css`. */
const WIDE_EM = 5.9;
/** Number of guilty entries that stay visible while the logs grow. */
const MAX_PINNED = 2;
/** Number of the newest entries whose command is shown although the user did not send it. */
const NEWEST_WIDE = 2;
/** In a larger cluster, the ring has no room for readable terms, so the table shows them. */
const MAX_WITH_TERM_IN_RING = 7;

const DETAILS: LogDetails<LiveView> = {
  // A running timer changes nothing in the table.
  contentOf: ({ blame, guilty, calls, nodes }) => [
    blame?.sentence,
    guilty,
    calls.length,
    nodes.map(node => ({ ...node, timer: 0, timeoutLeft: 0, entries: node.entries.length })),
  ],
  columnsOf,
  cellOf(node, index, view, isWide) {
    const cell = markedCell(node, index, view);
    cell.classList.toggle('wide', isWide);
    if (isWide && termIn(node, index) !== null) cell.append(orderedWords(entryText(node, index, view)));
    return cell;
  },
};

const legendItem = (name: string, text: string): HTMLElement =>
  html('span', {}, html('i', { class: name }), text);

export class LiveLogs {
  readonly #table = new Logs('The logs', DETAILS);
  readonly element = html(
    'div',
    { class: 'live-logs' },
    this.#table.element,
    html(
      'p',
      { class: 'legend' },
      legendItem('is-committed t1', 'committed'),
      legendItem('is-open t1', 'not yet'),
      legendItem('is-match', 'matchIndex'),
      legendItem('is-next', 'nextIndex'),
    ),
  );

  show(view: LiveView): void {
    this.element.classList.toggle('many', view.places > MAX_WITH_TERM_IN_RING);
    this.#table.show(view);
  }
}

/** Keeps the guilty entries and the places where the logs differ in view. Commands get the room that these leave. */
function columnsOf(view: LiveView, width: number): readonly TableColumn[] {
  const { nodes } = view;
  const newest = Math.max(0, ...nodes.map(({ last }) => last));
  const known = [
    ...new Set([...view.guilty, ...nodes.flatMap(({ entries }) => entries)].map(({ index }) => index)),
  ].sort((one, other) => other - one);
  const guilty = known
    .filter(index => nodes.some(node => isGuiltyAt(node, index, view)))
    .slice(0, MAX_PINNED);
  const own = known.filter(index =>
    nodes.some(node => commandsAt(node, index).some(command => isOwn(command, view))),
  );
  const isEven = nodes.every(
    node =>
      node.last > newest - NEWEST_WIDE - 1 &&
      nodes.every(other => other.last < node.last || termIn(other, node.last) === termIn(node, node.last)),
  );
  const recent = isEven
    ? known.filter(
        index => index > newest - NEWEST_WIDE && nodes.some(node => commandsAt(node, index).length > 0),
      )
    : [];
  const hasRoomForAll = newest * WIDE_EM + CELL_EM <= width;
  const wide = [...new Set([...guilty, ...own, ...(hasRoomForAll ? known : recent)])];
  for (;;) {
    const widthOf = (index: number): number => (wide.includes(index) ? WIDE_EM : CELL_EM);
    const columns = logColumns(nodes, {
      width,
      foldWidth: FOLD_EM,
      widthOf,
      pinned: [...guilty, newest + 1],
    });
    const hasEveryEnd = nodes.every(
      ({ last }) => last === 0 || columns.some(column => column.kind === 'entry' && column.index === last),
    );
    if (hasEveryEnd || wide.length <= guilty.length)
      return columns.map(column => ({
        ...column,
        isWide: column.kind === 'entry' && wide.includes(column.index),
      }));
    wide.pop();
  }
}
