/**
 * Tests in virtual time how far the Redis adapter of socket.io falls behind when a follower is far away.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { createAdapter } from '@socket.io/redis-adapter';
import { Server } from 'socket.io';
import { test } from 'uvu';
import { inCluster } from '../cluster/gateway/virtual-scene.ts';

const EVENTS = 150;
const MAX_LAG_MS = 500;

test(
  'at 50 events a second, no server is half a second behind although a follower is 60 ms away',
  inCluster(async ({ cluster, leader, follower, other, connect }) => {
    await cluster.execute(`delay ${other} * 60ms`);
    await cluster.execute(`delay * ${other} 60ms`);
    const lagsMs: number[] = [];
    const servers: Server[] = [];
    for (const node of [leader, follower, other]) {
      const [publisher, subscriber] = [await connect(node), await connect(node)];
      const server = new Server({ adapter: createAdapter(publisher, subscriber) });
      servers.push(server.on('news', (sentMs: number) => lagsMs.push(performance.now() - sentMs)));
      // The reply follows the confirmations of the adapter's subscriptions.
      await subscriber.ping();
    }
    for (let count = 0; count < EVENTS; count++) {
      for (const server of servers) server.serverSideEmit('news', performance.now());
      await sleep(20);
    }
    await sleep(MAX_LAG_MS);
    assert.equal(lagsMs.length, 3 * 2 * EVENTS);
    const lagMs = Math.max(...lagsMs);
    assert.ok(lagMs < MAX_LAG_MS, `${lagMs} ms`);
  }),
);

test.run();
