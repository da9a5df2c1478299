/**
 * Entry of a checker thread. It checks one part of a history file, or finds the lost writes of a whole file.
 *
 * @module
 */

import { checkShard } from '../src/harness/check-shard.ts';
import { findLostWrites } from '../src/harness/lost-writes.ts';
import { poolTask } from './pass-bugs.ts';

// biome-ignore lint/style/noDefaultExport: the pool calls the default export
export default poolTask(checkShard);

export const lostWrites = poolTask(findLostWrites);
