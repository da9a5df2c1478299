/**
 * Tests misbehaving and greedy clients: what the gateway refuses, and that other clients are not affected.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_PARSER_LIMITS } from '../../../../src/cluster/gateway/resp/limits.ts';
import { bulk, encode, RawClient, startGateway, type TestGateway, until } from '../helpers.ts';

const test = suite('limits');

async function withGateway(
  options: Parameters<typeof startGateway>[0],
  run: (server: TestGateway) => Promise<void>,
): Promise<void> {
  const server = await startGateway(options);
  try {
    await run(server);
  } finally {
    await server.gateway.close();
  }
}

/** Checks that other clients are served while a client misbehaves. */
async function othersAreServed(server: TestGateway, rounds = 50): Promise<void> {
  const client = await RawClient.open(server.port);
  for (let round = 0; round < rounds; round++) {
    client.command('INCR', 'others');
    await until('a reply', () => client.received.endsWith('\r\n'));
    assert.match(client.received, /^:\d+\r\n$/);
    client.received = '';
  }
  client.close();
}

test('a key or value over its limit is an error that says so; the connection goes on', () =>
  withGateway({ limits: { sizes: { keyBytes: 100, valueBytes: 1000 } } }, async server => {
    const client = await RawClient.open(server.port);
    client.command('SET', 'k'.repeat(101), 'v');
    await client.expect('-ERR key of 101 bytes exceeds the limit of 100 bytes (max_key_bytes)\r\n');
    client.command('SET', 'k', 'v'.repeat(1001));
    await client.expect('-ERR value of 1001 bytes exceeds the limit of 1000 bytes (max_value_bytes)\r\n');
    client.command('SET', 'k'.repeat(100), 'v'.repeat(1000));
    await client.expect('+OK\r\n');
    client.command('APPEND', 'k'.repeat(100), 'v');
    await until('an error', () => client.received.startsWith('-ERR'));
    client.close();
  }));

test('a value above 8 MiB fails only its own command or transaction', () =>
  withGateway({}, async server => {
    using client = await RawClient.open(server.port);
    const large = ['SET', 'k', 'x'.repeat(10_000_000)];
    const refusal = '-ERR value of 10000000 bytes exceeds the limit of 8388608 bytes (max_value_bytes)\r\n';
    const incr = ['INCR', 'n'];
    client.send([incr, large, incr, ['MULTI'], incr, large, ['EXEC'], incr].map(encode).join(''));
    await client.expect(`:1\r\n${refusal}:2\r\n+OK\r\n+QUEUED\r\n${refusal}`);
    await client.expect('-EXECABORT Transaction discarded because of previous errors.\r\n:3\r\n');
    client.send([['RPUSH', 'l', ...Array(5).fill('x'.repeat(7_000_000))], incr].map(encode).join(''));
    await client.expect(
      '-ERR command exceeds the limit of 33554432 bytes (at least twice max_value_bytes)\r\n:4\r\n',
    );
  }));

test('a client that announces 4 GB is told and closed', () =>
  withGateway({}, async server => {
    const client = await RawClient.open(server.port);
    client.send('*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4294967296\r\n');
    await client.expect(
      '-ERR Protocol error: invalid bulk length (argument 3 has 4294967296 bytes, limit 8388608)\r\n',
    );
    await until('closed', () => client.closed);
    assert.is(server.gateway.metrics().protocolErrors, 1);
    await othersAreServed(server);
  }));

test('an 8 MiB value is stored and read back', () =>
  withGateway({}, async server => {
    const client = await RawClient.open(server.port);
    const value = '\xffx\r\n'.repeat(2 * 1024 * 1024);
    client.command('SET', 'large', value);
    await client.expect('+OK\r\n');
    client.command('GET', 'large');
    await client.expect(bulk(value));
    client.close();
  }));

test('a client that sends one byte at a time harms no one', () =>
  withGateway({}, async server => {
    const slow = await RawClient.open(server.port);
    const bytes = encode(['SET', 'slow', 'x'.repeat(50)]);
    for (const byte of bytes) {
      slow.send(byte);
      await othersAreServed(server, 1);
    }
    await slow.expect('+OK\r\n');
    slow.close();
  }));

test('a client that never reads is stopped, holds a bounded amount, and is cut off', () =>
  withGateway({ limits: { outputStallMs: 200, outputHighBytes: 256 * 1024 } }, async server => {
    const greedy = await RawClient.open(server.port);
    greedy.command('SET', 'big', 'x'.repeat(1024 * 1024));
    await greedy.expect('+OK\r\n');
    greedy.socket.pause();
    const reads = server.engine.readBatches;
    for (let i = 0; i < 2000; i++) greedy.send(encode(['GET', 'big']));
    await until('reads', () => server.engine.readBatches > reads);
    await othersAreServed(server);
    await until('cut off', () => server.gateway.metrics().clients === 0);
    assert.is(server.gateway.metrics().slowReadersClosed, 1);
    // The gateway executes at most one segment for a client that reads nothing.
    assert.ok(server.gateway.metrics().reads <= 1024 + 1, `${server.gateway.metrics().reads} reads`);
    greedy.close();
  }));

/** Sends `SET` and `GET` of a large value `pairs` times, and starts to read only when the gateway has taken all of it. */
async function sendWholePipeline(server: TestGateway, value: string, pairs: number): Promise<RawClient> {
  const client = await RawClient.open(server.port);
  client.socket.pause();
  const pair = encode(['SET', 'k', value]) + encode(['GET', 'k']) + encode(['INCR', 'pairs']);
  await new Promise(sent => client.socket.write(pair.repeat(pairs), sent));
  client.socket.resume();
  return client;
}

test('a client that sends its whole pipeline before it reads gets every reply', () =>
  withGateway({}, async server => {
    const value = 'x'.repeat(100_000);
    const client = await sendWholePipeline(server, value, 300);
    const replies = Array.from({ length: 300 }, (_, at) => `+OK\r\n${bulk(value)}:${at + 1}\r\n`).join('');
    await until('all replies', () => client.received.length >= replies.length);
    assert.ok(client.received === replies);
    client.close();
  }));

test('past the limit, an unread pipeline gets the replies of what was executed and one error for the rest', async () => {
  const logged: string[] = [];
  await withGateway(
    { limits: { outputLimitBytes: 4 * 1024 * 1024 }, notify: text => logged.push(text) },
    async server => {
      const client = await sendWholePipeline(server, 'x'.repeat(100_000), 600);
      await until('the end', () => client.socket.readableEnded);
      assert.match(client.received.slice(-200), /\r\n-OOM .*client-output-limit.*not executed\r\n$/);
      const answered = client.received.match(/\r\n:\d+(?=\r\n)/g)?.length ?? 0;
      assert.ok(answered > 0 && answered < 600);
      const other = await RawClient.open(server.port);
      other.command('GET', 'pairs');
      await other.expect(bulk(String(answered)));
      assert.match(logged.join(), /refused the rest of the pipeline/);
      other.close();
      client.close();
    },
  );
});

test('a busy subscriber gets every message below its limit, and above it is disconnected with a line in the log', async () => {
  const logged: string[] = [];
  await withGateway({ notify: text => logged.push(text) }, async server => {
    const [subscriber, publisher] = [await RawClient.open(server.port), await RawClient.open(server.port)];
    subscriber.command('SUBSCRIBE', 'c');
    await subscriber.expect(`*3\r\n${bulk('subscribe')}${bulk('c')}:1\r\n`);
    const text = 'x'.repeat(100_000);
    const publish = async (count: number): Promise<void> => {
      subscriber.socket.pause();
      publisher.received = '';
      publisher.send(encode(['PUBLISH', 'c', text]).repeat(count));
      await until('published', () => publisher.received.length === ':1\r\n'.length * count);
      subscriber.socket.resume();
    };
    await publish(200);
    const message = `*3\r\n${bulk('message')}${bulk('c')}${bulk(text)}`;
    await until('all messages', () => subscriber.received.length === 200 * message.length);
    assert.equal(logged, []);
    await publish(800);
    assert.is(server.gateway.metrics().slowReadersClosed, 1);
    assert.match(logged.join(), /closed client \d+, which reads too slowly/);
    subscriber.close();
    publisher.close();
  });
});

test('a slow reader that goes on reading gets everything, in order', () =>
  withGateway({ limits: { outputHighBytes: 64 * 1024 } }, async server => {
    const client = await RawClient.open(server.port);
    const values = Array.from({ length: 40 }, (_, at) =>
      String.fromCharCode(65 + (at % 26)).repeat(100_000 + at),
    );
    for (const [at, value] of values.entries()) client.command('SET', `v${at}`, value);
    await client.expect('+OK\r\n'.repeat(40));
    client.socket.pause();
    client.send(values.map((_, at) => encode(['GET', `v${at}`]) + encode(['PING'])).join(''));
    await until('executed', () => server.gateway.metrics().reads >= 40);
    client.socket.resume();
    await client.expect(values.map(value => `${bulk(value)}+PONG\r\n`).join(''));
    client.close();
  }));

test('a reply over the output limit closes the connection of the one who asked', () =>
  withGateway({ limits: { outputLimitBytes: 4 * 1024 * 1024 } }, async server => {
    const client = await RawClient.open(server.port);
    for (let at = 0; at < 100; at++) client.command('RPUSH', 'l', 'x'.repeat(100_000));
    await until('pushed', () => client.received.endsWith(':100\r\n'));
    client.socket.pause();
    client.command('LRANGE', 'l', '0', '-1');
    await until('cut off', () => server.gateway.metrics().slowReadersClosed === 1);
    await othersAreServed(server);
    client.close();
  }));

test('what waits behind a command in flight is bounded by not reading the socket', () =>
  withGateway({ limits: { inputBytes: 64 * 1024 } }, async server => {
    server.engine.mode = { kind: 'hold' };
    const client = await RawClient.open(server.port);
    client.command('SET', 'first', '1');
    await until('held', () => server.engine.heldCount === 1);
    const request = encode(['SET', 'k', 'x'.repeat(1000)]);
    const count = 20_000;
    client.send(request.repeat(count));
    await until('the socket is not read any more', () => client.socket.writableLength > 0);
    const before = client.socket.writableLength;
    await new Promise(resolve => setImmediate(resolve));
    assert.ok(before > 1024 * 1024, `${before} bytes wait at the client`);
    server.engine.mode = { kind: 'execute' };
    server.engine.release();
    await client.expect('+OK\r\n'.repeat(count + 1));
    client.close();
  }));

test('over the limit of bytes in flight commands are refused, certainly not executed', () =>
  withGateway({ limits: { inFlightBytes: 100_000 } }, async server => {
    server.engine.mode = { kind: 'hold' };
    const first = await RawClient.open(server.port);
    first.command('SET', 'first', 'x'.repeat(200_000));
    await until('held', () => server.engine.heldCount === 1);
    const second = await RawClient.open(server.port);
    second.command('SET', 'second', 'y');
    await second.expect('-OOM too much is in flight; not executed\r\n');
    server.engine.mode = { kind: 'execute' };
    server.engine.release();
    await first.expect('+OK\r\n');
    assert.is(server.engine.machine.readWords(['GET', 'second']), null);
    second.command('SET', 'second', 'y');
    await second.expect('+OK\r\n');
    first.close();
    second.close();
  }));

test('connections over the limit are told so and closed; CONFIG SET moves the limit', () =>
  withGateway({ limits: { clients: 2 } }, async server => {
    const first = await RawClient.open(server.port);
    const second = await RawClient.open(server.port);
    await until('two clients', () => server.gateway.metrics().clients === 2);
    const third = await RawClient.open(server.port);
    await third.expect('-ERR max number of clients reached\r\n');
    await until('closed', () => third.closed);
    first.command('CONFIG', 'SET', 'maxclients', '3');
    await first.expect('+OK\r\n');
    const fourth = await RawClient.open(server.port);
    fourth.command('PING');
    await fourth.expect('+PONG\r\n');
    for (const client of [first, second, fourth]) client.close();
  }));

test('the input of all clients together is bounded: who holds much of it is told and closed', () =>
  withGateway({ limits: { totalInputBytes: 1_000_000 } }, async server => {
    const small = await RawClient.open(server.port);
    small.send('*2\r\n$4\r\nECHO\r\n$100\r\nabc');
    const greedy = await Promise.all(Array.from({ length: 4 }, () => RawClient.open(server.port)));
    for (const client of greedy)
      client.send(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5000000\r\n${'x'.repeat(300_000)}`);
    await until('some are closed', () => greedy.some(client => client.closed));
    const told = greedy.filter(client => client.closed);
    for (const client of told)
      assert.match(client.received, /^-OOM the input of all clients is over its limit/);
    await until('it is under the limit', () => server.gateway.metrics().heldInputBytes <= 1_000_000);
    small.send(`${'d'.repeat(97)}\r\n`);
    await small.expect(bulk(`abc${'d'.repeat(97)}`));
    for (const client of [small, ...greedy]) client.close();
    await until('nothing is held', () => server.gateway.metrics().heldInputBytes === 0);
  }));

test('commands hidden in an HTTP request are not executed', () =>
  withGateway({}, async server => {
    const client = await RawClient.open(server.port);
    client.send('GET / HTTP/1.1\r\nHost: localhost\r\n\r\nSET stolen 1\r\n');
    await until('closed', () => client.closed);
    const poster = await RawClient.open(server.port);
    poster.send('POST / HTTP/1.1\r\n\r\nSET stolen 1\r\n');
    await until('closed', () => poster.closed);
    assert.is(server.engine.machine.keyCount, 0);
  }));

test('garbage is answered with an error and closed', () =>
  withGateway({ limits: { parser: { ...DEFAULT_PARSER_LIMITS, inlineBytes: 1024 } } }, async server => {
    for (const garbage of ['\x00\x01\x02\r\n', '*9999999999999999\r\n', '*2\r\n$x\r\n', 'y'.repeat(5000)]) {
      const client = await RawClient.open(server.port);
      client.send(garbage);
      await until('an error', () => client.received.startsWith('-ERR'));
      client.close();
    }
    await othersAreServed(server);
  }));

test.run();
