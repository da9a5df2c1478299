import { asViolation, type Violation } from '../../../src/sim/checks/violation.ts';
import { type Random, randomFor } from '../../../src/sim/random.ts';
import type { World } from '../../../src/sim/spec/protocol.ts';
import { setSmallThresholds } from '../../../src/store/thresholds.ts';
import { drawCores } from './cores.ts';
import { Drivers } from './drivers.ts';
import { Schedule } from './schedule.ts';

const SUBJECTS = { cores: drawCores, drivers: (random: Random) => new Drivers(random) };

export type SubjectName = keyof typeof SUBJECTS;

export const SUBJECT_NAMES = Object.keys(SUBJECTS) as readonly SubjectName[];

/** The same seed always gives the same schedule. */
export function play(
  name: SubjectName,
  seed: number,
): { readonly violation: Violation | null; readonly world: World } {
  const random = randomFor(seed, 'faults');
  setSmallThresholds(random.chance(0.3));
  const subject = SUBJECTS[name](random);
  const { world } = subject.judge;
  try {
    new Schedule(subject, random).play();
    return { violation: null, world };
  } catch (error) {
    return { violation: asViolation(error, 0), world };
  } finally {
    setSmallThresholds(false);
  }
}
