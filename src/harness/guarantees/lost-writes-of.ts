import { runSteps } from '../steps.ts';
import { Findings } from './findings.ts';
import { KeyHistories } from './key-histories.ts';
import type { LostWrite } from './missing-writes.ts';

/** @param read passes each operation of the history to `keys` */
export function lostWritesOf(read: (keys: Pick<KeyHistories, 'take'>) => void): readonly LostWrite[] {
  const keys = new KeyHistories([]);
  read(keys);
  return runSteps(keys.judge(new Findings())).lost;
}
