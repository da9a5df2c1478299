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
  #lines: { readonly atMs: number; readonly item: HTMLElement; readonly button: HTMLElement }[] = [];
  /** The list is one stop for Tab, at its newest event. The arrow keys move within it. */
  #tabStop: HTMLElement | undefined;

  constructor(goTo: (atMs: number) => void) {
    this.#goTo = goTo;
    this.element.addEventListener('keydown', event => {
      if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
      event.preventDefault();
      const at = this.#lines.findIndex(({ button }) => button === event.target);
      this.#lines[at + (event.key === 'ArrowUp' ? 1 : -1)]?.button.focus();
    });
    // Shift+Tab must leave the list, and not return to its newest event.
    this.element.addEventListener('focusin', () => this.#placeTabStop());
  }

  /** Removes the events from this time on, because they have not happened yet. */
  forgetFrom(atMs: number): void {
    for (const line of this.#lines) if (line.atMs >= atMs) line.item.remove();
    this.#lines = this.#lines.filter(line => line.atMs < atMs);
    this.#placeTabStop();
  }

  add(lines: readonly Line[]): void {
    if (lines.length === 0) return;
    for (const line of lines) {
      const { item, button } = eventItem(line, () => this.#goTo(line.atMs));
      button.tabIndex = -1;
      this.#lines.push({ atMs: line.atMs, item, button });
      this.element.prepend(item);
    }
    for (const { item } of this.#lines.splice(0, Math.max(0, this.#lines.length - MAX_LINES))) item.remove();
    this.#placeTabStop();
  }

  #placeTabStop(): void {
    const line = this.#lines.find(({ button }) => button === document.activeElement) ?? this.#lines.at(-1);
    this.#tabStop?.setAttribute('tabindex', '-1');
    this.#tabStop = line?.button;
    this.#tabStop?.setAttribute('tabindex', '0');
  }
}
