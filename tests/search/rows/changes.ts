/** Interrupts each change of the members at each of its steps. No case uses the seed. */
import { CHANGES } from '../../sim/changes/changes.ts';
import { failuresOf, nameOf, trialsOf } from '../../sim/changes/trial.ts';
import { sweepOf } from '../search.ts';

/** Only a run of a change tells how many trials it has. So a case is a fixed share of them. */
const PARTS = 7;

const CASES = Array.from({ length: PARTS }, (_, part) =>
  CHANGES.flatMap(change => [false, true].map(hasLoad => ({ change, hasLoad, part }))),
).flat();

export const { cases, run } = sweepOf(
  CASES,
  ({ change, hasLoad, part }) => `${nameOf(change, hasLoad)}, part ${part + 1}`,
  async ({ change, hasLoad, part }) => {
    const trials = await trialsOf(change, hasLoad);
    const failures = await failuresOf(trials.filter(({ variant }) => variant % PARTS === part));
    if (failures.length > 0) throw new Error(failures.join('\n'));
  },
);
