/**
 * The simulated machine with the command language, for scripts and series.
 *
 * @module
 */
import { connect } from '../../base/client/connection.ts';
import { controlsOf } from '../../cluster/chaos/harness-controls.ts';
import { createInterpreter } from '../../cluster/chaos/interpreter.ts';
import type { ScriptCluster } from '../../cluster/chaos/script/run-on-cluster.ts';
import { seriesRunnerOf } from '../../cluster/chaos/script/series-runner.ts';
import type { ConnectInThread } from '../../harness/cluster-under-test.ts';
import { ScriptWorkload } from '../../harness/script-workload.ts';
import type { CellCluster } from '../../harness/series/cell-run.ts';
import { Machine, type MachineOptions } from '../machine/machine.ts';
import type { Plan } from '../plan/plan.ts';
import { electFirstLeader } from './simulated-script.ts';

export interface SimulatedSpec extends Pick<MachineOptions, 'traceFile' | 'checksEntries'> {
  readonly plan: Plan;
}

interface SimulatedCluster {
  readonly machine: Machine;
  readonly handle: ScriptCluster;
  readonly underTest: CellCluster;
}

const connectInThread: ConnectInThread = (address, timeoutMs) =>
  connect({ ...address, timeoutMs }).catch(() => null);

/**
 * Starts a cluster, waits for its leader, and runs `work`. Until `work` ends, all timers, clocks and sockets of this thread are virtual. So `work`
 * must not wait for anything outside, such as another thread or an `import()`.
 */
export function withSimulatedCluster<Result>(
  { plan, ...options }: SimulatedSpec,
  work: (cluster: SimulatedCluster) => Promise<Result>,
): Promise<Result> {
  const machine: Machine = new Machine(plan, {
    ...options,
    execute: line => handle.execute(line, 'gateway'),
  });
  const { runtime, control, time } = machine;
  const members = () =>
    runtime.roster.addresses.filter(({ node }) => !runtime.roster.get(node).record.isRemoved);
  const interpreter = createInterpreter(control, {
    seed: plan.seed,
    now: time.now,
    sleep: time.sleep,
    openWorkload: async (_, seed) =>
      new ScriptWorkload({ members, seed, access: {}, connect: connectInThread }),
  });
  const handle: ScriptCluster = {
    execute: (line, source) => interpreter.execute(line, source),
    status: async () => control.status(),
  };
  const underTest: CellCluster = {
    label: 'simulated nodes',
    nodes: members(),
    controls: controlsOf(handle),
    runScript: seriesRunnerOf(handle),
    connect: connectInThread,
    swap: 'ifeq',
    access: {},
  };
  const cluster = { machine, handle, underTest };
  const run = async (): Promise<Result> => {
    try {
      await runtime.start();
      await electFirstLeader(handle, machine);
      return await work(cluster);
    } finally {
      await interpreter.close();
      await runtime.stop();
    }
  };
  return time.within(() => time.finish(run()));
}
