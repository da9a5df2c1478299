/**
 * Owns the time cursor. It moves within one recording: a trace, or the past of a live cluster with the stages of its elections.
 *
 * @module
 */

import { decisiveStage, electionStages } from '../../../src/explain/view/election-stages.ts';
import type { Cursor, StageAt } from '../../state/cursor.ts';
import { stayMs } from '../../state/election-replay.ts';
import { isGuided } from '../../state/guided.ts';
import type { SessionEvent } from '../../state/session-event.ts';
import type { State } from '../../state/state.ts';
import type { ReplayMove } from '../../state/step.ts';
import type { Direction, Recorded } from './recorded.ts';

const FRAME_MS = 100;
const MAX_SPEED = 64;
const MOVES_MS: Readonly<Partial<Record<ReplayMove, number>>> = {
  'second-on': 1_000,
  'second-back': -1_000,
  'far-on': 10_000,
  'far-back': -10_000,
};
const STEPS: Readonly<Partial<Record<ReplayMove, Direction>>> = {
  'stage-back': -1,
  'step-on': 1,
  'step-back': -1,
  'event-on': 1,
  'event-back': -1,
};

export class Player {
  readonly #recorded: Recorded;
  readonly #happen: (sessionEvent: SessionEvent) => void;
  readonly #onEnd: ((lastReplay: State['lastReplay']) => void) | null;
  #timer: NodeJS.Timeout | null = null;
  #playedAtMs = 0;
  #speed = 1;
  #isSlowReplay = false;
  /** The stage at which a slow replay stays instead of ending. */
  #waitsAt: number | undefined;
  /** When the cursor came to its stage; 0: it has not come there as a step of the election. */
  #stageSinceMs = 0;

  /**
   * @param onEnd called instead of showing the last moment when the end is reached by moving forward; null: the last
   * moment is shown like any other
   */
  constructor(
    recorded: Recorded,
    happen: (sessionEvent: SessionEvent) => void,
    onEnd: ((lastReplay: State['lastReplay']) => void) | null = null,
  ) {
    this.#recorded = recorded;
    this.#happen = happen;
    this.#onEnd = onEnd;
  }

  get isSlowReplay(): boolean {
    return this.#isSlowReplay;
  }

  /** Opens the slow replay of an election at one of its stages. Returns false if the recording lacks that stage. */
  replay(
    stage: StageAt,
    { isPlaying, waitsAt }: { readonly isPlaying: boolean; readonly waitsAt: number | undefined },
  ): boolean {
    if (!this.#moveToStage(stage)) return false;
    this.#isSlowReplay = true;
    this.#waitsAt = waitsAt;
    this.stop();
    if (isPlaying) this.#start();
    this.show();
    return true;
  }

  move(move: ReplayMove): void {
    const direction = STEPS[move];
    if (move === 'freeze') this.#freeze();
    else if (move === 'play') this.#toggle();
    else if (move === 'faster' || move === 'slower') this.#changeSpeed(move === 'faster' ? 2 : 1 / 2);
    else if (direction === undefined) this.#jump(move);
    else this.#step(move, direction);
  }

  moveTo(atMs: number): void {
    this.#recorded.moveTo(atMs);
    this.show();
  }

  show(): void {
    const recorded = this.#recorded;
    const { atMs, endMs, text, picture, scene } = recorded;
    const { tour, lesson, messages, replicas } = scene;
    // The text of the tour speaks of the stage that has decided its election.
    const decisive = tour?.election && { record: tour.election, at: decisiveStage(tour.election) };
    const stage = scene.stage ?? decisive;
    const cursor: Cursor = {
      atMs,
      endMs,
      text,
      isPlaying: this.#timer !== null,
      isLive: this.#onEnd !== null,
      isSlowReplay: this.#isSlowReplay,
      speed: this.#speed,
      ...(stage !== undefined && { stage: { ...stage, sinceMs: this.#stageSinceMs } }),
    };
    const events = recorded.eventLines();
    this.#happen({ kind: 'cursor', picture, events, tour, lesson, messages, replicas, cursor });
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }

  #freeze(): void {
    this.stop();
    this.#isSlowReplay = false;
    this.show();
  }

  #changeSpeed(factor: number): void {
    this.#speed = Math.min(MAX_SPEED, Math.max(1 / MAX_SPEED, this.#speed * factor));
    this.show();
  }

  #jump(move: ReplayMove): void {
    const recorded = this.#recorded;
    const byMs = MOVES_MS[move] ?? (move === 'end' ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY);
    this.#leaveStages();
    recorded.moveTo(recorded.atMs + byMs);
    this.#arrive(byMs > 0);
  }

  /** Within a replay, each step is one stage. In the tour, and in the past of a lesson, it is one caption. */
  #step(move: ReplayMove, direction: Direction): void {
    const { scene } = this.#recorded;
    const isByCaption =
      move.startsWith('step') && (this.isSlowReplay ? scene.tour !== null : isGuided(scene));
    this.stop();
    if (!isByCaption && this.#stepStage(direction)) this.show();
    else if (!isByCaption && this.isSlowReplay && direction === 1) this.#endSlowReplay(null);
    else if (move === 'stage-back') this.show();
    else this.#stepInTime(move, direction);
  }

  #stepInTime(move: ReplayMove, direction: Direction): void {
    const recorded = this.#recorded;
    if (this.isSlowReplay && isGuided(recorded.scene)) recorded.moveTo(recorded.endMs);
    this.#leaveStages();
    if (move.startsWith('event')) recorded.step(direction);
    else recorded.stepCaption(direction);
    if (recorded.scene.stage !== undefined) this.#stageSinceMs = Date.now();
    this.#arrive(direction === 1 || isGuided(recorded.scene));
  }

  #stepStage(direction: Direction): boolean {
    const { stage } = this.#recorded.scene;
    if (stage === undefined || (direction === 1 && stage.at === this.#waitsAt)) return false;
    return this.#moveToStage({ ...stage, at: stage.at + direction });
  }

  #moveToStage(stage: StageAt): boolean {
    const hasMoved = this.#recorded.moveToStage?.(stage) === true;
    if (hasMoved) this.#stageSinceMs = Date.now();
    return hasMoved;
  }

  #leaveStages(): void {
    this.#isSlowReplay = false;
    this.#waitsAt = undefined;
    this.#stageSinceMs = 0;
  }

  #endSlowReplay(ranOutAtMs: number | null): void {
    this.stop();
    if (this.#waitsAt === undefined) this.#end({ ranOutAtMs });
    else this.show();
  }

  #arrive(mayEnd: boolean): void {
    const { atMs, endMs, scene } = this.#recorded;
    if (mayEnd && atMs >= endMs && scene.stage === undefined) this.#end();
    else this.show();
  }

  #end(lastReplay: State['lastReplay'] = null): void {
    this.stop();
    if (this.#onEnd === null) this.show();
    else this.#onEnd(lastReplay);
  }

  #toggle(): void {
    const recorded = this.#recorded;
    if (this.#timer !== null) this.stop();
    else {
      if (this.#onEnd === null && recorded.atMs >= recorded.endMs) recorded.moveTo(0);
      if (recorded.scene.stage !== undefined) this.#stageSinceMs = Date.now();
      this.#start();
    }
    this.show();
  }

  #start(): void {
    this.#playedAtMs = performance.now();
    this.#timer = setInterval(() => this.#play(), FRAME_MS);
  }

  #play(): void {
    const recorded = this.#recorded;
    const passedMs = performance.now() - this.#playedAtMs;
    this.#playedAtMs += passedMs;
    const { stage } = recorded.scene;
    if (stage !== undefined && this.#stageSinceMs > 0) this.#playStage(stage);
    else {
      recorded.moveTo(recorded.atMs + passedMs * this.#speed);
      this.#arrive(true);
    }
  }

  #playStage(stage: StageAt): void {
    const isLast = stage.at === (this.#waitsAt ?? electionStages(stage.record).length - 1);
    const stayedMs = (Date.now() - this.#stageSinceMs) * this.#speed;
    if (stayedMs < stayMs(stage, isLast, this.#recorded.scene.lesson != null)) return;
    if (this.#stepStage(1)) this.show();
    else if (this.isSlowReplay) this.#endSlowReplay(Date.now());
    else this.#leaveStages();
  }
}
