/**
 * Decides the height of the tour's caption. The panels above it get the rows that it leaves.
 *
 * @module
 */
import type { State } from '../state/state.ts';
import { captionLines } from './caption-lines.ts';
import { FRAME_HEIGHT } from './frame-size.ts';
import { replyRowCount } from './reply-lines.ts';

/** Rows for the caption and the replies together. Most steps fit, so the picture rarely moves. */
const USUAL_ROWS = 10;
/** On a lower screen, the caption gets only the rows that it needs. */
const MIN_STEADY_ROWS = 24;
/** Rows for the header, the prompt, the keys, and a small panel. */
const OTHER_ROWS = 7;

/** Returns the number of rows for the caption; 0 if there is none. */
export function captionHeight(state: State): number {
  const { tour, rows, columns } = state;
  if (tour === null) return 0;
  const replies = replyRowCount(state);
  const needed = captionLines(tour, columns).length + FRAME_HEIGHT + replies;
  return Math.min(Math.max(needed, rows < MIN_STEADY_ROWS ? 0 : USUAL_ROWS), rows - OTHER_ROWS) - replies;
}
