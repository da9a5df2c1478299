/**
 * The state outside of React. Input changes the state at once, but the screen is updated only a limited number of times
 * per second.
 *
 * @module
 */
import { activeFaults } from '../../src/explain/view/faults.ts';
import type { State } from './state.ts';

/** `input`: the user waits for the change. `status`: the cluster has reported. `motion`: the next frame of a movement is due. */
export type Cause = 'input' | 'status' | 'motion';

/** Minimum time between two frames after input, also while a key repeats. */
const INPUT_GAP_MS = 25;
/** Minimum time between two frames while something happens that the user wants to follow, such as an election. */
const EVENT_GAP_MS = 100;
/** Minimum time between two frames in which only figures and timers change. */
const FIGURES_GAP_MS = 500;
/** The same while the ring moves, and nothing has happened for a while. */
const RESTING_FIGURES_GAP_MS = 1_000;
/** Maximum share of the time for drawing. If frames take long, because the screen is large or the machine busy, fewer frames are drawn. */
const EVENT_SHARE = 0.25;
const FIGURES_SHARE = 0.025;
const MAX_EVENT_GAP_MS = 1_000;
const MAX_FIGURES_GAP_MS = 2_000;
/** Time after a key or an event in which figures are drawn at their full rate, because they show its effects. */
const ATTENTION_MS = 3_000;
/** Weight of the newest frame in the average, so that a single slow frame changes little. */
const NEWEST_WEIGHT = 0.2;

const knownSituations = new WeakMap<object, string>();

/** Returns a text that changes with the roles of the nodes, the speed, and the number of faults. */
function situationOf({ status }: State): string {
  if (status === null) return '';
  const known = knownSituations.get(status);
  if (known !== undefined) return known;
  const roles = status.nodes.map(({ state, raft }) => `${state} ${raft?.role} ${raft?.term}`);
  const situation = `${status.leader} ${status.speed} ${activeFaults(status).length} ${roles}`;
  knownSituations.set(status, situation);
  return situation;
}

/** Whether more than figures has changed, or the user watches the messages travel. */
function isEventful(before: State, after: State): boolean {
  const speed = after.status?.speed ?? 1;
  const isMoving = speed > 0 && (speed < 1 || after.tour?.state === 'acting');
  const isSameText = before.events.nextId === after.events.nextId && before.phase.kind === after.phase.kind;
  return isMoving || !isSameText || situationOf(before) !== situationOf(after);
}

export class StateStore {
  #state: State;
  #shown: State;
  #motionMs: number;
  /** Time of the last frame that drew all panels. */
  #lastFullMs = Number.NEGATIVE_INFINITY;
  readonly #now: () => number;
  readonly #listeners = new Set<() => void>();
  #lastShownMs = Number.NEGATIVE_INFINITY;
  /** Time of the last frame that input has caused. A key does not wait for the gap after other frames. */
  #lastInputMs = Number.NEGATIVE_INFINITY;
  #attentionEndMs = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | null = null;
  #dueMs = 0;
  /** Average time to draw a frame. */
  #drawingMs = 0;
  #isHeld = false;

  /** @param now returns milliseconds of a monotonic clock */
  constructor(state: State, now: () => number = () => performance.now()) {
    this.#state = state;
    this.#shown = state;
    this.#motionMs = state.nowMs;
    this.#now = now;
  }

  get state(): State {
    return this.#state;
  }

  /** Returns the state on the screen. */
  readonly shown = (): State => this.#shown;

  /** Returns the time by which the messages in the ring move. It advances more often than the state on the screen. */
  readonly motionMs = (): number => this.#motionMs;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** Sets the next state and schedules a frame. After input, the frame is drawn at once if possible. */
  set(state: State, cause: Cause): void {
    if (state === this.#state) return;
    this.#state = state;
    if (!this.#isHeld) this.#schedule(cause);
  }

  /** Handles input that has arrived together, such as a flick of the wheel, with one frame. */
  together(handle: () => void): void {
    const before = this.#state;
    this.#isHeld = true;
    try {
      handle();
    } finally {
      this.#isHeld = false;
    }
    if (this.#state !== before) this.#schedule('input');
  }

  #schedule(cause: Cause): void {
    const gapMs =
      cause === 'motion' ? Math.min(MAX_EVENT_GAP_MS, this.#drawingMs / EVENT_SHARE) : this.#statusGapMs();
    const dueMs = cause === 'input' ? this.#lastInputMs + INPUT_GAP_MS : this.#lastShownMs + gapMs;
    const waitMs = dueMs - this.#now();
    if (waitMs > 0 && this.#timer !== null && dueMs >= this.#dueMs) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#dueMs = dueMs;
    if (waitMs <= 0) this.#show(cause);
    else this.#timer = setTimeout(() => this.#show(cause), waitMs);
  }

  /** Call this when a frame has been drawn. */
  readonly drawn = (): void => {
    const tookMs = Math.min(MAX_EVENT_GAP_MS, this.#now() - this.#lastShownMs);
    if (this.#lastShownMs > Number.NEGATIVE_INFINITY)
      this.#drawingMs += NEWEST_WEIGHT * (tookMs - this.#drawingMs);
  };

  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#listeners.clear();
  }

  #show(cause: Cause): void {
    this.#timer = null;
    this.#lastShownMs = this.#now();
    if (cause === 'input') this.#lastInputMs = this.#lastShownMs;
    if (cause === 'input' || isEventful(this.#shown, this.#state))
      this.#attentionEndMs = this.#lastShownMs + ATTENTION_MS;
    this.#motionMs = this.#state.nowMs;
    if (cause === 'motion' && this.#canFiguresWait()) this.#schedule('status');
    else {
      this.#shown = this.#state;
      this.#lastFullMs = this.#lastShownMs;
    }
    for (const listener of this.#listeners) listener();
  }

  /** Whether a frame needs to move only the messages in the ring, which costs much less than all panels. */
  #canFiguresWait(): boolean {
    const { write, cursor, jobs } = this.#state;
    const isBusy = write !== null || cursor !== null || jobs.length > 0;
    const isResting = this.#lastShownMs >= this.#attentionEndMs && !isBusy;
    return isResting && this.#lastShownMs - this.#lastFullMs < RESTING_FIGURES_GAP_MS;
  }

  #statusGapMs(): number {
    const { status } = this.#state;
    if ((status?.leader ?? null) !== (this.#shown.status?.leader ?? null)) return INPUT_GAP_MS;
    // The threads of a new cluster need the processor until they run.
    if (status?.term === 0 && status.nodes.some(({ state }) => state === 'starting')) return MAX_EVENT_GAP_MS;
    const eventGapMs = Math.min(MAX_EVENT_GAP_MS, this.#drawingMs / EVENT_SHARE);
    if (isEventful(this.#shown, this.#state)) return Math.max(EVENT_GAP_MS, eventGapMs);
    if (this.#state.isResting) return MAX_FIGURES_GAP_MS;
    const isWatched = this.#lastShownMs < this.#attentionEndMs;
    const figuresGapMs = Math.min(MAX_FIGURES_GAP_MS, this.#drawingMs / FIGURES_SHARE);
    return Math.max(FIGURES_GAP_MS, isWatched ? eventGapMs : figuresGapMs);
  }
}
