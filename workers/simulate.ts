/**
 * Entry of a simulation thread. Each task runs one seed.
 *
 * @module
 */

import { runSeed as run } from '../src/sim/campaign/seed-report.js';
import { poolTask } from './pass-bugs.js';

export const runSeed = poolTask(run);
