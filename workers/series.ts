/**
 * Entry of a thread of a simulated series. Each task runs one cell once.
 *
 * @module
 */

import { runSimulatedCell as run } from '../src/sim/cluster/simulated-run.ts';
import { poolTask } from './pass-bugs.ts';

export const runSimulatedCell = poolTask(run);
