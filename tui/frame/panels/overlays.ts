/**
 * Draws the windows over the panels: help, long replies and explanations.
 *
 * @module
 */

import { textWidth } from '../../../src/base/display/clusters.js';
import { clockTime, count, latency } from '../../../src/base/display/format.js';
import { fit, printable, wrap } from '../../../src/base/display/text.js';
import { callColumns, callLine } from '../../../src/cluster/chaos/call-life.js';
import { isNotable } from '../../../src/cluster/clients/recent-calls.js';
import { longError } from '../../state/long-error.js';
import type { Play } from '../../state/play.js';
import type { CommandLanguage } from '../../state/prompt/command-language.js';
import type { Mode } from '../../state/state.js';
import { inverse, type Row, span } from '../rows.js';
import { boxed, clickable, FRAME_HEIGHT, FRAME_WIDTH, type View, windowStart } from '../view.js';
import { helpRows, shortHelpRows } from './help.js';

const NAME_WIDTH = 24;
const HEADS: Partial<Record<Play['group'], string>> = {
  scene: 'Scenes, each on five new nodes',
  script: 'Scripts, each on a new cluster',
};

/**
 * Draws the menu of tours, scenes and scripts.
 *
 * Returns all rows, and the number of the selected row.
 */
function menuRows(
  view: View,
  at: number,
  width: number,
): { readonly rows: readonly Row[]; readonly line: number } {
  const rows: Row[] = [];
  let line = 0;
  let group: Play['group'] = 'tour';
  for (const [index, play] of view.state.plays.entries()) {
    if (play.group !== group) rows.push([], [span(HEADS[play.group] ?? '', 'bold')]);
    ({ group } = play);
    const isSelected = index === at;
    if (isSelected) line = rows.length;
    const style = isSelected ? 'focus' : 'plain';
    const name =
      play.name === '' ? [] : [span(`${fit(play.name, NAME_WIDTH)} `, isSelected ? 'focus' : 'key')];
    const row: Row = [
      span(`${isSelected ? view.glyphs.selected : ' '} `, 'focus'),
      ...name,
      span(printable(play.about), play.name === '' ? 'bold' : style),
    ];
    rows.push(clickable(view, row, width, { select: () => ({ mode: { kind: 'menu', at: index } }) }));
  }
  return { rows, line };
}

export interface Overlay {
  readonly rows: readonly Row[];
  readonly width: number;
  readonly height: number;
  /** Cells from the upper and the left edge of the screen. */
  readonly top: number;
  readonly left: number;
}

/** Places a window at the bottom of the panels' area, so that the panels that it refers to stay visible above it. */
function placed(width: number, height: number, areaWidth: number, areaHeight: number): Overlay {
  return { rows: [], width, height, top: 1 + areaHeight - height, left: Math.floor((areaWidth - width) / 2) };
}

/** Narrower remains of the panels on both sides of a window would be unreadable. */
const MIN_MARGINS = 20;

const withoutSlivers = (width: number, areaWidth: number): number =>
  areaWidth - width < MIN_MARGINS ? areaWidth : width;

function scrolled(view: View, title: string, all: readonly Row[], scroll: number, size: Overlay): Overlay {
  const room = size.height - FRAME_HEIGHT;
  const start = Math.max(0, Math.min(scroll, all.length - room));
  const rest = all.length - start - room;
  const name = rest > 0 ? `${title} ${view.glyphs.more} ${count(rest, 'more line')}` : title;
  const rows = boxed(name, all.slice(start, start + room), size.width, size.height, view.glyphs);
  return { ...size, rows };
}

const QUESTION_WIDTH = 72;
const YES = { press: 'y' };
const NO = { press: 'n' };

/** Draws a question with its possible answers. Other keys have no effect until the user answers. */
function drawQuestion(
  view: View,
  { question, ignored }: { readonly question: string; readonly ignored?: string },
  width: number,
  height: number,
): Overlay {
  const boxWidth = withoutSlivers(Math.min(width, QUESTION_WIDTH), width);
  const text = wrap(printable(question), boxWidth - FRAME_WIDTH).map((line): Row => [span(line, 'bold')]);
  const answers: Row = [
    ...[span('y', 'key'), span(' yes   ')].map(part => ({ ...part, on: YES })),
    ...[span('n', 'key'), span(' no   ')].map(part => ({ ...part, on: NO })),
    ignored === undefined
      ? span('other keys wait for the answer', 'dim')
      : inverse(` ${printable(ignored)} does nothing: y or n? `, 'warning'),
  ];
  const rows = [...text, [], answers];
  const size = placed(boxWidth, Math.min(height, rows.length + FRAME_HEIGHT), width, height);
  return { ...size, rows: boxed('Question', rows, size.width, size.height, view.glyphs) };
}

/** Draws the user's own calls, then those of clients, slow and unanswered ones first. */
function drawCalls(
  view: View,
  { calls, own = [], at }: Extract<Mode, { readonly kind: 'calls' }>,
  width: number,
  height: number,
): Overlay {
  const size = placed(width, height, width, height);
  const empty =
    calls === null ? 'reading …' : 'no calls yet from other clients: they are recorded from now on';
  const lines = [
    ...own.map(({ atMs, reply, outcome, text }) => ({
      text: callColumns([
        'you',
        clockTime(atMs),
        '',
        reply === undefined ? 'waits' : latency(reply.elapsedMs),
        outcome ?? '',
        text,
      ]),
      isMarked: outcome !== 'done',
    })),
    ...(calls ?? []).map(call => ({ text: callLine(call), isMarked: isNotable(call) })),
  ];
  const rows = lines.map(({ text, isMarked }, line): Row => {
    const isSelected = line === at;
    const style = isSelected ? 'focus' : isMarked ? 'warning' : 'plain';
    return [span(isSelected ? view.glyphs.selected : ' ', 'focus'), span(printable(text), style)];
  });
  const head: Row = [span(` ${callColumns(['call', 'time', 'node', 'took', 'outcome', 'command'])}`, 'dim')];
  const start = windowStart(at, rows.length, size.height - FRAME_HEIGHT - 1);
  const note: readonly Row[] = (calls ?? []).length === 0 ? [[span(empty, 'dim')]] : [];
  return scrolled(view, 'Calls of clients', [head, ...rows.slice(start), ...note], 0, size);
}

/** Wraps an error above the result line. The window takes no keys, and the next key removes it. */
function drawLongError(view: View, width: number, height: number): Overlay | null {
  const text = longError(view.state);
  if (text === null) return null;
  const rows = wrap(text, width - FRAME_WIDTH).map((line): Row => [span(line, 'bad')]);
  return scrolled(
    view,
    'Error',
    rows,
    0,
    placed(width, Math.min(height, rows.length + FRAME_HEIGHT), width, height),
  );
}

const MENU_WIDTH = 100;

function drawMenu(view: View, at: number, width: number, height: number): Overlay {
  const size = placed(Math.min(width, MENU_WIDTH), height, width, height);
  const room = size.height - FRAME_HEIGHT;
  const { rows, line } = menuRows(view, at, size.width - FRAME_WIDTH);
  const start = windowStart(line, rows.length, room);
  return scrolled(view, 'What to watch', rows, start, size);
}

const HELP_WIDTH = 110;

function drawHelp(
  view: View,
  language: CommandLanguage,
  { filter, isFull, scroll }: Extract<Mode, { readonly kind: 'help' }>,
  width: number,
  height: number,
): Overlay {
  const boxWidth = Math.min(width, HELP_WIDTH);
  if (isFull !== true && filter.text === '') {
    const rows = shortHelpRows(view, boxWidth - FRAME_WIDTH);
    const size = placed(boxWidth, Math.min(height, rows.length + FRAME_HEIGHT), width, height);
    return scrolled(view, 'Help: tab shows all keys and commands', rows, scroll, size);
  }
  const rows = helpRows(view, language, filter.text, boxWidth - FRAME_WIDTH);
  const title = filter.text === '' ? 'type to filter' : `/${printable(filter.text)}`;
  return scrolled(view, `Help: ${title}`, rows, scroll, placed(boxWidth, height, width, height));
}

/** Draws the current window over the panels. Returns null if there is none. `width` and `height` are the size of the panels' area. */
export function drawOverlay(
  view: View,
  language: CommandLanguage,
  width: number,
  height: number,
): Overlay | null {
  const { mode } = view.state;
  if (mode.kind === 'help') return drawHelp(view, language, mode, width, height);
  if (mode.kind === 'calls') return drawCalls(view, mode, width, height);
  if (mode.kind === 'menu') return drawMenu(view, mode.at, width, height);
  if (mode.kind === 'confirm' || mode.kind === 'offer') return drawQuestion(view, mode, width, height);
  if (mode.kind === 'panels') return drawLongError(view, width, height);
  if (mode.kind !== 'text') return null;
  const widest = Math.min(width, 100) - FRAME_WIDTH;
  const lines = mode.lines.flatMap(line =>
    isTabular(line) ? [printable(line)] : wrap(printable(line), widest),
  );
  const needed = lines.reduce((max, line) => Math.max(max, textWidth(line)), textWidth(mode.title) + 2);
  const boxWidth = withoutSlivers(Math.max(40, Math.min(width, needed + FRAME_WIDTH)), width);
  const size = placed(boxWidth, Math.min(height, lines.length + FRAME_HEIGHT), width, height);
  return scrolled(
    view,
    printable(mode.title),
    lines.map((line): Row => [span(line)]),
    mode.scroll,
    size,
  );
}

/** Whether a line contains columns. Such lines are not wrapped, because wrapping would destroy their alignment. */
function isTabular(line: string): boolean {
  return /\S {2,}\S/.test(line) || line.startsWith('  ');
}
