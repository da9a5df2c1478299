/**
 * Breaks the caption of the tour into lines. The panels above it get the rows that it leaves.
 *
 * @module
 */
import { printable, wrap } from '../../src/base/display/text.js';
import type { TourView } from '../../src/explain/view/activity-views.js';
import type { State } from '../state/state.js';
import type { StyleName } from '../theme/theme.js';
import { FRAME_HEIGHT, FRAME_WIDTH } from './frame-size.js';
import { replyRowCount } from './reply-lines.js';

const MAX_TEXT_WIDTH = 120;
/** A narrower screen has no room for the summary of a scene below its last result. */
const MIN_SUMMARY_COLUMNS = 80;
/** Rows for the caption and the replies together. Most steps fit, so the picture rarely moves. */
const USUAL_ROWS = 10;
/** On a lower screen, the caption gets only the rows that it needs. */
const MIN_STEADY_ROWS = 24;
/** Rows for the header, the prompt, the keys, and a small panel. */
const OTHER_ROWS = 7;

interface Paragraph {
  readonly text: string;
  readonly style: StyleName;
}

const styled = (text: string, style: StyleName): Paragraph => ({ text, style });

/** Returns the paragraphs below the explanation. */
function endingOf(
  { state, result = '', outcome, guess, belief }: TourView,
  columns: number,
): readonly Paragraph[] {
  switch (state) {
    case 'asking':
      return [styled('What do you expect? 1 yes, 2 no', 'accent')];
    case 'reading':
      if (guess === 'wrong') return [styled(`Wrong answer: “${belief}” is a myth.`, 'warning')];
      return [
        guess === 'right' ? styled('Right answer.', 'good') : styled('Press Enter to continue.', 'dim'),
      ];
    case 'acting':
      return [styled('Happening now …', 'dim')];
    case 'seen':
    case 'reached':
      return [
        styled(result && `Result: ${result}`, 'good'),
        styled(
          outcome !== '' && columns >= MIN_SUMMARY_COLUMNS ? `In this scene, ${outcome}.` : '',
          'accent',
        ),
      ];
    case 'interrupted':
    case 'failed':
      return [
        styled(outcome, 'bad'),
        styled('Press b to play the scene again, or Enter to skip it.', 'accent'),
      ];
  }
}

export function captionLines(tour: TourView, columns: number): readonly Paragraph[] {
  const width = Math.min(columns - FRAME_WIDTH, MAX_TEXT_WIDTH);
  // Once the result is there, the explanation describes the moment before it.
  return [styled(tour.caption, tour.result === undefined ? 'bold' : 'plain'), ...endingOf(tour, columns)]
    .filter(({ text }) => text !== '')
    .flatMap(({ text, style }) => wrap(printable(text), width).map(line => styled(line, style)));
}

/** Returns the number of rows for the caption; 0 if there is none. */
export function captionHeight(state: State): number {
  const { tour, rows, columns } = state;
  if (tour === null) return 0;
  const replies = replyRowCount(state);
  const needed = captionLines(tour, columns).length + FRAME_HEIGHT + replies;
  return Math.min(Math.max(needed, rows < MIN_STEADY_ROWS ? 0 : USUAL_ROWS), rows - OTHER_ROWS) - replies;
}
