/**
 * What a node gets from the computer on which it runs. A simulated node has no computer, so it also runs in a browser.
 *
 * @module
 */

import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { BrokenRules } from '../../contract/raft-rules.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import type { Disk } from '../../store/storage/disk/disk.ts';
import type { SharedMemoryDisk } from '../../store/storage/disk/shared-memory-disk.ts';
import type { MemoryPlan } from '../common/threads/memory-plan.ts';
import type { SystemFacts } from '../common/threads/system-facts.ts';
import type { NodeSignal, NodeSpec } from '../control/node-protocol.ts';
import type { NodeReport } from '../control/status/node-report.ts';
import type { HashFile } from './hash-keeper.ts';
import type { IdleCores } from './idle-cores.ts';
import type { NodeLimit } from './node-limit.ts';

export type ThreadUsage = Pick<NodeReport, 'heapBytes' | 'busy'>;

export interface DiskUser {
  readonly spec: NodeSpec;
  emit(signal: NodeSignal): void;
  readonly reuseMemory?: (disk: SharedMemoryDisk) => void;
}

export interface Computer {
  readonly system: SystemFacts;
  /** Opens the node's directory, or its files in shared memory. */
  openDisk(user: DiskUser): Disk;
  /** Turns exactly these rules off in this thread. Only `workers/breakable-node.ts` provides this method. */
  setRules?(rules: BrokenRules): void;
  /** Returns null if the system does not tell. */
  freeBytesAt(directory: string): number | null;
  hashFile(directory: string): HashFile;
  /** Returns a number from 0 to 1 that no seed repeats. */
  chance(): number;
  /** Returns the data limit `auto`. */
  measuredLimit(
    plan: MemoryPlan,
    machine: StateMachine,
    progress: Pick<NodeDriver, 'isCatchingUp'>,
  ): NodeLimit;
  idleCores(setting: ClusterConfig['idleCores'], onFailure: (why: string) => void): IdleCores | null;
  /** Returns a function that measures the thread since its previous call, and frees the memory of deleted data later. */
  watchThread(): (dataBytes: number) => ThreadUsage;
}
