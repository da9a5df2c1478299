/**
 * Loads the state machine from the newest snapshot on the disk. The running node applies the log that follows it.
 *
 * @module
 */

import { AppliedState } from '../kv/applied-state.ts';
import { NEWEST_LEVEL } from '../kv/level.ts';
import { Restorer } from '../kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../kv/state-machine.ts';
import type { NodeStorage } from '../storage/node-storage.ts';

/**
 * @param level level that the cluster is known to have reached
 * @throws StorageError `snapshot-damaged`, KvError `snapshot-corrupt`, `snapshot-format`
 */
export function loadMachine(storage: Pick<NodeStorage, 'openSnapshot'>, level = NEWEST_LEVEL): StateMachine {
  const state = new AppliedState();
  state.level = level;
  const machine = new StateMachine(state);
  const reader = storage.openSnapshot();
  if (reader === null) return machine;
  try {
    const restorer = new Restorer();
    for (const block of reader.blocks()) restorer.push(block);
    machine.restore(restorer.finish());
    return machine;
  } finally {
    reader.close();
  }
}
