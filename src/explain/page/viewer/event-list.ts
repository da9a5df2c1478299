/**
 * A list of all events. A click on an event jumps to its moment.
 *
 * @module
 */

import type { Moments } from '../recording/moments.ts';
import { isAsked, isCaption } from '../recording/words.ts';
import { foreignText, html, orderedWords } from './elements.ts';

/** Maximum number of lines. More would make the page slow to open; the timeline still reaches every moment. */
const MAX_LINES = 3_000;

/** Kinds of events whose text is a sentence of a script's author. */
const PROSE: readonly string[] = ['caption', 'result'];

export const clock = (ms: number): string => `${(ms / 1_000).toFixed(ms < 100_000 ? 2 : 1)} s`;

export interface ListedEvent {
  readonly atMs: number;
  readonly kind: string;
  readonly node: number | null;
  readonly text: string;
}

/** Draws one event, for this list and for that of the lab. */
export function eventItem({ atMs, kind, node, text }: ListedEvent, onClick: () => void): Omit<Line, 'at'> {
  const who = node === null ? [] : [html('b', {}, `n${node} `)];
  const said = html('span', {}, ...who, PROSE.includes(kind) ? foreignText(text) : orderedWords(text));
  const button = html('button', { type: 'button' }, html('time', {}, clock(atMs)), said);
  button.addEventListener('click', onClick);
  return { item: html('li', { class: kind }, button), button };
}

interface Line {
  readonly at: number;
  readonly item: HTMLElement;
  readonly button: HTMLElement;
}

export class EventList {
  readonly element = html('ol', { class: 'story' });
  readonly #lines: Line[] = [];
  #current: Line | null = null;
  #unlisted = 0;

  constructor(moments: Moments, goTo: (at: number) => void) {
    for (const [at, atMs] of moments.times.entries()) {
      for (const note of moments.notesAt(at)) {
        const [kind, node, text] = note;
        if (text === '') continue;
        if (this.#lines.length >= MAX_LINES) {
          this.#unlisted++;
          continue;
        }
        const name = isCaption(note) ? 'caption' : isAsked(note) ? 'asked' : kind;
        const { item, button } = eventItem({ atMs, kind: name, node: node === -1 ? null : node, text }, () =>
          goTo(at),
        );
        button.tabIndex = this.#lines.length === 0 ? 0 : -1;
        this.element.append(item);
        this.#lines.push({ at, item, button });
      }
    }
    // The list is one stop for Tab, and the arrow keys move within it.
    this.element.addEventListener('keydown', event => {
      if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
      event.preventDefault();
      // Other keys move the player, and leave the focus behind.
      const focused = this.#lines.find(({ button }) => button === event.target);
      const from = focused?.at === this.#current?.at ? focused : this.#current;
      const place = from == null ? -1 : this.#lines.indexOf(from);
      const line = this.#lines[place + (event.key === 'ArrowDown' ? 1 : -1)];
      // In a tour, the next line is hidden until the click.
      line?.button.click();
      line?.button.focus();
    });
  }

  /** Says how many events the list lacks; empty if it has all. */
  get notice(): string {
    const [listed, all] = [MAX_LINES, MAX_LINES + this.#unlisted].map(count => count.toLocaleString('en'));
    return this.#unlisted === 0
      ? ''
      : `The list ends after ${listed} of ${all} events. The others are left out here, but the player shows them.`;
  }

  get isEmpty(): boolean {
    return this.#lines.length === 0;
  }

  hideAfter(lastAt: number): void {
    const focused = this.#lines.find(({ button }) => button === document.activeElement);
    for (const { at, item } of this.#lines) item.toggleAttribute('hidden', at > lastAt);
    // A hidden line loses the focus, and the next Tab would start at the top of the page.
    if (focused !== undefined && focused.at > lastAt)
      this.#lines.findLast(({ at }) => at <= lastAt)?.button.focus({ preventScroll: true });
  }

  /** Marks the last event up to this moment, and scrolls the list to it. The page itself does not scroll. */
  show(at: number): void {
    const line = this.#lines.findLast(other => other.at <= at) ?? null;
    if (line === this.#current) return;
    this.#current?.button.removeAttribute('aria-current');
    (this.#current ?? this.#lines[0])?.button.setAttribute('tabindex', '-1');
    (line ?? this.#lines[0])?.button.setAttribute('tabindex', '0');
    this.#current = line;
    if (line === null) return;
    line.button.setAttribute('aria-current', 'true');
    this.element.scrollTop = line.item.offsetTop - this.element.clientHeight / 2;
  }
}
