/** Tests that a lease lifts the faults of a holder that has gone, and no others. */
import '../../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

const test = suite('lease');

async function run(cluster: Cluster, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) assert.is((await cluster.execute(line)).kind, 'done', line);
}

async function faultsOf(cluster: Cluster): Promise<readonly string[]> {
  const { nodes, links } = await cluster.status();
  return [
    ...nodes.filter(({ state }) => state !== 'up').map(({ node, state }) => `${node} ${state}`),
    ...links.filter(({ faults }) => faults.drop > 0).map(({ from, to }) => `${from}>${to}`),
  ];
}

test('an expired lease brings back the faults of its beginning', () =>
  withVirtualCluster({ nodes: 5 }, async cluster => {
    await run(cluster, 'kill 4', 'edit 0 1 0.1', 'lease t 5s', 'kill 3', 'pause 2', 'edit 1 0 1');
    for (let round = 0; round < 3; round++) {
      await sleep(4_000);
      await run(cluster, 'lease t renew');
    }
    assert.equal(await faultsOf(cluster), ['2 paused', '3 down', '4 down', '0>1', '1>0']);
    await sleep(6_000);
    assert.equal(await faultsOf(cluster), ['4 down', '0>1']);
    // The holder was only stalled.
    await run(cluster, 'lease t renew', 'kill 3');
    await sleep(6_000);
    assert.equal(await faultsOf(cluster), ['4 down', '0>1']);
  }));

test('a lease that was ended changes nothing, and cannot be renewed', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await run(cluster, 'lease t 5s', 'kill 2', 'lease t off');
    await sleep(10_000);
    assert.equal(await faultsOf(cluster), ['2 down']);
    assert.is((await cluster.execute('lease t renew')).kind, 'failed');
  }));

const speedOf = async (cluster: Cluster): Promise<number | undefined> => (await cluster.status()).speed;

test('a lease that is told to expire removes its faults at once', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await run(cluster, 'lease t 5s', 'edit 1 0 1', 'lease t expire');
    assert.equal(await faultsOf(cluster), []);
  }));

test('stopped time ends with its last holder, at the earlier speed, and the faults stay', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await run(cluster, 'speed 0.5', 'lease a 5s speed 0', 'speed 0', 'lease b 5s speed 0', 'edit 1 0 1');
    await run(cluster, 'lease a expire');
    await sleep(4_000);
    await run(cluster, 'lease b renew');
    await sleep(4_000);
    assert.is(await speedOf(cluster), 0);
    await sleep(2_000);
    assert.equal([await speedOf(cluster), await faultsOf(cluster)], [0.5, ['1>0']]);
  }));

test('a lease on the speed leaves the speed that somebody else has set', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    const speedAfter = async (...lines: readonly string[]): Promise<number | undefined> => {
      await run(cluster, 'speed 1', ...lines);
      await sleep(6_000);
      return speedOf(cluster);
    };
    assert.is(await speedAfter('lease a 5s speed 0', 'speed 0', 'resume all', 'speed 0'), 0);
    assert.is(await speedAfter('lease a 5s speed 0', 'speed 0', 'speed 0.2'), 0.2);
    assert.is(await speedAfter('speed 0', 'lease a 5s speed 0', 'step'), 0);
    assert.is(await speedAfter('speed 0', 'lease a 5s speed 0', 'lease a 5s speed 0.1', 'speed 0.1'), 1);
  }));

test.run();
