/** Tests that the last events of a failed script have the clock of its steps. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { lastEventsOf } from '../../../../src/cluster/chaos/script/outcome-text.ts';
import { runOnCluster } from '../../../../src/cluster/chaos/script/run-on-cluster.ts';
import { scriptOfText } from '../../../../src/cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import { scriptPlan } from '../../../../src/sim/cluster/script-plan.ts';
import { withSimulatedCluster } from '../../../../src/sim/cluster/simulated-cluster.ts';

test('an event keeps its time if the last status comes long after the last line', async () => {
  const file = scriptOfText('late', 'nodes 3\nwait 1s\nkill follower\nexpect up = 3', {
    config: LOCAL_CONFIG,
  });
  const beforeVerdict = () => new Promise<void>(resolve => setTimeout(resolve, 500));
  const outcome = await withSimulatedCluster({ plan: scriptPlan(file, 1) }, ({ handle }) =>
    runOnCluster(handle, file, { seed: 1, beforeVerdict }),
  );
  const killedAtMs = lastEventsOf(outcome).find(({ text }) => text === 'killed')?.atMs ?? Number.NaN;
  const stepAtMs = outcome.faults[0]?.atMs ?? Number.NaN;
  assert.ok(Math.abs(killedAtMs - stepAtMs) <= 2, `event at ${killedAtMs} ms, step at ${stepAtMs} ms`);
});

test.run();
