/**
 * Plays a recording in the program, and moves within it.
 *
 * @module
 */
import type { SessionEvent } from '../../state/session-event.ts';
import type { ReplayPosition } from '../../state/state.ts';
import type { ReplayMove } from '../../state/step.ts';
import type { Recorded } from './recorded.ts';

const FRAME_MS = 100;
const MAX_SPEED = 64;
const MOVES_MS: Readonly<Partial<Record<ReplayMove, number>>> = {
  'second-on': 1_000,
  'second-back': -1_000,
  'far-on': 10_000,
  'far-back': -10_000,
};

export class Player {
  readonly #recorded: Recorded;
  readonly #happen: (sessionEvent: SessionEvent) => void;
  readonly #onEnd: (() => void) | null;
  #timer: NodeJS.Timeout | null = null;
  #playedAtMs = 0;
  #speed = 1;

  /**
   * @param onEnd called instead of showing the last moment when the end is reached by moving forward; null: the last
   * moment is shown like any other
   */
  constructor(
    recorded: Recorded,
    happen: (sessionEvent: SessionEvent) => void,
    onEnd: (() => void) | null = null,
  ) {
    this.#recorded = recorded;
    this.#happen = happen;
    this.#onEnd = onEnd;
  }

  move(move: ReplayMove): void {
    const recorded = this.#recorded;
    const beforeMs = recorded.atMs;
    const byMs = MOVES_MS[move];
    if (byMs !== undefined) recorded.moveTo(recorded.atMs + byMs);
    else if (move === 'play') this.#toggle();
    else if (move === 'event-on') recorded.step(1);
    else if (move === 'event-back') recorded.step(-1);
    else if (move === 'step-on') recorded.stepCaption(1);
    else if (move === 'step-back') recorded.stepCaption(-1);
    else if (move === 'begin') recorded.moveTo(0);
    else if (move === 'end') recorded.moveTo(recorded.endMs);
    else
      this.#speed =
        move === 'faster' ? Math.min(MAX_SPEED, this.#speed * 2) : Math.max(1 / MAX_SPEED, this.#speed / 2);
    const hasCaption = recorded.tour !== null || recorded.lesson?.isGuided === true;
    const mayEnd = recorded.atMs > beforeMs || move === 'end' || (hasCaption && move.startsWith('step'));
    if (recorded.atMs >= recorded.endMs && mayEnd) this.#end();
    else this.show();
  }

  moveTo(atMs: number): void {
    this.#recorded.moveTo(atMs);
    this.show();
  }

  show(): void {
    const recorded = this.#recorded;
    const replay: ReplayPosition = { ...recorded.view(this.#timer !== null), speed: this.#speed };
    const { picture, tour, lesson, messages, replicas = null } = recorded;
    this.#happen({
      kind: 'replayed',
      picture,
      tour,
      lesson,
      messages,
      replicas,
      events: recorded.eventLines(),
      replay,
    });
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }

  #end(): void {
    if (this.#onEnd === null) {
      this.show();
      return;
    }
    this.stop();
    this.#onEnd();
  }

  #toggle(): void {
    const recorded = this.#recorded;
    if (this.#timer !== null) {
      this.stop();
      return;
    }
    if (recorded.atMs >= recorded.endMs) recorded.moveTo(0);
    this.#playedAtMs = performance.now();
    this.#timer = setInterval(() => this.#play(), FRAME_MS);
  }

  #play(): void {
    const recorded = this.#recorded;
    const nowMs = performance.now();
    recorded.moveTo(recorded.atMs + (nowMs - this.#playedAtMs) * this.#speed);
    this.#playedAtMs = nowMs;
    if (recorded.atMs < recorded.endMs) {
      this.show();
      return;
    }
    this.stop();
    this.#end();
  }
}
