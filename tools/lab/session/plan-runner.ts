/**
 * Runs the events of a simulation in parts, through the phases of its plan, and notes why the run has ended.
 *
 * @module
 */
import { asViolation, type ViolationKind } from '../../../src/sim/checks/violation.ts';
import type { VirtualTime } from '../../../src/sim/machine/virtual-time.ts';
import type { Simulation, SimulationResult } from '../../../src/sim/simulation.ts';

/** A plan checks these at its end, and expects that only its own clients and faults took part. They say nothing once a user has acted. */
const OF_UNTOUCHED_PLANS: ReadonlySet<ViolationKind> = new Set([
  'not-linearizable',
  'guarantee-broken',
  'taken-twice',
  'item-lost',
  'no-progress',
  'not-converged',
  'log-time',
] as const);

export type SessionViolation = NonNullable<SimulationResult['violation']>;

export class PlanRunner {
  readonly #simulation: Simulation;
  readonly #time: VirtualTime;
  readonly #isUntouched: () => boolean;
  readonly #phases: Generator<number, void>;
  #phaseEndMs = 0;
  #hasEnded = false;
  #violation: SessionViolation | null = null;

  /**
   * Begins the first phase.
   *
   * @param isUntouched returns whether the user has not acted yet
   */
  constructor(simulation: Simulation, isUntouched: () => boolean) {
    this.#simulation = simulation;
    this.#time = simulation.machine.time;
    this.#isUntouched = isUntouched;
    this.#phases = simulation.phases();
    this.#time.clock.enter();
    this.#nextPhase();
    this.#time.clock.leave();
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get violation(): SessionViolation | null {
    return this.#simulation.machine.violation?.data ?? this.#violation;
  }

  /** If a broken rule leaves a state that makes a node throw an error, the run ends. */
  runUntil(untilMs: number, isEnough: () => boolean): Promise<void> {
    return this.#time.within(() => this.#runUntil(untilMs, isEnough).catch(error => this.#endWith(error)));
  }

  async #runUntil(untilMs: number, isEnough: () => boolean): Promise<void> {
    while (!this.#hasEnded) {
      const isReached = await this.#time.runUntil(Math.min(untilMs, this.#phaseEndMs), isEnough);
      if (!isReached || this.#phaseEndMs > untilMs) return;
      this.#nextPhase();
    }
  }

  #nextPhase(): void {
    try {
      const { value, done } = this.#phases.next();
      this.#hasEnded = done === true;
      if (typeof value === 'number') this.#phaseEndMs = value;
    } catch (error) {
      this.#endWith(error);
    }
  }

  #endWith(error: unknown): void {
    this.#hasEnded = true;
    const violation = asViolation(error, this.#time.now()).data;
    if (this.#isUntouched() || !OF_UNTOUCHED_PLANS.has(violation.kind)) this.#violation ??= violation;
  }
}
