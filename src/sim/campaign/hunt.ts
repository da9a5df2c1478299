/**
 * Searches for the first ordinary seed that detects each mutant.
 *
 * @module
 */

import type { ViolationKind } from '../checks/violation.ts';
import { isExpected } from '../mutants/expected-kinds.ts';
import type { Mutant } from '../mutants/mutant.ts';
import type { PlanOptions } from '../plan/draw-plan.ts';
import type { SeedReport, SeedTask } from './seed-report.ts';

export interface Hunt {
  readonly mutant: Mutant;
  /** The first run that detected the mutant. Null if no seed has detected it. */
  readonly caught: {
    readonly seed: number;
    readonly kind: ViolationKind;
    /** Simulated time of the violation in the run of this seed. */
    readonly atMs: number;
    readonly message: string;
  } | null;
  readonly runs: number;
  /** Simulated time of all runs up to this point. */
  readonly simulatedMs: number;
  readonly elapsedMs: number;
}

export interface HuntOptions {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly plan: PlanOptions;
  /** Number of mutants that are hunted at the same time. */
  readonly threads: number;
  readonly play: (task: SeedTask) => Promise<SeedReport>;
  readonly onHunt?: (hunt: Hunt) => void;
}

export interface HuntResult {
  /** In the order of the mutants. */
  readonly hunts: readonly Hunt[];
  /** The runs that have failed without a mutant. */
  readonly failures: readonly SeedReport[];
}

/** A seed counts only if its violation is of an expected kind, and its run passes without the mutant. */
export async function huntMutants(mutants: readonly Mutant[], options: HuntOptions): Promise<HuntResult> {
  const { firstSeed, seeds, plan, play } = options;
  const controlRuns = new Map<number, Promise<SeedReport>>();
  const passesWithoutMutant = async (seed: number): Promise<boolean> => {
    const run = controlRuns.get(seed) ?? play({ seed, options: plan, mutant: null });
    controlRuns.set(seed, run);
    return (await run).violation === null;
  };
  const hunt = async (mutant: Mutant): Promise<Hunt> => {
    const spent = { runs: 0, simulatedMs: 0, elapsedMs: 0 };
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const { violation, simulatedMs, elapsedMs } = await play({ seed, options: plan, mutant: mutant.name });
      spent.runs += 1;
      spent.simulatedMs += simulatedMs;
      spent.elapsedMs += elapsedMs;
      if (violation !== null && isExpected(mutant, violation) && (await passesWithoutMutant(seed)))
        return { mutant, caught: { seed, ...violation }, ...spent };
    }
    return { mutant, caught: null, ...spent };
  };
  const hunts: Hunt[] = [];
  const waiting = mutants.entries();
  const lane = async (): Promise<void> => {
    for (const [at, mutant] of waiting) {
      const result = await hunt(mutant);
      hunts[at] = result;
      options.onHunt?.(result);
    }
  };
  await Promise.all(Array.from({ length: options.threads }, lane));
  const failures = (await Promise.all(controlRuns.values())).filter(({ violation }) => violation !== null);
  return { hunts, failures };
}
