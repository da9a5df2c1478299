/**
 * The part of a run's result that a campaign keeps. It is plain data, so it can be sent between threads.
 *
 * @module
 */

import { mutantNamed } from '../mutants/mutants.ts';
import { drawPlan, type PlanOptions } from '../plan/draw-plan.ts';
import type { Plan } from '../plan/plan.ts';
import { simulateWith } from '../simulate-with.ts';
import type { SimulationResult } from '../simulation.ts';

export interface SeedTask {
  readonly seed: number;
  readonly options: PlanOptions;
  /** Name of the mutant. Null: the unmodified code. */
  readonly mutant: string | null;
}

export interface SeedReport extends Omit<SimulationResult, 'plan'> {
  readonly seed: number;
  readonly nodes: number;
  /** Real time of the run on one core. */
  readonly elapsedMs: number;
}

export async function reportOf(
  plan: Plan,
  mutantName: string | null,
  onTraceLine?: (line: string) => void,
): Promise<SeedReport> {
  const mutant = mutantName === null ? null : (mutantNamed(mutantName) ?? null);
  const startedMs = performance.now();
  const { plan: _, ...result } = await simulateWith(
    mutant,
    plan,
    onTraceLine === undefined ? {} : { onTraceLine },
  );
  const elapsedMs = performance.now() - startedMs;
  const lastEvents = result.violation === null ? [] : result.lastEvents;
  return { ...result, lastEvents, seed: plan.seed, nodes: plan.nodes, elapsedMs };
}

export const runSeed = ({ seed, options, mutant }: SeedTask): Promise<SeedReport> =>
  reportOf(drawPlan(seed, options), mutant);
