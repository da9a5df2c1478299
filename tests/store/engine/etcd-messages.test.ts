/** Tests PUBLISH between gateways that share nothing but an etcd. */
import { Etcd3 } from 'etcd3';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { type EtcdGateway, openEtcdGateway } from '../../../src/cli/serve/etcd-gateway.ts';
import { eventually } from '../../helpers/serve.ts';
import { EtcdMembers, hasEtcd } from '../../helpers/servers/etcd-members.ts';

const test = suite('messages on etcd');
const withEtcd = hasEtcd ? test : test.skip;
let etcd: EtcdMembers;
const gateways: EtcdGateway[] = [];
const clients: Redis[] = [];

test.before(async () => {
  if (hasEtcd) etcd = await EtcdMembers.start(3);
});
test.after.each(async () => {
  for (const client of clients.splice(0)) client.disconnect();
  await Promise.all(gateways.splice(0).map(gateway => gateway.close()));
});
test.after(() => etcd?.stop());

/** Returns a client of a new gateway. */
async function connect(prefix: string, endpoints = etcd.endpoints): Promise<Redis> {
  const options = { host: '127.0.0.1', port: 0, config: DEFAULT_CONFIG, users: [] };
  const gateway = await openEtcdGateway({ ...options, etcd: { endpoints, prefix } });
  gateways.push(gateway);
  const client = new Redis(gateway.port, '127.0.0.1', { retryStrategy: () => null }).on('error', () => {});
  clients.push(client);
  return client;
}

async function listen(client: Redis): Promise<readonly string[]> {
  const heard: string[] = [];
  client.on('messageBuffer', (_, text: Buffer) => heard.push(text.toString('latin1')));
  await client.subscribe('news');
  return heard;
}

const until = (what: string, holds: () => boolean) => eventually(what, async () => holds() || undefined);

/** The first attempts may meet an election. */
const insist = (client: Redis, text: string) =>
  eventually('a write', () => client.set('probe', 1).catch(() => undefined)).then(() =>
    client.publish('news', text),
  );

withEtcd('all gateways of a prefix deliver each message in one order, and show no key for it', async () => {
  const [one, two] = [await connect('a/'), await connect('a/')];
  await one.publish('news', 'old');
  const subscribers = [await connect('a/'), await connect('a/')];
  const [first = [], second] = await Promise.all(subscribers.map(listen));
  const stranger = await listen(await connect('b/'));
  const texts = ['', '1:2', '\xff\n\0'];
  await Promise.all(
    [one, two].flatMap(client => texts.map(text => client.publish('news', Buffer.from(text, 'latin1')))),
  );
  // The confirmation comes after all acknowledged messages.
  await Promise.all(subscribers.map(client => client.unsubscribe()));
  assert.equal(first.toSorted(), [...texts, ...texts].sort());
  assert.equal([second, stranger], [first, []]);
  assert.equal([await one.dbsize(), await one.keys('*'), await one.scan(0)], [0, [], ['0', []]]);
  assert.match(await one.set(Buffer.alloc(64, 0xff), 1).catch(String), 'reserved');
});

withEtcd(
  'a subscriber gets the messages of an outage, or loses its connection if etcd has compacted them',
  async () => {
    const [own = '', ...others] = etcd.endpoints;
    const [publisher, subscriber] = [await connect('c/', others), await connect('c/', [own])];
    const heard = await listen(subscriber);
    const moved = await listen(await connect('c/'));
    await etcd.kill(0);
    await insist(publisher, 'late');
    await until('the message at a gateway with other members', () => moved.length === 1);
    etcd.revive(0);
    await until('the late message', () => heard.length === 1);
    await etcd.kill(0);
    for (const text of ['lost', 'lost too']) await insist(publisher, text);
    const admin = new Etcd3({ hosts: others });
    const { header } = await admin.put('other').value('');
    await admin.kv.compact({ revision: header.revision, physical: true });
    admin.close();
    etcd.revive(0);
    await until(
      'the end of the connection, or all messages',
      () => subscriber.status === 'end' || heard.length === 3,
    );
    assert.ok(heard.length === 1 || heard.join() === 'late,lost,lost too', heard.join());
  },
);

withEtcd('only a message that another gateway wants is written, and nothing stays afterwards', async () => {
  const admin = new Etcd3({ hosts: [...etcd.endpoints] });
  const stored = () => admin.kv.range({ key: Buffer.from('e/'), range_end: Buffer.from('e0') });
  const writesOf = async (channel: string): Promise<number> => {
    const before = await stored();
    await publisher.publish(channel, channel);
    return (await stored()).kvs.filter(({ mod_revision: at }) => Number(at) > Number(before.header.revision))
      .length;
  };
  const [publisher, far] = [await connect('e/'), await connect('e/')];
  const near = publisher.duplicate();
  clients.push(near);
  try {
    await insist(publisher, 'first');
    await publisher.del('probe');
    const heardNear = await listen(near);
    assert.is(await writesOf('news'), 0);
    const heardFar: string[] = [];
    await far.on('pmessage', (_, channel) => heardFar.push(channel)).psubscribe('jobs:*');
    assert.equal([await writesOf('news'), await writesOf('nobody'), await writesOf('jobs:1')], [0, 0, 1]);
    await Promise.all([near.unsubscribe(), far.punsubscribe()]);
    assert.equal([heardNear, heardFar], [['news', 'news'], ['jobs:1']]);
    await eventually('an empty prefix', async () => (await stored()).kvs.length === 0 || undefined);
  } finally {
    admin.close();
  }
});

withEtcd('a subscriber that has missed nothing stays through a compaction and a restart', async () => {
  const [own = '', ...others] = etcd.endpoints;
  const [publisher, subscriber] = [await connect('f/', others), await connect('f/', [own])];
  const heard = await listen(subscriber);
  await insist(publisher, 'before');
  await until('the first message', () => heard.length === 1);
  const admin = new Etcd3({ hosts: others });
  await admin.put('other').value('1');
  const { header } = await admin.put('other').value('2');
  await admin.kv.compact({ revision: header.revision, physical: true });
  admin.close();
  await etcd.kill(0);
  etcd.revive(0);
  // The gateway looks at etcd again a moment after its member is back.
  const other = subscriber.duplicate();
  clients.push(other);
  await eventually('the member', () => other.set('probe', 1).catch(() => undefined));
  await other.subscribe('other');
  await insist(publisher, 'after');
  await until('the second message', () => heard.length === 2 || subscriber.status === 'end');
  assert.equal(heard, ['before', 'after']);
});

withEtcd('a subscriber is disconnected if the key of its gateway disappears', async () => {
  const subscriber = await connect('g/');
  await listen(subscriber);
  const admin = new Etcd3({ hosts: [...etcd.endpoints] });
  await admin.kv.deleteRange({ key: Buffer.from('g/'), range_end: Buffer.from('g0') });
  admin.close();
  await until('the end of the connection', () => subscriber.status === 'end');
});

withEtcd('during a stall, a new subscriber gets an error that names the cause', async () => {
  const client = await connect('h/');
  await insist(client, 'before');
  for (const member of [0, 1, 2]) etcd.signal(member, 'SIGSTOP');
  try {
    const reply = await client.subscribe('news').then(String, String);
    assert.match(reply, /CLUSTERDOWN etcd has not taken the subscription: ./, reply);
    await until('the end of the connection', () => client.status === 'end');
  } finally {
    for (const member of [0, 1, 2]) etcd.signal(member, 'SIGCONT');
  }
});

withEtcd('PUBLISH fails without a majority', async () => {
  const client = await connect('d/');
  await Promise.all([etcd.kill(0), etcd.kill(1)]);
  assert.match(await client.publish('news', 'never').then(String, String), /CLUSTERDOWN|TIMEOUT/);
});

test.run();
