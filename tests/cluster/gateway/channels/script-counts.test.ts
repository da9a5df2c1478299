/** @module Tests what scripts see of the subscribers of all nodes, and which messages a pattern gets unasked. */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { test } from 'uvu';
import { inCluster } from '../virtual-scene.ts';

const publish = (client: Redis): Promise<unknown> =>
  client.eval("return redis.call('publish', 'jobs', 'x')", 0);

test(
  'scripts count the subscribers of all nodes from their confirmation on',
  inCluster(async ({ leader, follower, other, connect }) => {
    const [one, two, shard, sender] = await Promise.all([
      connect(leader),
      connect(follower),
      connect(other),
      connect(other),
    ]);
    assert.equal(await publish(sender), 0);
    await Promise.all([one.subscribe('jobs', 'a'), two.psubscribe('j*', 'x*'), shard.ssubscribe('jobs')]);
    const script = `return {redis.call('publish', 'jobs', 'x'), redis.call('spublish', 'jobs', 'x'),
      redis.call('pubsub', 'numsub', 'jobs'), redis.call('pubsub', 'channels'), redis.call('pubsub', 'numpat')}`;
    assert.deepEqual(await sender.eval(script, 0), [2, 1, ['jobs', 1], ['a', 'jobs'], 2]);
    await one.unsubscribe('jobs');
    assert.equal(await publish(sender), 1);
  }),
);

test(
  'the patterns of other clients do not make a script exceed its limit',
  inCluster(async ({ leader, follower, connect }) => {
    await (await connect(follower)).psubscribe(...Array.from({ length: 1000 }, (_, at) => `user:${at}:*`));
    const script =
      "for i = 1, 3000 do redis.call('publish', 'jobs', i) end return redis.call('publish', 'user:7:a', 'x')";
    assert.equal(await (await connect(leader)).eval(script, 0), 1);
  }),
);

for (const victim of ['leader', 'follower'] as const) {
  test(
    `scripts forget the subscribers of a dead ${victim}, and the idle cluster then writes nothing`,
    inCluster(async scene => {
      const { cluster, other, connect } = scene;
      await (await connect(scene[victim])).subscribe('jobs');
      await (await connect(other)).subscribe('jobs');
      const sender = await connect(other);
      assert.equal(await publish(sender), 2);
      await cluster.kill(scene[victim]);
      await sleep(5000);
      assert.equal(await publish(sender), 1);
      const lastIndex = async () => (await cluster.status()).nodes[other]?.raft?.lastIndex;
      await sleep(1000);
      const before = await lastIndex();
      await sleep(10_000);
      assert.equal(await lastIndex(), before);
    }),
  );
}

test(
  'the subscribers of an isolated node count again when it returns',
  inCluster(async ({ cluster, leader, follower, connect }) => {
    await (await connect(follower)).subscribe('jobs');
    const sender = await connect(leader);
    await cluster.execute(`isolate ${follower}`);
    await sleep(5000);
    assert.equal(await publish(sender), 0);
    await cluster.execute('heal');
    await sleep(2000);
    assert.equal(await publish(sender), 1);
  }),
);

test(
  'a node that starts from a snapshot has the counts of the others, and withdraws its own',
  inCluster(async ({ cluster, leader, follower, other, connect }) => {
    for (const node of [follower, other]) await (await connect(node)).subscribe('jobs');
    assert.equal((await cluster.execute(`snapshot ${follower}`)).kind, 'done');
    await cluster.kill(follower);
    await cluster.revive(follower);
    await sleep(1500);
    assert.deepEqual([await publish(await connect(follower)), await publish(await connect(leader))], [1, 1]);
    await cluster.waitForConverged();
  }),
);

test(
  'a pattern gets key events only if it names them or someone has asked, and of the cluster only a new leader',
  inCluster(async ({ cluster, leader, follower, connect }) => {
    const listen = async (...patterns: string[]): Promise<Set<string>> => {
      const [client, channels] = [await connect(follower), new Set<string>()];
      await client.on('pmessage', (_, channel: string) => channels.add(channel)).psubscribe(...patterns);
      return channels;
    };
    const [relay, named] = [
      await listen('*', '*:set', '_*'),
      await listen('__keyevent*', '+sw*', '__cluster*leader'),
    ];
    const writer = await connect(follower);
    await sleep(500);
    await writer.multi().set('k', 'v').publish('news', 'x').exec();
    await cluster.kill(leader);
    await sleep(3000);
    assert.deepEqual([...relay], ['news', '+switch-master']);
    assert.deepEqual(named, new Set(['__keyevent@0__:set', '+switch-master', '__cluster__:leader']));
    await writer.config('SET', 'notify-keyspace-events', 'AE');
    await writer.del('k');
    await sleep(100);
    assert.deepEqual([...relay], ['news', '+switch-master', '__keyevent@0__:del']);
  }),
);

test.run();
