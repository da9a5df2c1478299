/**
 * Tests that threads and their clients follow a changing speed. `speed.test.ts` tests the rules in virtual time.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import type { Cluster } from '../../../../src/index.ts';
import { HANG_MS, PATIENTLY } from '../../../helpers/hang-limit.ts';
import { withCluster } from '../../cluster-helpers.ts';

async function done(cluster: Cluster, line: string): Promise<string> {
  const { kind, text } = await cluster.execute(line);
  assert.equal(kind, 'done', `${line}: ${text}`);
  return text;
}

test('with leases, under changing speeds and faults, clients are told nothing that is not so', () =>
  withCluster({ nodes: 5, config: { reads: 'lease' } }, async cluster => {
    await cluster.waitForLeader(PATIENTLY);
    await done(cluster, 'workload register clients 6 rate 300');
    // The threads of the clients start slowly on a busy machine.
    await cluster.waitFor(({ nodes }) => nodes.some(({ writes }) => writes > 10), { timeoutMs: HANG_MS });
    for (const line of [
      'speed 0.2',
      'isolate leader',
      'speed 1',
      'wait 700ms',
      'speed 0.3',
      'heal',
      'wait 1s',
      'kill leader',
      'speed 0.5',
      'wait 2s',
      'speed 0',
      'wait 300ms',
      'speed 1',
      'revive all',
      'pause leader',
      'speed 0.4',
      'wait 1500ms',
      'resume all',
      'speed 1',
    ]) {
      await cluster.execute(line);
    }
    await done(cluster, 'wait until available within 30s');
    // The verdict needs enough acknowledged calls.
    await done(cluster, `wait until commit >= ${(await cluster.status()).commit + 60}`);
    await done(cluster, 'workload stop');
    await done(cluster, 'expect linearizable');
  }));

test.run();
