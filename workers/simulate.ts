/**
 * Entry of a simulation thread. Each task runs one seed.
 *
 * @module
 */

import { runSeed as run } from '../src/sim/campaign/seed-report.ts';
import { poolTask } from './pass-bugs.ts';

export const runSeed = poolTask(run);
