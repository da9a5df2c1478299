/** @module Tests `notify-keyspace-events` as a setting of the cluster, and the events of a sentinel at a node's own port. */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { test } from 'uvu';
import { inCluster } from '../virtual-scene.ts';

const NAME = 'notify-keyspace-events';
const settingAt = async (client: Redis): Promise<unknown> =>
  ((await client.config('GET', NAME)) as string[])[1];

async function listen(client: Redis, ...patterns: readonly string[]): Promise<string[]> {
  const channels: string[] = [];
  await client.on('pmessage', (_, channel: string) => channels.push(channel)).psubscribe(...patterns);
  return channels;
}

test(
  'the setting holds at all nodes, after a failover, a snapshot and a restart',
  inCluster(
    async ({ cluster, leader, follower, other, connect }) => {
      assert.equal(await settingAt(await connect(other)), '');
      await cluster.kill(other);
      await (await connect(leader)).config('SET', NAME, 'Ex');
      assert.equal(await settingAt(await connect(follower)), 'xE');
      const writer = await connect(follower);
      for (let count = 0; count < 100; count++) await writer.incr('n');
      await cluster.revive(other);
      await cluster.waitForConverged();
      await cluster.execute('kill all');
      for (const node of [follower, other]) await cluster.revive(node);
      await cluster.waitForLeader();
      await sleep(1000);
      const channels = await listen(await connect(other), '__keyevent@0__:*', '*:expired');
      await (await connect(follower)).set('order', 'open', 'EX', 1);
      await sleep(2000);
      assert.deepEqual(channels, ['__keyevent@0__:expired', '__keyevent@0__:expired']);
    },
    { config: { snapshotEntries: 20 } },
  ),
);

test(
  'the config gives the first value, and a refused CONFIG SET changes nothing',
  inCluster(
    async ({ cluster, leader, follower, other, connect }) => {
      const client = await connect(follower);
      assert.equal(await settingAt(client), 'gK');
      await assert.rejects(client.config('SET', NAME, 'Ex', 'timeout', 'x'), /timeout/);
      assert.equal(await settingAt(await connect(other)), 'gK');
      await client.config('SET', NAME, '');
      assert.equal(await settingAt(await connect(other)), '');
      await cluster.execute(`kill ${leader},${other}`);
      await sleep(2000);
      await assert.rejects(client.config('SET', NAME, 'Ex'), /CLUSTERDOWN/);
      assert.equal(await settingAt(client), '');
    },
    { config: { notifyKeyspaceEvents: 'Kg' } },
  ),
);

test(
  'below format level 16 the setting stays at its node',
  inCluster(
    async ({ follower, other, connect }) => {
      await (await connect(follower)).config('SET', NAME, 'Ex');
      assert.deepEqual(
        [await settingAt(await connect(follower)), await settingAt(await connect(other))],
        ['xE', ''],
      );
    },
    { config: { maxLevel: 15 } },
  ),
);

for (const sentinelPort of [undefined, 26_379]) {
  test(
    `at a node's port, * gets ${sentinelPort ? 'nothing beside a sentinel port' : 'only +switch-master'}`,
    inCluster(
      async ({ cluster, leader, follower, connect }) => {
        const [all, named] = [
          await listen(await connect(follower), '*'),
          await listen(await connect(follower), '[-+]s*'),
        ];
        const client = await connect(follower);
        await cluster.kill(leader);
        const [master] = (await client.call('SENTINEL', 'MASTERS')) as string[][];
        assert.deepEqual([master?.[1], master?.[9]], ['orders', 's_down,o_down,master,disconnected']);
        await sleep(3000);
        assert.deepEqual(all, sentinelPort ? [] : ['+switch-master']);
        assert.deepEqual(new Set(named), new Set(['+switch-master', '+slave', '+sdown']));
        await cluster.revive(leader);
        await sleep(3000);
        assert.deepEqual(named.slice(-2), ['-sdown', '-sdown']);
        await cluster.execute(`isolate ${follower}`);
        await sleep(3000);
        assert.equal(await client.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'orders'), null);
      },
      { config: { sentinelName: 'orders', ...(sentinelPort && { sentinelPort }) } },
    ),
  );
}

test.run();
