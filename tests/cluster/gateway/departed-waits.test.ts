/** Tests that blocked clients who come and go cannot fill a node whose writes time out. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { inCluster } from './virtual-scene.ts';

test(
  'a node refuses blocking pops while it keeps 1,024 waits of departed clients, and accepts them again when it can write',
  inCluster(
    async ({ cluster, leader, follower, connect }) => {
      const clients = await Promise.all(Array.from({ length: 1024 }, () => connect(follower)));
      await cluster.execute(`filter ${follower} * Propose`);
      for (const client of clients) client.blpop('jobs', 0).catch(() => {});
      await sleep(100);
      for (const client of clients) client.disconnect();
      await sleep(5_000);
      const late = await connect(follower);
      await assert.rejects(late.blpop('jobs', 1), /CLUSTERDOWN .* no more blocking commands/);
      await cluster.execute('heal');
      await sleep(5_000);
      const pop = late.blpop('jobs', 5);
      await (await connect(leader)).rpush('jobs', 'one');
      assert.deepEqual(await pop, ['jobs', 'one']);
    },
    { config: { rpcTimeoutMs: 1_000 } },
  ),
);

test.run();
