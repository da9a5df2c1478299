/** Tests what a server says while its start takes long. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StartLog } from '../../../src/cli/serve/start-log.ts';
import { withSimulatedCluster } from '../../../src/sim/cluster/simulated-cluster.ts';
import { faultlessPlan } from '../../../src/sim/scenarios/scenario.ts';

test('a host that knows the leader says that it catches up', () =>
  withSimulatedCluster({ plan: faultlessPlan({ nodes: 3 }) }, async ({ machine: { runtime, time } }) => {
    const lines: string[] = [];
    const log = new StartLog('starting 1 node', line => lines.push(line));
    await time.sleep(4_000);
    const status = runtime.status();
    log.look(status);
    await time.sleep(1_500);
    log.close();
    assert.equal(lines, [
      `starting 1 node and catching up with the leader, node ${status.leader}, 5 s so far`,
    ]);
  }));

test.run();
