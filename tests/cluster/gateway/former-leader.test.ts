/** @module Tests when a former leader disconnects its clients. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { inCluster } from './virtual-scene.ts';

for (const fault of ['isolate N', 'cut N *', 'cut * N', 'disk N full', 'disk N slow 60s']) {
  test(
    `after "${fault}", a former leader answers the write in flight, and disconnects once`,
    inCluster(async ({ cluster, leader, follower, connect }) => {
      const [writer, worker, subscriber] = [
        await connect(leader),
        await connect(leader),
        await connect(leader),
      ];
      const producer = await connect(follower);
      const popped = worker.brpop('jobs', 0).catch(String);
      await subscriber.subscribe('news');
      assert.equal((await cluster.execute(fault.replace('N', String(leader)))).kind, 'done');
      const first = writer.set('a', 1).catch(String);
      await sleep(2_500);
      for (const reply of [await writer.set('b', 1).catch(String), await first])
        assert.match(reply, /^OK|TIMEOUT|CLUSTERDOWN|READONLY/);
      await sleep(8_000);
      assert.deepEqual(
        [writer, worker, subscriber, producer].map(({ status }) => status),
        ['end', 'end', 'end', 'ready'],
      );
      assert.match(String(await popped), /closed|READONLY/);
      await producer.lpush('jobs', 'job');
      const returned = await connect(leader);
      await sleep(15_000);
      assert.deepEqual([returned.status, await producer.llen('jobs')], ['ready', 1]);
    }),
  );
}

test(
  'a short fault, a handover and the fault of a follower close no connection, but a later fault of the former leader does',
  inCluster(async ({ cluster, leader, follower, other, connect }) => {
    const clients = [await connect(leader), await connect(follower)];
    const isolate = async (node: number, ms: number): Promise<string> => {
      await cluster.execute(`isolate ${node}`);
      await sleep(ms);
      await cluster.execute('heal');
      await sleep(5_000);
      return clients.map(({ status }) => status).join();
    };
    await cluster.transferLeadership(other);
    assert.equal(await isolate(follower, 10_000), 'ready,ready');
    assert.equal(await isolate(leader, 2_000), 'ready,ready');
    assert.equal(await isolate(leader, 10_000), 'end,ready');
  }),
);

test(
  'a short cut in one direction closes no connection',
  inCluster(async ({ cluster, leader, connect }) => {
    const client = await connect(leader);
    await cluster.execute(`cut ${leader} *`);
    await sleep(2_000);
    await cluster.execute('heal');
    await sleep(10_000);
    assert.equal(await client.set('a', 1), 'OK');
  }),
);

test.run();
