/**
 * The list of exercises, in a dialog and at the end of the essay.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import { EXERCISES } from '../../exercises/exercises.ts';
import { exerciseLink } from '../../experiment/named-link.ts';
import { solvedMark } from '../solved-exercises.ts';
import { Window } from './dialog.ts';

const window = new Window('Exercises', 'exercises');

export const exerciseList = (): HTMLElement =>
  html(
    'ol',
    { class: 'choices' },
    ...EXERCISES.map(({ name, title, task, rule, maxMoves }, at) =>
      html(
        'li',
        {},
        html(
          'a',
          { href: `#${exerciseLink(name)}` },
          html('b', {}, `${at + 1}. ${title}`, solvedMark(name)),
          html('span', {}, `${task} ${rule === null ? 'All rules on' : 'One rule off'}, ${maxMoves} moves.`),
        ),
      ),
    ),
  );

export function openExerciseMenu(): void {
  const list = exerciseList();
  list.addEventListener('click', () => window.close());
  window.show(
    html('p', {}, 'You are the network. The lab checks your moves, and gives you a link to your solution.'),
    list,
  );
}
