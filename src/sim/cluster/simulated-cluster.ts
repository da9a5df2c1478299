/**
 * The simulated machine with the clients of the harness, for scripts and series.
 *
 * @module
 */
import { connect } from '../../base/client/connection.ts';
import { controlsOf } from '../../cluster/chaos/harness-controls.ts';
import { seriesRunnerOf } from '../../cluster/chaos/script/series-runner.ts';
import type { ConnectInThread } from '../../harness/cluster-under-test.ts';
import { ScriptWorkload } from '../../harness/script-workload.ts';
import type { CellCluster } from '../../harness/series/cell-run.ts';
import type { Machine } from '../machine/machine.ts';
import {
  type SimulatedMachine,
  type SimulatedSpec,
  type WorkloadOf,
  withSimulatedMachine,
} from './simulated-machine.ts';

interface SimulatedCluster extends SimulatedMachine {
  readonly underTest: CellCluster;
}

const connectInThread: ConnectInThread = (address, timeoutMs) =>
  connect({ ...address, timeoutMs }).catch(() => null);

const membersOf = ({ runtime: { roster } }: Machine) =>
  roster.addresses.filter(({ node }) => !roster.get(node).record.isRemoved);

export const scriptWorkloadOf: WorkloadOf = (machine, seed) =>
  new ScriptWorkload({ members: () => membersOf(machine), seed, access: {}, connect: connectInThread });

/** Runs `work` in virtual time, as `withSimulatedMachine` does. */
export const withSimulatedCluster = <Result>(
  spec: SimulatedSpec,
  work: (cluster: SimulatedCluster) => Promise<Result>,
): Promise<Result> =>
  withSimulatedMachine(spec, scriptWorkloadOf, ({ machine, handle }) => {
    const underTest: CellCluster = {
      label: 'simulated nodes',
      nodes: membersOf(machine),
      controls: controlsOf(handle),
      runScript: seriesRunnerOf(handle),
      connect: connectInThread,
      swap: 'ifeq',
      access: {},
    };
    return work({ machine, handle, underTest });
  });
