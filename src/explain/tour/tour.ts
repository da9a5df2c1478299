/**
 * Plays scenes, either automatically with a pause after each step, or step by step at the user's request.
 *
 * @module
 */

import { messageOf } from '../../base/text/errors.ts';
import type { TourView } from '../view/activity-views.ts';
import { type Claim, holds } from './claims.ts';
import type { Scene, SceneStep, Stage } from './stage.ts';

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

/**
 * `back` restarts the scene, because a cluster does not run backwards. At the first step, it starts the previous scene. `auto` switches
 * between automatic steps and waiting for `next`. `interrupt` says that the user has changed the cluster.
 */
export type TourMove = 'next' | 'back' | 'auto' | 'stop' | 'yes' | 'no' | 'interrupt';

type Move = Exclude<TourMove, 'auto'>;

const endsScene = (move: Move): boolean => move === 'back' || move === 'stop' || move === 'interrupt';

const INTERRUPTED = 'The cluster was changed, so the text of this scene no longer describes it.';
const FAILED = 'The cluster did not do what this scene describes.';
/** Time between two checks of a caption that waits. */
const CHECK_MS = 250;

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
  /** Null while the tour waits for the cluster between two views. */
  #wake: ((move: Move) => void) | null = null;
  #timer: NodeJS.Timeout | null = null;
  /** Request to end the scene that came between two views. */
  #asked: Move | null = null;
  readonly #beliefs: string[] = [];
  /** Lets time go on; null: the tour has not stopped it. */
  #resumeTime: (() => Promise<void>) | null = null;
  /** What the text on the screen says about the cluster. */
  #claims: readonly Claim[] = [];
  /** Ids of the calls that had their replies at the last result. */
  #answeredCalls: readonly number[] = [];

  constructor(options: TourOptions) {
    this.#options = options;
    this.#auto = options.auto;
  }

  /** Misconceptions behind the user's wrong answers. */
  get beliefs(): readonly string[] {
    return this.#beliefs;
  }

  /** `next` has no effect during an action, because the user would miss its result. */
  move(move: TourMove): void {
    const view = this.#view;
    const isWaiting = view !== null && view.state !== 'acting';
    if (move === 'auto') {
      this.#auto = !this.#auto;
      this.#clearTimer();
      if (view !== null) this.#show(view, view.state);
      if (this.#auto) this.move('next');
    } else if (endsScene(move)) {
      if (this.#wake !== null) this.#wake(move);
      else if (this.#asked !== 'stop') this.#asked = move;
    } else if (move === 'next' ? isWaiting : view?.state === 'asking') this.#wake?.(move);
  }

  /** @returns a report for each scene that ended, in the order of playing */
  async play(): Promise<readonly SceneReport[]> {
    const { scenes } = this.#options;
    const reports: SceneReport[] = [];
    let at = 0;
    for (;;) {
      const scene = scenes[at];
      if (scene === undefined) break;
      let move = await this.#playScene(scene, at, report => reports.push(report));
      await this.#goOn();
      // After an interruption, the user watches the own fault for as long as they like.
      while (move === 'interrupt') move = await this.#nextMove();
      if (move === 'stop') break;
      const isAtStart = this.#view?.step === 1 && !['failed', 'interrupted'].includes(this.#view.state);
      at = move === 'back' ? Math.max(0, at - Number(isAtStart)) : at + 1;
    }
    this.#clearTimer();
    await this.#options.leave();
    this.#options.show(null);
    return reports;
  }

  /** @returns the move with which the user has left the scene */
  async #playScene(scene: Scene, at: number, onEnd: (report: SceneReport) => void): Promise<Move> {
    const { name, title, panel, visible = [], key } = scene;
    const startMs = performance.now();
    let place: Shown = {
      scene: at + 1,
      scenes: this.#options.scenes.length,
      title,
      panel,
      visible,
      step: 1,
      steps: 1,
      caption: '',
      outcome: '',
      ...(key === undefined ? {} : { key }),
    };
    let begun = 0;
    this.#answeredCalls = [];
    const report = (ok: boolean, text: string): void =>
      onEnd({ name, ok, steps: begun, elapsedMs: performance.now() - startMs, text });
    let move: Move = 'next';
    let watch: NodeJS.Timeout | undefined;
    try {
      const stage = await this.#options.stageFor(scene);
      const steps = scene.play(stage);
      place = { ...place, steps: steps.length, afterCall: stage.afterCall };
      if (this.#options.stopsTime === true)
        watch = setInterval(() => void this.#checkClaims(stage), CHECK_MS);
      for (const step of steps) {
        place = {
          ...place,
          step: ++begun,
          panel: step.panel ?? panel,
          visible: step.visible ?? visible,
          oldCalls: this.#answeredCalls,
        };
        const shown = await this.#playStep(stage, step, steps[begun], place);
        if (typeof shown === 'string') move = shown;
        else if (begun < steps.length) move = await this.#present(shown, 'seen');
        else {
          report(true, scene.end);
          move = await this.#present({ ...shown, outcome: scene.end }, 'reached');
        }
        if (endsScene(move)) break;
      }
    } catch (error) {
      report(false, messageOf(error));
      move = await this.#present({ ...place, caption: FAILED, outcome: messageOf(error) }, 'failed');
    }
    clearInterval(watch);
    if (move === 'interrupt') this.#show({ ...place, caption: INTERRUPTED }, 'interrupted');
    return move;
  }

  /**
   * Asks the question, explains the step, and runs its action.
   *
   * @returns the view of the result, or the move that has ended the scene before
   * @throws SceneFailure
   */
  async #playStep(
    stage: Stage,
    step: SceneStep,
    next: SceneStep | undefined,
    place: Shown,
  ): Promise<Shown | Move> {
    const { asks, pauseMs } = this.#options;
    const { question } = step;
    let shown: Shown = { ...place, caption: step.caption(), entry: step.entry?.() ?? null };
    if (asks && question !== undefined) {
      const move = await this.#present({ ...shown, caption: question.text() }, 'asking');
      if (endsScene(move)) return move;
      if (move !== 'next') shown = { ...shown, ...this.#check(move === 'yes', question) };
    }
    if (!this.#auto || pauseMs(shown.caption) > 0) {
      const move = await this.#present(shown, 'reading');
      if (endsScene(move)) return move;
    }
    this.#show(shown, 'acting');
    await this.#goOn();
    const claims = await Promise.race([this.#nextMove(), this.#act(stage, step, next)]);
    this.#wake = null;
    if (typeof claims === 'string') {
      stage.close();
      return claims;
    }
    if (claims.length > 0) this.#resumeTime = await stage.stopTime();
    this.#claims = claims;
    const election = step.election?.() ?? null;
    return {
      ...shown,
      result: step.result(),
      entry: step.entry?.() ?? null,
      ...(election === null ? {} : { election }),
    };
  }

  /** Runs the action, and waits until the cluster is as the next step describes it. @returns the claims for which time must stop */
  async #act(stage: Stage, step: SceneStep, next: SceneStep | undefined): Promise<readonly Claim[]> {
    await step.act();
    const claims = this.#options.stopsTime === true ? (next?.claims?.() ?? []) : [];
    await stage.see('what the next caption describes', status => {
      this.#answeredCalls = (status.calls ?? []).filter(({ reply }) => reply !== null).map(({ id }) => id);
      return holds(claims, status);
    });
    return claims;
  }

  /** Ends the scene if its text has become false, because the user has let time go on or another program has injected a fault. */
  async #checkClaims(stage: Stage): Promise<void> {
    const claims = this.#claims;
    const status = claims.length === 0 ? null : await stage.status().catch(() => null);
    if (status !== null && claims === this.#claims && !holds(claims, status)) this.move('interrupt');
  }

  async #goOn(): Promise<void> {
    const resume = this.#resumeTime;
    this.#resumeTime = null;
    this.#claims = [];
    await resume?.();
  }

  #check(isYes: boolean, { answer, belief }: NonNullable<SceneStep['question']>): Guessed {
    if (isYes === answer) return { guess: 'right' };
    this.#beliefs.push(belief);
    return { guess: 'wrong', belief };
  }

  /** Shows a text until the user moves on. In automatic play, the text stays for its reading time. */
  #present(shown: Shown, state: TourView['state']): Promise<Move> {
    if (this.#asked !== null) return this.#nextMove();
    const move = this.#nextMove();
    const newText = (shown.result ?? shown.caption) + shown.outcome;
    if (this.#auto) this.#timer = setTimeout(() => this.move('next'), this.#options.pauseMs(newText));
    this.#show(shown, state);
    return move;
  }

  #nextMove(): Promise<Move> {
    const asked = this.#asked;
    this.#asked = null;
    if (asked !== null) return Promise.resolve(asked);
    return new Promise(resolve => {
      this.#wake = move => {
        this.#clearTimer();
        this.#wake = null;
        resolve(move);
      };
    });
  }

  #show(shown: Shown, state: TourView['state']): void {
    this.#view = { ...shown, state, auto: this.#auto };
    this.#options.show(this.#view);
  }

  #clearTimer(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }
}
