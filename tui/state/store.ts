/**
 * The state outside of React. Input changes the state at once, but the screen is updated only a limited number of times
 * per second.
 *
 * @module
 */
import type { State } from './state.js';

/** Minimum time between two frames after input, also while a key repeats. */
const INPUT_GAP_MS = 33;
/** Minimum time between two frames after a status: ten frames a second. */
const STATUS_GAP_MS = 100;
/** Maximum share of the time for drawing. If frames take long because the machine is busy, fewer frames are drawn. */
const DRAWING_SHARE = 0.06;
const MAX_STATUS_GAP_MS = 500;
/** Weight of the newest frame in the average, so that a single slow frame changes little. */
const NEWEST_WEIGHT = 0.2;

export class StateStore {
  #state: State;
  #shown: State;
  readonly #now: () => number;
  readonly #listeners = new Set<() => void>();
  #lastShownMs = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | null = null;
  #dueMs = 0;
  /** Average time to draw a frame. */
  #drawingMs = 0;

  /** @param now returns milliseconds of a monotonic clock */
  constructor(state: State, now: () => number = () => performance.now()) {
    this.#state = state;
    this.#shown = state;
    this.#now = now;
  }

  get state(): State {
    return this.#state;
  }

  /** Returns the state on the screen. */
  readonly shown = (): State => this.#shown;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** Sets the next state and schedules a frame. After input, the frame is drawn at once if possible. */
  set(state: State, cause: 'input' | 'status'): void {
    if (state === this.#state) return;
    this.#state = state;
    const gapMs = cause === 'input' ? INPUT_GAP_MS : this.#statusGapMs();
    const dueMs = this.#lastShownMs + gapMs;
    const waitMs = dueMs - this.#now();
    if (waitMs > 0 && this.#timer !== null && dueMs >= this.#dueMs) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#dueMs = dueMs;
    if (waitMs <= 0) this.#show();
    else this.#timer = setTimeout(() => this.#show(), waitMs);
  }

  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#listeners.clear();
  }

  #show(): void {
    this.#timer = null;
    this.#lastShownMs = this.#now();
    if (this.#shown === this.#state) return;
    this.#shown = this.#state;
    for (const listener of this.#listeners) listener();
    const tookMs = this.#now() - this.#lastShownMs;
    this.#drawingMs += NEWEST_WEIGHT * (tookMs - this.#drawingMs);
  }

  #statusGapMs(): number {
    return Math.max(STATUS_GAP_MS, Math.min(MAX_STATUS_GAP_MS, this.#drawingMs / DRAWING_SHARE));
  }
}
