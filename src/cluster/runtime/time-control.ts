/**
 * Slows down or stops the time of all nodes in this process, and lets it pass until a given event.
 *
 * @module
 */
import type { StepEnd, StepUntil } from '../common/actions/action.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { waitUntil } from '../common/rpc/wait-until.ts';
import type { ClusterTime } from '../common/time/cluster-time.ts';
import type { Pace } from '../common/time/pace.ts';
import type { Router } from '../router/router.ts';

export interface TimeControlParts {
  readonly pace: Pace;
  readonly router: Router;
  readonly clock: Pick<ClusterTime, 'runningMs' | 'later'>;
  /** Last reported term of each node. */
  readonly terms: () => ReadonlyMap<number, number>;
  /** Makes every node check the speed again. */
  readonly sendToNodes: () => void;
  /** Tells the nodes that their wall clocks have jumped. */
  readonly sendClocks: () => void;
}

/** Minimum speed. At a lower speed, an election would take too long to wait for. */
const SLOWEST = 0.001;
/**
 * Timeouts of a step: in the time between the nodes, and in real time for the caller. They are shorter than the timeout
 * of calls from other threads.
 */
const STEP_LIMIT_MS = 10_000;
const WAIT_LIMIT_MS = 100_000;
const REPORT_LIMIT_MS = 5_000;
/** Minimum time between two checks of a timeout that waits for stopped time. */
const MIN_CHECK_MS = 100;

export class TimeControl {
  readonly #parts: TimeControlParts;
  /** Current speed, or the last speed before time was stopped. */
  #goingSpeed = 1;
  #speedChanges = 0;
  #endPassing = (): void => {};

  constructor(parts: TimeControlParts) {
    this.#parts = parts;
  }

  /** Returns the current speed. 0: time stands still. */
  get(): number {
    return this.#parts.pace.speed;
  }

  get hasRealClocks(): boolean {
    return this.#parts.pace.hasRealClocks;
  }

  /**
   * @param speed null: the speed from before time was stopped
   * @param realClocks whether keys expire in real time, also during later steps
   * @throws ControlError `bad-value`
   */
  set(speed: number | null, realClocks = true): void {
    if (speed !== null && speed !== 0 && !(speed >= SLOWEST && speed <= 1)) {
      throw new ControlError('bad-value', `speed: expected 0, or ${SLOWEST} to 1, found ${speed}`);
    }
    const { pace, sendClocks } = this.#parts;
    this.#speedChanges++;
    pace.stopAt('none');
    const next = speed ?? this.#goingSpeed;
    if (speed !== null || next === 1) pace.keepRealClocks(realClocks && next < 1);
    this.#go(next);
    if ((next === 1 || pace.hasRealClocks) && pace.catchUp()) sendClocks();
    this.#endPassing();
  }

  /** Counts the calls of `set`. A step ends when this number changes. */
  get speedChanges(): number {
    return this.#speedChanges;
  }

  /** Returns the time between the nodes, in milliseconds. Only differences are meaningful. */
  passedMs(): number {
    return this.#parts.clock.runningMs() - this.#parts.pace.lostMs;
  }

  /** Stops time before a step. @throws ControlError `refused` during another step */
  stop(): void {
    if (this.#parts.pace.stopsAt !== 'none') throw new ControlError('refused', 'a step is under way');
    if (this.get() !== 0) this.#go(0);
  }

  /** Lets stopped time pass at full speed for `ms`, or until `interrupt` is called. */
  async pass(ms: number): Promise<void> {
    const { pace, clock } = this.#parts;
    const { speedChanges } = this;
    let cancelTimer = (): void => {};
    await new Promise<void>(resolve => {
      this.#endPassing = resolve;
      cancelTimer = clock.later(resolve, ms);
      pace.stopAt('followed');
      this.#setPace(1);
    });
    cancelTimer();
    if (this.#speedChanges !== speedChanges) return;
    pace.stopAt('none');
    this.#setPace(0);
  }

  /** Stops the time that `pass` lets pass. Does nothing at other times. */
  interrupt(): void {
    if (this.#parts.pace.stopNow('followed')) this.#endPassing();
  }

  /** Waits for `work`, but at most for `limitMs` of the time between the nodes. @throws ControlError `timeout`; any error of the work */
  async within<Result>(limitMs: number, what: string, work: Promise<Result>): Promise<Result> {
    const endMs = this.passedMs() + limitMs;
    let cancelTimer = (): void => {};
    const expired = new Promise<never>((_, reject) => {
      const check = (): void => {
        const leftMs = endMs - this.passedMs();
        if (leftMs <= 0) reject(new ControlError('timeout', `waited ${limitMs} ms for ${what}`));
        else cancelTimer = this.#parts.clock.later(check, Math.max(MIN_CHECK_MS, leftMs));
      };
      check();
    });
    return Promise.race([work, expired]).finally(() => cancelTimer());
  }

  /** Resolves when time stands still again. @throws ControlError `timeout` if no such event happens, `refused` */
  async step(until: StepUntil): Promise<StepEnd> {
    const { pace, router } = this.#parts;
    this.stop();
    const { speedChanges } = this;
    const isOverruled = (): boolean => this.#speedChanges !== speedChanges;
    const before = this.#parts.terms();
    router.stepping.soughtKind = until.kind === 'message' ? until.message : null;
    pace.stopAt(until.kind);
    this.#go(this.#goingSpeed);
    const limitMs = Math.min(WAIT_LIMIT_MS, STEP_LIMIT_MS / this.#goingSpeed);
    try {
      const what =
        until.kind === 'term' ? 'a new term' : `a message${until.message ? ` ${until.message}` : ''}`;
      await waitUntil(what, () => pace.stopsAt === 'none', limitMs);
    } finally {
      pace.stopAt('none');
      if (!isOverruled()) this.#go(0);
    }
    if (isOverruled()) throw new ControlError('refused', 'the speed was set during the step');
    if (until.kind === 'term') return this.#newTerm(before);
    const message = router.stepping.stoppedBy;
    if (message === null) throw new ControlError('refused', 'time was stopped by nothing');
    return { kind: 'message', message };
  }

  async #newTerm(before: ReadonlyMap<number, number>): Promise<StepEnd> {
    const changed = (): [number, number] | undefined =>
      [...this.#parts.terms()].find(([node, term]) => term !== (before.get(node) ?? 0));
    await waitUntil('the report of a new term', () => changed() !== undefined, REPORT_LIMIT_MS);
    const [node = 0, term = 0] = changed() ?? [];
    return { kind: 'term', node, term };
  }

  #go(speed: number): void {
    if (speed > 0) this.#goingSpeed = speed;
    this.#setPace(speed);
  }

  #setPace(speed: number): void {
    this.#parts.pace.set(speed);
    this.#parts.router.slowMotion.paceChanged();
    this.#parts.sendToNodes();
  }
}
