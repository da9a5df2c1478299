/**
 * Runs a plan from beginning to end on the simulated machine.
 *
 * 1. Safety phase: all faults of the plan happen, and the judge checks every step.
 * 2. Liveness phase: a healthy majority must serve, and all its nodes must reach the same state.
 * 3. The harness judges the history of the clients.
 *
 * @module
 */

import { catchUncaught } from '../base/text/bug-outlet.ts';
import { setSmallThresholds } from '../store/thresholds.ts';
import { Violation } from './checks/violation.ts';
import { FaultRunner } from './fault-runner.ts';
import { Liveness, type Phases } from './liveness.ts';
import { Machine, type MachineOptions } from './machine/machine.ts';
import { isShrunk } from './machine/node-settings.ts';
import { Observers } from './observers/observers.ts';
import type { Plan } from './plan/plan.ts';
import { PlannedLoad } from './planned-load.ts';
import { TraceRecorder } from './trace-recorder.ts';

export interface SimulationOptions extends MachineOptions {
  /** Receives every event as a line of text. */
  readonly onTraceLine?: (line: string) => void;
}

export interface SimulationResult {
  readonly plan: Plan;
  readonly violation: Pick<Violation, 'kind' | 'atMs' | 'message'> | null;
  /** Explains why the run proves little although there was no violation. Null: the run counts. */
  readonly vacuous: string | null;
  readonly simulatedMs: number;
  readonly events: number;
  readonly checks: number;
  readonly operations: number;
  readonly traceHash: string;
  readonly coverage: Readonly<Record<string, number>>;
  /** The last events of the run, as text. */
  readonly lastEvents: readonly string[];
}

/** This many events within this window mean that the nodes make no progress. */
const STORM_EVENTS = 200_000;
const STORM_WINDOW_MS = 500;
const GRACE_MS = 10_000;
const GRACE_STEP_MS = 500;

export class Simulation {
  readonly machine: Machine;
  readonly load: PlannedLoad;
  /** Resolves when the nodes have started. The first phase sets it. */
  started: Promise<unknown> = Promise.resolve();
  readonly #observers: Observers;
  readonly #faults: FaultRunner;
  readonly #trace: TraceRecorder;
  #stormAt = STORM_EVENTS;
  #stormCheckedMs = 0;

  /** The thresholds of the plan hold for the whole thread until `run` returns, or `end` is called. */
  constructor(plan: Plan, options: SimulationOptions = {}) {
    setSmallThresholds(isShrunk(plan));
    const machine = new Machine(plan, options);
    this.machine = machine;
    this.#trace = new TraceRecorder(options.onTraceLine ?? null);
    machine.listen({
      traced: ({ index }, event) => this.#trace.add(machine.time.now(), index, event),
      reported: ({ index }, report) => this.#trace.report(machine.time.now(), index, report),
    });
    this.load = new PlannedLoad(machine);
    this.#faults = new FaultRunner(machine);
    this.#observers = new Observers(machine);
  }

  async run(): Promise<SimulationResult> {
    const { plan, time, coverage, failWith } = this.machine;
    using _uncaught = catchUncaught(failWith);
    await time.within(() => this.#runPhases()).catch(failWith);
    // Node.js reports unhandled rejections only when its event loop runs.
    await new Promise(resolve => setImmediate(resolve));
    this.end();
    const violation = this.machine.violation?.data ?? null;
    return {
      plan,
      violation,
      vacuous: violation === null ? this.#vacuous() : null,
      simulatedMs: time.now(),
      events: time.queue.scheduled,
      checks: this.machine.checks,
      operations: this.load.history.length,
      traceHash: this.#trace.hash,
      coverage: coverage.counts(),
      lastEvents: this.#trace.lastLines(),
    };
  }

  end(): void {
    setSmallThresholds(false);
  }

  async #runPhases(): Promise<void> {
    const isBroken = (): boolean => {
      this.#checkForStorm();
      return this.machine.violation !== null;
    };
    for (const untilMs of this.phases()) if (!(await this.machine.time.runUntil(untilMs, isBroken))) return;
  }

  /** Runs all phases. The caller must be in virtual time. @throws Violation */
  *phases(): Phases {
    const { plan, runtime, time, failWith } = this.machine;
    this.started = runtime.start().catch(failWith);
    this.load.start();
    this.#observers.start();
    this.#faults.schedule();
    yield plan.safetyMs;
    // A kind of fault that was impossible so far gets a little more time, because other faults have ended by then.
    while (this.#faults.missing.length > 0 && time.now() < plan.safetyMs + GRACE_MS)
      yield time.now() + GRACE_STEP_MS;
    this.#faults.stop();
    this.#observers.stop();
    yield* new Liveness(this.machine, this.#faults, this.load, this.#observers).run();
    this.#observers.check();
    this.load.check();
  }

  get traceHash(): string {
    return this.#trace.hash;
  }

  /** Detects nodes that keep each other busy forever without making progress. */
  #checkForStorm(): void {
    const { nowMs, scheduled } = this.machine.time.queue;
    if (scheduled <= this.#stormAt) return;
    const sinceMs = nowMs - this.#stormCheckedMs;
    if (sinceMs < STORM_WINDOW_MS) {
      const what = `${STORM_EVENTS} events within ${Math.round(sinceMs)} ms; ${this.machine.group.describe()}`;
      throw new Violation('no-progress', nowMs, what);
    }
    this.#stormAt = scheduled + STORM_EVENTS;
    this.#stormCheckedMs = nowMs;
  }

  #vacuous(): string | null {
    if (this.load.doubt !== null) return `linearizability was not tested: ${this.load.doubt}`;
    const [kind] = this.#faults.missing;
    return kind === undefined ? null : `fault ${kind} never happened`;
  }
}

export const simulate = (plan: Plan, options: SimulationOptions = {}): Promise<SimulationResult> =>
  new Simulation(plan, options).run();
