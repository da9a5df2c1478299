/**
 * The card of an exercise: its task, the moves so far, a hint, and the link to a solution.
 *
 * @module
 */

import { byId, foreignText, html, orderedWords } from '../../../../src/explain/page/viewer/elements.ts';
import { chapterNamed } from '../../essay/chapters.ts';
import { EXERCISES, type Exercise, exerciseOf } from '../../exercises/exercises.ts';
import type { Act, Experiment } from '../../experiment/experiment.ts';
import { chapterLink, exerciseLink } from '../../experiment/named-link.ts';
import type { LabView } from '../../session/lab-view.ts';
import type { ExerciseState } from '../../session/story/referee.ts';
import { say } from '../announcer.ts';
import { rememberSolved } from '../solved-exercises.ts';
import { setAddress } from '../visits.ts';
import { TIMERS_OFF } from './lesson.ts';

export interface ExerciseEvents {
  /** Opens the exercise with these moves, at this time. */
  readonly reopen: (exercise: Exercise, acts: readonly Act[], atMs?: number) => void;
  readonly act: (line: string) => void;
  readonly share: (exercise: Exercise, acts: readonly Act[]) => void;
  readonly onGoal: () => void;
}

function button(text: string, onClick: () => void, name = ''): HTMLButtonElement {
  const made = html('button', { type: 'button', class: name }, text);
  made.addEventListener('click', onClick);
  return made;
}

function statusOf({ maxMoves }: Exercise, { moves, result }: ExerciseState): string {
  switch (result) {
    case 'open':
      return `${moves.length} of ${maxMoves} moves${moves.length > maxMoves ? ': too many. Undo, or start again' : ''}`;
    case 'solved':
      return `Solved in ${moves.length} ${moves.length === 1 ? 'move' : 'moves'}`;
    case 'too-long':
      return `Goal reached, but in ${moves.length} moves. Can you do it in ${maxMoves}?`;
  }
}

function ignoredMoves({ ignored }: ExerciseState): readonly HTMLElement[] {
  if (ignored === undefined) return [];
  const text = `This link is damaged. The lab left out its invalid moves: ${ignored.join(' · ')}`;
  return [html('p', { class: 'damaged', role: 'alert' }, foreignText(text))];
}

/** Writes the moves into the address, so that a reload keeps them. The reader may have left the exercise already. */
function keepInAddress({ name }: Exercise, acts: readonly Act[]): void {
  if (new URLSearchParams(location.hash.slice(1)).get('exercise') === name)
    setAddress(exerciseLink(name, acts));
}

const MOVE_EXAMPLES = 'timeout 1 · isolate 0 · SET price 9 · GET price';

export class ExerciseCard {
  readonly #input = byId('line') as HTMLInputElement;
  readonly #usualExamples = this.#input.placeholder;
  readonly #element = byId('exercise');
  readonly #events: ExerciseEvents;
  /** The exercise whose hint is open. */
  #hinted: Exercise | null = null;
  #shown = '';

  constructor(events: ExerciseEvents) {
    this.#events = events;
  }

  show(experiment: Experiment, { exercise: state, view }: LabView): void {
    const exercise = exerciseOf(experiment);
    const shown = JSON.stringify([exercise?.name, state]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    document.body.classList.toggle('exercising', exercise !== undefined);
    this.#element.hidden = exercise === undefined;
    this.#input.placeholder = exercise === undefined ? this.#usualExamples : MOVE_EXAMPLES;
    if (exercise === undefined || state === null) return;
    keepInAddress(exercise, experiment.acts);
    if (state.result === 'solved') rememberSolved(exercise.name);
    const acts = experiment.acts.filter(({ atMs }) => atMs <= view.atMs);
    const status = statusOf(exercise, state);
    const hadFocus = this.#element.contains(document.activeElement);
    this.#element.className = state.result;
    this.#element.replaceChildren(
      html(
        'h2',
        {},
        `${EXERCISES.indexOf(exercise) + 1}. ${exercise.title}`,
        html('span', { class: 'count' }, status),
      ),
      ...(state.result === 'solved' ? [html('p', {}, exercise.lesson)] : this.#taskOf(exercise)),
      html(
        'p',
        { class: 'moves' },
        state.moves.length === 0
          ? 'Click a node or a link to make a move.'
          : orderedWords(state.moves.join(' · ')),
      ),
      ...ignoredMoves(state),
      html('div', { class: 'buttons' }, ...this.#buttonsOf(exercise, state, acts)),
    );
    if (hadFocus) this.#element.querySelector('button')?.focus({ preventScroll: true });
    if (state.result === 'open') return;
    this.#events.onGoal();
    say(status);
  }

  #taskOf({ task, rule }: Exercise): readonly HTMLElement[] {
    const without = chapterNamed(rule ?? '')?.rule?.without;
    return [
      html(
        'p',
        {},
        task,
        ' ',
        html('span', { class: 'soft' }, without === undefined ? 'All rules are on.' : `Rule off: ${without}`),
        ' ',
        html('span', { class: 'soft' }, TIMERS_OFF),
      ),
    ];
  }

  #buttonsOf(
    exercise: Exercise,
    { result, moves }: ExerciseState,
    acts: readonly Act[],
  ): readonly HTMLElement[] {
    const { reopen, act, share } = this.#events;
    const again = button('Start again', () => reopen(exercise, []));
    if (result === 'solved') {
      const next = EXERCISES[EXERCISES.indexOf(exercise) + 1];
      return [
        button('Link to hand in', () => share(exercise, acts), 'main'),
        ...(next === undefined
          ? []
          : [button('Next exercise', () => location.assign(`#${exerciseLink(next.name)}`))]),
        again,
      ];
    }
    const lastMs = acts.at(-1)?.atMs;
    // A move that cuts or changes both directions of a link has two actions.
    const kept = acts.slice(0, moves.at(-1)?.endsWith(' and back') ? -2 : -1);
    const undo = button('Undo', () => reopen(exercise, kept, lastMs));
    undo.disabled = lastMs === undefined;
    const heal = exercise.hasOnlyTimeouts ? [] : [button('Heal all links', () => act('heal'))];
    return [...heal, undo, again, this.#hintOf(exercise)];
  }

  #hintOf(exercise: Exercise): HTMLElement {
    const chapter = chapterNamed(exercise.chapter);
    const link =
      chapter === undefined ? [] : [html('a', { href: `#${chapterLink(chapter)}` }, 'Read the chapter.')];
    const hint = html('details', {}, html('summary', {}, 'Hint'), `${exercise.hint} `, ...link);
    hint.open = this.#hinted === exercise;
    hint.addEventListener('toggle', () => {
      this.#hinted = hint.open ? exercise : null;
    });
    return hint;
  }
}
