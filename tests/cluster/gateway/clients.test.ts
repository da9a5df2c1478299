/**
 * Tests CLIENT: the information about connected clients and the commands that affect them. Also tests MULTI with commands that do not
 * concern keys.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { GatewayHub } from '../../../src/cluster/external/process-nodes/process-gateway.ts';
import { accountOf } from '../../helpers/accounts.ts';
import { bulk, encode, inMemoryOnly, RawClient, startGateway, type TestGateway, until } from './helpers.ts';

const test = suite('clients');
const testInMemory = inMemoryOnly(test);
let server: TestGateway;
const clients: RawClient[] = [];

async function open(): Promise<RawClient> {
  const client = await RawClient.open(server.port);
  clients.push(client);
  return client;
}

async function ask(client: RawClient, ...words: string[]): Promise<string> {
  client.received = '';
  client.command(...words);
  await until(`an answer to ${words.join(' ')}`, () => client.received.endsWith('\r\n'));
  const { received } = client;
  client.received = '';
  return received;
}

const idOf = async (client: RawClient): Promise<string> => (await ask(client, 'CLIENT', 'ID')).slice(1, -2);

test.before.each(async () => {
  server = await startGateway();
});
test.after.each(async () => {
  for (const client of clients.splice(0)) client.close();
  await server.gateway.close();
});

testInMemory('CLIENT UNBLOCK ends the waiting as if its time had passed, or with an error', async () => {
  const [taker, admin] = [await open(), await open()];
  const id = await idOf(taker);
  for (const [how, answer] of [
    [[], '*-1\r\n'],
    [['ERROR'], '-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n'],
  ] as const) {
    taker.command('BLPOP', 'k', '0');
    await until('it waits', () => server.gateway.metrics().clients === 2 && taker.received === '');
    while ((await ask(admin, 'CLIENT', 'UNBLOCK', id, ...how)) === ':0\r\n') await new Promise(setImmediate);
    await taker.expect(answer);
  }
  assert.is(await ask(admin, 'CLIENT', 'UNBLOCK', id), ':0\r\n');
});

test('CLIENT PAUSE WRITE holds writes and what is behind them; reads of others go on', async () => {
  const [writer, admin] = [await open(), await open()];
  assert.is(await ask(admin, 'CLIENT', 'PAUSE', '100000', 'WRITE'), '+OK\r\n');
  writer.send(encode(['SET', 'k', 'v']) + encode(['PING']) + encode(['INFO', 'cluster']));
  assert.is(await ask(admin, 'GET', 'k'), '$-1\r\n');
  assert.is(writer.received, '');
  assert.is(await ask(admin, 'CLIENT', 'UNPAUSE'), '+OK\r\n');
  await writer.expect(`+OK\r\n+PONG\r\n${bulk('# Cluster\r\ncluster_enabled:1\r\n')}`);
});

test('CLIENT PAUSE in a transaction that writes does not wait for that transaction', async () => {
  const admin = await open();
  for (const words of [['MULTI'], ['SET', 'a', '1'], ['CLIENT', 'PAUSE', '100000', 'WRITE']])
    await ask(admin, ...words);
  assert.is(await ask(admin, 'EXEC'), '*2\r\n+OK\r\n+OK\r\n');
  assert.is(await ask(admin, 'CLIENT', 'UNPAUSE'), '+OK\r\n');
});

testInMemory(
  'another node lists only what the user may see; a node that does not know CLIENT confirms nothing',
  async () => {
    const hub = new GatewayHub();
    const users = [accountOf('root', 'admin', 'pw'), accountOf('ann', 'read-write', 'pw')];
    await server.gateway.close();
    server = await startGateway({ users, others: hub.join(0) });
    const far = await startGateway({ node: 1, users, others: hub.join(1) });
    const older = hub.join(2);
    // A gateway answers an unknown message with an empty list of texts.
    older.listen(message => older.answer(message, new Uint8Array(5)));
    try {
      const [root, ann] = [await open(), await open()];
      const [farRoot, farAnn] = [await RawClient.open(far.port), await RawClient.open(far.port)];
      clients.push(farRoot, farAnn);
      for (const each of [root, farRoot]) await ask(each, 'AUTH', 'root', 'pw');
      for (const each of [ann, farAnn]) await ask(each, 'AUTH', 'ann', 'pw');
      assert.equal((await ask(ann, 'CLIENT', 'LIST')).match(/user=\w+/g), ['user=ann', 'user=ann']);
      assert.is((await ask(root, 'CLIENT', 'LIST')).match(/user=\w+/g)?.length, 4);
      assert.match(await ask(root, 'CLIENT', 'PAUSE', '1'), /^-ERR no confirmation from node 2 /);
      assert.match(await ask(root, 'CLIENT', 'KILL', 'USER', 'ann'), /node 2 .* closed elsewhere: 2\r/);
    } finally {
      await far.gateway.close();
    }
  },
);

test('CLIENT LIST has the fields of Redis, and KILL takes its filters', async () => {
  const [listener, admin] = [await open(), await open()];
  await ask(listener, 'SUBSCRIBE', 'c');
  const line = await ask(admin, 'CLIENT', 'LIST', 'TYPE', 'pubsub');
  for (const field of ['flags=P', 'sub=1', 'multi=-1', 'qbuf-free=', 'tot-mem=', 'cmd=subscribe', 'resp=2']) {
    assert.match(line, ` ${field}`);
  }
  assert.is(await ask(admin, 'CLIENT', 'KILL', 'TYPE', 'nobody'), "-ERR Unknown client type 'nobody'\r\n");
  assert.is(await ask(admin, 'CLIENT', 'KILL', 'TYPE', 'pubsub', 'MAXAGE', '1000'), ':0\r\n');
  assert.is(await ask(admin, 'CLIENT', 'KILL', 'TYPE', 'pubsub'), ':1\r\n');
  await until('ended', () => listener.closed);
});

testInMemory(
  'whoever is idle for longer than `timeout` is let go; whoever waits for an answer is not idle',
  async () => {
    const [writer, idle, admin] = [await open(), await open(), await open()];
    assert.is(await ask(admin, 'CONFIG', 'SET', 'timeout', '1'), '+OK\r\n');
    server.engine.mode = { kind: 'hold' };
    writer.command('SET', 'k', 'v');
    await until('it is held', () => server.engine.heldCount === 1);
    await ask(idle, 'PING');
    await until('the idle one is let go', () => idle.closed);
    assert.not(writer.closed);
    server.engine.mode = { kind: 'execute' };
    server.engine.release();
    await writer.expect('+OK\r\n');
    assert.is(await ask(writer, 'PING'), '+PONG\r\n');
  },
);

testInMemory('MULTI queues what does not concern keys too; it is done only if the rest was', async () => {
  const [one, other] = [await open(), await open()];
  await ask(other, 'SUBSCRIBE', 'news');
  const commands = [
    ['MULTI'],
    ['PING'],
    ['INCR', 'n'],
    ['PUBLISH', 'news', 'x'],
    ['ECHO', 'e'],
    ['INCR', 'n'],
    ['EXEC'],
  ];
  one.send(commands.map(encode).join(''));
  await one.expect(`+OK\r\n${'+QUEUED\r\n'.repeat(5)}*5\r\n+PONG\r\n:1\r\n:1\r\n${bulk('e')}:2\r\n`);
  await other.expect(`*3\r\n${bulk('message')}${bulk('news')}${bulk('x')}`);
  one.send([['WATCH', 'n'], ['MULTI'], ['PUBLISH', 'news', 'y']].map(encode).join(''));
  await one.expect('+OK\r\n+OK\r\n+QUEUED\r\n');
  const third = await open();
  await ask(third, 'INCR', 'n');
  one.command('EXEC');
  await one.expect('*-1\r\n');
  one.send([['MULTI'], ['SUBSCRIBE', 'a'], ['EXEC']].map(encode).join(''));
  await one.expect(
    '+OK\r\n-ERR Command not allowed inside a transaction\r\n-EXECABORT Transaction discarded because of previous errors.\r\n',
  );
  assert.is(other.received, '');
});

test.run();
