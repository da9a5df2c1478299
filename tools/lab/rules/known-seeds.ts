/**
 * Seeds whose runs show the damage of a broken rule quickly. `npm run seeds` updates them.
 *
 * @module
 */
import { mutantNamed } from '../../../src/sim/mutants/mutants.js';
import { DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.js';

/** For the rules that have their own faults. The default is 1. */
export const RULE_SEEDS: Readonly<Record<string, number>> = {
  'vote-ignores-log-length': 3,
};

/** For mutants in runs with all kinds of fault. */
export const KNOWN_SEEDS: Readonly<Record<string, number>> = {
  'learner-counts': 2,
  'leader-counts-itself-before-sync': 1,
  'draws-by-itself': 1,
  'own-vote-before-sync': 2,
  'term-not-stored': 2,
  'election-by-half': 1,
};

/** Returns the run of the simulator that detects a mutant. @throws RangeError */
export function experimentWithMutant(name: string): Experiment {
  const mutant = mutantNamed(name);
  const seed = KNOWN_SEEDS[name];
  if (mutant === undefined || seed === undefined) throw new RangeError(`there is no rule ${name}`);
  return { ...DEFAULT_EXPERIMENT, seed, rule: name, plan: { drawn: { allFaults: true, ...mutant.plan } } };
}
