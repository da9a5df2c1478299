/**
 * Plays scenes, either automatically with a pause after each step, or step by step at the user's request.
 *
 * @module
 */

import { messageOf } from '../../base/text/errors.js';
import type { TourView } from '../view/activity-views.js';
import { holds } from './claims.js';
import type { Scene, SceneStep, Stage } from './stage.js';

export interface TourOptions {
  readonly scenes: readonly Scene[];
  /** Returns the stage for the next scene. */
  readonly stageFor: (scene: Scene) => Promise<Stage>;
  /** Cleans up after the tour. */
  readonly leave: () => Promise<void>;
  readonly show: (view: TourView | null) => void;
  /** Whether the next step initially starts automatically. */
  readonly auto: boolean;
  /** Returns the time for reading a caption, before the action and before the next automatic step. */
  readonly pauseMs: (caption: string) => number;
  /** Whether there is a user who can answer questions. */
  readonly asks: boolean;
  /** Whether time stops before a step that asks a question or describes the cluster. Otherwise the cluster may change while the user reads. */
  readonly stopsTime?: boolean;
}

export interface SceneReport {
  readonly name: string;
  readonly ok: boolean;
  readonly steps: number;
  readonly elapsedMs: number;
  /** The result, or the reason for the failure. */
  readonly text: string;
}

type Move = 'next' | 'back' | 'stop' | 'yes' | 'no';

/** Fields that all views of a step have in common. */
type Shown = Omit<TourView, 'state' | 'auto'>;

type Guessed = Pick<TourView, 'guess' | 'belief'>;

/** Returns the reading time for a caption: 25 characters per second, plus a moment to notice the caption. */
export function readingMs(caption: string): number {
  return 1_500 + caption.length * 40;
}

export class Tour {
  readonly #options: TourOptions;
  #auto: boolean;
  #view: TourView | null = null;
  #wake: (move: Move) => void = () => {};
  #timer: NodeJS.Timeout | null = null;
  /** Request that the user made during the action of a step. */
  #asked: Move | null = null;
  readonly #beliefs: string[] = [];
  /** Lets time go on; null: the tour has not stopped it. */
  #resumeTime: (() => Promise<void>) | null = null;

  constructor(options: TourOptions) {
    this.#options = options;
    this.#auto = options.auto;
  }

  /** Misconceptions behind the user's wrong answers. */
  get beliefs(): readonly string[] {
    return this.#beliefs;
  }

  /** Starts the next step. During an action, the next step starts when the action is over. */
  next(): void {
    this.#move('next');
  }

  /**
   * Restarts the scene. At its first step, the previous scene is started instead. A scene cannot be undone step by
   * step, because a cluster does not run backwards.
   */
  back(): void {
    this.#move('back');
  }

  stop(): void {
    this.#move('stop');
  }

  /** Answers the current question. */
  answer(isYes: boolean): void {
    if (this.#view?.state === 'asking') this.#wake(isYes ? 'yes' : 'no');
  }

  /** Switches between automatic steps and waiting for `next`. */
  toggleAuto(): void {
    this.#auto = !this.#auto;
    if (this.#view !== null) this.#show({ ...this.#view, auto: this.#auto });
    const state = this.#view?.state;
    if (state === 'acting' || state === 'reading') return;
    if (this.#auto) this.#move('next');
    else this.#clearTimer();
  }

  /** @returns a report for each scene that ended, in the order of playing */
  async play(): Promise<readonly SceneReport[]> {
    const { scenes } = this.#options;
    const reports: SceneReport[] = [];
    let at = 0;
    for (;;) {
      const scene = scenes[at];
      if (scene === undefined) break;
      const { report, move } = await this.#playScene(scene, at);
      if (this.#resumeTime !== null) await this.#goOn();
      if (report !== null) reports.push(report);
      if (move === 'stop') break;
      at = move === 'back' ? Math.max(0, at - (this.#view?.step === 1 ? 1 : 0)) : at + 1;
    }
    this.#clearTimer();
    await this.#options.leave();
    this.#options.show(null);
    return reports;
  }

  async #playScene(
    scene: Scene,
    at: number,
  ): Promise<{ readonly report: SceneReport | null; readonly move: Move }> {
    const { scenes, stageFor } = this.#options;
    const startMs = performance.now();
    const base = {
      scene: at + 1,
      scenes: scenes.length,
      title: scene.title,
      panel: scene.panel,
      visible: scene.visible ?? [],
      outcome: '',
      entry: null,
      ...(scene.key === undefined ? {} : { key: scene.key }),
    };
    const report = (text: string, steps: number, ok: boolean): SceneReport => ({
      name: scene.name,
      ok,
      steps,
      elapsedMs: performance.now() - startMs,
      text,
    });
    let stage: Stage;
    let steps: readonly SceneStep[];
    try {
      stage = await stageFor(scene);
      steps = scene.play(stage);
    } catch (error) {
      const outcome = messageOf(error);
      const shown = { ...base, step: 1, steps: 1, caption: '', outcome };
      this.#show({ ...shown, state: 'failed', auto: this.#auto });
      return { report: report(outcome, 0, false), move: await this.#gate(outcome) };
    }
    for (const [index, step] of steps.entries()) {
      const place = { ...base, step: index + 1, steps: steps.length, panel: step.panel ?? scene.panel };
      const guess = await this.#prepare(step, place);
      if (guess === 'stop' || guess === 'back') return { report: null, move: guess };
      const shown = { ...place, ...guess, caption: step.caption(), entry: step.entry?.() ?? null };
      this.#show({ ...shown, state: 'acting', auto: this.#auto });
      const isLast = index === steps.length - 1;
      let failure: string | null = null;
      try {
        if (this.#resumeTime !== null) await this.#goOn();
        await step.act();
        await this.#standStillFor(steps[index + 1], stage);
      } catch (error) {
        failure = messageOf(error);
      }
      const isOver = isLast || failure !== null;
      const state = failure !== null ? 'failed' : isLast ? 'reached' : 'seen';
      const outcome = failure ?? (isLast ? scene.end : '');
      const caption = failure === null ? step.result() : shown.caption;
      this.#show({ ...shown, caption, entry: step.entry?.() ?? null, state, outcome, auto: this.#auto });
      const move = await this.#gate(caption + outcome);
      if (move === 'stop' || move === 'back' || isOver) {
        return { report: isOver ? report(outcome, index + 1, failure === null) : null, move };
      }
    }
    return { report: null, move: 'next' };
  }

  /** Waits until the cluster is as the step describes it, and stops time there. @throws SceneFailure */
  async #standStillFor(step: SceneStep | undefined, stage: Stage): Promise<void> {
    if (this.#options.stopsTime !== true || (step?.question ?? step?.claims) === undefined) return;
    const claims = step?.claims?.() ?? [];
    await stage.see('what the next caption describes', status => holds(claims, status));
    this.#resumeTime = await stage.stopTime();
  }

  async #goOn(): Promise<void> {
    const resume = this.#resumeTime;
    this.#resumeTime = null;
    await resume?.();
  }

  /**
   * Asks the question and gives the user time to read the caption. @returns the result of the question, or the move
   * that the user requested instead
   */
  async #prepare(step: SceneStep, place: Omit<Shown, 'caption'>): Promise<Guessed | 'stop' | 'back'> {
    const { asks, pauseMs } = this.#options;
    const { question } = step;
    let reported: Guessed = {};
    if (asks && question !== undefined) {
      // A request for the next step came before the question was visible, so it does not answer the question.
      if (this.#asked === 'next') this.#asked = null;
      const caption = question.text();
      this.#show({ ...place, caption, entry: step.entry?.() ?? null, state: 'asking', auto: this.#auto });
      const move = await this.#gate(caption);
      if (move === 'stop' || move === 'back') return move;
      if (move !== 'next') reported = this.#check(move === 'yes', question);
    }
    const caption = step.caption();
    if (pauseMs(caption) === 0) return reported;
    this.#show({
      ...place,
      ...reported,
      caption,
      entry: step.entry?.() ?? null,
      state: 'reading',
      auto: this.#auto,
    });
    const move = await this.#gate(caption, true);
    return move === 'stop' || move === 'back' ? move : reported;
  }

  #check(isYes: boolean, { answer, belief }: NonNullable<SceneStep['question']>): Guessed {
    if (isYes === answer) return { guess: 'right' };
    this.#beliefs.push(belief);
    return { guess: 'wrong', belief };
  }

  /** Waits until the next step may begin. @param isTimed whether it begins automatically after the reading time */
  #gate(text: string, isTimed = this.#auto): Promise<Move> {
    const asked = this.#asked;
    this.#asked = null;
    if (asked !== null) return Promise.resolve(asked);
    return new Promise(resolve => {
      this.#wake = move => {
        this.#clearTimer();
        this.#wake = () => {};
        resolve(move);
      };
      if (isTimed) this.#timer = setTimeout(() => this.#wake('next'), this.#options.pauseMs(text));
    });
  }

  #move(move: Move): void {
    if (this.#view === null || this.#view.state === 'acting') this.#asked = move;
    else this.#wake(move);
  }

  #show(view: TourView): void {
    this.#view = view;
    this.#options.show(view);
  }

  #clearTimer(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }
}
