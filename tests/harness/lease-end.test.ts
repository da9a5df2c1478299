/** Tests what the lease of a test does after the final reads. */
import '../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { LIFT_REQUEST } from '../../src/cluster/chaos/owner-requests.ts';
import { holdLease } from '../../src/cluster/chaos/remote/hold-lease.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { activeFaultsOf, lineOf } from '../../src/contract/faults/active-faults.ts';
import type { TestControls } from '../../src/contract/faults/controls.ts';
import { SEQUENTIAL } from '../../src/harness/test-kinds.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { runVirtualTest } from './virtual-test.ts';

test("a test that dies after it has restored the user's faults undoes no later change", () => {
  const plan = faultlessPlan({ seed: 1, nodes: 2, config: LOCAL_CONFIG, workload: { clients: 0 } });
  return withSimulatedCluster({ plan }, async ({ handle, underTest }) => {
    const chaos = async (...lines: readonly string[]): Promise<void> => {
      for (const line of lines) assert.equal((await handle.execute(line)).kind, 'done', line);
    };
    const faults = async () => [...activeFaultsOf(await handle.status()).values()].map(lineOf);
    await chaos('edit 0 1 0.01', 'lease t 9m');
    await runVirtualTest(
      { ...underTest, announceLift: () => chaos(`${LIFT_REQUEST}t`), endLease: () => chaos('lease t off') },
      SEQUENTIAL,
      { rate: 20 },
    );
    assert.deepEqual(await faults(), ['edit 0 1 0.01']);
    await chaos('heal', 'cut 1 0', 'lease t expire');
    assert.deepEqual(await faults(), ['edit 1 0 1']);
  });
});

test('the lease removes the faults that an interrupted test had no time to remove', () => {
  const plan = faultlessPlan({ seed: 1, nodes: 3, config: LOCAL_CONFIG, workload: { clients: 0 } });
  return withSimulatedCluster({ plan }, async ({ handle, underTest }) => {
    const { announceLift, abandon, end } = await holdLease([], underTest.nodes, {});
    const real = underTest.controls ?? assert.fail();
    const interruption = new AbortController();
    const controls: TestControls = {
      changeOf: line => real.changeOf(line),
      status: () => real.status(),
      execute: line => {
        if (!/^disk \d ok$/.test(line)) return real.execute(line);
        interruption.abort();
        return new Promise(() => {});
      },
    };
    await runVirtualTest(
      { ...underTest, controls, announceLift, endLease: end, abandonLease: abandon },
      SEQUENTIAL,
      { rate: 20, experiment: 'dynamic', signal: interruption.signal },
    );
    await end();
    assert.equal(activeFaultsOf(await handle.status()).size, 1);
    await handle.execute('wait 6s');
    assert.equal(activeFaultsOf(await handle.status()).size, 0);
  });
});

test.run();
