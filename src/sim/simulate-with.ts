/**
 * Runs one plan, optionally with a mutant.
 *
 * @module
 */
import { type Mutant, withMutant } from './mutants/mutant.ts';
import type { Plan } from './plan/plan.ts';
import { type SimulationOptions, type SimulationResult, simulate } from './simulation.ts';

export function simulateWith(
  mutant: Mutant | null,
  plan: Plan,
  options: SimulationOptions = {},
): Promise<SimulationResult> {
  return withMutant(mutant, () => simulate(plan, options));
}
