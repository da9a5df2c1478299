/** Tests what a program gets from the library without any option. */
import '../../helpers/virtual/clock.ts';
import { rejects } from 'node:assert/strict';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

const nodesIn = async (cluster: Cluster, wanted: string): Promise<readonly number[]> =>
  (await cluster.status()).nodes.filter(({ state }) => state === wanted).map(({ node }) => node);

test('the library and a script read the text that the other has written', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    await cluster.execute('put city Zürich');
    assert.is((await cluster.get('city')).value, 'Zürich');
    await cluster.put('café', '東京');
    assert.is((await cluster.execute('expect value of café is 東京')).kind, 'done');
    await cluster.put('picture', Uint8Array.of(137, 255, 0));
    assert.equal([...((await cluster.get('picture')).bytes ?? [])], [137, 255, 0]);
  }));

test('the calls that act on nodes take the selectors of a script', () =>
  withVirtualCluster({ nodes: 5 }, async cluster => {
    const first = await cluster.waitForLeader();
    await cluster.kill('leader');
    assert.equal(await nodesIn(cluster, 'down'), [first]);
    await cluster.revive('all');
    const second = await cluster.waitForLeader();
    await cluster.pause('random 2');
    assert.is((await nodesIn(cluster, 'paused')).length, 2);
    await cluster.resume('all');
    assert.is(await cluster.waitForLeader(), second);
    await cluster.isolate('leader');
    assert.is.not(await cluster.waitForLeader(), second);
  }));

test('a selector that selects nothing rejects with the reason', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    await rejects(cluster.kill('leeder'), { name: 'ControlError', code: 'bad-node', message: /leeder/ });
    await cluster.kill('leader');
    await rejects(cluster.kill('leader'), { name: 'ControlError', code: 'no-leader' });
  }));

test('await using stops the cluster', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    {
      await using used = cluster;
      await used.put('a', '1');
    }
    assert.is(await cluster.ended, null);
  }));

test.run();
