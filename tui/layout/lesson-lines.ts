/**
 * Breaks the texts of a script into the lines of the caption box.
 *
 * @module
 */
import { fit, printable, wrap } from '../../src/base/display/text.ts';
import type { LessonView } from '../../src/explain/view/activity-views.ts';
import type { State } from '../state/state.ts';
import { FRAME_HEIGHT, FRAME_WIDTH } from './frame-size.ts';

const MAX_TEXT_WIDTH = 120;
/** Share of the screen's rows that the text may fill. */
const MAX_SHARE = 0.25;
/** The introduction stays above a caption only while both need one line for this number of the screen's rows. */
const ROWS_PER_SHARED_LINE = 6;
/** Rows that the rest of the screen always keeps. */
const OTHER_ROWS = 14;

interface LessonPage {
  /** The introduction above a caption; empty if it has no room. */
  readonly above: readonly string[];
  readonly lines: readonly string[];
  /** Whether the text continues after these rows. */
  readonly hasMore: boolean;
}

/** Returns the page of the text that the user reads. A caption has the introduction above it if both fit. */
export function lessonPage(lesson: LessonView, { columns, rows, lessonScroll }: State): LessonPage {
  const width = Math.min(columns - FRAME_WIDTH, MAX_TEXT_WIDTH);
  const room = Math.max(1, Math.min(Math.floor(rows * MAX_SHARE), rows - OTHER_ROWS));
  const linesOf = (text: string): readonly string[] =>
    text === '' ? [] : wrap(printable(text.replace(/\s+/g, ' ')), width);
  const { introduction, caption, isGuided, state } = lesson;
  const lines = linesOf(caption || introduction);
  // In a guided lesson, the user has already read the introduction.
  const before = caption === '' || isGuided ? [] : linesOf(introduction);
  const start = state === 'reading' ? Math.min(lessonScroll, lines.length - 1) : 0;
  const page = lines.slice(start, start + room);
  const hasMore = start + room < lines.length;
  const shown = hasMore && state !== 'reading' ? page.with(-1, fit(`${page.at(-1)} …`, width)) : page;
  const above = before.length + lines.length <= Math.min(room, rows / ROWS_PER_SHARED_LINE) ? before : [];
  return { above, lines: shown, hasMore };
}

/** Returns the height of the caption box. */
export function lessonHeight(lesson: LessonView, state: State): number {
  const { above, lines } = lessonPage(lesson, state);
  return above.length + lines.length + FRAME_HEIGHT;
}
