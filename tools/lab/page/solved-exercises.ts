/**
 * Remembers in the browser which exercises are solved, and marks them in the lists.
 *
 * @module
 */
import { html } from '../../../src/explain/page/viewer/elements.ts';
import { store, stored } from './stored.ts';

/** Keeps the marks until the page closes, if the browser stores nothing. */
const solvedHere = new Set<string>();

/** Returns the mark for a list. It is hidden until the exercise is solved. */
export function solvedMark(name: string): HTMLElement {
  const mark = html('em', { class: 'solved-mark', 'data-exercise': name }, ' ✓ solved');
  mark.hidden = !solvedHere.has(name) && stored(`solved:${name}`) === null;
  return mark;
}

export function rememberSolved(name: string): void {
  solvedHere.add(name);
  store(`solved:${name}`, 'yes');
  for (const mark of document.querySelectorAll<HTMLElement>(`.solved-mark[data-exercise="${name}"]`))
    mark.hidden = false;
}
