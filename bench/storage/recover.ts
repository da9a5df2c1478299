/**
 * Recovers the directory of a node like the node itself: first the storage, then the snapshot, then the driver, which applies the committed
 * entries.
 *
 * @module
 */
import { NodeDriver } from '../../src/store/node/driver.ts';
import type { Environment } from '../../src/store/node/environment.ts';
import { loadMachine } from '../../src/store/node/load-machine.ts';
import { nodeIndex } from '../../src/store/node/peer-id.ts';
import { openNode, SELF } from './directory.ts';

export interface Recovery {
  readonly openMs: number;
  readonly loadMs: number;
  readonly applyMs: number;
  /** CPU time of the whole recovery. On a machine without other load, the recovery takes at most this long. */
  readonly processorMs: number;
  readonly entries: number;
  readonly keys: number;
  readonly maxResidentMb: number;
}

/** More entries than the log has, so that no snapshot is taken in between. */
const NO_SNAPSHOT = 1e9;

const environment: Environment = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  random: () => 0.5,
  send: () => {},
  outcome: () => {},
  trace: null,
  event: () => {},
  wake: () => {},
  fault: error => {
    throw error;
  },
  removed: () => {},
};

export function processorMsSince(start: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}

export function recover(directory: string): Recovery {
  const startedAt = performance.now();
  const processorAt = process.cpuUsage();
  const storage = openNode(directory);
  const openedAt = performance.now();
  const machine = loadMachine(storage);
  const loadedAt = performance.now();
  const commit = storage.initialState().hardState?.commit ?? 0;
  const first = machine.lastApplied;
  const driver = new NodeDriver(
    {
      node: nodeIndex(0),
      raftId: SELF,
      epoch: storage.recovery.epoch,
      tickMs: 10,
      electionTicks: 100,
      heartbeatTicks: 10,
      limits: { snapshotLogEntries: NO_SNAPSHOT, snapshotLogBytes: NO_SNAPSHOT },
    },
    { environment, storage, machine },
  );
  while (machine.lastApplied < commit) driver.turn();
  const recovery: Recovery = {
    openMs: openedAt - startedAt,
    loadMs: loadedAt - openedAt,
    applyMs: performance.now() - loadedAt,
    processorMs: processorMsSince(processorAt),
    entries: commit - first,
    keys: machine.keyCount,
    maxResidentMb: process.resourceUsage().maxRSS / 1024,
  };
  storage.close();
  return recovery;
}
