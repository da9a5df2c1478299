/**
 * The list of events. A click on an event jumps to its time.
 *
 * @module
 */
import { foreignText, html } from '../../../explain/page/viewer/elements.js';
import { clock } from '../../../explain/page/viewer/event-list.js';
import type { Line } from '../../session/lab-view.js';

const MAX_LINES = 400;

export class LiveEventList {
  readonly element = html('ol', { class: 'story' });
  readonly #goTo: (atMs: number) => void;
  #lines: { readonly atMs: number; readonly item: HTMLElement }[] = [];

  constructor(goTo: (atMs: number) => void) {
    this.#goTo = goTo;
  }

  /** Removes the events from this time on, because they have not happened yet. */
  forgetFrom(atMs: number): void {
    for (const line of this.#lines) if (line.atMs >= atMs) line.item.remove();
    this.#lines = this.#lines.filter(line => line.atMs < atMs);
  }

  add(lines: readonly Line[]): void {
    if (lines.length === 0) return;
    for (const { atMs, kind, node, text } of lines) {
      const who = node === null ? [] : [html('b', {}, `n${node} `)];
      const button = html(
        'button',
        { type: 'button' },
        html('time', {}, clock(atMs)),
        html('span', {}, ...who, foreignText(text)),
      );
      button.addEventListener('click', () => this.#goTo(atMs));
      const item = html('li', { class: kind }, button);
      this.#lines.push({ atMs, item });
      this.element.prepend(item);
    }
    for (const { item } of this.#lines.splice(0, Math.max(0, this.#lines.length - MAX_LINES))) item.remove();
  }
}
