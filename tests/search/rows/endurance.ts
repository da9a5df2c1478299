/** Holds each lasting fault for a long time, and checks progress, memory and recovery. */
import { runTrial } from '../../sim/endurance/trial.js';
import { nameOf, TRIALS } from '../../sim/endurance/trials.js';
import { sweepOf } from '../search.js';

export const { cases, run } = sweepOf(TRIALS, nameOf, (trial, seed) => runTrial({ ...trial, seed }));
