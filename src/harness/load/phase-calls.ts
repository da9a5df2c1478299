/**
 * The measured calls of a test, grouped by phase and operation.
 *
 * @module
 */
import type { Gap } from './gaps.ts';
import { type EndedCall, Tally } from './window-figures.ts';

interface PhaseCall extends EndedCall {
  readonly phase: string;
  readonly op: string;
  readonly callMs: number;
}

interface Phase {
  readonly byOperation: Map<string, Tally>;
  fromMs: number;
  toMs: number;
}

export class PhaseCalls {
  readonly #phases = new Map<string, Phase>();

  add(call: PhaseCall): void {
    const { op, callMs, returnMs } = call;
    const phase: Phase = this.#phases.get(call.phase) ?? {
      byOperation: new Map(),
      fromMs: callMs,
      toMs: returnMs,
    };
    this.#phases.set(call.phase, phase);
    phase.fromMs = Math.min(phase.fromMs, callMs);
    phase.toMs = Math.max(phase.toMs, returnMs);
    const tally = phase.byOperation.get(op) ?? new Tally();
    phase.byOperation.set(op, tally);
    tally.add(call);
  }

  /** The phases that have calls, in the order of the history. */
  get phases(): readonly string[] {
    return [...this.#phases.keys()];
  }

  /** Returns the period from the first call to the last reply. It is empty if the phases have no call. */
  periodOf(phases = this.phases): Gap {
    const parts = this.#named(phases);
    if (parts.length === 0) return { fromMs: 0, toMs: 0 };
    return {
      fromMs: Math.min(...parts.map(({ fromMs }) => fromMs)),
      toMs: Math.max(...parts.map(({ toMs }) => toMs)),
    };
  }

  operationsOf(phases: readonly string[]): readonly string[] {
    const names = new Set(this.#named(phases).flatMap(({ byOperation }) => [...byOperation.keys()]));
    return [...names].sort((a, b) => a.localeCompare(b));
  }

  select(phases = this.phases, isWanted: (op: string) => boolean = () => true): readonly Tally[] {
    return this.#named(phases)
      .flatMap(({ byOperation }) => [...byOperation])
      .flatMap(([op, tally]) => (isWanted(op) ? [tally] : []));
  }

  #named(phases: readonly string[]): readonly Phase[] {
    return phases.flatMap(name => this.#phases.get(name) ?? []);
  }
}
