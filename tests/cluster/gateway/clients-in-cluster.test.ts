/** @module Tests CLIENT and MONITOR across nodes, in virtual time. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { test } from 'uvu';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import { portOf } from '../cluster-helpers.ts';
import { RawClient } from './helpers.ts';
import { inCluster, type Scene } from './virtual-scene.ts';

const SETTLE_MS = 3000;

const client = (from: Redis, ...args: (string | number)[]): Promise<unknown> => from.call('client', ...args);

async function listed(from: Redis, field: string, ...filter: (string | number)[]): Promise<string[]> {
  const text = String(await client(from, 'list', ...filter));
  return [...text.matchAll(new RegExp(`(?<![\\w-])${field}=(\\S+)`, 'g'))]
    .map(([, value = '']) => value)
    .sort();
}

async function named({ connect }: Scene, node: number, name: string): Promise<Redis> {
  const connection = await connect(node);
  await client(connection, 'setname', name);
  return connection;
}

/** Starts MONITOR. The result returns the lines since its last call, without their times. */
async function monitor({ cluster }: Scene, node: number): Promise<() => Promise<string[]>> {
  const watcher = await RawClient.open(await portOf(cluster, node));
  watcher.command('MONITOR');
  await watcher.expect('+OK\r\n');
  return async () => {
    await sleep(SETTLE_MS);
    const lines = watcher.received.split('\r\n').slice(0, -1);
    watcher.received = '';
    return lines.map(line => line.replace(/^\S+ /, '').replace(/[\d.]+:\d+\]/, 'here]'));
  };
}

test(
  'LIST shows the clients of all nodes, and KILL and UNBLOCK find them by id or address',
  inCluster(async scene => {
    const admin = await named(scene, scene.leader, 'admin');
    const [worker, listener] = [
      await named(scene, scene.follower, 'worker'),
      await named(scene, scene.other, 'listener'),
    ];
    const id = Number(await client(worker, 'id'));
    await listener.subscribe('news');
    assert.deepEqual(await listed(admin, 'name'), ['admin', 'listener', 'worker']);
    assert.equal(new Set(await listed(worker, 'id')).size, 3);
    assert.deepEqual(await listed(admin, 'name', 'id', id), ['worker']);

    const popped = worker.blpop('jobs', 0).catch(String);
    await sleep(SETTLE_MS);
    assert.equal(await client(admin, 'unblock', id, 'error'), 1);
    assert.match(String(await popped), /UNBLOCKED/);
    assert.equal(await client(admin, 'unblock', id), 0);

    const [address = ''] = await listed(admin, 'addr', 'type', 'pubsub');
    assert.equal(await client(admin, 'kill', address), 'OK');
    await assert.rejects(client(admin, 'kill', address), /No such client/);
    assert.equal(await client(admin, 'kill', 'id', id), 1);
    assert.deepEqual(await listed(admin, 'name'), ['admin']);

    for (const node of [0, 1, 2]) await scene.connect(node);
    assert.equal(await client(admin, 'kill', 'type', 'normal'), 3);
    await scene.connect(scene.other);
    assert.equal(await client(admin, 'kill', 'type', 'normal', 'skipme', 'no'), 2);
  }),
);

test(
  'no write takes effect at any node between the reply to PAUSE and UNPAUSE',
  inCluster(async ({ cluster, leader, follower, other, connect }) => {
    const [admin, writer] = [await connect(other), await connect(follower)];
    await cluster.execute(`delay ${follower} ${leader} 50ms`);
    const inFlight = writer.incr('count');
    await sleep(1);
    assert.equal(await client(admin, 'pause', 600_000, 'write'), 'OK');
    assert.equal(await admin.get('count'), '1');
    const held = [inFlight, writer.incr('count'), (await connect(leader)).incr('count')];
    await sleep(SETTLE_MS);
    assert.equal(await admin.get('count'), '1');
    assert.equal(await client(await connect(leader), 'unpause'), 'OK');
    assert.deepEqual((await Promise.all(held)).sort(), [1, 2, 3]);
  }),
);

test(
  'KILL is executed once, although its answers are lost and its copies arrive late',
  inCluster(async ({ cluster, follower, other, connect }) => {
    const admin = await connect(follower);
    await connect(other);
    await cluster.execute(`edit ${other} ${follower} 1`);
    const killed = client(admin, 'kill', 'type', 'normal');
    await sleep(100);
    const successor = await connect(other);
    await sleep(100);
    await cluster.execute(`delay ${follower} ${other} 10s`);
    await sleep(100);
    await cluster.execute(`edit ${other} ${follower} 0`);
    await killed.catch(() => null);
    await sleep(20_000);
    assert.equal(await successor.ping(), 'PONG');
  }),
);

for (const restarts of [false, true])
  test(
    `a write that a link delivers late changes nothing after PAUSE${restarts ? ', also if its node has restarted' : ''}`,
    inCluster(async ({ cluster, leader, follower, other, connect }) => {
      const [admin, writer] = [await connect(other), await connect(follower)];
      await writer.set('balance', 'old');
      await cluster.execute(`delay ${follower} ${leader} 20s`);
      await assert.rejects(writer.set('balance', 'new'), /TIMEOUT/);
      await assert.rejects(client(admin, 'pause', 600_000, 'write'), new RegExp(`node ${follower} `));
      // Later messages overtake the write.
      await cluster.execute(`delay ${follower} ${leader} 0ms`);
      if (restarts) await cluster.execute(`restart ${follower}`);
      await sleep(SETTLE_MS);
      assert.equal(await client(admin, 'pause', 600_000, 'write'), 'OK');
      const paused = await admin.get('balance');
      await sleep(30_000);
      assert.equal(await admin.get('balance'), paused);
    }),
  );

test(
  'PAUSE WRITE answers what changes no data, and the status, INFO and the log show it until its end',
  inCluster(async ({ cluster, leader, follower, connect }) => {
    const [admin, reader, piped] = [await connect(leader), await connect(follower), await connect(follower)];
    const shown = async (): Promise<string> => {
      await sleep(SETTLE_MS);
      return `${statusText(await cluster.status())}\n${await reader.info('clients')}`;
    };
    await admin.set('k', 'old');
    await client(admin, 'pause', 60_000, 'write');
    assert.deepEqual(await reader.multi().get('k').select(0).exec(), [
      [null, 'old'],
      [null, 'OK'],
    ]);
    assert.deepEqual(await reader.multi().get('k').ping().exec(), [
      [null, 'old'],
      [null, 'PONG'],
    ]);
    assert.equal(await reader.xread('BLOCK', 10, 'STREAMS', 'events', '$'), null);
    assert.match(String(await reader.script('LOAD', 'return 1')), /^[\da-f]{40}$/);
    const [read, written] = [piped.get('k'), piped.set('k', 'new')];
    const transaction = (await connect(follower)).multi().get('k').set('other', 1).exec();
    assert.equal(await read, 'old');
    assert.match(
      await shown(),
      /node 2: CLIENT PAUSE holds writes for 5\d.*paused_actions:write\s+paused_timeout_milliseconds:5\d{4}/s,
    );
    assert.deepEqual(await reader.mget('k', 'other'), ['old', null]);
    await Promise.all([written, transaction]);
    assert.doesNotMatch(await shown(), /CLIENT PAUSE|paused_actions:write/);
    const { events } = await cluster.status();
    assert.deepEqual(
      events.filter(({ node, text }) => node === follower && text.includes('PAUSE')).map(({ text }) => text),
      ['CLIENT PAUSE holds writes for 60 s, or until CLIENT UNPAUSE', 'CLIENT PAUSE has ended'],
    );
  }),
);

test(
  'a long outage that a call at one node starts takes all nodes away, and then ends',
  inCluster(async ({ cluster, leader, follower, other, connect }) => {
    const [caller, idle] = [await connect(leader), await connect(follower)];
    await cluster.execute('clients cause long-outage at next set');
    await assert.rejects(caller.set('a', 1));
    await assert.rejects(connect(other));
    await sleep(SETTLE_MS);
    assert.equal(idle.status, 'end');
    await assert.rejects(connect(follower));
    await sleep(2 * SETTLE_MS);
    for (const node of [0, 1, 2]) await connect(node);
  }),
);

test(
  'a cluster in memory refuses to promise that it saves',
  inCluster(async ({ leader, connect }) => {
    const admin = await connect(leader);
    for (const [name = '', ...args] of [
      ['save'],
      ['bgsave'],
      ['bgrewriteaof'],
      ['config', 'set', 'appendonly', 'yes'],
      ['config', 'set', 'save', '60 1'],
    ])
      await assert.rejects(admin.call(name, ...args), /keeps nothing on disk/);
    assert.equal(await admin.config('SET', 'appendonly', 'no', 'save', ''), 'OK');
  }),
);

test(
  'a throwaway store accepts SAVE, as the Redis that it imitates',
  inCluster(async ({ leader, connect }) => assert.equal(await (await connect(leader)).save(), 'OK'), {
    isThrowaway: true,
  }),
);

for (const [fault, repair] of [
  ['kill', 'revive'],
  ['isolate', 'heal'],
] as const) {
  test(
    `after ${fault}, LIST leaves the node out, and a change names the node in an error`,
    inCluster(async scene => {
      const { cluster, leader, follower, other } = scene;
      const [admin, near] = [await named(scene, leader, 'admin'), await named(scene, follower, 'near')];
      const farId = Number(await client(await named(scene, other, 'far'), 'id'));
      await cluster.execute(`${fault} ${other}`);
      assert.deepEqual(await listed(admin, 'name'), ['admin', 'near']);
      // A client with a timeout of 1 s gets its list while the node stays away.
      assert.deepEqual(await Promise.race([listed(admin, 'name'), sleep(500)]), ['admin', 'near']);
      const unconfirmed = new RegExp(`no confirmation from node ${other} `);
      for (const args of [
        ['pause', 1],
        ['unpause'],
        ['unblock', farId],
        ['kill', 'id', farId],
        ['kill', 'type', 'pubsub'],
      ])
        await assert.rejects(client(admin, ...args), unconfirmed);
      assert.equal(await client(admin, 'kill', 'id', Number(await client(near, 'id'))), 1);

      await cluster.execute(repair === 'heal' ? repair : `${repair} ${other}`);
      await sleep(SETTLE_MS);
      await named(scene, other, 'new');
      assert.ok((await listed(admin, 'name')).includes('new'));
      assert.equal(await client(admin, 'pause', 1), 'OK');
    }),
  );
}

test(
  'MONITOR shows each write of each node once, in the order of the log',
  inCluster(async scene => {
    const { leader, follower, other, connect } = scene;
    const [own, writer, worker] = [await connect(follower), await connect(other), await connect(leader)];
    const lines = await monitor(scene, follower);
    await own.set('own', '1');
    await writer.select(2);
    await writer.watch('k');
    await writer.multi().set('k', 'a\n').del('k').exec();
    await writer.get('k');
    await writer.eval("return redis.call('incr', 'n')", 0);
    await writer.call('auth', 'secret').catch(() => {});
    await writer.publish('news', 'x');
    await writer.select(0);
    const popped = worker.blpop('jobs', 0);
    await sleep(SETTLE_MS);
    await writer.rpush('jobs', 'one', 'two');
    await popped;
    await worker.blpop('jobs', 0);
    await worker.subscribe('news');
    assert.deepEqual(await lines(), [
      '[0 here] "set" "own" "1"',
      `[2 node:${other}] "multi"`,
      `[2 node:${other}] "set" "k" "a\\n"`,
      `[2 node:${other}] "del" "k"`,
      `[2 node:${other}] "exec"`,
      `[2 node:${other}] "eval" "return redis.call('incr', 'n')" "0"`,
      '[2 lua] "incr" "n"',
      `[2 node:${other}] "publish" "news" "x"`,
      `[0 node:${leader}] "blpop" "jobs" "0"`,
      `[0 node:${other}] "rpush" "jobs" "one" "two"`,
      `[0 node:${leader}] "blpop" "jobs" "0"`,
    ]);

    const session = String(await writer.call('raft.session'));
    await lines();
    for (const each of [writer, await connect(leader)])
      await each.call('raft.once', session, 1, 'incr', 'once');
    assert.deepEqual(await lines(), [`[0 node:${other}] "incr" "once"`]);
  }),
);

test(
  'MONITOR says that a snapshot has skipped writes',
  inCluster(
    async scene => {
      const { cluster, leader, other, connect } = scene;
      const [writer, lines] = [await connect(leader), await monitor(scene, other)];
      await cluster.execute(`isolate ${other}`);
      await sleep(SETTLE_MS);
      for (let count = 0; count < 100; count++) await writer.set('filler', count);
      await cluster.execute(`snapshot ${leader}`);
      await cluster.execute('heal');
      assert.match(
        (await lines()).join('\n'),
        /writes of other nodes left out: this node has caught up by snapshot/,
      );
    },
    { config: { snapshotEntries: 20 } },
  ),
);

test.run();
