/**
 * Says whether captions lead the user.
 *
 * @module
 */
import type { Scene } from './picture.ts';

/** Whether a script from the menu is on the screen. */
export const isLesson = ({ lesson }: Pick<Scene, 'lesson'>): boolean => lesson?.isGuided === true;

/** Whether the tour or a script from the menu is on the screen. The screen then offers nothing that would disturb its captions. */
export const isGuided = (state: Pick<Scene, 'tour' | 'lesson'>): boolean =>
  state.tour !== null || isLesson(state);
