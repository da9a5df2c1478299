/** Holds each lasting fault for a long time, and checks progress, memory and recovery. */
import { runTrial } from '../../sim/endurance/trial.ts';
import { nameOf, TRIALS } from '../../sim/endurance/trials.ts';
import { sweepOf } from '../search.ts';

export const { cases, run } = sweepOf(TRIALS, nameOf, (trial, seed) => runTrial({ ...trial, seed }));
