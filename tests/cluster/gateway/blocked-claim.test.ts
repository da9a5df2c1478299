/** @module Tests XREADGROUP with both BLOCK and CLAIM. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { test } from 'uvu';
import { inCluster } from './virtual-scene.ts';

const claim = (client: Redis, blockMs: number, idleMs: number): Promise<unknown> =>
  client.call('XREADGROUP', 'GROUP', 'g', 'b', 'BLOCK', blockMs, 'CLAIM', idleMs, 'STREAMS', 's', '>');
const numbersIn = (reply: unknown): number[] => [reply].flat(4).filter(item => typeof item === 'number');

test(
  'a blocked consumer gets an entry that becomes idle, a new entry, its timeout, and CLIENT UNBLOCK',
  inCluster(async ({ leader, follower, connect }) => {
    const [writer, consumer] = [await connect(leader), await connect(follower)];
    await writer
      .multi()
      .xadd('s', '1-0', 'f', 'v')
      .xgroup('CREATE', 's', 'g', 0)
      .xreadgroup('GROUP', 'g', 'a', 'STREAMS', 's', '>')
      .exec();
    const [idleMs = 0, deliveries] = numbersIn(await claim(consumer, 0, 2000));
    assert.ok(idleMs >= 2000 && idleMs < 2600 && deliveries === 1, `${idleMs} ms, ${deliveries} deliveries`);

    const waiting = claim(consumer, 0, 60_000);
    await sleep(2500);
    await writer.xadd('s', '2-0', 'f', 'v');
    assert.deepEqual(numbersIn(await waiting), [0, 0]);

    const startMs = performance.now();
    assert.equal(await claim(consumer, 2500, 60_000), null);
    assert.equal(Math.round((performance.now() - startMs) / 500), 5);

    const id = await consumer.client('ID');
    const endless = claim(consumer, 0, 60_000);
    await sleep(1500);
    assert.deepEqual([await writer.client('UNBLOCK', id), await endless], [1, null]);
  }),
);

test.run();
