/**
 * A kind of probe: what its clients do, and how its calls are checked.
 *
 * @module
 */
import type { Findings } from '../guarantees/findings.ts';
import { type Operation, stepOf } from '../history/history.ts';
import type { Probe } from './probe.ts';

export interface Scene {
  /** Must end soon when all its calls fail. */
  play(probe: Probe): Promise<void>;
  /** Pure. It must accept a probe that has ended at any point. */
  check(calls: ProbeCalls, findings: Findings): void;
}

/** The recorded calls of one probe, in the order in which they began. */
export class ProbeCalls {
  readonly all: readonly Operation[];
  /** False if somebody has set the clocks of the nodes. */
  readonly trustsClocks: boolean;

  constructor(operations: readonly Operation[], trustsClocks: boolean) {
    this.all = operations.toSorted((a, b) => a.callNs - b.callNs);
    this.trustsClocks = trustsClocks;
  }

  sent(...steps: readonly string[]): readonly Operation[] {
    return this.all.filter(operation => steps.includes(stepOf(operation)));
  }

  answered(...steps: readonly string[]): readonly Operation[] {
    return this.sent(...steps).filter(({ ok }) => ok === true);
  }
}

/** A call with an unknown outcome never ends. */
export const endNs = ({ returnNs }: Operation): number => returnNs ?? Number.POSITIVE_INFINITY;

export const endedBefore = (first: Operation, second: Operation): boolean => endNs(first) < second.callNs;

export const listOf = (field: Operation['value'] | Operation['output']): readonly string[] =>
  Array.isArray(field) ? field.map(String) : [];
