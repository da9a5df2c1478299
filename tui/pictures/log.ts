/**
 * Draws logs: one cell for each entry, with its term as the digit. Stretches without a difference are folded. Where there is room, a cell
 * also has the command.
 *
 * @module
 */

import { compact } from '../../src/base/display/format.ts';
import { fit } from '../../src/base/display/text.ts';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { type LogColumn, logColumns } from '../../src/explain/view/log-columns.ts';
import {
  contradicts,
  DIVERGED_MARK,
  distanceOf,
  distanceText,
  outlineOf,
  termAt,
} from '../../src/explain/view/log-terms.ts';
import type { RepairMark } from '../../src/explain/view/repair-stages.ts';
import type { EntryAt } from '../../src/explain/view/selected.ts';
import type { EntryPosition } from '../../src/store/raft/types/decision.ts';
import type { LogDigests } from '../state/log-digests.ts';
import { activityOf } from '../state/samples.ts';
import type { StyleName, Theme } from '../theme/theme.ts';
import { type CellColumn, LogCells } from './log-cells.ts';
import { lookOf } from './node-look.ts';
import { inverse, type Row, type Span, span } from './rows.ts';

const TERM_STYLES: readonly StyleName[] = ['term0', 'term1', 'term2', 'term3', 'term4', 'term5'];
/** Width and height of an entry that is drawn as a box. */
export const BOX_SIZE = 3;
const FOLD_WIDTH = 3;
/** Limits the marked entries that stay in view: one for this many entries that fit into a row, and at least two. */
const ENTRIES_PER_PIN = 10;
const NEWEST_OF_A_LOAD = 8;
/** Number of cells between two numbers of the scale. */
const TICK = 10;

const leaderOf = ({ leader, nodes }: ClusterStatus): NodeStatus | undefined =>
  leader === null ? undefined : nodes[leader];

/** Says in a few words how a log differs from the leader's. */
export function logRemark(node: NodeStatus, status: ClusterStatus): Span {
  const { raft } = node;
  const leader = leaderOf(status);
  if (raft === null) return span('no report', 'dim');
  const stopped = node.state === 'up' ? '' : lookOf(activityOf(node)).word;
  const uncommitted = raft.lastIndex - raft.commit;
  if (node === leader) {
    return span(uncommitted > 0 ? `leader, ${compact(uncommitted)} open` : 'leader', 'leader');
  }
  const distance = leader === undefined ? null : distanceOf(node, status);
  if (distance !== null && distance.wrong > 0) return span(distanceText(distance), 'bad');
  if (distance !== null && distance.behind > 0)
    return span([stopped, distanceText(distance)].filter(Boolean).join(', '), 'warning');
  if (stopped !== '') return span(stopped, 'dim');
  return span(uncommitted > 0 ? `${compact(uncommitted)} uncommitted` : '', 'dim');
}

interface LogOptions {
  readonly status: ClusterStatus;
  readonly theme: Theme;
  readonly cursor: EntryAt | null;
  /** Whether a scene has set the cursor. It then fills no committed entry, because the legend gives filling a meaning. */
  readonly isSceneCursor?: boolean;
  /** The entries of the user's writes. The first ones stay in view. */
  readonly marked: readonly EntryPosition[];
  readonly repair?: RepairMark | null;
  /** Whether a load appends entries all the time. Its older entries are then folded. */
  readonly hasLoad: boolean;
  /** The content of the entries. Without it, a cell has only the term. */
  readonly digests?: LogDigests | null;
  readonly width: number;
  /** Whether entries are boxes, as in the Raft paper. */
  readonly isBoxed: boolean;
}

export class LogPicture {
  readonly #options: LogOptions;
  readonly #columns: readonly (LogColumn | CellColumn)[];
  readonly #cells: LogCells | null = null;
  readonly #entryWidth: number;
  /** The marked entries that some log still has. */
  readonly #marked: readonly EntryPosition[];

  constructor(options: LogOptions) {
    const { status, cursor, marked, repair = null, hasLoad, digests, theme, width, isBoxed } = options;
    this.#options = options;
    this.#entryWidth = isBoxed ? BOX_SIZE : 1;
    const logs = status.nodes.flatMap(({ raft, state }) =>
      raft === null || state === 'removed' ? [] : [outlineOf(raft)],
    );
    const isInALog = ({ index, term }: EntryPosition): boolean =>
      status.nodes.some(node => termAt(node, index) === term);
    const maxPinned = Math.max(2, Math.floor(width / this.#entryWidth / ENTRIES_PER_PIN));
    this.#marked = marked.filter(isInALog);
    const pinned = [
      ...(repair ? [repair.from, repair.to] : []),
      ...this.#marked.slice(0, maxPinned).map(({ index }) => index),
    ];
    if (digests) {
      this.#cells = new LogCells({
        status,
        digests,
        glyphs: theme.glyphs,
        repair,
        pinned: [...(cursor === null ? [] : [cursor.index]), ...(repair === null ? [] : [repair.from])],
        marked: this.#marked.map(({ index }) => index),
        isWrong: (node, index) => this.#isWrong(node, index),
        width,
        foldWidth: FOLD_WIDTH,
      });
      this.#columns = this.#cells.columns;
      return;
    }
    // The number of a marked entry needs room to the right of the entry.
    const spare = pinned.length === 0 ? 0 : String(Math.max(...pinned)).length;
    const room = {
      width: width - spare,
      pinned,
      foldWidth: FOLD_WIDTH,
      widthOf: () => this.#entryWidth,
      ...(hasLoad ? { maxNewest: NEWEST_OF_A_LOAD } : {}),
    };
    const usual = logColumns(logs, room);
    // The columns stay as they are while the cursor moves within them.
    const isInView = cursor === null || usual.some(one => one.kind === 'entry' && one.index === cursor.index);
    this.#columns = isInView ? usual : logColumns(logs, { ...room, pinned: [cursor.index, ...pinned] });
  }

  /** Returns the index at a cell. A fold stands for its last entry. */
  indexAt(cell: number): number | null {
    let end = 0;
    for (const column of this.#columns) {
      end += this.#widthOf(column);
      if (cell < end) return column.kind === 'entry' ? column.index : column.to;
    }
    return null;
  }

  /** Draws the indexes of the first entry, of each entry after a fold, and of some more. A tick marks their entries, and a diamond a marked one. */
  scale(): Row {
    if (this.#cells !== null) return this.#columns.map(column => this.#heading(column));
    const { cursor, repair, width, theme, isBoxed } = this.#options;
    const middle = isBoxed ? 1 : 0;
    const cells = new Array<string>(width).fill(' ');
    const isFree = (from: number, to: number): boolean =>
      to <= width && cells.slice(Math.max(0, from), to + 1).every(cell => cell === ' ');
    const write = (at: number, index: number): void => {
      const name = [...(theme.glyphs.tick + index)];
      if (isFree(at - 1, at + name.length)) cells.splice(at, name.length, ...name);
    };
    let left = middle;
    const entries = this.#columns.flatMap((column, at) => {
      const place = left;
      left += this.#widthOf(column);
      return column.kind !== 'entry'
        ? []
        : [{ place, ...column, isFirst: this.#columns[at - 1]?.kind !== 'entry' }];
    });
    const own = entries.filter(({ index }) => this.#marked.some(one => one.index === index));
    for (const { place } of own) cells[place] = theme.glyphs.entry;
    for (const { place, index } of own) {
      const digits = [...String(index)];
      if (isFree(place + 1, place + 1 + digits.length)) cells.splice(place + 1, digits.length, ...digits);
    }
    for (const { place, index, isFirst } of entries) if (isFirst) write(place, index);
    for (const { place, index } of entries)
      if (index % (isBoxed ? TICK / 2 : TICK) === 0) write(place, index);
    const text = cells.join('').trimEnd();
    const at = entries.find(({ index }) => index === (cursor?.index ?? repair?.from))?.place;
    if (at === undefined) return [span(text, 'dim')];
    // The cursor replaces a whole number, because a part of it would read as another number.
    const [start, end] = [text.lastIndexOf(' ', at) + 1, `${text} `.indexOf(' ', at)];
    const isOnDigits = /\d/.test(text[at] ?? '');
    return [
      span(text.slice(0, isOnDigits ? start : at).padEnd(at), 'dim'),
      span(theme.glyphs.above, 'focus'),
      span(isOnDigits ? ' '.repeat(end - at - 1) + text.slice(end) : text.slice(at + 1), 'dim'),
    ];
  }

  rows(node: NodeStatus): readonly Row[] {
    if (this.#cells !== null) return this.#rowsWithTexts(node, this.#cells);
    const cells = this.#columns.map(column =>
      column.kind === 'entry' ? this.#entry(node, column.index) : this.#fold(node, column.from),
    );
    if (!this.#options.isBoxed) return [cells];
    const isEntry = ({ text, style }: Span): boolean => /\d/.test(text) || style === 'bad';
    const boxed = (draw: (cell: Span) => Row, other: (cell: Span) => string): Row =>
      cells.flatMap(cell => (isEntry(cell) ? draw(cell) : [{ ...cell, text: other(cell) }]));
    const edge = (text: string): Row =>
      boxed(
        ({ style }) => [span(text, style)],
        () => '   ',
      );
    const sides = boxed(
      cell => [span('│', cell.style), cell, span('│', cell.style)],
      ({ text }) => (text.length === 1 ? ` ${text} ` : text),
    );
    return [edge('╭─╮'), sides, edge('╰─╯')];
  }

  #fold({ raft }: NodeStatus, from: number): Span {
    return span((raft?.lastIndex ?? 0) >= from ? ` ${this.#options.theme.glyphs.ellipsis} ` : '   ', 'dim');
  }

  /** Returns the first index of a cell, after the mark of the cursor or of the user's write. */
  #heading(column: LogColumn | CellColumn): Span {
    const { cursor, repair, theme } = this.#options;
    if (column.kind !== 'cell') return span(' '.repeat(FOLD_WIDTH));
    const { from, to, width } = column;
    const isPointedAt = from === (cursor?.index ?? repair?.from);
    const isOwn = this.#marked.some(({ index }) => index === from);
    const mark = isPointedAt ? theme.glyphs.above : isOwn ? theme.glyphs.entry : ' ';
    const range = `${from}${theme.glyphs.ellipsis}${to}`;
    return span(
      fit(`${mark}${to > from && range.length < width ? range : from}`, width),
      isPointedAt ? 'focus' : 'dim',
    );
  }

  #rowsWithTexts(node: NodeStatus, cells: LogCells): readonly Row[] {
    const { isBoxed, theme } = this.#options;
    const drawn = cells.columns.map((column): readonly [edge: (ends: string) => Span, middle: Row] => {
      const width = this.#widthOf(column);
      const blank = (): Span => span(' '.repeat(width));
      if (column.kind === 'fold') return [blank, [this.#fold(node, column.from)]];
      const look = this.#entry(node, column.from);
      const text = cells.textOf(node, column);
      const inner = { ...look, text: fit(text || look.text, width - 2) };
      if (!isBoxed) return [blank, [span(theme.glyphs.separator, 'dim'), inner, span(' ')]];
      if (text === '') return [blank, [span(' '), inner, span(' ')]];
      const side = span('│', look.style);
      return [
        ([left, right]) => span(`${left}${'─'.repeat(width - 2)}${right}`, look.style),
        [side, inner, side],
      ];
    });
    const middle = drawn.flatMap(([, row]) => row);
    return isBoxed
      ? [drawn.map(([edge]) => edge('╭╮')), middle, drawn.map(([edge]) => edge('╰╯'))]
      : [middle];
  }

  #isWrong(node: NodeStatus, index: number): boolean {
    const [leader, term] = [leaderOf(this.#options.status), termAt(node, index)];
    return leader !== undefined && leader !== node && term !== null && contradicts(leader, index, term);
  }

  #widthOf(column: LogColumn | CellColumn): number {
    if (column.kind === 'cell') return column.width;
    return column.kind === 'entry' ? this.#entryWidth : FOLD_WIDTH;
  }

  #entry(node: NodeStatus, index: number): Span {
    const { theme, cursor, isSceneCursor, repair } = this.#options;
    const term = termAt(node, index);
    const { raft } = node;
    const isSelected = cursor?.node === node.node && cursor.index === index;
    if (repair?.nodes.includes(node.node) && index >= repair.from && index <= repair.to) {
      const isGone = repair.kind === 'deleted' && termAt(node, repair.from) === repair.deletedTerm;
      if (term !== null && !isGone) return inverse(String(term % 10), 'focus');
      if (repair.kind === 'deleted') return inverse(theme.glyphs.cut, 'bad');
      if (index > (raft?.lastIndex ?? 0)) return inverse(theme.glyphs.unknown, 'focus');
    }
    if (raft === null || term === null) {
      // The entry is in a snapshot, or older than the node's report.
      const mark = index <= (raft?.lastIndex ?? 0) ? theme.glyphs.none : ' ';
      return isSelected ? inverse(mark, 'focus') : span(mark, 'dim');
    }
    const digit = String(term % 10);
    if (isSelected)
      return isSceneCursor && index <= raft.commit ? span(digit, 'focus') : inverse(digit, 'focus');
    if (this.#isWrong(node, index)) return inverse(index <= raft.commit ? DIVERGED_MARK : digit, 'bad');
    const style = node.state === 'up' ? (TERM_STYLES[term % TERM_STYLES.length] ?? 'plain') : 'dim';
    return { text: digit, style, inverse: index > raft.commit && theme.level > 0 };
  }
}
