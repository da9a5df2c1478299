/** @module Tests that WAIT and WAITAOF count only copies that certainly exist. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { inCluster } from './virtual-scene.ts';

test(
  'WAIT counts neither a dead voter nor a dead learner',
  inCluster(async ({ cluster, leader, follower, connect }) => {
    const client = await connect(leader);
    assert.equal((await cluster.execute('delay * * 20ms')).kind, 'done');
    const adding = cluster.execute('add 3');
    // The new node gets no entry, so it stays a learner.
    while ((await cluster.execute('isolate 3')).kind !== 'done') await sleep(1);
    await cluster.waitFor(({ nodes }) => nodes[leader]?.raft?.learners.includes(3) === true);
    await cluster.kill(3);
    await cluster.kill(follower);
    await client.set('a', 1);
    assert.deepEqual((await cluster.status()).nodes[leader]?.raft?.learners, [3]);
    assert.equal(await client.wait(2, 500), 1);
    await assert.rejects(client.config('SET', 'min-replicas-to-write', 2), /between 0 and 1/);
    await cluster.execute('heal');
    await cluster.revive(3);
    await cluster.revive(follower);
    await adding;
    await client.set('a', 2);
    assert.equal(await client.wait(2, 500), 2);
  }),
);

test(
  'WAIT counts all healthy nodes, and only waits for a node that can still answer',
  inCluster(async ({ cluster, leader, follower, other, connect }) => {
    const timed = async (
      node: number,
      count: number,
      timeoutMs: number,
    ): Promise<readonly [number, number]> => {
      const client = await connect(node);
      await client.incr('n');
      const startMs = performance.now();
      return [await client.wait(count, timeoutMs), Math.round((performance.now() - startMs) / 100)];
    };
    assert.deepEqual(
      [await timed(leader, 2, 0), await timed(follower, 2, 0), await timed(leader, 3, 0)],
      [
        [2, 0],
        [2, 0],
        [2, 0],
      ],
    );
    await cluster.execute(`disk ${other} slow 700`);
    assert.deepEqual(
      [await timed(leader, 1, 0), await timed(leader, 2, 300)],
      [
        [1, 0],
        [1, 3],
      ],
    );
    assert.equal((await timed(leader, 2, 0))[0], 2);
    await cluster.execute(`isolate ${other}`);
    assert.deepEqual(
      [await timed(leader, 2, 0), await timed(leader, 2, 0)],
      [
        [1, 10],
        [1, 2],
      ],
    );
    await cluster.kill(other);
    await sleep(500);
    assert.deepEqual(await timed(leader, 2, 0), [1, 0]);
  }),
);

test(
  'WAIT in a transaction does not wait for a silent node',
  inCluster(async ({ cluster, leader, other, connect }) => {
    const client = await connect(leader);
    await cluster.execute(`isolate ${other}`);
    const startMs = performance.now();
    assert.deepEqual(await client.multi().incr('n').wait(2, 0).exec(), [
      [null, 1],
      [null, 1],
    ]);
    assert.equal(Math.round((performance.now() - startMs) / 100), 0);
  }),
);

test(
  'WAITAOF counts no copy in memory',
  inCluster(async ({ follower, connect }) => {
    const client = await connect(follower);
    await client.set('a', 1);
    assert.deepEqual([await client.wait(1, 0), await client.call('WAITAOF', 1, 1, 0)], [1, [0, 0]]);
  }),
);

test.run();
