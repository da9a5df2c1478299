/**
 * The figure of a chapter. It plays the chapter's scene, and one switch changes between the run with the rule and the run without it.
 *
 * @module
 */
import { foreignText, html } from '../../../explain/page/viewer/elements.js';
import type { Chapter } from '../../essay/chapter.js';
import { captionOf, type SceneSchedule, scheduleOf } from '../../essay/directed-scene.js';
import { ruleLink } from '../../experiment/named-link.js';
import type { LiveView } from '../../session/lab-view.js';
import type { LoggedFlight } from '../../session/logs/flight-log.js';
import type { Playback } from '../../session/playback.js';
import { replyText, stateOf } from '../picture/clients.js';
import { LiveLogs } from '../picture/logs.js';
import { MessageLayer } from '../picture/message-layer.js';
import { LiveRing } from '../picture/ring.js';

/** Virtual milliseconds per real millisecond. A message then travels for a third of a second. */
const SPEED = 0.06;
/** Time stops at each caption, for this long per character. */
const READ_MS = 28;

/** A scene chooses its candidate by dropping the pre-votes of other nodes. That is not a fault of the story, so the figure leaves it out. */
const isInEventList = ({ kind, isLost }: LoggedFlight): boolean => kind !== 'PreVote' || !isLost;

/** Shows only the roles of the paper, and no election timers, because the scene decides when they expire. */
const simplified = (view: LiveView): LiveView => ({
  ...view,
  links: view.links.filter(({ fault }) => fault.kind !== 'filtered'),
  nodes: view.nodes.map(node => ({
    ...node,
    timeoutLeft: null,
    role: node.role === 'pre-candidate' ? 'follower' : node.role,
  })),
});

export class Figure {
  readonly element: HTMLElement;
  readonly #chapter: Chapter;
  readonly #schedule: SceneSchedule;
  readonly #ring = new LiveRing(null);
  readonly #messageLayer = new MessageLayer(this.#ring.messageLayer, () => undefined);
  readonly #logs = new LiveLogs();
  readonly #switch = html('button', { type: 'button', role: 'switch', class: 'switch' });
  readonly #caption = html('p', { class: 'caption', 'aria-live': 'polite' });
  readonly #calls = html('ol', { class: 'call-list' });
  readonly #outcome = html('p', { class: 'outcome', role: 'status' });
  readonly #play = html('button', { type: 'button', class: 'main play' });
  readonly #slider = html('input', { type: 'range', step: 'any', 'aria-label': 'Moment' });
  readonly #toLab = html('a', { class: 'to-lab' }, 'Open this moment in the lab');
  #films: Readonly<Record<'on' | 'off', Playback>> | null = null;
  #isRuleOn = false;
  /** The figure opens at the end of its first step. If the reader has not moved it, Play begins with that step. */
  #isUntouched = true;
  #atMs: number;
  /** Time at which playing stops. Null while the figure is paused. */
  #untilMs: number | null = null;
  #holdMs = 0;
  #lastMs: number | null = null;
  #frame = 0;

  constructor(chapter: Chapter, ...links: readonly HTMLElement[]) {
    this.#chapter = chapter;
    this.#schedule = scheduleOf(chapter.scene);
    const { stepsMs, endMs } = this.#schedule;
    // A step ends just before the next caption, so that the picture shows what its own caption says.
    const endsMs = [...stepsMs.slice(1).map(ms => ms - 0.5), endMs];
    this.#atMs = endsMs[0] ?? endMs;
    Object.assign(this.#slider, { min: this.#beginMs, max: endMs });
    this.#slider.addEventListener('input', () => this.#goTo(Number(this.#slider.value)));
    this.#switch.addEventListener('click', () => {
      this.#isRuleOn = !this.#isRuleOn;
      this.draw();
    });
    this.#play.addEventListener('click', () => {
      if (this.#untilMs !== null) this.#goTo(this.#atMs);
      else this.#playTo(endMs);
    });
    const step = (name: string, sign: string, to: () => number): HTMLElement => {
      const button = html('button', { type: 'button', 'aria-label': name, title: name }, sign);
      button.addEventListener('click', () => this.#goTo(to()));
      return button;
    };
    this.element = html(
      'figure',
      { class: 'figure' },
      html('div', { class: 'top' }, this.#caption, this.#switch),
      html('div', { class: 'picture' }, this.#ring.element, html('div', {}, this.#logs.element, this.#calls)),
      this.#outcome,
      html(
        'div',
        { class: 'player' },
        this.#play,
        step('Previous step', '‹', () => endsMs.findLast(ms => ms < this.#atMs) ?? this.#beginMs),
        step('Next step', '›', () => endsMs.find(ms => ms > this.#atMs) ?? endMs),
        this.#slider,
        html('div', { class: 'links' }, this.#toLab, ...links),
      ),
    );
    this.draw();
  }

  get #beginMs(): number {
    return this.#schedule.stepsMs[0] ?? 0;
  }

  get #step(): number {
    return this.#schedule.stepsMs.findLastIndex(ms => ms <= this.#atMs);
  }

  load(films: Readonly<Record<'on' | 'off', Playback>>): void {
    this.#films = films;
    this.element.classList.add('ready');
    this.draw();
  }

  fail(message: string): void {
    this.#outcome.replaceChildren(foreignText(`This figure cannot run: ${message}`));
  }

  #goTo(atMs: number): void {
    cancelAnimationFrame(this.#frame);
    this.#isUntouched = false;
    this.#untilMs = null;
    // The slider's maximum has fewer digits than the time.
    this.#atMs = Math.min(atMs, this.#schedule.endMs);
    this.draw();
  }

  #playTo(untilMs: number): void {
    if (this.#atMs >= untilMs || this.#isUntouched) this.#atMs = this.#beginMs;
    this.#untilMs = untilMs;
    this.#holdMs = 0;
    this.#lastMs = null;
    this.#frame = requestAnimationFrame(this.#tick);
  }

  readonly #tick = (nowMs: number): void => {
    const passedMs = Math.min(100, nowMs - (this.#lastMs ?? nowMs));
    this.#lastMs = nowMs;
    const before = this.#step;
    if (this.#holdMs > 0) this.#holdMs -= passedMs;
    else if (this.#films !== null) this.#atMs += passedMs * SPEED;
    if (this.#atMs >= (this.#untilMs ?? 0)) {
      this.#goTo(this.#untilMs ?? this.#atMs);
      return;
    }
    if (this.#step !== before) this.#holdMs = this.#captionText.length * READ_MS;
    this.draw();
    this.#frame = requestAnimationFrame(this.#tick);
  };

  get #captionText(): string {
    const step = this.#chapter.scene.steps[this.#step];
    return step === undefined ? '' : captionOf(step, this.#isRuleOn);
  }

  draw(): void {
    const atMs = this.#atMs;
    const isOver = atMs >= this.#schedule.endMs;
    setText(this.#switch, this.#isRuleOn ? 'Rule on' : 'Rule off');
    this.#switch.setAttribute('aria-checked', String(this.#isRuleOn));
    setText(this.#play, this.#untilMs !== null ? 'Pause' : isOver ? 'Replay' : 'Play');
    setText(this.#caption, this.#captionText);
    this.#caption.dataset.step = `${this.#step + 1}/${this.#schedule.stepsMs.length}`;
    this.#slider.value = String(atMs);
    const recording = this.#films?.[this.#isRuleOn ? 'on' : 'off'];
    const found = recording?.views.findLast(view => view.atMs <= atMs);
    this.#toLab.href = `#${ruleLink(this.#chapter.name, { atMs: found?.atMs ?? atMs, isRuleOn: this.#isRuleOn })}`;
    if (recording === undefined || found === undefined) return;
    const view = simplified(found);
    this.#ring.show(view);
    this.#messageLayer.clear();
    this.#messageLayer.add(recording.flights.filter(isInEventList));
    this.#messageLayer.show({ ...view, atMs }, true);
    this.#logs.show(view);
    this.#calls.replaceChildren(
      ...view.calls.map(call =>
        html(
          'li',
          { class: stateOf(call) },
          html('span', {}, `client ${call.client}`),
          html('code', {}, call.text),
          html('b', {}, replyText(call)),
        ),
      ),
    );
    // The checker decides about the harm, and not the position of the switch.
    this.#outcome.className = `outcome ${view.blame !== null ? 'fail' : isOver ? 'pass' : ''}`;
    const unharmed = this.#isRuleOn ? this.#chapter.kept : 'No client was misled.';
    setText(
      this.#outcome,
      view.blame?.sentence ?? (isOver ? unharmed : 'So far, no reply contradicts another.'),
    );
  }
}

/** Leaves an unchanged text alone, because screen readers would announce it again. */
function setText(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}
