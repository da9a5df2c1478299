/**
 * Says whether captions lead the user.
 *
 * @module
 */
import type { State } from './state.ts';

/** Whether a script from the menu is on the screen. */
export const isLesson = ({ lesson }: Partial<Pick<State, 'lesson'>>): boolean => lesson?.isGuided === true;

/** Whether the tour or a script from the menu is on the screen. The screen then offers nothing that would disturb its captions. */
export const isGuided = (state: Pick<State, 'tour'> & Partial<Pick<State, 'lesson'>>): boolean =>
  state.tour !== null || isLesson(state);
