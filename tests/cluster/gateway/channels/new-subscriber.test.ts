/**
 * Tests what a subscriber receives between its command and the confirmation, and who counts it afterwards.
 *
 * @module
 */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { portOf } from '../../cluster-helpers.ts';
import { inCluster, type Scene } from '../virtual-scene.ts';

const LINK_MS = 50;
const SETTLE_MS = 600;

/** Opens a connection that awaits no reply. `take` returns the texts and numbers that have arrived since its last call. */
async function open({ cluster }: Scene, node: number) {
  const socket = net.connect({ host: '127.0.0.1', port: await portOf(cluster, node) });
  let received = '';
  socket.on('error', () => {});
  socket.on('data', bytes => {
    received += bytes.toString();
  });
  await sleep(5);
  return {
    send: (...commands: string[]) => socket.write(commands.map(command => `${command}\r\n`).join('')),
    take(): string {
      const lines = received.split('\r\n').filter(line => !/^([*$>]\d+)?$/.test(line));
      received = '';
      return lines.join(' ');
    },
  };
}

const overLongLinks = (use: (scene: Scene) => Promise<void>) =>
  inCluster(async scene => {
    await sleep(SETTLE_MS);
    assert.equal((await scene.cluster.execute(`delay * * ${LINK_MS}ms`)).kind, 'done');
    await use(scene);
  });

const RACES = [
  ['subscribe job', 'subscribe job :1 message job done'],
  ['psubscribe j*', 'psubscribe j* :1 pmessage j* job done'],
  ['ssubscribe job', 'ssubscribe job :1 smessage job done'],
  ['subscribe __keyspace@0__:job', 'subscribe __keyspace@0__:job :1 message __keyspace@0__:job set'],
  ['subscribe a;ping;subscribe job', 'subscribe a :1 pong subscribe job :2 message job done'],
  [
    'subscribe a;unsubscribe;subscribe job',
    'subscribe a :1 unsubscribe a :0 subscribe job :1 message job done',
  ],
  ['subscribe a;reset;subscribe job', 'subscribe a :1 +RESET subscribe job :1 message job done'],
  ['subscribe job;unsubscribe;ping', 'subscribe job :1 message job done unsubscribe job :0 +PONG'],
  ['subscribe job;quit', 'subscribe job :1 message job done +OK'],
] as const;

for (const [commands, expected] of RACES) {
  test(
    `"${commands}" receives a message that was in the log, but not committed`,
    overLongLinks(async scene => {
      const worker = await scene.connect(scene.leader);
      for (const node of [scene.leader, scene.follower]) {
        await (await scene.connect(node)).config('SET', 'notify-keyspace-events', 'KA');
        const waiter = await open(scene, node);
        void worker.multi().set('job', 1).publish('job', 'done').spublish('job', 'done').exec();
        await sleep(10);
        waiter.send(...commands.split(';'));
        await sleep(SETTLE_MS);
        assert.equal(waiter.take(), expected);
      }
    }),
  );
}

test(
  'an unconfirmed subscriber receives the invalidations that another client redirects to it',
  overLongLinks(async scene => {
    const [worker, cache] = [await scene.connect(scene.leader), await scene.connect(scene.leader)];
    const listener = await open(scene, scene.leader);
    listener.send('client id');
    void worker.set('job', 1);
    await sleep(10);
    listener.send('subscribe __redis__:invalidate');
    await cache.call('client', 'tracking', 'on', 'bcast', 'redirect', listener.take().slice(1));
    await sleep(SETTLE_MS);
    assert.equal(listener.take(), 'subscribe __redis__:invalidate :1 message __redis__:invalidate job');
  }),
);

test(
  'a message passes the confirmation of another channel, but no earlier message',
  overLongLinks(async scene => {
    const publisher = await scene.connect(scene.leader);
    const subscriber = await open(scene, scene.leader);
    subscriber.send('subscribe old');
    await sleep(SETTLE_MS);
    const published = publisher.multi().publish('old', '1').publish('new', '2').publish('old', '3').exec();
    await sleep(LINK_MS);
    subscriber.send('subscribe new');
    await published;
    await sleep(5);
    assert.equal(subscriber.take(), 'subscribe old :1 message old 1');
    await sleep(SETTLE_MS);
    assert.equal(subscriber.take(), 'subscribe new :2 message new 2 message old 3');
  }),
);

test(
  'a client does not receive what it publishes before its SUBSCRIBE or after its UNSUBSCRIBE',
  overLongLinks(async scene => {
    const client = await open(scene, scene.leader);
    client.send('publish a 1', 'subscribe a', 'unsubscribe a', 'publish a 2');
    await sleep(SETTLE_MS);
    assert.equal(client.take(), ':0 subscribe a :1 unsubscribe a :0 :0');
  }),
);

test(
  'all nodes keep counting many channels while clients of two databases subscribe, and while a third node requests the counts',
  overLongLinks(async ({ cluster, leader, follower, other, connect }) => {
    const names = Array.from({ length: 400 }, (_, at) => String(at).padEnd(1000, '.'));
    await (await connect(follower)).subscribe(...names);
    const [publisher, ...clients] = [await connect(leader), await connect(follower), await connect(follower)];
    await clients[1].select(1);
    await cluster.execute(`isolate ${other}`);
    await sleep(5000);
    await cluster.execute('heal');
    await cluster.execute(`delay * * ${LINK_MS}ms`);
    const counts: Promise<number>[] = [];
    for (let round = 0; round < 60; round++) {
      for (const [at, client] of clients.entries()) {
        const channel = `reply.${round}.${at}`;
        counts.push(client.subscribe(channel).then(() => publisher.publish(channel, '')));
      }
      counts.push(publisher.publish(names.at(-1) ?? '', ''));
      await sleep(40);
    }
    assert.deepEqual(new Set(await Promise.all(counts)), new Set([1]));
    assert.equal(await (await connect(other)).publish(names.at(-1) ?? '', ''), 1);
  }),
);

test.run();
