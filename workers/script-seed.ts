/**
 * Entry of a thread of `raftkv run --seeds`, or of `runScript`. Each task simulates one seed.
 *
 * @module
 */

import { runToJson as toJson } from '../src/cli/run/run-text.ts';
import { runSeed as run } from '../src/cli/run/seed-search.ts';
import { poolTask } from './pass-bugs.ts';

export const runSeed = poolTask(run);
export const runToJson = poolTask(toJson);
