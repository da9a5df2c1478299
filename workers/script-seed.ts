/**
 * Entry of a thread of `raftkv run --seeds`. Each task simulates one seed.
 *
 * @module
 */

import { runSeed as run } from '../src/cli/run/seed-search.js';
import { poolTask } from './pass-bugs.js';

export const runSeed = poolTask(run);
