/**
 * The current step of a scene: what to watch, and a question whose answer the next events show.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import type { SceneCard } from '../../session/scene-play.ts';

export interface SceneEvents {
  /** Lets time pass until the step is over. */
  readonly play: () => void;
  /** Goes to the end of the step at once. */
  readonly skip: () => void;
  readonly chooseOther: () => void;
  /** Opens the next scene of the tour. */
  readonly next: () => void;
}

/** An answer of the user, and what the scene says about it. */
interface Guess {
  readonly step: number;
  readonly isYes: boolean;
  readonly answer: boolean;
  readonly belief: string;
}

const remarkOn = ({ isYes, answer, belief }: Guess): string =>
  isYes === answer
    ? `Right, the answer is ${answer ? 'yes' : 'no'}.`
    : `The answer is ${answer ? 'yes' : 'no'}. Many people believe that ${belief}.`;

export class SceneView {
  readonly #element: HTMLElement;
  readonly #events: SceneEvents;
  #guess: Guess | null = null;
  #shown = '';

  constructor(element: HTMLElement, events: SceneEvents) {
    this.#element = element;
    this.#events = events;
  }

  /** Forgets the answers of the user, because another run begins. */
  reset(): void {
    this.#guess = null;
  }

  /** Answers the question, if one is open. */
  guess(isYes: boolean): void {
    this.#element.querySelector<HTMLElement>(`[data-guess="${isYes}"]`)?.click();
  }

  /** @returns the text of the card if it is new, so that it can be announced */
  show(card: SceneCard | null): string | null {
    const key = JSON.stringify(card);
    if (key === this.#shown) return null;
    this.#shown = key;
    this.#element.hidden = card === null;
    if (card === null) return null;
    const { step, state } = card;
    // After a step back, the question is open again.
    const isOpenAgain =
      state === 'asking' ? step <= (this.#guess?.step ?? 0) : step < (this.#guess?.step ?? 0);
    if (isOpenAgain) this.#guess = null;
    const hadFocus = this.#element.contains(document.activeElement);
    const text = this.#textOf(card);
    this.#element.className = `scene ${card.state}`;
    this.#element.replaceChildren(
      html('h2', {}, card.title, html('span', {}, ` ${card.step} of ${card.steps}`)),
      ...text.map(line => html('p', {}, line)),
      html('div', { class: 'buttons' }, ...this.#buttonsOf(card)),
    );
    if (hadFocus) this.#element.querySelector('button')?.focus({ preventScroll: true });
    return text.join(' ');
  }

  #textOf({ state, step, caption, question, outcome }: SceneCard): readonly string[] {
    const isOver = state === 'reached' || state === 'failed';
    const guess = this.#guess;
    const isAnswered = guess !== null && guess.step === (isOver ? step : step - 1);
    const remark = isAnswered ? [remarkOn(guess)] : [];
    switch (state) {
      case 'asking':
        return [...remark, question?.text ?? caption];
      case 'reading':
      case 'acting':
      case 'seen':
        return [...remark, caption];
      case 'reached':
        return [...remark, `The end: ${outcome}.`];
      case 'failed':
      case 'interrupted':
        return [`This scene cannot go on: ${outcome}`];
    }
  }

  #buttonsOf({ state, step, question }: SceneCard): readonly HTMLElement[] {
    const { play, skip, chooseOther, next } = this.#events;
    switch (state) {
      case 'asking':
        return [true, false].map(isYes => {
          const button = this.#button(isYes ? 'Yes' : 'No', () => {
            if (question !== null) this.#guess = { step, isYes, ...question };
            play();
          });
          button.dataset.guess = String(isYes);
          return button;
        });
      case 'reading':
        return [this.#button('Watch', play)];
      case 'acting':
      case 'seen':
        return [this.#button('Skip to the result', skip)];
      case 'reached':
      case 'failed':
      case 'interrupted':
        return [this.#button('Next scene', next), this.#button('Other scenes', chooseOther)];
    }
  }

  #button(name: string, onClick: () => void): HTMLElement {
    const button = html('button', { type: 'button' }, name);
    button.addEventListener('click', onClick);
    return button;
  }
}
