/**
 * The simulated machine with the command language. The lab runs it too, with its own workload.
 *
 * @module
 */

import { createInterpreter } from '../../cluster/chaos/interpreter.ts';
import type { WorkloadRunner } from '../../cluster/chaos/language/workload.ts';
import type { ScriptCluster } from '../../cluster/chaos/script/run-on-cluster.ts';
import { Machine, type MachineOptions } from '../machine/machine.ts';
import { RuleSwitch } from '../mutants/rule-switch.ts';
import type { Plan } from '../plan/plan.ts';
import { electFirstLeader } from './simulated-script.ts';

export interface SimulatedSpec extends Pick<MachineOptions, 'traceFile' | 'checksEntries' | 'nextRound'> {
  readonly plan: Plan;
}

export interface SimulatedMachine {
  readonly machine: Machine;
  readonly handle: ScriptCluster;
}

export type WorkloadOf = (machine: Machine, seed: number) => WorkloadRunner;

/**
 * Starts a cluster, waits for its leader, and runs `work`. Until `work` ends, all timers, clocks and sockets of this thread are virtual. So `work`
 * must not wait for anything outside, such as another thread or an `import()`.
 */
export function withSimulatedMachine<Result>(
  { plan, ...options }: SimulatedSpec,
  workloadOf: WorkloadOf,
  work: (simulated: SimulatedMachine) => Promise<Result>,
): Promise<Result> {
  const machine: Machine = new Machine(plan, {
    ...options,
    execute: line => handle.execute(line, 'gateway'),
  });
  const { runtime, control, time } = machine;
  const interpreter = createInterpreter(control, {
    seed: plan.seed,
    now: time.now,
    sleep: time.sleep,
    openWorkload: async (_, seed) => workloadOf(machine, seed),
  });
  const handle: ScriptCluster = {
    execute: (line, source) => interpreter.execute(line, source),
    status: async () => control.status(),
  };
  const run = async (): Promise<Result> => {
    const rules = new RuleSwitch();
    runtime.rules.switchInThread = broken => rules.set(broken);
    try {
      await runtime.start();
      await electFirstLeader(handle, machine);
      return await work({ machine, handle });
    } finally {
      await interpreter.close();
      await runtime.stop().finally(() => rules.undo());
    }
  };
  return time.within(() => time.finish(run()));
}
