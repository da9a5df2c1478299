/**
 * Entry of a thread of `raftkv run --seeds`. Each task simulates one seed.
 *
 * @module
 */

import { runSeed as run } from '../src/cli/run/seed-search.ts';
import { poolTask } from './pass-bugs.ts';

export const runSeed = poolTask(run);
