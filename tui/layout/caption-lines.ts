/**
 * Breaks the caption of the tour into lines.
 *
 * @module
 */
import { printable, wrap } from '../../src/base/display/text.ts';
import type { TourView } from '../../src/explain/view/activity-views.ts';
import type { StyleName } from '../theme/theme.ts';
import { FRAME_WIDTH } from './frame-size.ts';

const MAX_TEXT_WIDTH = 120;
/** A narrower screen has no room for the summary of a scene below its last result. */
const MIN_SUMMARY_COLUMNS = 80;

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
