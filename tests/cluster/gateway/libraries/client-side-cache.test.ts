/**
 * Tests node-redis with client-side caching in a cluster. The values in its cache must match the cluster.
 *
 * @module
 */
import { BasicClientSideCache, createClient } from 'redis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { eventually } from '../../../helpers/serve.ts';
import { withCluster } from '../cluster.ts';

const test = suite('client-side cache');

const ROUNDS = 50;

test('node-redis, its client-side cache: after reads and writes at two nodes it holds the last value', () =>
  withCluster(false, async (_cluster, nodes) => {
    const urls = nodes.map(({ host, port }) => `redis://${host}:${port}`);
    const cache = new BasicClientSideCache();
    const reader = createClient({ url: urls[1] ?? '', RESP: 3, clientSideCache: cache });
    const writer = createClient({ url: urls[2] ?? '' });
    await Promise.all([reader.connect(), writer.connect()]);
    // The reader's node applies a write at another node with a short delay.
    const see = (value: string): Promise<true> =>
      eventually(`the reader sees ${value}`, async () => (await reader.get('key')) === value || undefined);
    try {
      for (let round = 0; round < ROUNDS; round++) {
        const write = writer.set('key', String(round));
        // Reads before, while and after the reader's node applies the write.
        await reader.get('key');
        await write;
        await reader.get('key');
        if (round % 10 === 9) await see(String(round));
      }
      // The last write's invalidation may follow the reply that already had its value. It arrives before the reply to PING.
      await reader.ping();
      await reader.get('key');
      const { hitCount } = cache.stats();
      for (let again = 0; again < 10; again++) assert.is(await reader.get('key'), String(ROUNDS - 1));
      assert.is(cache.stats().hitCount, hitCount + 10, 'it answers from memory');
    } finally {
      reader.destroy();
      writer.destroy();
    }
  }));

test.run();
