/**
 * The list of events. A click on an event jumps to its time.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import { eventItem } from '../../../../src/explain/page/viewer/event-list.ts';
import type { Line } from '../../session/lab-view.ts';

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
    for (const line of lines) {
      const { item } = eventItem(line, () => this.#goTo(line.atMs));
      this.#lines.push({ atMs: line.atMs, item });
      this.element.prepend(item);
    }
    for (const { item } of this.#lines.splice(0, Math.max(0, this.#lines.length - MAX_LINES))) item.remove();
  }
}
