/**
 * Tests that a cluster in virtual time serves real clients, and repeats itself exactly.
 *
 * @module
 */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { test } from 'uvu';
import { inVirtualTime } from '../../../helpers/virtual/clock.ts';
import { withVirtualCluster } from '../../../helpers/virtual/cluster.ts';
import { portOf, putSurely } from '../../cluster-helpers.ts';

test('a leader leads for a minute, and another node follows when the leader is killed', () =>
  withVirtualCluster({}, async cluster => {
    const { leader, term } = await cluster.status();
    await cluster.put('key', 'value');
    await sleep(60_000);
    const later = await cluster.status();
    assert.deepEqual([later.leader, later.term], [leader, term]);
    await cluster.kill(await cluster.waitForLeader());
    assert.notEqual(await cluster.waitForLeader(), leader);
    assert.equal((await cluster.get('key')).value, 'value');
  }));

test('a Redis client reaches the gateway, and its key expires in virtual time', () =>
  withVirtualCluster({}, async cluster => {
    const redis = new Redis(await portOf(cluster, 1));
    await redis.set('session', 'ada', 'EX', 30);
    await sleep(29_000);
    assert.equal(await redis.get('session'), 'ada');
    await sleep(2_000);
    assert.equal(await redis.get('session'), null);
    redis.disconnect();
  }));

test('the same seed gives the same events and messages, and another seed does not', async () => {
  const runOf = (seed: number): Promise<string> =>
    withVirtualCluster({ nodes: 5, seed }, async cluster => {
      await cluster.setLink(null, null, { drop: 0.2, delayMs: 3, jitterMs: 5 });
      await cluster.kill(await cluster.waitForLeader());
      for (let write = 0; write < 20; write++) await putSurely(cluster, 'key', String(write));
      const { events, links } = await cluster.status();
      return JSON.stringify([events, links, performance.now()]);
    });
  const first = await runOf(1);
  assert.equal(await runOf(1), first);
  assert.notEqual(await runOf(2), first);
});

test('a test that waits for ever fails at once', async () => {
  await assert.rejects(
    inVirtualTime(() => new Promise(() => {})),
    /does not happen in virtual time/,
  );
});

test.run();
