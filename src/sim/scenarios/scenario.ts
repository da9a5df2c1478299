/**
 * Scenarios are handwritten plans. Each reproduces a situation in which Raft implementations have failed, and defines the expected result.
 *
 * A violation fails a scenario like any other run. A scenario also defines what must happen at least, so that it cannot pass without testing
 * anything, and what must not happen too often.
 *
 * @module
 */
import type { Covered } from '../coverage.ts';
import type { Fault, Plan, SimulatedFaultKind } from '../plan/plan.ts';
import type { SimulationResult } from '../simulation.ts';

export interface Scenario {
  readonly name: string;
  /** Describes the situation and the expected result. */
  readonly story: string;
  /** Origin of the scenario, such as a system in which this situation caused a failure. */
  readonly source: string;
  readonly plan: Plan;
  readonly atLeast: Expectation;
  readonly atMost: Expectation;
}

export type Expectation = Readonly<Partial<Record<Covered, number>>>;

type PlanChanges = Partial<Omit<Plan, 'workload' | 'network'>> & {
  readonly workload?: Partial<Plan['workload']>;
  readonly network?: Partial<Plan['network']>;
};

/** Returns a plan for five nodes on a good network under steady load, without faults. Scenarios are based on it. */
export function faultlessPlan({ workload, network, ...changes }: PlanChanges = {}): Plan {
  return {
    seed: 1,
    nodes: 5,
    spares: 0,
    tickMs: 50,
    electionTicks: 6,
    safetyMs: 20_000,
    syncMs: 1,
    turnDelayMs: 0,
    snapshotEntries: 400,
    tailEntries: 20,
    messageBytes: 1024 * 1024,
    faults: [],
    healOnlyQuorum: false,
    ...changes,
    network: {
      encoded: true,
      minMs: 0.2,
      meanMs: 1,
      drop: 0,
      duplicate: 0,
      reorder: 0,
      reorderMs: 0,
      ...network,
    },
    workload: {
      clients: 8,
      operationsPerSecond: 60,
      registers: 4,
      scripts: false,
      collections: false,
      timeoutMs: 1500,
      takers: 0,
      everyType: false,
      ...workload,
    },
  };
}

export const fault = (atMs: number, forMs: number, kind: SimulatedFaultKind): Fault => ({
  atMs,
  forMs,
  ...kind,
});

/** Returns the same fault several times at a regular interval. */
export const repeated = (
  { from, every, times }: { readonly from: number; readonly every: number; readonly times: number },
  make: (atMs: number, round: number) => Fault | readonly Fault[],
): Fault[] => Array.from({ length: times }, (_, round) => make(from + round * every, round)).flat();

/** Returns the expectations that were not met. Empty: the scenario passed. */
export function complaintsOf(scenario: Scenario, result: SimulationResult): readonly string[] {
  const { violation, coverage } = result;
  if (violation !== null)
    return [`${violation.kind} at ${violation.atMs.toFixed(0)} ms: ${violation.message}`];
  const complaints: string[] = [];
  for (const [what, min] of Object.entries(scenario.atLeast)) {
    const count = coverage[what] ?? 0;
    if (count < min) complaints.push(`${what} ${count}×, expected at least ${min}`);
  }
  for (const [what, max] of Object.entries(scenario.atMost)) {
    const count = coverage[what] ?? 0;
    if (count > max) complaints.push(`${what} ${count}×, expected at most ${max}`);
  }
  return complaints;
}
