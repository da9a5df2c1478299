/** Tests that `/health`, `ready`, SENTINEL and CLUSTER agree on which nodes can serve. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ChangeLog } from '../../src/cli/serve/change-log.ts';
import { awaitServing } from '../../src/cluster/library/await-loaded.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { healthOf } from '../../src/ops/metrics/metrics-server.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

const test = suite('can serve');

/** Returns whether each source counts the node as healthy. `/health` is that of a host with only this node. */
async function verdictsOn(cluster: Cluster, node: number, asked: number): Promise<readonly boolean[]> {
  const status = await cluster.status();
  const portOf = (wanted: number): number => status.nodes[wanted]?.port ?? 0;
  const client = new Redis({ host: '127.0.0.1', port: portOf(asked) });
  const replicas = (await client.call('SENTINEL', 'REPLICAS', 'mymaster')) as string[][];
  const slots = JSON.stringify(await client.call('CLUSTER', 'SLOTS'));
  client.disconnect();
  const nodes = status.nodes.map(each => ({ ...each, host: `host-${each.node}` }));
  return [
    healthOf({ ...status, nodes }, `host-${node}`).isHealthy,
    replicas.some(facts => facts.includes(String(portOf(node))) && !facts.join().includes('s_down')),
    slots.includes(`,${portOf(node)},`),
  ];
}

const FAULTS: Readonly<Record<string, (node: number, leader: number) => readonly string[]>> = {
  isolated: node => [`isolate ${node}`],
  'that its leader does not hear': (node, leader) => [`cut ${node} ${leader}`],
  'that is loading': (node, leader) => [
    `filter ${leader} ${node} ReadIndexReply`,
    `kill ${node}`,
    `revive ${node}`,
  ],
  dead: node => [`kill ${node}`],
};

for (const [name, linesFor] of Object.entries(FAULTS)) {
  test(`a node ${name} is healthy nowhere, until it has recovered`, () =>
    withVirtualCluster({ nodes: 3 }, async cluster => {
      const leader = await cluster.waitForLeader();
      const node = (leader + 1) % 3;
      await cluster.command(['SET', 'k', 'v']);
      for (const line of linesFor(node, leader)) assert.is((await cluster.execute(line)).kind, 'done', line);
      await sleep(5_000);
      assert.equal(await verdictsOn(cluster, node, leader), [false, false, false]);
      await cluster.execute('heal');
      await cluster.execute('try revive all');
      await sleep(5_000);
      assert.equal(await verdictsOn(cluster, node, leader), [true, true, true]);
    }));
}

test('a host is not ready while none of its nodes can serve', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await cluster.execute('edit * * 1');
    const ready = awaitServing(cluster, null).then(() => 'ready');
    assert.is(await Promise.race([ready, sleep(20_000, 'waits')]), 'waits');
    await cluster.execute('heal');
    assert.is(await ready, 'ready');
  }));

test('a cluster whose time stands still is not healthy, and its log says so', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    const lines: string[] = [];
    const log = new ChangeLog(await cluster.status(), undefined, line => lines.push(line));
    const healthAt = async (speed: number): Promise<readonly unknown[]> => {
      await cluster.execute(`speed ${speed}`);
      const status = await cluster.status();
      log.look(status);
      const { isHealthy, facts } = healthOf(status, undefined);
      return [isHealthy, facts.status];
    };
    await cluster.execute('wait until converged');
    assert.equal(await healthAt(0), [false, 'time-stopped']);
    assert.equal(await healthAt(0.5), [true, 'ok']);
    assert.equal(await healthAt(1), [true, 'ok']);
    assert.match(
      lines.join('\n'),
      /^time stands still.*\ntime runs at 0.5 .*\ntime runs at its normal speed$/,
    );
  }));

test.run();
