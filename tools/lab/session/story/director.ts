/**
 * Plays a story in virtual time: it executes the lines, waits for the conditions, and knows the current caption.
 *
 * @module
 */
import type { EventQueue } from '../../../../src/sim/event-queue.ts';
import { captionOf, type Direction, type Facts, type Story } from '../../essay/story.ts';

/** Interval at which a condition is tested. Each step also begins with this pause, so that its caption appears before its first action. */
const POLL_MS = 1;
/** A story fails if one of its conditions does not hold within this time. */
const LIMIT_MS = 3_000;
/** The last picture stays this long, so that the last messages have arrived. */
const END_MS = 10;

export interface StoryStep {
  readonly fromMs: number;
  readonly caption: string;
}

export interface DirectorParts {
  readonly queue: EventQueue;
  readonly facts: () => Facts;
  readonly execute: (line: string) => void;
}

export class Director {
  /** The steps that have begun. */
  readonly steps: StoryStep[] = [];
  readonly #parts: DirectorParts;
  #state: 'playing' | 'over' | 'stuck' | 'stopped' = 'playing';

  constructor(story: Story, parts: DirectorParts) {
    this.#parts = parts;
    const waits = this.#play(story);
    const goOn = (): void => {
      if (this.#state !== 'playing') return;
      const { done, value } = waits.next();
      if (done !== true) parts.queue.after(value, goOn);
    };
    parts.queue.after(POLL_MS, goOn);
  }

  get state(): 'playing' | 'over' | 'stuck' | 'stopped' {
    return this.#state;
  }

  /** Null before the first step, and after the user has taken over. */
  get caption(): string | null {
    return this.#state === 'stopped' ? null : (this.steps.at(-1)?.caption ?? null);
  }

  /** Leaves the rest of the run to the user. */
  stop(): void {
    this.#state = 'stopped';
  }

  /** Yields the milliseconds to wait. */
  *#play({ setup, steps }: Story): Generator<number, void> {
    yield* this.#follow(setup);
    for (const step of steps) {
      this.steps.push({ fromMs: this.#parts.queue.nowMs, caption: captionOf(step, this.#parts.facts()) });
      yield* this.#follow([POLL_MS, ...step.run]);
    }
    yield END_MS;
    this.#state = 'over';
  }

  *#follow(directions: readonly Direction[]): Generator<number, void> {
    for (const direction of directions) {
      if (typeof direction === 'number') yield direction;
      else if (typeof direction === 'string') {
        this.#parts.execute(direction);
        yield 0;
      } else {
        let waitedMs = 0;
        do {
          if (waitedMs >= LIMIT_MS) this.#state = 'stuck';
          yield POLL_MS;
          waitedMs += POLL_MS;
        } while (!direction.until(this.#parts.facts()) && waitedMs !== direction.atMostMs);
      }
    }
  }
}
