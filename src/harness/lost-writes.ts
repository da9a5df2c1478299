/**
 * Finds acknowledged writes that are missing in the final state. The history must end with a read of every key.
 *
 * @module
 */
import { Findings } from './guarantees/findings.ts';
import { KeyHistories } from './guarantees/key-histories.ts';
import type { LostWrite } from './guarantees/missing-writes.ts';
import { readOperations } from './history/history-file.ts';
import { runSteps } from './steps.ts';

export type { LostWrite };

/** Returns at most 1000 lost writes. */
export const findLostWrites = (path: string): readonly LostWrite[] =>
  lostWritesOf(keys => runSteps(readOperations(path, (operation, isFinal) => keys.take(operation, isFinal))));

/** @param read passes each operation of the history to `keys` */
export function lostWritesOf(read: (keys: Pick<KeyHistories, 'take'>) => void): readonly LostWrite[] {
  const keys = new KeyHistories([]);
  read(keys);
  return runSteps(keys.judge(new Findings())).lost;
}
