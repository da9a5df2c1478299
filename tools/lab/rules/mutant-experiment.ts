/**
 * The experiment for a mutant of the simulator. Only the lab's worker may import this module, because it loads the whole store.
 *
 * @module
 */
import { mutantNamed } from '../../../src/sim/mutants/mutants.js';
import { DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.js';
import { KNOWN_SEEDS } from './known-seeds.js';

/** Returns the run of the simulator that detects a mutant. @throws RangeError */
export function experimentWithMutant(name: string): Experiment {
  const mutant = mutantNamed(name);
  const seed = KNOWN_SEEDS[name];
  if (mutant === undefined || seed === undefined) throw new RangeError(`there is no rule ${name}`);
  return { ...DEFAULT_EXPERIMENT, seed, rule: name, plan: { drawn: { allFaults: true, ...mutant.plan } } };
}
