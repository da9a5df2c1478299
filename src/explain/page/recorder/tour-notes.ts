/**
 * Turns the views of the tour into the captions and results of a recording.
 *
 * @module
 */
import type { TourView } from '../../view/activity-views.ts';
import type { Note } from '../recording/page-recording.ts';

export class TourNotes {
  #step = '';
  #caption = '';
  #result = '';

  /** Returns what is new in this view. The tour reports every change of its state, often with the same text. */
  next(tour: TourView | null): readonly Note[] {
    const step = `${tour?.scene} ${tour?.step}`;
    const [caption, result] = tour === null ? ['', ''] : this.#textsOf(tour, step === this.#step);
    const notes: Note[] = caption === this.#caption ? [] : [['caption', -1, caption]];
    if (result !== (notes.length > 0 ? '' : this.#result)) notes.push(['result', -1, result]);
    this.#step = step;
    this.#caption = caption;
    this.#result = result;
    return notes;
  }

  #textsOf({ caption, result, state, outcome }: TourView, isSameStep: boolean): readonly [string, string] {
    // Up to 0.12.0, the result of a step replaced its caption.
    const isReplaced =
      isSameStep &&
      result === undefined &&
      caption !== this.#caption &&
      (state === 'seen' || state === 'reached');
    const end = outcome === '' || state === 'seen' ? '' : `${state === 'reached' ? '✓' : '✗'} ${outcome}`;
    return [isReplaced ? this.#caption : caption, `${isReplaced ? caption : (result ?? '')} ${end}`.trim()];
  }
}
