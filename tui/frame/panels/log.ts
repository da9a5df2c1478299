/**
 * Draws the ends of all logs below each other: one cell for each entry, with its term as the digit. Differences between
 * the logs are highlighted.
 *
 * @module
 */

import { compact } from '../../../src/base/display/format.js';
import { fit, printable } from '../../../src/base/display/text.js';
import type { NodeStatus } from '../../../src/cluster/status/status.js';
import { STATE_LINE } from '../../../src/explain/texts/explain-program.js';
import { conflicts, contradicts, longestLog, termAt } from '../../../src/explain/view/log-terms.js';
import type { EntryAt } from '../../../src/explain/view/selected.js';
import { reportsRaft } from '../../../src/explain/view/status-facts.js';
import { listedNodes } from '../../state/lists/node-list.js';
import { entryCursor } from '../../state/lists/selection.js';
import { activityOf } from '../../state/samples.js';
import type { State } from '../../state/state.js';
import { inverse, type Row, type Span, span } from '../rows.js';
import type { StyleName } from '../theme.js';
import { clickable, PANEL_TITLES, type PanelDrawer, selecting, type View, windowStart } from '../view.js';
import { lookOf } from './node-look.js';

const TERM_STYLES: readonly StyleName[] = ['term0', 'term1', 'term2', 'term3', 'term4', 'term5'];
/** Width of the selection mark, the name, the role glyph, and a space. */
const LABEL_WIDTH = 7;
const NAME_WIDTH = 4;
const REMARK_WIDTH = 19;
/** Minimum width of a panel with remarks. In narrower panels, the entries use this space. */
const MIN_REMARKED_WIDTH = 50;
/** Number of entries between two column headings. */
const TICK = 10;

function entryCell(
  view: View,
  node: NodeStatus,
  leader: NodeStatus | undefined,
  index: number,
  cursor: EntryAt | null,
): Span {
  const term = termAt(node, index);
  const { raft } = node;
  const isSelected = cursor?.node === node.node && cursor.index === index;
  if (raft === null || term === null) {
    // Nodes report only the terms of their last entries.
    const mark = index <= (raft?.lastIndex ?? 0) ? view.glyphs.none : ' ';
    return isSelected ? inverse(mark, 'focus') : span(mark, 'dim');
  }
  const digit = String(term % 10);
  if (isSelected) return inverse(digit, 'focus');
  const isConflict = leader !== undefined && leader !== node && contradicts(leader, index, term);
  if (isConflict) return { text: digit, style: 'bad', inverse: true };
  const isCommitted = index <= raft.commit;
  const style = TERM_STYLES[term % TERM_STYLES.length] ?? 'plain';
  return {
    text: digit,
    style: node.state === 'up' ? style : 'dim',
    inverse: !isCommitted && view.theme.level > 0,
  };
}

function remark(node: NodeStatus, leader: NodeStatus | undefined): Span {
  const { raft } = node;
  if (raft === null) return span('no report', 'dim');
  const stopped = node.state === 'up' ? '' : lookOf(activityOf(node)).word;
  const uncommitted = raft.lastIndex - raft.commit;
  if (node === leader) {
    return span(uncommitted > 0 ? `leader, ${compact(uncommitted)} open` : 'leader', 'leader');
  }
  const conflicting = leader === undefined ? 0 : conflicts(node, leader);
  if (conflicting > 0) return span(`${compact(conflicting)} not the leader's`, 'bad');
  const behind = (leader?.raft?.lastIndex ?? raft.lastIndex) - raft.lastIndex;
  if (behind > 0) return span([stopped, `${compact(behind)} behind`].filter(Boolean).join(', '), 'warning');
  if (stopped !== '') return span(stopped, 'dim');
  return span(uncommitted > 0 ? `${compact(uncommitted)} uncommitted` : '', 'dim');
}

/** Draws the index numbers above the columns, for the first entry and every tenth one. Each number begins with a tick above its entry. */
function headRow(first: number, last: number, cursor: number | null, view: View): Row {
  const cells = new Array<string>(Math.max(0, last - first + 1)).fill(' ');
  let free = 0;
  for (let index = first; index <= last; index++) {
    const at = index - first;
    if ((index !== first && index % TICK !== 0) || at < free) continue;
    const name = view.glyphs.tick + index;
    if (at > 0 && at + name.length > cells.length) break;
    for (const [offset, character] of [...name].entries()) cells[at + offset] = character;
    free = at + name.length + 1;
  }
  const text = last === 0 ? '' : cells.join('');
  const margin = span(' '.repeat(LABEL_WIDTH));
  if (cursor === null) return [margin, span(text, 'dim')];
  const at = cursor - first;
  return [
    margin,
    span(text.slice(0, at), 'dim'),
    span(view.glyphs.above, 'focus'),
    span(text.slice(at + 1), 'dim'),
  ];
}

const MIN_LINES = 3;

/** Draws the standard error of a node whose program reports no log entries. */
function drawLines(node: NodeStatus | undefined, width: number, height: number): ReturnType<PanelDrawer> {
  const { lines = [] } = node ?? {};
  const title: Row = [span(PANEL_TITLES.log, 'bold'), span(` standard error of n${node?.node ?? 0}`, 'dim')];
  const hint = ['a Raft shows role, term and log by lines like this:', STATE_LINE].map(
    (text): Row => [span(fit(text, width), 'dim')],
  );
  if (lines.length === 0) return { title, rows: [...hint, [span('nothing so far', 'dim')]] };
  // The hint leaves room for the newest lines.
  const above = height - hint.length < Math.min(lines.length, MIN_LINES) ? [] : hint;
  const below = lines.slice(above.length - height).map((line): Row => [span(fit(printable(line), width))]);
  return { title, rows: [...above, ...below] };
}

export const drawLog: PanelDrawer = (view, width, height) => {
  const { status, node: selected } = view.state;
  const title: Row = [span(PANEL_TITLES.log, 'bold'), span(' one cell per entry, digit = term', 'dim')];
  if (status === null) return { title, rows: [] };
  if (!reportsRaft(status)) return drawLines(status.nodes[selected], width, height);
  const leader = status.leader === null ? undefined : status.nodes[status.leader];
  const remarkWidth = width < MIN_REMARKED_WIDTH ? 0 : REMARK_WIDTH;
  const count = Math.max(1, width - LABEL_WIDTH - 1 - remarkWidth);
  const last = longestLog(status);
  const cursor = entryCursor(view.state);
  const first = Math.max(1, Math.min(last - count + 1, cursor?.index ?? last));
  const nodes = listedNodes(view.state, status);
  const at = nodes.findIndex(({ node }) => node === selected);
  const start = windowStart(at, nodes.length, height - 1);
  const rows = nodes.slice(start, start + height - 1).map((node): Row => {
    const cells = Array.from({ length: Math.min(count, last - first + 1) }, (_, at) =>
      entryCell(view, node, leader, first + at, cursor),
    );
    const isSelected = node.node === selected;
    const mark = isSelected && cursor !== null ? view.glyphs.selected : ' ';
    const look = lookOf(activityOf(node));
    const label: Row = [
      span(`${mark}${fit(`n${node.node}`, NAME_WIDTH)}`, isSelected ? 'focus' : 'plain'),
      span(`${view.glyphs[look.glyph]} `, look.style),
    ];
    const padding = span(' '.repeat(count - cells.length + 1));
    const select = (column: number): Partial<State> => ({ node: node.node, entry: first + column });
    return [
      ...selecting(view, label, LABEL_WIDTH, { node: node.node }),
      ...clickable(view, mergeSpans(cells), cells.length, { select }),
      padding,
      ...(remarkWidth === 0 ? [] : [remark(node, leader)]),
    ];
  });
  const commit = status.commit > 0 ? [span(`committed ${compact(status.commit)}`, 'dim')] : [];
  const shownTitle: Row =
    cursor === null
      ? title
      : [span(PANEL_TITLES.log, 'bold'), span(` entry ${cursor.index} of n${cursor.node}`, 'accent')];
  return {
    title: shownTitle,
    note: commit,
    rows: [headRow(first, Math.min(last, first + count - 1), cursor?.index ?? null, view), ...rows],
  };
};

/** Joins neighbouring cells with the same style into one span, which is faster to draw. */
export function mergeSpans(cells: readonly Span[]): Span[] {
  const merged: Span[] = [];
  for (const cell of cells) {
    const last = merged.at(-1);
    if (last !== undefined && last.style === cell.style && last.inverse === cell.inverse) {
      merged[merged.length - 1] = { ...last, text: last.text + cell.text };
    } else merged.push(cell);
  }
  return merged;
}
