/**
 * Locks wake their waiters with a push, and delete the list right after it. Redis has served the waiter by then.
 *
 * @module
 */
import { Redis } from 'ioredis';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';

const ROUNDS = 20;

test('a client that waits at the node of the pusher gets the element before the next DEL', async () => {
  const cluster = await startCluster({ nodes: 3, config: { ...STABLE_ELECTIONS, rpcTimeoutMs: 20_000 } });
  const clients: Redis[] = [];
  try {
    for (const { node, port } of (await cluster.status()).nodes) {
      const [waiter, pusher] = [new Redis(port ?? 0), new Redis(port ?? 0)];
      clients.push(waiter, pusher);
      for (let round = 0; round < ROUNDS; round++) {
        const popped = waiter.blpop(`signal:${node}`, 0).catch(String);
        while (!(await pusher.info('clients')).includes('blocked_clients:1'));
        await pusher.lpush(`signal:${node}`, round);
        assert.is(await pusher.del(`signal:${node}`), 0, `n${node}, round ${round}`);
        assert.equal(await popped, [`signal:${node}`, String(round)]);
      }
    }
  } finally {
    for (const client of clients) client.disconnect();
    await cluster.stop();
  }
});

test.run();
