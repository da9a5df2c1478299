/** @module Tests TIME and random numbers over the nodes of a cluster. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { test } from 'uvu';
import { inCluster } from './virtual-scene.ts';

const SCRIPT = "return redis.call('time')";
const microsOf = (reply: unknown): number =>
  Array.isArray(reply) ? Number(reply[0]) * 1e6 + Number(reply[1]) : Number.NaN;
const plain = (client: Redis) => client.time().then(microsOf);
const logged = (client: Redis) => client.eval(SCRIPT, 0).then(microsOf);
const readOnly = (client: Redis) => client.call('EVAL_RO', SCRIPT, 0).then(microsOf);

function assertInOrder(readings: readonly number[]): void {
  assert.ok(readings.every(micros => micros > 0));
  assert.deepEqual(
    readings,
    readings.toSorted((one, other) => one - other),
  );
}

test(
  'TIME never goes back between nodes, behind an uneven link and with a fast clock at the leader',
  inCluster(async ({ cluster, leader, follower, other, connect }) => {
    const clients = await Promise.all([leader, follower, other].map(node => connect(node)));
    for (const line of [`delay ${follower} ${leader} 40ms`, `clock ${leader} 0s 1.15`])
      assert.equal((await cluster.execute(line)).kind, 'done', line);
    const readings: number[] = [];
    for (let round = 0; round < 12; round++)
      for (const read of [plain, readOnly, logged])
        for (const client of clients) readings.push(await read(client));
    assertInOrder(readings);
  }),
);

test(
  'the commands of one connection get their times in order, although none waits for a reply',
  inCluster(async ({ cluster, follower, connect }) => {
    const client = await connect(follower);
    await cluster.execute('delay * * 20ms');
    const readings: Promise<number>[] = [];
    for (const read of [plain, logged, readOnly, logged, plain, plain, logged]) {
      readings.push(read(client));
      await sleep(5);
    }
    assertInOrder(await Promise.all(readings));
  }),
);

test(
  'TIME in a transaction is the time of its scripts',
  inCluster(async ({ follower, connect }) => {
    const replies = await (await connect(follower)).multi().time().eval(SCRIPT, 0).time().exec();
    const [first = 0, ...others] = replies?.map(([, reply]) => microsOf(reply)) ?? [];
    assert.deepEqual(others, [first, first]);
  }),
);

test(
  'read-only scripts draw other random numbers at each node',
  inCluster(async ({ connect }) => {
    const clients = await Promise.all([0, 1, 2].map(node => connect(node)));
    const draws = clients.flatMap(client =>
      Array.from({ length: 50 }, () => client.call('EVAL_RO', 'return math.random(2^30)', 0)),
    );
    assert.equal(new Set(await Promise.all(draws)).size, 150);
  }),
);

test(
  'a node without a leader answers TIME by itself',
  inCluster(async ({ cluster, follower, connect }) => {
    const client = await connect(follower);
    const before = await logged(client);
    await cluster.execute(`isolate ${follower}`);
    await sleep(10_000);
    assertInOrder([before + 9_900_000, await plain(client), await plain(client), before + 10_200_000]);
  }),
);

test(
  'at format level 14, TIME works, and clients and scripts get the old text of a score',
  inCluster(
    async ({ follower, connect }) => {
      const client = await connect(follower);
      const replies = await client.multi().zadd('z', 0.1, 'm').time().exec();
      assertInOrder([microsOf(replies?.[1]?.[1]), await plain(client)]);
      assert.equal(await client.zscore('z', 'm'), '0.10000000000000001');
      assert.equal(await client.eval("return redis.call('zscore', 'z', 'm')", 0), '0.10000000000000001');
    },
    { config: { maxLevel: 14 } },
  ),
);

test.run();
