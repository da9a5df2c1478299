/**
 * Sums up the runs of a campaign.
 *
 * @module
 */
import { COVERED } from '../coverage.ts';
import type { FaultName } from '../plan/plan.ts';
import type { SeedReport } from './seed-report.ts';

/** Number of times that an event happened, and number of runs in which it happened. */
export interface Occurrence {
  readonly what: string;
  readonly count: number;
  readonly runs: number;
}

export interface Summary {
  readonly runs: number;
  readonly passed: number;
  /** Number of runs without a violation in which too little happened to prove anything. They do not count as passed. */
  readonly vacuous: number;
  readonly failed: number;
  readonly simulatedMs: number;
  readonly busyMs: number;
  readonly events: number;
  readonly checks: number;
  readonly operations: number;
  readonly coverage: readonly Occurrence[];
  /** Events that never happened although they were possible. */
  readonly holes: readonly string[];
  /** The reasons why runs were vacuous, with the number of runs and their seeds. */
  readonly vacuousReasons: readonly {
    readonly reason: string;
    readonly runs: number;
    readonly seeds: readonly number[];
  }[];
}

export class Tally {
  readonly #counts = new Map<string, { count: number; runs: number }>();
  readonly #reasons = new Map<string, number[]>();
  #runs = 0;
  #vacuous = 0;
  #failed = 0;
  #simulatedMs = 0;
  #busyMs = 0;
  #events = 0;
  #checks = 0;
  #operations = 0;

  add(report: SeedReport): void {
    this.#runs += 1;
    this.#simulatedMs += report.simulatedMs;
    this.#busyMs += report.elapsedMs;
    this.#events += report.events;
    this.#checks += report.checks;
    this.#operations += report.operations;
    if (report.violation !== null) this.#failed += 1;
    else if (report.vacuous !== null) {
      this.#vacuous += 1;
      this.#reasons.getOrInsert(report.vacuous, []).push(report.seed);
    }
    for (const [what, count] of Object.entries(report.coverage)) {
      if (count === 0) continue;
      const known = this.#counts.getOrInsertComputed(what, () => ({ count: 0, runs: 0 }));
      known.count += count;
      known.runs += 1;
    }
  }

  get runs(): number {
    return this.#runs;
  }

  /** @param faults the allowed kinds of fault; other kinds are not reported as missing */
  summary(faults: readonly FaultName[]): Summary {
    const coverage = COVERED.map(what => ({ what, count: 0, runs: 0, ...this.#counts.get(what) }));
    const isPossible = (what: string): boolean =>
      !what.startsWith('fault-') || faults.some(fault => what === `fault-${fault}`);
    return {
      runs: this.#runs,
      passed: this.#runs - this.#failed - this.#vacuous,
      vacuous: this.#vacuous,
      failed: this.#failed,
      simulatedMs: this.#simulatedMs,
      busyMs: this.#busyMs,
      events: this.#events,
      checks: this.#checks,
      operations: this.#operations,
      coverage,
      holes: coverage.filter(({ what, count }) => count === 0 && isPossible(what)).map(({ what }) => what),
      vacuousReasons: [...this.#reasons]
        .map(([reason, seeds]) => ({ reason, runs: seeds.length, seeds: seeds.toSorted((a, b) => a - b) }))
        .sort((a, b) => b.runs - a.runs || (a.reason < b.reason ? -1 : 1)),
    };
  }
}
