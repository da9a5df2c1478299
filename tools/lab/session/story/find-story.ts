/**
 * Finds the story and the mutant that an experiment names.
 *
 * @module
 */
import { InvalidValue } from '../../../../src/base/text/invalid-value.ts';
import { ESSAY_MUTANTS } from '../../../../src/sim/mutants/essay-mutants.ts';
import type { Mutant } from '../../../../src/sim/mutants/mutant.ts';
import { mutantNamed } from '../../../../src/sim/mutants/mutants.ts';
import { chapterNamed } from '../../essay/chapters.ts';
import type { Story } from '../../essay/story.ts';
import { exerciseNamed } from '../../exercises/exercises.ts';
import { type Experiment, isDirected } from '../../experiment/experiment.ts';

/** @throws RangeError */
export function storyOf({ plan }: Experiment): Story | null {
  if (plan === null || !('story' in plan)) return null;
  const found = chapterNamed(plan.story) ?? exerciseNamed(plan.story);
  if (found === undefined) throw new InvalidValue(`there is no chapter ${plan.story}`);
  return found.story;
}

/** @throws RangeError */
export function mutantOf({ rule }: Experiment): Mutant | null {
  if (rule === null) return null;
  const mutant = mutantNamed(rule) ?? ESSAY_MUTANTS.find(({ name }) => name === rule);
  if (mutant === undefined) throw new InvalidValue(`there is no rule ${rule}`);
  return mutant;
}

/** Returns whether election timers run out by themselves. */
export const hasTimers = (experiment: Experiment): boolean =>
  !isDirected(experiment) || storyOf(experiment)?.setting.hasTimers === true;
