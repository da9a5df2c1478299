/**
 * Draws the caption of the guided tour below the panels: what to watch, and the outcome.
 *
 * @module
 */

import { asciiText, wrap } from '../../../src/base/display/text.js';
import type { TourView } from '../../../src/explain/view/activity-views.js';
import type { State } from '../../state/state.js';
import { type Row, span } from '../rows.js';
import { boxedRows, FRAME_HEIGHT, FRAME_WIDTH, type View } from '../view.js';

const MAX_TEXT_WIDTH = 120;
const WIDE_COLUMNS = 100;
/** Narrower screens name the next key only in the bottom line. */
const USUAL_COLUMNS = 80;
/** Minimum number of rows for the caption and its outcome. Most captions fit, so the panels above rarely move. */
const USUAL_ROWS = 5;
const USUAL_WIDE_ROWS = 4;
/** Screens with fewer rows show only the caption and one panel. */
const SMALL_SCREEN_ROWS = 22;
/** Rows for the header, the prompt, the keys, and a small panel. */
const OTHER_ROWS = 8;
const MARK_WIDTH = 2;

/** Whether the screen is so small that only the panel of the current scene is shown. */
export const isCrowded = ({ tour, rows }: State): boolean => tour !== null && rows < SMALL_SCREEN_ROWS;

interface Lines {
  readonly caption: readonly string[];
  readonly outcome: readonly string[];
}

function linesOf(tour: TourView, columns: number): Lines {
  const width = Math.min(columns - FRAME_WIDTH, MAX_TEXT_WIDTH);
  const outcome = outcomeText(tour) + (columns < USUAL_COLUMNS ? '' : nextText(tour));
  return { caption: wrap(tour.caption, width), outcome: wrap(outcome, width - MARK_WIDTH) };
}

/** Returns the number of rows for the caption; 0 if there is none. */
export function captionHeight(state: State): number {
  const { tour, rows, columns } = state;
  if (tour === null) return 0;
  const { caption, outcome } = linesOf(tour, columns);
  const needed = caption.length + outcome.length;
  const usual = columns >= WIDE_COLUMNS ? USUAL_WIDE_ROWS : USUAL_ROWS;
  const height = isCrowded(state) ? needed : Math.max(usual, needed);
  return Math.min(height + FRAME_HEIGHT, rows - OTHER_ROWS);
}

/** Returns the verdict on the user's answer, followed by a space; empty if there is none. */
function guessText({ guess }: TourView): string {
  if (guess === undefined) return '';
  return guess === 'right' ? 'right answer; ' : 'wrong answer; ';
}

const outcomeText = (tour: TourView): string =>
  (tour.state === 'failed' ? '' : guessText(tour)) + stateText(tour);

/** Says how to go on after the end of a scene; empty before it. */
function nextText({ state, auto, scene, scenes }: TourView): string {
  if (auto || (state !== 'reached' && state !== 'failed')) return '';
  return scene < scenes ? '; n for the next scene' : '; n ends the tour';
}

function stateText({ state, auto, outcome }: TourView): string {
  switch (state) {
    case 'asking':
      return 'what do you expect? 1 yes, 2 no';
    case 'reading':
      return 'begins soon; n begins now';
    case 'acting':
      return 'happening now';
    case 'seen':
      // The caption stays, although it describes the moment before the action.
      return `the panels now show the result; ${auto ? 'continues automatically' : 'n for the next step'}`;
    case 'reached':
    case 'failed':
      return outcome;
  }
}

function outcomeRows({ state, guess }: TourView, lines: readonly string[], { glyphs }: View): readonly Row[] {
  const isOver = state === 'seen' || state === 'reached';
  const isBad = state === 'failed' || guess === 'wrong';
  const mark = isBad ? glyphs.failed : isOver ? glyphs.ok : glyphs.starting;
  const markStyle = isBad ? 'bad' : isOver ? 'good' : 'dim';
  const styles = { reached: 'good', failed: 'bad', asking: 'accent' } as const;
  const usual = state in styles ? styles[state as keyof typeof styles] : 'dim';
  const style = guess === 'wrong' ? 'warning' : usual;
  return lines.map((line, at): Row => [span(at === 0 ? `${mark} ` : '  ', markStyle), span(line, style)]);
}

export function drawCaption(view: View, width: number, height: number): readonly Row[] {
  const { tour } = view.state;
  if (tour === null) return [];
  const room = height - FRAME_HEIGHT;
  const shown = view.theme.ascii ? { ...tour, caption: asciiText(tour.caption) } : tour;
  const { caption, outcome } = linesOf(shown, width);
  const rows: Row[] = caption.slice(0, room - outcome.length).map((line): Row => [span(line, 'bold')]);
  while (rows.length < room - outcome.length) rows.push([]);
  const title: Row = [
    span(`Tour ${tour.scene}/${tour.scenes} `, 'accent'),
    span(tour.title, 'bold'),
    span(`  step ${tour.step} of ${tour.steps}`, 'dim'),
  ];
  return boxedRows(title, [...rows, ...outcomeRows(tour, outcome, view)], width, height, view.glyphs);
}
