/**
 * Tests client-side caching: which changes a client is notified of, and when.
 *
 * @module
 */
import { connect } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { bulk, inMemoryOnly, RawClient, startGateway, type TestGateway, until } from '../helpers.ts';

const test = suite('tracking');
const inMemory = inMemoryOnly(test);

let server: TestGateway;

test.before.each(async () => {
  server = await startGateway();
});
test.after.each(() => server.gateway.close());

const told = (...keys: string[]): string =>
  `>2\r\n${bulk('invalidate')}*${keys.length}\r\n${keys.map(bulk).join('')}`;

const TOLD_ALL = `>2\r\n${bulk('invalidate')}_\r\n`;

async function openClient(...tracking: string[]): Promise<RawClient> {
  const client = await RawClient.open(server.port);
  client.command('HELLO', '3');
  await until('HELLO is answered', () => client.received.endsWith('*0\r\n'));
  client.received = '';
  if (tracking.length > 0) {
    client.command('CLIENT', 'TRACKING', 'ON', ...tracking);
    await client.expect('+OK\r\n');
  }
  return client;
}

async function ask(client: RawClient, words: string, reply: string): Promise<void> {
  client.command(...words.split(' '));
  await client.expect(reply);
}

/** Checks that the client has received nothing else before the reply to this PING. */
const isQuiet = (client: RawClient): Promise<void> => ask(client, 'PING', '+PONG\r\n');

inMemory('a change that an answer does not show is told behind that answer', async () => {
  const [reader, writer] = [await openClient(), await openClient()];
  await ask(writer, 'SET k old', '+OK\r\n');
  await ask(reader, 'CLIENT TRACKING ON', '+OK\r\n');
  const { engine } = server;
  // The read is finished, but its outcome has not arrived yet when the write is executed.
  engine.mode = { kind: 'hold-outcome' };
  reader.command('GET', 'k');
  await until('the read is done', () => engine.heldCount === 1);
  engine.mode = { kind: 'execute' };
  await ask(writer, 'SET k new', '+OK\r\n');
  await isQuiet(writer);
  assert.is(reader.received, '');
  engine.release();
  await reader.expect(`${bulk('old')}${told('k')}`);
  await isQuiet(reader);
});

inMemory('a change between the arrival of a read and its execution is told too', async () => {
  const [reader, writer] = [await openClient('NOLOOP'), await openClient()];
  const { engine } = server;
  engine.mode = { kind: 'hold' };
  reader.command('GET', 'k');
  await until('the read waits', () => engine.heldCount === 1);
  engine.mode = { kind: 'execute' };
  await ask(writer, 'SET k new', '+OK\r\n');
  engine.release();
  await reader.expect(`${bulk('new')}${told('k')}`);
  await ask(writer, 'SET k newer', '+OK\r\n');
  await isQuiet(reader);
});

inMemory('with NOLOOP a client hears of what another has changed along with it', async () => {
  const [reader, writer] = [await openClient('NOLOOP'), await openClient()];
  await ask(reader, 'GET k', '_\r\n');
  await ask(reader, 'SET k own', '+OK\r\n');
  await isQuiet(reader);
  const { engine } = server;
  engine.mode = { kind: 'hold-outcome' };
  reader.command('SET', 'k', 'own');
  await until('it is written', () => engine.heldCount === 1);
  engine.mode = { kind: 'execute' };
  await ask(writer, 'SET k theirs', '+OK\r\n');
  engine.release();
  await reader.expect(`+OK\r\n${told('k')}`);
});

inMemory('expiry, scripts, transactions and a flush are told', async () => {
  const [reader, writer] = [await openClient('NOLOOP'), await openClient()];
  let nowMs = Date.now();
  server.engine.unixMs = () => nowMs;
  await ask(writer, 'SET k v PX 30', '+OK\r\n');
  await ask(reader, 'GET k', bulk('v'));
  nowMs += 31;
  await ask(writer, 'SET other v', '+OK\r\n');
  await reader.expect(told('k'));
  await ask(reader, 'MGET a b c', '*3\r\n_\r\n_\r\n_\r\n');
  writer.command('EVAL', "return redis.call('set', KEYS[1], 1)", '1', 'a');
  await writer.expect('+OK\r\n');
  await reader.expect(told('a'));
  await ask(writer, 'MULTI', '+OK\r\n');
  await ask(writer, 'SET b 1', '+QUEUED\r\n');
  await ask(writer, 'EXEC', '*1\r\n+OK\r\n');
  await reader.expect(told('b'));
  await ask(writer, 'FLUSHDB', '+OK\r\n');
  await reader.expect(TOLD_ALL);
});

inMemory('a client that waits in BLPOP is told at once', async () => {
  const [reader, writer] = [await openClient('BCAST', 'PREFIX', 'a'), await openClient()];
  reader.command('BLPOP', 'list', '0');
  await until('it waits', () => server.gateway.counters().inFlightBytes === 0);
  await ask(writer, 'MSET a1 1 b1 1 a2 1', '+OK\r\n');
  await reader.expect(told('a1', 'a2'));
  await ask(writer, 'RPUSH list x', ':1\r\n');
  await reader.expect(`*2\r\n${bulk('list')}${bulk('x')}`);
});

inMemory(
  'a client in RESP2 hears it on a channel, and the other is told when that one has gone',
  async () => {
    const [reader, writer] = [await openClient(), await openClient()];
    const listener = await RawClient.open(server.port);
    listener.command('CLIENT', 'ID');
    await until('its number', () => listener.received.endsWith('\r\n'));
    const id = listener.received.slice(1, -2);
    listener.received = '';
    const channel = '__redis__:invalidate';
    await ask(listener, `SUBSCRIBE ${channel}`, `*3\r\n${bulk('subscribe')}${bulk(channel)}:1\r\n`);
    await ask(reader, `CLIENT TRACKING ON REDIRECT ${id}`, '+OK\r\n');
    await ask(reader, 'GET k', '_\r\n');
    await ask(writer, 'SET k 1', '+OK\r\n');
    await listener.expect(`*3\r\n${bulk('message')}${bulk(channel)}*1\r\n${bulk('k')}`);
    await ask(writer, 'FLUSHALL', '+OK\r\n');
    await listener.expect(`*3\r\n${bulk('message')}${bulk(channel)}$-1\r\n`);
    await ask(reader, 'GET k', '_\r\n');
    listener.close();
    await until('it has left', () => server.gateway.clientCount === 2);
    await ask(writer, 'SET k 1', '+OK\r\n');
    await reader.expect(`>2\r\n${bulk('tracking-redir-broken')}:${id}\r\n`);
  },
);

inMemory(
  'a listener that has said QUIT counts as gone, though its end of the connection is open',
  async () => {
    const [reader, writer] = [await openClient(), await openClient()];
    const listener = connect({ port: server.port, host: '127.0.0.1', allowHalfOpen: true });
    try {
      let received = '';
      listener.on('data', chunk => {
        received += String(chunk);
      });
      listener.write('CLIENT ID\r\n');
      await until('its number', () => received.endsWith('\r\n'));
      const id = received.slice(1, -2);
      await ask(reader, `CLIENT TRACKING ON REDIRECT ${id}`, '+OK\r\n');
      await ask(reader, 'GET k', '_\r\n');
      listener.write('QUIT\r\n');
      await until('goodbye', () => received.endsWith('+OK\r\n'));
      await ask(writer, 'SET k 1', '+OK\r\n');
      await reader.expect(`>2\r\n${bulk('tracking-redir-broken')}:${id}\r\n`);
    } finally {
      listener.destroy();
    }
  },
);

inMemory('keys above the limit are told as if they had changed, the oldest first', async () => {
  const reader = await openClient('NOLOOP');
  await ask(reader, 'CONFIG SET tracking-table-max-keys 2', '+OK\r\n');
  await ask(reader, 'GET a', '_\r\n');
  await ask(reader, 'GET b', '_\r\n');
  await ask(reader, 'GET c', `_\r\n${told('a')}`);
  await ask(reader, 'CONFIG SET tracking-table-max-keys 1', `+OK\r\n${told('b')}`);
  await isQuiet(reader);
});

/** Sends the commands, and discards their replies. */
async function run(client: RawClient, ...lines: string[]): Promise<void> {
  for (const line of lines) client.command(...line.split(' '));
  client.command('ECHO', 'end');
  await until('the replies', () => client.received.includes(bulk('end')));
  client.received = client.received.slice(client.received.indexOf(bulk('end')) + bulk('end').length);
}

async function trackedKeys(client: RawClient): Promise<number> {
  client.command('INFO', 'stats');
  await until('INFO', () => client.received.endsWith('\r\n\r\n'));
  const count = Number(/tracking_total_keys:(\d+)/.exec(client.received)?.[1]);
  client.received = '';
  return count;
}

const GET_ARGUMENT = "return(redis.call('get',ARGV[1]))";
const LIBRARY =
  "#!lua\tname=l\nredis.register_function{function_name='f',flags={'no-writes'},callback=function(k,a)return(redis.call('get',a[1]))end}";
const READS: Readonly<Record<string, readonly string[]>> = {
  'a read-only script that names no key': ['CLIENT TRACKING ON', `EVAL_RO ${GET_ARGUMENT} 0 k`],
  'a script that names another key': ['CLIENT TRACKING ON NOLOOP', `EVAL ${GET_ARGUMENT} 1 other k`],
  'a function': [`FUNCTION LOAD ${LIBRARY}`, 'CLIENT TRACKING ON', 'FCALL_RO f 0 k'],
  'a script in a transaction': ['CLIENT TRACKING ON', 'MULTI', `EVAL ${GET_ARGUMENT} 0 k`, 'EXEC'],
  'a script beside PING': ['CLIENT TRACKING ON', 'MULTI', 'PING', `EVAL ${GET_ARGUMENT} 0 k`, 'EXEC'],
  'CACHING YES inside MULTI': ['CLIENT TRACKING ON OPTIN', 'MULTI', 'CLIENT CACHING YES', 'GET k', 'EXEC'],
  'CACHING YES before MULTI': ['CLIENT TRACKING ON OPTIN', 'CLIENT CACHING YES', 'MULTI', 'GET k', 'EXEC'],
  'CACHING NO inside MULTI': ['CLIENT TRACKING ON OPTOUT', 'MULTI', 'CLIENT CACHING NO', 'EXEC', 'GET k'],
  'CACHING NO before DISCARD': [
    'CLIENT TRACKING ON OPTOUT',
    'CLIENT CACHING NO',
    'MULTI',
    'DISCARD',
    'GET k',
  ],
  'CACHING NO before a refused MULTI': ['CLIENT TRACKING ON OPTOUT', 'CLIENT CACHING NO', 'MULTI x', 'GET k'],
};
for (const [name, lines] of Object.entries(READS)) {
  inMemory(`a read gets its invalidation when the key changes: ${name}`, async () => {
    const [reader, writer] = [await openClient(), await openClient()];
    await run(reader, ...lines);
    await isQuiet(reader);
    await ask(writer, 'SET k new', '+OK\r\n');
    await reader.expect(told('k'));
  });
}

inMemory('the keys of a script count only for its caller, and only if it caches the reply', async () => {
  const [reader, other] = [await openClient('OPTIN'), await openClient('OPTIN')];
  await run(reader, 'CLIENT CACHING YES', `EVAL_RO ${GET_ARGUMENT} 0 k`, `EVAL_RO ${GET_ARGUMENT} 0 l`);
  await run(other, 'MSET k 1 l 1');
  await reader.expect(told('k'));
  await run(other, `EVAL_RO ${GET_ARGUMENT} 0 k`, 'SET k 2');
  await isQuiet(reader);
  await isQuiet(other);
});

inMemory('a read that the node cannot follow is invalidated right after its reply', async () => {
  const long = 'k'.repeat(20_000);
  const ways = [
    [['MULTI', 'CLIENT TRACKING ON', 'GET k', 'EXEC'], told('k')],
    [['MULTI', 'CLIENT TRACKING ON BCAST', 'GET k', 'EXEC'], told('k')],
    [['MULTI', 'CLIENT TRACKING ON', `EVAL ${GET_ARGUMENT} 0 k`, 'EXEC'], TOLD_ALL],
    [['CLIENT TRACKING ON', `RAFT.ONCE 1 1 EVAL ${GET_ARGUMENT} 0 k`], TOLD_ALL],
    [['CLIENT TRACKING ON', `GET ${long}`], told(long)],
  ] as const;
  for (const [lines, invalidation] of ways) {
    const reader = await openClient();
    for (const line of lines) reader.command(...line.split(' '));
    await until(`the invalidation after ${lines[1].slice(0, 40)}`, () =>
      reader.received.endsWith(invalidation),
    );
    reader.close();
  }
});

const manyKeys = (count: number, prefix = 'key'): string =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`).join(' ');

inMemory('a lower limit takes effect in steps, between which the node serves its clients', async () => {
  const [reader, operator] = [await openClient('NOLOOP'), await openClient()];
  await run(reader, `EXISTS ${manyKeys(50_000)}`);
  operator.command('CONFIG', 'SET', 'tracking-table-max-keys', '10');
  const counts = [await trackedKeys(operator)];
  while (counts.at(-1) !== 10) counts.push(await trackedKeys(operator));
  assert.ok(counts.length > 1, 'the whole table was emptied at once');
  await until('the last invalidation', () => reader.received.endsWith(told('key49989')));
});

inMemory('the table has a limit in bytes', async () => {
  const reader = await openClient();
  await run(reader, 'CONFIG SET maxmemory 1mb', 'CLIENT TRACKING ON');
  for (const letter of 'abcd') await run(reader, `EXISTS ${manyKeys(500, letter.repeat(16_000))}`);
  await run(reader);
  const count = await trackedKeys(reader);
  assert.ok(count > 1000 && count * 16_000 <= 16 * 1024 * 1024, `${count} keys`);
});

inMemory('the keys of a client end with it, although another client still tracks', async () => {
  const [stays, leaves] = [await openClient('NOLOOP'), await openClient('NOLOOP')];
  await run(stays, 'GET key0');
  await run(leaves, `EXISTS ${manyKeys(5000)}`);
  leaves.close();
  await until('it has left', () => server.gateway.clientCount === 1);
  for (let tries = 0; (await trackedKeys(stays)) > 1; tries++) assert.ok(tries < 100, 'the keys stay');
  await ask(await openClient(), 'SET key0 1', '+OK\r\n');
  await stays.expect(told('key0'));
});

inMemory('a client has at most 1000 prefixes, and a refusal keeps the earlier ones', async () => {
  const prefixes = Array.from({ length: 1000 }, (_, at) => ['PREFIX', `p${at}:`]);
  const reader = await openClient('BCAST', ...prefixes.flat());
  const refusal = '-ERR a client can track at most 1000 prefixes, with 1 MiB in all\r\n';
  await ask(reader, 'CLIENT TRACKING ON BCAST PREFIX q', refusal);
  await ask(await openClient(), 'MSET q 1 p7:a 1 p777:a 1 p77 1', '+OK\r\n');
  await reader.expect(told('p777:a') + told('p7:a'));
  await isQuiet(reader);
  await ask(await openClient(), `CLIENT TRACKING ON BCAST PREFIX ${'q'.repeat(2 ** 20 + 1)}`, refusal);
});

inMemory('nobody asks the engine for changes when the last tracked client has left', async () => {
  const { engine } = server;
  let observer: unknown = null;
  const observe = engine.observe.bind(engine);
  engine.observe = next => {
    observer = next;
    return observe(next);
  };
  const reader = await openClient('BCAST');
  assert.is.not(observer, null);
  reader.close();
  await until('it has left', () => observer === null);
});

test.run();
