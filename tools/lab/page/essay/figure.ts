/**
 * The figure of a chapter. It plays the chapter's story, and one switch changes between the run with the rule and the run without it.
 *
 * The two runs take different times, so a position counts steps: 2 is the end of the second step, and 2.5 the middle of the third.
 *
 * @module
 */
import { foreignText, html } from '../../../../src/explain/page/viewer/elements.ts';
import type { Chapter } from '../../essay/chapter.ts';
import { chapterLink } from '../../experiment/named-link.ts';
import type { LiveView } from '../../session/lab-view.ts';
import type { Playback } from '../../session/playback.ts';
import { FigurePicture } from './figure-picture.ts';

/** Virtual milliseconds per real millisecond. A message then travels for two thirds of a second, and faster while the reader waits for a timer. */
const SPEED = 0.03;
const IDLE_SPEED = 0.11;
/** Time stops at each new caption, for this long per character. */
const READ_MS = 24;
/** Time stops at the end of each step, so that the reader sees its result beside its caption. */
const RESULT_MS = 900;
const BEFORE_REPEAT_MS = 2_500;
/** The part of a step after which its caption is shown. */
const JUST_BEGUN = 1e-6;

interface Recordings {
  readonly on: Playback;
  /** Null if the chapter has no rule. */
  readonly off: Playback | null;
}

export class Figure {
  readonly element: HTMLElement;
  /** Whether the figure begins again at its end. */
  repeats = false;
  readonly #chapter: Chapter;
  readonly #steps: number;
  readonly #picture: FigurePicture;
  readonly #switch = html('button', {
    type: 'button',
    role: 'switch',
    class: 'switch',
    'aria-label': 'The rule',
  });
  readonly #caption = html('p', { class: 'caption' });
  readonly #outcome = html('p', { class: 'outcome', role: 'status' });
  readonly #play = html('button', { type: 'button', class: 'main play' });
  readonly #slider = html('input', { type: 'range', min: 0, step: 'any', 'aria-label': 'Moment' });
  readonly #toLab = html('a', { class: 'to-lab' }, 'Open this moment in the lab');
  #recordings: Recordings | null = null;
  #isRuleOn: boolean;
  /** The figure opens at the end of its first step. If the reader has not moved it, Play begins with that step. */
  #isUntouched = true;
  #position = 1;
  /** Position at which playing stops. Null while the figure is paused. */
  #until: number | null = null;
  /** Whether the figure plays, or has played, without the reader's request. */
  #isAutomatic = false;
  #holdMs = 0;
  #lastMs: number | null = null;
  #frame = 0;

  /** @param links null for a figure without links */
  constructor(chapter: Chapter, links: readonly HTMLElement[] | null) {
    this.#chapter = chapter;
    this.#steps = chapter.story.steps.length;
    this.#isRuleOn = chapter.rule === undefined;
    this.#picture = new FigurePicture(chapter);
    this.#slider.max = String(this.#steps);
    const buttons = [
      this.#button('Previous step', '‹', () => this.#stepBack()),
      this.#button('Next step', '›', () => this.#stepOn()),
    ];
    this.element = html(
      'figure',
      { class: 'figure', tabindex: -1, 'aria-label': chapter.title },
      html('div', { class: 'top' }, this.#caption, ...(chapter.rule === undefined ? [] : [this.#switch])),
      this.#picture.element,
      this.#outcome,
      html(
        'div',
        { class: 'player' },
        this.#play,
        ...buttons,
        this.#slider,
        ...(links === null ? [] : [html('div', { class: 'links' }, this.#toLab, ...links)]),
      ),
    );
    this.#outcome.hidden = chapter.rule === undefined;
    const say = chapter.story.steps[0]?.say;
    if (typeof say === 'string') this.#caption.textContent = say;
    this.#caption.dataset.step = `1/${this.#steps}`;
    this.#listen();
    this.draw();
  }

  load(recordings: Recordings): void {
    this.#recordings = recordings;
    this.#picture.fit(recordings.off === null ? [recordings.on] : [recordings.on, recordings.off]);
    this.element.classList.add('ready');
    this.draw();
  }

  fail(message: string): void {
    this.#pause();
    this.#outcome.hidden = false;
    this.#outcome.replaceChildren(foreignText(`This figure cannot run: ${message}`));
  }

  /** Plays the figure while it is in view, until the reader takes control. */
  playInView(isInView: boolean): void {
    if (!isInView) this.#pause();
    if (!isInView || (!this.#isUntouched && !this.#isAutomatic)) return;
    if (this.#isUntouched || this.repeats || this.#position < this.#steps) this.#playTo(this.#steps);
    this.#isAutomatic = true;
  }

  #button(name: string, sign: string, onClick: () => void): HTMLElement {
    const button = html('button', { type: 'button', 'aria-label': name, title: name }, sign);
    button.addEventListener('click', onClick);
    return button;
  }

  #listen(): void {
    this.#slider.addEventListener('input', () => this.#goTo(Number(this.#slider.value)));
    this.#switch.addEventListener('click', () => {
      this.#isRuleOn = !this.#isRuleOn;
      this.draw();
    });
    this.#play.addEventListener('click', () =>
      this.#until === null ? this.#playTo(this.#steps) : this.#pause(),
    );
    // A presenter's remote sends PageUp and PageDown.
    this.element.addEventListener('keydown', event => {
      const isBack = event.key === 'ArrowLeft' || event.key === 'PageUp';
      if (
        event.altKey ||
        event.metaKey ||
        !(isBack || event.key === 'ArrowRight' || event.key === 'PageDown')
      )
        return;
      // At its ends, the figure leaves the keys to the page.
      if (this.#position === (isBack ? 0 : this.#steps)) return;
      event.preventDefault();
      if (isBack) this.#stepBack();
      else this.#stepOn();
    });
    for (const type of ['click', 'input', 'keydown']) {
      this.element.addEventListener(type, () => {
        this.#isAutomatic = false;
        // Captions of a figure that plays by itself would interrupt a screen reader.
        this.#caption.setAttribute('aria-live', 'polite');
      });
    }
  }

  #stepBack(): void {
    this.#goTo(Math.max(0, Math.ceil(this.#position) - 1));
  }

  /** Plays the next step. If a step is playing, it jumps to its end. */
  #stepOn(): void {
    const next = Math.min(this.#steps, Math.floor(this.#position) + 1);
    this.#isUntouched = false;
    if (
      this.#until !== null ||
      next === this.#position ||
      matchMedia('(prefers-reduced-motion: reduce)').matches
    )
      this.#goTo(next);
    else this.#playTo(next);
  }

  #goTo(position: number): void {
    this.#isUntouched = false;
    this.#position = position;
    this.#pause();
  }

  #pause(): void {
    cancelAnimationFrame(this.#frame);
    this.#until = null;
    this.draw();
  }

  #playTo(until: number): void {
    cancelAnimationFrame(this.#frame);
    if (this.#position >= until || this.#isUntouched) this.#position = 0;
    this.#isUntouched = false;
    this.#until = until;
    this.#holdMs = 0;
    this.#lastMs = null;
    this.#frame = requestAnimationFrame(this.#tick);
    this.draw();
  }

  readonly #tick = (nowMs: number): void => {
    const passedMs = Math.min(100, nowMs - (this.#lastMs ?? nowMs));
    this.#lastMs = nowMs;
    this.#frame = requestAnimationFrame(this.#tick);
    const playback = this.#playback;
    if (playback === undefined || this.#until === null) return;
    this.#holdMs -= passedMs;
    if (this.#holdMs > 0) return;
    if (this.#position < this.#until) this.#advance(playback, passedMs);
    else this.#position = 0;
    const isRepeated = this.repeats && this.#until === this.#steps;
    if (this.#position < this.#until) this.draw();
    else if (!isRepeated) this.#pause();
    else {
      this.#holdMs = BEFORE_REPEAT_MS;
      this.draw();
    }
  };

  #advance(playback: Playback, passedMs: number): void {
    if (Number.isInteger(this.#position)) {
      const { caption = '' } = playback.steps[this.#position] ?? {};
      // The first step and a step that the reader asks for begin at once.
      this.#holdMs = this.#position === 0 || this.#until !== this.#steps ? 0 : caption.length * READ_MS;
      this.#position += JUST_BEGUN;
      return;
    }
    const { atMs, lengthMs } = momentOf(playback, this.#position);
    const isIdle = !playback.flights.some(
      ({ kind, sentMs, arrivesMs }) =>
        !kind.startsWith('Heartbeat') && sentMs <= atMs + 2 && atMs < arrivesMs,
    );
    const speed = isIdle && playback.flights.length > 0 ? IDLE_SPEED : SPEED;
    const end = Math.ceil(this.#position);
    this.#position = Math.min(end, this.#position + (passedMs * speed) / lengthMs);
    if (this.#position === end) this.#holdMs = RESULT_MS;
  }

  get #playback(): Playback | undefined {
    return (this.#isRuleOn ? this.#recordings?.on : this.#recordings?.off) ?? undefined;
  }

  draw(): void {
    const isOver = this.#position >= this.#steps;
    setText(this.#switch, this.#isRuleOn ? 'Rule on' : 'Rule off');
    this.#switch.setAttribute('aria-checked', String(this.#isRuleOn));
    setText(this.#play, this.#until !== null ? 'Pause' : isOver ? 'Replay' : 'Play');
    this.#slider.value = String(this.#position);
    const playback = this.#playback;
    if (playback === undefined) return;
    const { step, atMs } = momentOf(playback, this.#position);
    const view = playback.views.findLast(one => one.atMs <= atMs) ?? playback.views[0];
    if (view === undefined) return;
    setText(this.#caption, playback.steps[step]?.caption ?? '');
    this.#caption.dataset.step = `${step + 1}/${this.#steps}`;
    this.#slider.setAttribute('aria-valuetext', `step ${step + 1} of ${this.#steps}`);
    this.#toLab.href = `#${chapterLink(this.#chapter, { atMs: view.atMs, isRuleOn: this.#isRuleOn })}`;
    this.#picture.show(playback, view, atMs);
    this.#showOutcome(view, isOver ? playback : null);
  }

  /** The run decides about the harm, and not the position of the switch. @param ended the recording, if the figure is at its end */
  #showOutcome(view: LiveView, ended: Playback | null): void {
    const harm = view.blame?.sentence ?? ended?.stall ?? null;
    const unharmed = this.#isRuleOn ? (this.#chapter.rule?.kept ?? '') : 'No client was misled.';
    this.#outcome.className = `outcome ${harm !== null ? 'fail' : ended === null ? '' : 'pass'}`;
    setText(this.#outcome, harm ?? (ended === null ? 'So far, no promise is broken.' : unharmed));
  }
}

function momentOf(
  { steps, views }: Playback,
  position: number,
): Readonly<Record<'step' | 'atMs' | 'lengthMs', number>> {
  const step = Math.max(0, Math.ceil(position) - 1);
  const fromMs = steps[step]?.fromMs ?? 0;
  const toMs = steps[step + 1]?.fromMs ?? views.at(-1)?.atMs ?? fromMs;
  const share = position - step;
  return { step, atMs: share === 1 ? toMs : fromMs + share * (toMs - fromMs), lengthMs: toMs - fromMs };
}

/** Leaves an unchanged text alone, because screen readers would announce it again. */
function setText(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}
