/**
 * Replays each failed scene of the page with the ring and the logs of the lab's essay. A figure has a shadow root, because the styles of the
 * ring and those of the report use the same class names.
 *
 * @module
 */
import { byId, foreignText, html } from '../../../../src/explain/page/viewer/elements.ts';
import { Logs } from '../../../../src/explain/page/viewer/logs.ts';
import { Ring } from '../../../../src/explain/page/viewer/ring.ts';
import type { Frame } from '../figure-frames.ts';

/** Time for which a frame stays while the figure plays. */
const STAY_MS = { least: 1_400, perLetter: 30 } as const;

class Figure {
  readonly element: HTMLElement;
  readonly #frames: readonly Frame[];
  readonly #ring = new Ring();
  readonly #logs = new Logs('The logs, as the messages show them');
  readonly #caption = html('p', { class: 'said', 'aria-live': 'polite' });
  readonly #fields = html('code', { class: 'fields' });
  readonly #place = html('span', { class: 'soft' });
  readonly #slider = html('input', { type: 'range', min: 0, 'aria-label': 'Step' });
  readonly #play = html('button', { type: 'button', class: 'play' });
  #at: number;
  #timer = 0;

  constructor(frames: readonly Frame[]) {
    this.#frames = frames;
    // It opens at the first decisive message.
    this.#at = frames.findIndex(({ kind }) => kind !== 'event');
    this.#slider.max = String(frames.length - 1);
    this.#slider.addEventListener('input', () => this.#goTo(Number(this.#slider.value), false));
    this.#play.addEventListener('click', () => {
      const isUntouched = this.#frames[this.#at]?.kind !== 'event';
      if (this.#timer !== 0) this.#goTo(this.#at, false);
      else this.#goTo(isUntouched ? 0 : this.#at, true);
    });
    const step = (name: string, sign: string, by: number): HTMLElement => {
      const button = html('button', { type: 'button', 'aria-label': name, title: name }, sign);
      button.addEventListener('click', () => this.#goTo(this.#at + by, false));
      return button;
    };
    this.element = html(
      'figure',
      {},
      html('div', { class: 'top' }, this.#caption, this.#fields),
      html('div', { class: 'picture' }, this.#ring.element, this.#logs.element),
      html(
        'div',
        { class: 'player' },
        this.#play,
        step('Previous step', '‹', -1),
        step('Next step', '›', 1),
        this.#slider,
        this.#place,
      ),
    );
  }

  #goTo(at: number, isPlaying: boolean): void {
    clearTimeout(this.#timer);
    const last = this.#frames.length - 1;
    this.#at = Math.max(0, Math.min(last, at));
    const { caption = '', fields = '' } = this.#frames[this.#at] ?? {};
    const stayMs = STAY_MS.least + STAY_MS.perLetter * (caption.length + fields.length / 2);
    this.#timer = isPlaying && this.#at < last ? setTimeout(() => this.#goTo(this.#at + 1, true), stayMs) : 0;
    this.draw(!matchMedia('(prefers-reduced-motion: reduce)').matches);
  }

  draw(isMoving: boolean): void {
    const frame = this.#frames[this.#at];
    if (frame === undefined) return;
    const { caption, kind, fields, view, arrows } = frame;
    this.element.dataset.kind = kind;
    this.#caption.replaceChildren(foreignText(caption));
    this.#fields.replaceChildren(foreignText(fields));
    this.#place.textContent = `${this.#at + 1}/${this.#frames.length} · ${view.atMs.toFixed(0)} ms`;
    this.#slider.value = String(this.#at);
    this.#play.textContent = this.#timer !== 0 ? 'Pause' : kind === 'event' ? 'Play' : 'Replay';
    this.#ring.show(view, arrows, isMoving);
    this.#logs.show(view);
  }
}

const { style, figures } = JSON.parse(byId('figure-data').textContent) as {
  readonly style: string;
  readonly figures: Readonly<Record<string, readonly Frame[]>>;
};
for (const [id, frames] of Object.entries(figures)) {
  const figure = new Figure(frames);
  byId(id)
    .attachShadow({ mode: 'open' })
    .append(html('style', {}, style), figure.element);
  figure.draw(false);
  addEventListener('resize', () => figure.draw(false));
}
