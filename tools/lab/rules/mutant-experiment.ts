/**
 * The experiment for a mutant of the simulator. Only the lab's worker may import this module, because it loads the whole store.
 *
 * @module
 */
import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import { mutantNamed } from '../../../src/sim/mutants/mutants.ts';
import type { PlanOptions } from '../../../src/sim/plan/draw-plan.ts';
import { DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.ts';
import { KNOWN_SEEDS } from './known-seeds.ts';

/** Half of four nodes is no majority, and `SPOP` is among the commands of every type. */
const PLAN: PlanOptions = { allFaults: true, nodes: 4, workloads: ['register'], everyType: true };

/** Returns the run of the simulator that detects a mutant. @throws RangeError */
export function experimentWithMutant(name: string): Experiment {
  const seed = KNOWN_SEEDS[name];
  if (mutantNamed(name) === undefined || seed === undefined)
    throw new InvalidValue(`there is no rule ${name}`);
  return { ...DEFAULT_EXPERIMENT, seed, rule: name, plan: { drawn: PLAN } };
}
