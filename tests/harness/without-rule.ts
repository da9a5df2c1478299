/** Runs `dynamic` with its default faults in virtual time, on five nodes that may break a rule. */
import { faultMixOf } from '../../src/cli/fault-flags.ts';
import { scriptOfText } from '../../src/cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import type { RuleName } from '../../src/contract/raft-rules.ts';
import { SEQUENTIAL } from '../../src/harness/test-kinds.ts';
import type { TestResult } from '../../src/harness/test-run.ts';
import { scriptPlan } from '../../src/sim/cluster/script-plan.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { runVirtualTest } from './virtual-test.ts';

interface Run {
  readonly seed: number;
  readonly durationMs: number;
  readonly nodes?: number;
}

/** The verdict is that of the harness alone: it does not ask the simulator's checks. */
export function dynamicWithout(
  rule: RuleName | null,
  { seed, durationMs, nodes = 5 }: Run,
): Promise<TestResult> {
  const plan = scriptPlan(scriptOfText('-', `nodes ${nodes}\nstatus`, { config: LOCAL_CONFIG }), seed);
  return withSimulatedCluster({ plan, checksEntries: false }, async ({ underTest }) => {
    if (rule !== null) await underTest.controls.execute(`rule ${rule} off`);
    const options = { seed, durationMs, rate: 100, faults: faultMixOf({}, 'all'), cleanUp: false };
    return runVirtualTest(underTest, { ...SEQUENTIAL, clients: 10 }, { experiment: 'dynamic', ...options });
  });
}
