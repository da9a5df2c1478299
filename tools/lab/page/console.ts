/**
 * The command line of the page. It accepts the language of chaos scripts, with completion.
 *
 * @module
 */

import type { Completion } from '../../../src/cluster/chaos/language/complete.ts';
import { byId, html } from '../../../src/explain/page/viewer/elements.ts';

const MAX_WORDS = 8;
const MAX_LINES = 100;

export interface ConsoleEvents {
  readonly run: (line: string) => void;
  readonly complete: (line: string) => void;
}

export class Console {
  readonly #input = byId('line') as HTMLInputElement;
  readonly #words = byId('words');
  readonly #events: ConsoleEvents;
  readonly #history: string[] = [];
  #at = 0;

  constructor(events: ConsoleEvents) {
    this.#events = events;
    byId('console').addEventListener('submit', event => {
      event.preventDefault();
      this.#run();
    });
    this.#input.addEventListener('input', () => this.#ask());
    this.#input.addEventListener('focus', () => this.#ask());
    this.#input.addEventListener('blur', () => setTimeout(() => this.#hide(), 150));
    this.#input.addEventListener('keydown', event => this.#pressed(event));
  }

  /** Shows the completions, unless the input has changed since they were requested. */
  offer(line: string, { start, words }: Completion): void {
    if (line !== this.#input.value || document.activeElement !== this.#input) return;
    this.#words.replaceChildren(
      ...words.slice(0, MAX_WORDS).map(word => {
        const option = html('button', { type: 'button', role: 'option', tabindex: -1 }, word);
        option.addEventListener('pointerdown', event => {
          event.preventDefault();
          this.#take(start, word);
        });
        return option;
      }),
    );
    this.#words.hidden = words.length === 0 || line === '';
  }

  #ask(): void {
    this.#events.complete(this.#input.value);
  }

  #hide(): void {
    this.#words.hidden = true;
  }

  #take(start: number, word: string): void {
    this.#input.value = `${this.#input.value.slice(0, start)}${word} `;
    this.#ask();
  }

  #run(): void {
    const line = this.#input.value.trim();
    if (line === '') return;
    this.#history.push(line);
    this.#history.splice(0, Math.max(0, this.#history.length - MAX_LINES));
    this.#at = this.#history.length;
    this.#input.value = '';
    this.#hide();
    this.#events.run(line);
  }

  #pressed(event: KeyboardEvent): void {
    const first = this.#words.querySelector('button');
    if (event.key === 'Tab' && !event.shiftKey && !this.#words.hidden && first !== null) {
      event.preventDefault();
      first.dispatchEvent(new PointerEvent('pointerdown', { cancelable: true }));
    } else if (event.key === 'ArrowUp' || event.key === 'ArrowDown') {
      event.preventDefault();
      const next = this.#at + (event.key === 'ArrowUp' ? -1 : 1);
      this.#at = Math.max(0, Math.min(this.#history.length, next));
      this.#input.value = this.#history[this.#at] ?? '';
    } else if (event.key === 'Escape') {
      this.#hide();
      // The shortcuts of the page work again, and Tab goes on from the cluster.
      byId('ring').focus({ preventScroll: true });
    }
  }
}
