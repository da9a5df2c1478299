/**
 * Finds acknowledged writes that are missing in the final state. The history must end with a read of every key.
 *
 * @module
 */

import { lostWritesOf } from './guarantees/lost-writes-of.ts';
import type { LostWrite } from './guarantees/missing-writes.ts';
import { readOperations } from './history/history-file.ts';
import { runSteps } from './steps.ts';

export type { LostWrite };

/** Returns at most 1000 lost writes. */
export const findLostWrites = (path: string): readonly LostWrite[] =>
  lostWritesOf(keys => runSteps(readOperations(path, (operation, isFinal) => keys.take(operation, isFinal))));
